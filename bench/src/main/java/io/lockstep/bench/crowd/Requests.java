package io.lockstep.bench.crowd;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LoadFailedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** The requests that the clients of a crowd send. All their keys have the prefix {@link #HOME}. */
final class Requests {
    static final String HOME = "crowd/";
    /** The user of all clients. */
    static final String USER = "crowd";

    private Requests() {}

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Returns the end of the range of a prefix that ends with a slash. */
    static ByteString endOf(String prefix) {
        return bytes(prefix.substring(0, prefix.length() - 1) + "0");
    }

    static PutRequest put(String key, int valueBytes) {
        byte[] incompressible = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(incompressible);
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(ByteString.copyFrom(incompressible))
                .build();
    }

    static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    /** @param id 0 lets the server choose */
    static LeaseGrantRequest grant(long id, Duration ttl) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl.toSeconds()).build();
    }

    static LeaseKeepAliveRequest keepAlive(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    /** Renews a lease once, and fails if it has ended. */
    static CompletableFuture<?> renew(Connection client, long lease, Duration deadline) {
        return client.call(LeaseGrpc.getLeaseKeepAliveMethod(), keepAlive(lease), deadline)
                .thenAccept(renewed -> {
                    if (renewed.getTTL() <= 0) {
                        throw new LoadFailedException("the lease has ended");
                    }
                });
    }

    /**
     * Watches a prefix. The result fails when the watch ends, however that happens.
     *
     * @param fromRevision 0 for the next
     */
    static CompletableFuture<?> watch(
            Connection client, String prefix, long fromRevision, Consumer<WatchResponse> responses) {
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(endOf(prefix))
                .setStartRevision(fromRevision);
        Connection.Stream stream = client.stream(WatchGrpc.getWatchMethod(), request.build(), response -> {
            if (response.getCanceled()) {
                throw new LoadFailedException("the watch was canceled: " + response.getCancelReason());
            }
            responses.accept(response);
        });
        return stream.ended().thenRun(() -> {
            throw new LoadFailedException("the member ended the watch");
        });
    }

    /** Logs in as {@link #USER}, whose password is its name, and returns the token. */
    static CompletableFuture<String> logIn(Connection client) {
        return logIn(client, USER);
    }

    static CompletableFuture<String> logIn(Connection client, String user) {
        AuthenticateRequest request =
                AuthenticateRequest.newBuilder().setName(user).setPassword(user).build();
        return client.withToken("")
                .call(AuthGrpc.getAuthenticateMethod(), request)
                .thenApply(AuthenticateResponse::getToken);
    }
}
