package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.metrics.RpcMetrics;
import io.lockstep.node.rpc.response.OffHeapResponse;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.util.ReferenceCountUtil;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one call, whichever entrance it came through. A unary call is a stream with one request and one response.
 *
 * <ol>
 *   <li>{@link #start} counts the call, and {@link #admit} applies the limits that hold for every call.
 *   <li>{@link #onRequest} passes requests to the service. A unary request waits until the client has finished sending.
 *   <li>A single message goes straight to the {@link Exchange}. Files and streams go through a {@link ResponseWriter}.
 *   <li>{@link #end} counts the outcome and sends it, or {@link #abort} cuts the call off.
 *   <li>{@link #onClosed} releases all that the call holds, once the client has its last byte or is gone.
 * </ol>
 *
 * <p>The exchange's event loop owns the state. Services answer on any thread, and continue here through {@link #onLoop}.
 */
public final class Call implements ResponseMemory.Reader {
    /** JSON takes about twice the size that a read reserves, and its own limit is half as large. Reads must wait first. */
    private static final int JSON_WEIGHT = 4;

    private final Calls port;
    private final Calls.Method method;
    private final Exchange exchange;
    private final ResponseMemory.Reservation memory;

    /** Null until the call is admitted, as is {@link #place}. */
    private @Nullable RpcCall context;

    private @Nullable Runnable place;
    private SlowClients.@Nullable Wait arrival;
    private boolean hasRequest;

    /** The request of a unary call, until it is served. */
    private @Nullable Message request;

    private Budget.@Nullable Permit requestMemory;
    private boolean isServed;
    private boolean hasResponse;

    /** Null for a unary call, as is {@link #listener}. */
    private @Nullable StreamCall<Message> stream;

    private @Nullable StreamListener<Message> listener;
    private @Nullable ResponseWriter writer;

    /** The requests that were completed while the client read no responses. That many more are read once it does. */
    private int owedRequests;

    private boolean isEnded;
    private boolean isClosed;

    Call(Calls port, Calls.Method method, Exchange exchange) {
        this.port = port;
        this.method = method;
        this.exchange = exchange;
        this.memory = port.memory.open(
                exchange.encoding() == Exchange.Encoding.NONE ? null : this,
                exchange.encoding() == Exchange.Encoding.JSON ? JSON_WEIGHT : 1);
    }

    public void start() {
        method.metrics().begun();
        try {
            Exchange.Head head = exchange.head();
            RpcCall call = admit(head);
            if (head.isRequestPending()) {
                arrival = port.slowClients.newWait(
                        stream == null ? SlowClients.Kind.REQUEST : SlowClients.Kind.FIRST_REQUEST,
                        ClientId.at(call.client()),
                        exchange::receivedProgress,
                        _ -> onLoop(this::onLate));
                arrival.begin();
            }
            // A method that takes one request asks for two, so that a second one is noticed and rejected.
            exchange.request(
                    method.rpc() instanceof StreamRpc<?, ?> rpc && !rpc.takesOneRequest() ? rpc.maxOpenRequests() : 2);
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    /** Takes the place of {@link #start} for a call that has waited too long to be read. */
    public void refuse(ClientId client) {
        method.metrics().begun();
        fail(port.openCalls.refuseLate(client));
    }

    /** Every call passes this method before its service sees it. An exception refuses the call. */
    @SuppressWarnings("unchecked") // The entrance has parsed the requests with this method's marshaller.
    private RpcCall admit(Exchange.Head head) {
        Caller caller = port.checks.identify(head.connection(), head.metadata());
        if (method.rpc() instanceof StreamRpc<?, ?> rpc) {
            RpcCall call = new RpcCall(
                    caller, new RpcCall.Support(port.userLookup, memory, null), Long.MAX_VALUE, Long.MAX_VALUE);
            port.checks.checkStream(rpc.name(), caller);
            StreamCall<Message> opened = new StreamCall<>(newWriter(call), rpc.name(), call, port.limitNanos);
            place = port.openStreams.begin(opened);
            context = call;
            stream = opened;
            listener = ((StreamRpc<Message, Message>) rpc).handler().open(opened);
            return call;
        }
        OffHeapResponse offHeap = unary().mayAnswerInPieces() && exchange.encoding() != Exchange.Encoding.NONE
                ? new OffHeapResponse(exchange.buffers())
                : null;
        RpcCall call = new RpcCall(
                caller, new RpcCall.Support(port.userLookup, memory, offHeap), head.timeoutNanos(), port.limitNanos);
        place = port.openCalls.begin(call);
        context = call;
        return call;
    }

    @SuppressWarnings("unchecked") // As above.
    private UnaryRpc<Message, Object> unary() {
        return (UnaryRpc<Message, Object>) method.rpc();
    }

    private ResponseWriter newWriter(RpcCall call) {
        writer = new ResponseWriter(this, exchange, port, ClientId.at(call.client()));
        return writer;
    }

    /** Whether the call still takes requests. */
    public boolean isOpen() {
        return !isEnded && (stream == null || !stream.isOver());
    }

    public void onRequest(Message message) {
        if (!isOpen()) {
            return;
        }
        method.metrics().received(message);
        if (hasRequest && method.takesOneRequest()) {
            fail(ErrorMapping.protocolViolation("more than one request in " + kindOfCall()));
            return;
        }
        hasRequest = true;
        if (stream == null) {
            request = message;
            return;
        }
        stopWaiting();
        signal(service -> service.onRequest(message).whenComplete((done, failure) -> onLoop(this::onRequestDone)));
    }

    private String kindOfCall() {
        return stream == null ? "a unary call" : "a call that takes one";
    }

    private void onRequestDone() {
        owedRequests += method.takesOneRequest() ? 0 : 1;
        requestOwed();
    }

    private void requestOwed() {
        int owed = owedRequests;
        if (owed > 0 && stream != null && isOpen() && stream.isReady()) {
            owedRequests = 0;
            exchange.request(owed);
        }
    }

    /** Reports that the client has sent its last request. */
    public void onHalfClose() {
        Message only = request;
        request = null;
        if (!hasRequest && method.takesOneRequest()) {
            fail(ErrorMapping.protocolViolation("no request in " + kindOfCall()));
        } else if (only != null && context != null) {
            serve(only, context);
        } else {
            signal(StreamListener::onHalfClose);
        }
    }

    /** See {@link Exchange.LocalReader}. */
    public void onAsked() {
        if (writer != null) {
            writer.resumeIfReady();
        }
    }

    void onReady() {
        requestOwed();
        signal(StreamListener::onReady);
    }

    private void signal(Consumer<StreamListener<Message>> event) {
        try {
            if (listener != null && isOpen()) {
                event.accept(listener);
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void serve(Message only, RpcCall call) {
        stopWaiting();
        if (!call.onArrival(port.limitNanos)) {
            fail(ErrorMapping.deadlineExceeded());
            return;
        }
        try {
            requestMemory = port.openCalls.holdRequest(call, only);
            port.checks.checkUnary(only, call.caller());
        } catch (RuntimeException e) {
            fail(e);
            return;
        }
        isServed = true;
        unary().handle(only, call)
                .thenApply(result -> result == null ? null : exchange.prepare(result))
                .whenComplete((response, failure) -> onLoop(() -> respond(call, response, failure)));
    }

    private void respond(RpcCall call, @Nullable Object result, @Nullable Throwable failure) {
        call.forgetWork();
        hasResponse = true;
        OffHeapResponse offHeap = call.offHeap();
        SpilledResponse file = offHeap == null ? null : offHeap.file();
        try {
            if (isEnded) {
                ReferenceCountUtil.release(result);
                discardResponse();
            } else if (failure != null) {
                fail(failure);
            } else if (file != null) {
                method.metrics().sent(file.sizeBytes());
                memory.sending(call::clientId, ResponseMemoryLimits.FILE_SENDING_BYTES, file.sizeBytes());
                newWriter(call).sendOnly(exchange.pieces(file, call.responseMetadata()));
            } else {
                Object response = Objects.requireNonNull(result == null && offHeap != null ? offHeap.take() : result);
                method.metrics().sent(SizedResponse.sizeOf(response));
                exchange.respond(response, call.responseMetadata());
                count(Status.OK);
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    /** Reports how much memory the response of {@link Exchange#respond} takes until the client has read it. */
    public void onSending(long bytes) {
        memory.sending(Objects.requireNonNull(context)::clientId, bytes, bytes);
    }

    RpcMetrics.ForMethod metrics() {
        return method.metrics();
    }

    public void fail(Throwable failure) {
        fail(ErrorMapping.toStatus(failure, method.rpc().name()));
    }

    /** Ends the call with an error. A stream first sends the responses that are queued. */
    public void fail(Status status) {
        if (stream != null) {
            stream.close(status);
        } else {
            memory.close();
            end(exchange.translate(status));
        }
    }

    void end(Status status) {
        if (count(status)) {
            exchange.end(status, context == null ? Map.of() : context.responseMetadata());
        }
    }

    /** Counts the outcome, which the writer does for a stream, as soon as it is known. Returns false if the call has had one. */
    private boolean count(Status status) {
        if (isEnded) {
            return false;
        }
        isEnded = true;
        request = null;
        stopWaiting();
        if (stream == null) {
            method.metrics().ended(status);
        }
        if (stream == null && context != null && !isClosed) {
            method.metrics().took(context.elapsedNanos());
        }
        return true;
    }

    private void stopWaiting() {
        if (arrival != null) {
            arrival.end();
            arrival = null;
        }
    }

    /** The request may have arrived since the client was judged, and a call that is being served must not be refused. */
    private void onLate() {
        if (arrival != null) {
            fail(ErrorMapping.of(KvError.TIMEOUT));
        }
    }

    /** A stream whose client does not read first releases its service. If its error stays unread too, it is cut off. */
    void onUnread() {
        if (stream != null && isOpen()) {
            fail(ErrorMapping.of(KvError.CLIENT_TAKES_NOTHING));
        } else {
            abort(true);
        }
    }

    /** Cuts the call off. A write is never invited to repeat. Any thread may call. */
    @Override
    public void abort(boolean isStalled) {
        later(() -> {
            if (!isClosed) {
                boolean isWatch =
                        WatchGrpc.SERVICE_NAME.equals(method.rpc().method().getServiceName());
                exchange.abort(
                        mayHaveWritten()
                                ? Exchange.Abort.OUTCOME_UNKNOWN
                                : isWatch ? Exchange.Abort.REOPEN : Exchange.Abort.REPEAT);
                if (isStalled) {
                    exchange.closeIfBlocked();
                }
                onClosed();
            }
        });
    }

    /** All streams only read or renew leases. Range is the only unary read whose response is often long. */
    public boolean mayHaveWritten() {
        return isServed && !method.rpc().name().equals(KVGrpc.getRangeMethod().getFullMethodName());
    }

    /** Reports that the exchange is over, whichever side has ended it. May be repeated. */
    public void onClosed() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        count(ErrorMapping.of(KvError.CANCELLED));
        if (writer != null) {
            writer.stop();
        }
        if (hasResponse) {
            discardResponse();
        } else if (context != null) {
            context.cancel();
        }
        memory.close();
        if (requestMemory != null) {
            requestMemory.release();
        }
        if (place != null) {
            place.run();
        }
        if (stream != null) {
            stream.close(ErrorMapping.of(KvError.CANCELLED));
        }
        if (listener != null) {
            listener.onEnd();
        }
    }

    /** Only after the handler has finished, since it may still be writing the response. */
    private void discardResponse() {
        OffHeapResponse offHeap = context == null ? null : context.offHeap();
        if (offHeap != null) {
            offHeap.discard();
        }
    }

    /** Returns the budget for requests that the entrance has received, and the call has not taken yet. */
    public Budget unreadRequests() {
        return stream == null ? port.openCalls.requestMemory() : port.openStreams.requestMemory();
    }

    /** Returns whose share of a budget an admitted call uses. */
    public ClientId clientId() {
        return Objects.requireNonNull(context).clientId();
    }

    public boolean isExpired() {
        return context != null && context.isExpired();
    }

    @Override
    public long sentProgress() {
        return exchange.sentProgress();
    }

    private void onLoop(Runnable step) {
        if (exchange.loop().inEventLoop()) {
            step.run();
        } else {
            later(step);
        }
    }

    /** Runs the step on the call's event loop, in a task of its own. Any thread may call. */
    public void later(Runnable step) {
        try {
            exchange.loop().execute(step);
        } catch (RejectedExecutionException stopped) {
            // The event loop has closed its connections.
        }
    }
}
