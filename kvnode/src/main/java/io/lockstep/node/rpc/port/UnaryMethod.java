package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A unary method, together with the metrics and limits for its calls. */
record UnaryMethod<Q extends Message, R>(
        UnaryRpc<Q, R> rpc, AdmissionComponents components, RpcMetrics.ForMethod metrics) {
    UnaryMethod(UnaryRpc<Q, R> rpc, AdmissionComponents components) {
        this(rpc, components, components.metrics().of(rpc.method()));
    }

    /**
     * Starts and counts a call. If too many calls are open, rejects it and returns null.
     *
     * @param clientNanos the time until the client's deadline; {@link Long#MAX_VALUE} if it has none
     */
    @Nullable
    UnaryCall<Q, R> begin(UnaryReply<R> reply, long clientNanos, Credentials credentials, Metadata metadata) {
        metrics.begun();
        RpcCall call = RpcCall.begin(clientNanos, components.limitNanos());
        call.setCredentials(credentials);
        GrpcConnection connection = reply.connection();
        call.setClient(connection == null ? null : connection.client());
        if (connection != null && rpc.mayAnswerInPieces()) {
            call.enableChunkedResponse();
        }
        Runnable onEnd = components.openCalls().begin(call, metadata);
        if (onEnd == null) {
            refuse(reply);
            return null;
        }
        return new UnaryCall<>(this, call, reply, onEnd);
    }

    /** Refuses a call that has waited too long to be read. */
    void refuseLate(GrpcConnection connection, Http2Stream stream) {
        metrics.begun();
        components.openCalls().reportLate(connection.client());
        refuse(new FastPathReply<>(rpc.method(), connection, stream));
    }

    private void refuse(UnaryReply<R> reply) {
        Status tooMany = ErrorMapping.of(KvError.TOO_MANY_REQUESTS);
        metrics.ended(tooMany);
        reply.close(tooMany, Map.of());
    }
}
