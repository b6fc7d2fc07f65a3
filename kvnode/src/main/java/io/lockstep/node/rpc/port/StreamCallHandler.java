package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.lockstep.node.rpc.intake.CallAdmissionChecks;
import io.lockstep.node.rpc.intake.OpenStreamTracker;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Connects a gRPC stream to its method. The listener's methods run on the call's event loop. */
final class StreamCallHandler<Q extends Message, R extends Message> implements ServerCallHandler<InputStream, R> {
    private final StreamRpc<Q, R> rpc;
    private final CallAdmissionChecks admission;
    private final RpcMetrics.ForMethod metrics;
    private final OpenStreamTracker openStreams;
    private final ResponseMemory memory;
    private final long limitNanos;

    StreamCallHandler(StreamRpc<Q, R> rpc, AdmissionComponents components) {
        this.rpc = rpc;
        this.admission = components.admission();
        this.metrics = components.metrics().of(rpc.method());
        this.openStreams = components.openStreams();
        this.memory = components.memory();
        this.limitNanos = components.limitNanos();
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, R> call, Metadata metadata) {
        metrics.begun();
        call.setOnReadyThreshold(openStreams.bytesForAnother());
        RpcCall opened = RpcCall.beginStream();
        GrpcConnection connection = GrpcConnection.of(call);
        opened.setClient(connection == null ? null : connection.client());
        GrpcReceiver receiver = GrpcReceiver.of(GrpcReply.of(call), rpc.method());
        String service = rpc.method().getServiceName();
        if (KVGrpc.SERVICE_NAME.equals(service) || ElectionGrpc.SERVICE_NAME.equals(service)) {
            opened.setReservation(memory.open(receiver, 1));
        }
        opened.setCredentials(Credentials.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
        try {
            admission.open(rpc.method().getFullMethodName(), metadata, opened);
        } catch (RuntimeException e) {
            return refuse(call, ErrorMapping.toStatus(e, rpc.method().getFullMethodName()));
        }
        StreamCall.Outlet<R> outlet = outletOf(call, opened);
        StreamCall<R> stream =
                new StreamCall<>(outlet, rpc, metrics, opened, admission.needsLeader(metadata), limitNanos);
        if (!openStreams.begin(stream)) {
            return refuse(call, ErrorMapping.of(KvError.TOO_MANY_REQUESTS));
        }
        StreamListener<Q> listener;
        try {
            listener = rpc.handler().open(stream);
        } catch (RuntimeException e) {
            stream.fail(e);
            openStreams.end(stream);
            return new ServerCall.Listener<>() {};
        }
        // If the method takes one request, ask for two, so that a second one is noticed and rejected.
        call.request(rpc.takesOneRequest() ? 2 : rpc.maxOpenRequests());
        Runnable onRequestRead = connection == null
                ? () -> {}
                : connection.limitUnreadRequests(openStreams.requestMemory(), opened)::onRequestRead;
        Listener events = new Listener(call, stream, listener, onRequestRead, receiver);
        if (outlet instanceof GrpcWatchOutlet<R> direct) {
            direct.setListener(events);
        }
        return events;
    }

    private StreamCall.Outlet<R> outletOf(ServerCall<InputStream, R> call, RpcCall opened) {
        GrpcOutlet<R> grpc = new GrpcOutlet<>(call, opened);
        GrpcConnection connection = GrpcConnection.of(call);
        return connection != null && WatchGrpc.SERVICE_NAME.equals(rpc.method().getServiceName())
                ? new GrpcWatchOutlet<>(grpc, connection, openStreams)
                : grpc;
    }

    private ServerCall.Listener<InputStream> refuse(ServerCall<InputStream, R> call, Status status) {
        metrics.ended(status);
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private final class Listener extends RequestParsingListener<Q> {
        private final ServerCall<InputStream, R> call;
        private final StreamCall<R> stream;
        private final StreamListener<Q> listener;
        private final Runnable onRequestRead;
        private final @Nullable GrpcReceiver receiver;

        /**
         * The number of requests that completed while the client was not reading answers. Once it reads again, gRPC is
         * asked for that many new requests. Any thread may update the count.
         */
        private final AtomicInteger owed = new AtomicInteger();

        private int requests;
        private boolean over;

        Listener(
                ServerCall<InputStream, R> call,
                StreamCall<R> stream,
                StreamListener<Q> listener,
                Runnable onRequestRead,
                @Nullable GrpcReceiver receiver) {
            super(rpc.method());
            this.call = call;
            this.stream = stream;
            this.listener = listener;
            this.onRequestRead = onRequestRead;
            this.receiver = receiver;
        }

        @Override
        void onUnreadable(Status status) {
            stream.close(status);
        }

        @Override
        void onRequest(Q message) {
            // A single request counts until the client has finished sending, as in a unary call.
            if (!rpc.takesOneRequest()) {
                onRequestRead.run();
            }
            requests++;
            stream.asked();
            if (rpc.takesOneRequest() && requests > 1) {
                stream.close(ErrorMapping.protocolViolation("more than one request in a call that takes one"));
            }
            if (stream.isOver()) {
                return;
            }
            try {
                CompletableFuture<?> taken = listener.onRequest(message);
                if (!rpc.takesOneRequest()) {
                    taken.whenComplete((done, failure) -> askForOneMore());
                }
            } catch (RuntimeException e) {
                stream.fail(e);
            }
        }

        private void askForOneMore() {
            owed.incrementAndGet();
            if (stream.isReady()) {
                payOwed();
            }
        }

        private void payOwed() {
            int due = owed.getAndSet(0);
            if (due > 0) {
                call.request(due);
            }
        }

        @Override
        public void onHalfClose() {
            onRequestRead.run();
            if (rpc.takesOneRequest() && requests == 0) {
                stream.close(ErrorMapping.protocolViolation("no request in a call that takes one"));
                return;
            }
            signal(listener::onHalfClose);
        }

        @Override
        public void onReady() {
            payOwed();
            signal(listener::onReady);
        }

        private void signal(Runnable what) {
            try {
                if (!stream.isOver()) {
                    what.run();
                }
            } catch (RuntimeException e) {
                stream.fail(e);
            }
        }

        @Override
        public void onCancel() {
            end();
            // On an open connection, gRPC ends a stream only for a reason that it tells the client.
            if (receiver != null && receiver.connection().isClosing()) {
                receiver.replaceCancel();
            }
        }

        @Override
        public void onComplete() {
            end();
        }

        private void end() {
            if (!over) {
                over = true;
                stream.onTransportClosed();
                openStreams.end(stream);
                listener.onEnd();
            }
        }
    }
}
