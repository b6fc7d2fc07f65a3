package io.lockstep.node.rpc.port;

import io.grpc.MethodDescriptor;
import io.lockstep.node.rpc.ResponseReceiver;
import org.jspecify.annotations.Nullable;

/** The client of one gRPC call. */
record GrpcReceiver(GrpcConnection connection, int stream, MethodDescriptor<?, ?> method) implements ResponseReceiver {
    /** Returns null if the client is in this process. */
    static @Nullable GrpcReceiver of(UnaryReply<?> reply, MethodDescriptor<?, ?> method) {
        GrpcConnection connection = reply.connection();
        return connection == null ? null : new GrpcReceiver(connection, reply.stream(), method);
    }

    @Override
    public long progress() {
        return connection.progress();
    }

    @Override
    public void abort() {
        connection.loop().execute(() -> connection.dropUnread(stream, CallEffect.of(method)));
    }

    /** See {@link GrpcConnection#replaceCancel}. Runs on the event loop. */
    void replaceCancel() {
        connection.replaceCancel(stream, CallEffect.of(method));
    }
}
