package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.ResponseReceiver;
import org.jspecify.annotations.Nullable;

/** The client of one gRPC call. */
record GrpcReceiver(GrpcConnection connection, int stream) implements ResponseReceiver {
    /** Returns null if the client is in this process. */
    static @Nullable GrpcReceiver of(UnaryReply<?> reply) {
        GrpcConnection connection = reply.connection();
        return connection == null ? null : new GrpcReceiver(connection, reply.stream());
    }

    @Override
    public long progress() {
        return connection.progress();
    }

    @Override
    public void abort() {
        connection.loop().execute(() -> connection.reset(stream));
    }
}
