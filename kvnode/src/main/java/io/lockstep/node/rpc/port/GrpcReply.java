package io.lockstep.node.rpc.port;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers a call that gRPC has started. */
record GrpcReply<R>(ServerCall<?, R> call, @Nullable GrpcConnection connection, int stream) implements UnaryReply<R> {
    /** Creates the reply for the call that gRPC is starting right now. */
    static <R> GrpcReply<R> of(ServerCall<?, R> call) {
        GrpcConnection connection = GrpcConnection.of(call);
        return new GrpcReply<>(call, connection, connection == null ? 0 : connection.startingStream());
    }

    @Override
    public void send(R response, int sizeBytes) {
        sendHeaders();
        call.sendMessage(response);
    }

    @Override
    public void sendHeaders() {
        call.sendHeaders(new Metadata());
    }

    @Override
    public void close(Status status, Map<String, String> trailers) {
        call.close(status, metadata(trailers));
    }

    static Metadata metadata(Map<String, String> trailers) {
        Metadata metadata = new Metadata();
        trailers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return metadata;
    }
}
