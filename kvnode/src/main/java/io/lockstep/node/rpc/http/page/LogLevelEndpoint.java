package io.lockstep.node.rpc.http.page;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.access.SecurityEventReporter;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.node.MemberMaintenance;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.proto.text.ShellQuoting;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Changes the log level of this process on a {@code PUT} of {@code {"Level":"debug"}}, like etcd up to 3.4. Unlike in
 * etcd, the caller must be root if auth is enabled.
 */
final class LogLevelEndpoint implements HttpEndpoint {
    static final String PATH = "/config/local/log";

    private static final int MAX_BODY_BYTES = 1_024;

    private final Authorization authorization;
    private final SecurityEventReporter events;
    private final MemberMaintenance maintenance;

    LogLevelEndpoint(NodeServices services) {
        this.authorization = new Authorization(services);
        this.events = new SecurityEventReporter(services);
        this.maintenance = services.maintenance();
    }

    @Override
    public CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call) {
        if (!request.method().equals(HttpMethod.PUT)) {
            return CompletableFuture.completedFuture(HttpEndpointResponse.only(HttpMethod.PUT));
        }
        RpcCall operator;
        try {
            Credentials token = Credentials.NONE.withTokenOf(GatewayJson.metadata(request.headers()));
            operator = new RpcCall(
                    Caller.at(call.client(), token),
                    RpcCall.Support.NONE,
                    Long.MAX_VALUE,
                    call.deadlineNanos() - System.nanoTime());
        } catch (ErrorMapping.Unreadable header) {
            return CompletableFuture.completedFuture(GatewayErrors.answer(header.getStatus()));
        }
        return authorization
                .admitOperator(operator, () -> CompletableFuture.completedFuture(set(request, operator)))
                .exceptionally(failure -> {
                    events.onFailure(PATH, operator, failure);
                    return GatewayErrors.answer(ErrorMapping.toStatus(failure, PATH));
                });
    }

    private HttpEndpointResponse set(BufferedHttpRequest request, RpcCall call) {
        String level = level(request.body());
        if (level == null) {
            return refusal(Status.INVALID_ARGUMENT, "the body must be like {\"Level\":\"debug\"}");
        }
        events.onLocalChange(call, "log level " + ShellQuoting.of(level));
        try {
            maintenance.logLevel().accept(level);
        } catch (IllegalArgumentException e) {
            return refusal(Status.INVALID_ARGUMENT, e.getMessage());
        } catch (UnsupportedOperationException e) {
            return refusal(Status.UNIMPLEMENTED, e.getMessage());
        }
        return new HttpEndpointResponse(HttpResponseStatus.NO_CONTENT, Map.of(), ByteString.EMPTY);
    }

    private static HttpEndpointResponse refusal(Status status, @Nullable String why) {
        return GatewayErrors.answer(status.withDescription(why));
    }

    /** Returns the level that the body names; null if it names none or is malformed. */
    private static @Nullable String level(ByteString body) {
        if (body.size() > MAX_BODY_BYTES) {
            return null;
        }
        try {
            for (Map.Entry<String, JsonElement> field : JsonParser.parseString(body.toStringUtf8())
                    .getAsJsonObject()
                    .entrySet()) {
                // Go's JSON parser ignores the case of field names.
                if (field.getKey().equalsIgnoreCase("level")) {
                    return field.getValue().getAsString();
                }
            }
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
            return null;
        }
        return null;
    }
}
