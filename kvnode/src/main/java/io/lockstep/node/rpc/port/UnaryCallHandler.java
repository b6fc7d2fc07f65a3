package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.auth.Credentials;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Waits for the one request of a call that gRPC has started. Listener methods run on the call's event loop. */
final class UnaryCallHandler<Q extends Message, R> implements ServerCallHandler<InputStream, R> {
    private final UnaryMethod<Q, R> method;
    private final RequestArrivalTimeouts requestArrivalTimeouts;

    UnaryCallHandler(UnaryMethod<Q, R> method, RequestArrivalTimeouts requestArrivalTimeouts) {
        this.method = method;
        this.requestArrivalTimeouts = requestArrivalTimeouts;
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, R> grpcCall, Metadata metadata) {
        Deadline deadline = Context.current().getDeadline();
        GrpcReply<R> reply = GrpcReply.of(grpcCall);
        UnaryCall<Q, R> call = method.begin(
                reply,
                deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS),
                Credentials.of(grpcCall.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)),
                metadata);
        if (call == null) {
            return new ServerCall.Listener<>() {};
        }
        // Ask for two requests, so that a second one is noticed and rejected.
        grpcCall.request(2);
        Listener listener = new Listener(call, metadata, reply, deadline);
        requestArrivalTimeouts.await(listener);
        return listener;
    }

    private final class Listener extends RequestParsingListener<Q> implements RequestArrivalTimeouts.Waiting {
        private final UnaryCall<Q, R> call;
        private final @Nullable UnreadRequestLimiter unread;
        private final GrpcReply<R> reply;
        private final @Nullable Deadline deadline;
        private final long begunNanos = System.nanoTime();

        /** The call's metadata; cleared once the request has arrived or the call is over, because it may be large. */
        private @Nullable Metadata metadata;

        private @Nullable Q request;
        private boolean served;

        Listener(UnaryCall<Q, R> call, Metadata metadata, GrpcReply<R> reply, @Nullable Deadline deadline) {
            super(method.rpc().method());
            this.call = call;
            this.reply = reply;
            this.deadline = deadline;
            this.unread = call.limitArrival();
            this.metadata = metadata;
        }

        @Override
        void onUnreadable(Status status) {
            if (requestArrivalTimeouts.take(this)) {
                call.close(status);
            }
        }

        @Override
        void onRequest(Q message) {
            if (request != null && requestArrivalTimeouts.take(this)) {
                call.close(ErrorMapping.protocolViolation("more than one request in a unary call"));
            }
            if (metadata != null) {
                request = message;
            }
        }

        @Override
        public void onHalfClose() {
            stopCounting();
            Metadata said = metadata;
            metadata = null;
            if (said == null || !requestArrivalTimeouts.take(this)) {
                return;
            }
            if (request == null) {
                call.close(ErrorMapping.protocolViolation("no request in a unary call"));
            } else {
                served = true;
                call.serve(request, said);
                request = null;
            }
        }

        @Override
        public long begunNanos() {
            return begunNanos;
        }

        @Override
        public long receivedNanos() {
            return unread == null ? begunNanos : unread.connection().receivedNanos();
        }

        @Override
        public void late() {
            call.timeOut();
        }

        @Override
        public void onCancel() {
            call.cancel();
            end();
            GrpcReceiver receiver = GrpcReceiver.of(reply, method.rpc().method());
            // After its deadline the client repeats nothing, and takes CANCEL for that timeout.
            if (receiver != null && served && (deadline == null || !deadline.isExpired())) {
                receiver.replaceCancel();
            }
        }

        @Override
        public void onComplete() {
            end();
        }

        private void end() {
            if (metadata != null && requestArrivalTimeouts.take(this)) {
                call.countCancelled();
            }
            // Clear the metadata and the request, because the transport may keep this listener until the client ends
            // the call.
            metadata = null;
            request = null;
            stopCounting();
            call.end();
        }

        private void stopCounting() {
            if (unread != null) {
                unread.close();
            }
        }
    }
}
