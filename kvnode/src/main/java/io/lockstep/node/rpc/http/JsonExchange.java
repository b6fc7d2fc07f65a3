package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.call.Call;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.http.json.ExtensionFieldFilter;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;

/** What the unary calls and the streams of the JSON gateway have in common. */
abstract class JsonExchange implements Exchange {
    final HttpLink link;
    final HttpEntrance.Route route;
    final HttpHeaders headers;
    final Call call;

    /** Whether the {@link ExtensionFieldFilter} applies. The thread that parses writes it, and the printing tasks read it. */
    private volatile boolean isStrict;

    JsonExchange(HttpLink link, HttpEntrance.Route route, HttpHeaders headers) {
        this.link = link;
        this.route = route;
        this.headers = headers;
        this.isStrict = link.entrance.access().strictJson() && !ExtensionFieldFilter.areUsedBy(headers);
        this.call = link.entrance.calls.newCall(route.method(), this);
    }

    /** The gateway does not accept a client certificate as proof of a user's identity. */
    @Override
    public final Head head() {
        return new Head(
                Caller.at(link.channel.remoteAddress(), Credentials.NONE),
                GatewayJson.metadata(headers),
                GrpcTimeout.nanos(headers),
                false);
    }

    @Override
    public final Encoding encoding() {
        return Encoding.JSON;
    }

    @Override
    public final EventExecutor loop() {
        return link.channel.eventLoop();
    }

    final Message parse(ByteString json) {
        Message request = GatewayJson.parse(json, route.request(), link.entrance.rpcLimits.maxMessageBytes());
        isStrict = isStrict && !ExtensionFieldFilter.areUsedBy(request);
        return request;
    }

    final boolean isStrict() {
        return isStrict;
    }

    final String print(Message response) {
        return GatewayJson.print(isStrict ? ExtensionFieldFilter.without(response) : response);
    }

    static Map<String, String> responseHeaders(Map<String, String> trailers) {
        Map<String, String> all = new HashMap<>(trailers);
        all.put("content-type", "application/json");
        all.put("grpc-metadata-content-type", "application/grpc");
        return all;
    }

    /** Begins a response of unknown length, unless it has begun. */
    final void begin(HttpResponseStatus status, Map<String, String> responseHeaders) {
        if (!link.hasResponse()) {
            HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
            responseHeaders.forEach(head.headers()::set);
            link.sendHead(head);
        }
    }

    /** HTTP has no code for this, and clients don't repeat a POST whose response has begun. */
    @Override
    public final void abort(Abort how) {

        link.abort();
    }

    @Override
    public final long sentProgress() {
        return link.sentProgress();
    }
}
