package io.lockstep.node.rpc.grpc;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.WatchGrpc;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Call;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.call.Exchange;
import io.lockstep.node.rpc.call.Pieces;
import io.lockstep.node.rpc.call.ResponseRun;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A call that grpc-java has started, from the network or from this process. */
final class ServerCallExchange extends ServerCall.Listener<InputStream> implements Exchange, Exchange.LocalReader {
    private final ServerCall<InputStream, Object> grpc;
    private final Calls.Method method;
    private final Call call;
    private final EventExecutor loop;
    private final @Nullable Deadline deadline = Context.current().getDeadline();

    /** Null for a caller in this process. */
    private final @Nullable GrpcConnection connection;

    private final int stream;

    /** Cleared once it is read, because it may be large. */
    private @Nullable Metadata metadata;

    private @Nullable UnreadRequestLimiter unread;

    /** A stream in this process sends on any thread, but one at a time, and before the event loop ends it. */
    private boolean hasSentHeaders;

    private @Nullable Promise<Void> whenReady;

    /** Must be called while gRPC starts the call. */
    ServerCallExchange(
            ServerCall<InputStream, Object> grpc,
            Calls.Method method,
            Calls calls,
            Supplier<EventExecutor> currentLoop) {
        this.grpc = grpc;
        this.method = method;
        this.connection = GrpcConnection.of(grpc);
        this.stream = connection == null ? 0 : connection.startingStream();
        this.loop = connection == null ? currentLoop.get() : connection.loop();
        this.call = calls.newCall(method, this);
    }

    ServerCallExchange start(Metadata given) {
        metadata = given;
        // The call's own queue holds what waits for the client, so gRPC is ready only once it has sent everything.
        grpc.setOnReadyThreshold(1);
        call.start();
        if (connection != null && call.isOpen()) {
            unread = new UnreadRequestLimiter(connection, stream, call);
        }
        return this;
    }

    @Override
    public Head head() {
        Metadata once = Objects.requireNonNull(metadata);
        metadata = null;
        return new Head(
                connection == null ? Caller.LOCAL : connection.caller(),
                once,
                deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS),
                true);
    }

    @Override
    public Encoding encoding() {
        return connection == null ? Encoding.NONE : Encoding.PROTOBUF;
    }

    @Override
    public EventExecutor loop() {
        return loop;
    }

    @Override
    public void request(int count) {
        grpc.request(count);
    }

    /** Parses in place of gRPC, which would log a stack trace for a malformed request, and answer UNKNOWN. */
    @Override
    public void onMessage(InputStream message) {
        // A single request counts until the client has finished sending.
        if (unread != null && !method.takesOneRequest()) {
            unread.onRequestRead();
        }
        try {
            call.onRequest(method.descriptor().parseRequest(message));
        } catch (StatusRuntimeException unreadable) {
            call.fail(unreadable.getStatus());
        }
    }

    @Override
    public void onHalfClose() {
        stopCountingRequests();
        call.onHalfClose();
    }

    private void stopCountingRequests() {
        if (unread != null) {
            unread.onClosed();
        }
    }

    @Override
    public void respond(Object response, Map<String, String> trailers) {
        call.onSending(SizedResponse.sizeOf(response));
        sendHeaders();
        grpc.sendMessage(response);
        end(Status.OK, trailers);
    }

    private void sendHeaders() {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            grpc.sendHeaders(new Metadata());
        }
    }

    @Override
    public Pieces pieces(SpilledResponse file, Map<String, String> trailers) {
        sendHeaders();
        return new GrpcPieces(Objects.requireNonNull(connection), stream, file);
    }

    @Override
    public Pieces pieces(List<ResponseRun> batch) {
        sendHeaders();
        return connection != null
                        && WatchGrpc.SERVICE_NAME.equals(method.descriptor().getServiceName())
                ? new GrpcPieces(connection, stream, batch)
                : new WholeMessages(new ArrayDeque<>(batch));
    }

    @Override
    public @Nullable LocalReader localReader() {
        return connection == null ? this : null;
    }

    @Override
    public boolean isAsking() {
        return grpc.isReady();
    }

    @Override
    public void send(Message response) {
        sendHeaders();
        grpc.sendMessage(response);
    }

    /** Passes messages to gRPC, which has sent them once it is ready again. */
    private final class WholeMessages implements Pieces {
        private final Queue<ResponseRun> unsent;

        WholeMessages(Queue<ResponseRun> unsent) {
            this.unsent = unsent;
        }

        @Override
        public boolean hasMore() {
            return !unsent.isEmpty();
        }

        @Override
        public int wantedBytes() {
            return 0;
        }

        @Override
        public Future<?> write(int maxBytes) {
            while (hasMore()) {
                grpc.sendMessage(unsent.remove().head());
            }
            if (grpc.isReady()) {
                return loop.newSucceededFuture(null);
            }
            whenReady = loop.newPromise();
            return whenReady;
        }
    }

    @Override
    public void onReady() {
        if (connection == null) {
            call.onAsked();
        }
        if (whenReady != null && grpc.isReady()) {
            whenReady.trySuccess(null);
        }
    }

    @Override
    public void end(Status status, Map<String, String> trailers) {
        if (status.isOk()) {
            sendHeaders();
        }
        Metadata all = new Metadata();
        trailers.forEach((name, value) -> all.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        try {
            grpc.close(status, all);
        } catch (IllegalStateException closed) {
            // gRPC has closed the call itself because it could not send a response, and has notified the client.
        }
    }

    @Override
    public void abort(Abort how) {
        if (connection == null) {
            end(ErrorMapping.of(KvError.CLIENT_TAKES_NOTHING), Map.of());
        } else {
            connection.abort(stream, how);
        }
    }

    @Override
    public void closeIfBlocked() {
        if (connection != null) {
            connection.closeIfBlocked();
        }
    }

    @Override
    public void onCancel() {
        onComplete();
        // After its deadline the client repeats nothing, and takes CANCEL for that timeout.
        if (connection != null && (deadline == null || !deadline.isExpired())) {
            connection.replaceCancel(stream, call.mayHaveWritten());
        }
    }

    @Override
    public void onComplete() {
        stopCountingRequests();
        call.onClosed();
    }

    @Override
    public long receivedProgress() {
        return connection == null ? 0 : connection.receivedProgress();
    }

    @Override
    public long sentProgress() {
        return connection == null ? 0 : connection.sentProgress();
    }
}
