package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.proto.peer.Call;
import io.lockstep.proto.peer.CallReply;
import io.lockstep.proto.peer.CallReply.Outcome;
import io.lockstep.proto.peer.Lane;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends calls to other members, and dispatches their calls to the registered handlers. If a call could not be sent, it
 * is reported as definitely failed. If it was sent but the response was lost, its outcome is reported as unknown.
 */
public final class CallRouter implements PeerMessenger {
    private static final Logger LOG = LoggerFactory.getLogger(CallRouter.class);

    private final PeerTransport transport;
    private final Lane lane;
    private final Map<String, Handler> handlers;

    CallRouter(PeerTransport transport) {
        this(transport, Lane.CALLS, new ConcurrentHashMap<>());
    }

    private CallRouter(PeerTransport transport, Lane lane, Map<String, Handler> handlers) {
        this.transport = transport;
        this.lane = lane;
        this.handlers = handlers;
    }

    /** Returns a router that sends on another lane and shares this router's handlers. */
    CallRouter on(Lane other) {
        return new CallRouter(transport, other, handlers);
    }

    @Override
    public void handle(String kind, Handler handler) {
        if (handlers.putIfAbsent(kind, handler) != null) {
            throw new IllegalStateException("calls of kind " + kind + " already have a handler");
        }
    }

    @Override
    public CompletableFuture<ByteString> call(long memberId, String kind, ByteString payload, Duration timeout) {
        CompletableFuture<ByteString> result = new CompletableFuture<>();
        Call call = Call.newBuilder().setKind(kind).setPayload(payload).build();
        PendingRequest response =
                new PendingRequest(timeout.toMillis(), Runnable::run, (reply, error) -> finish(result, reply, error));
        try {
            transport.send(memberId, lane, call, response);
        } catch (RemotingException e) {
            result.completeExceptionally(new KvException.Failed(KvError.TIMEOUT_CONNECTION_LOST));
        } catch (RuntimeException | Error e) {
            // For example, there is no memory for the message. Callers expect a failed future, not an exception.
            LOG.error("a call of kind {} could not be sent", kind, e);
            result.completeExceptionally(new KvException.Unknown(KvError.TIMEOUT_CONNECTION_LOST));
        }
        return result;
    }

    @Override
    public void notify(long memberId, String kind, ByteString payload) {
        transport.notify(
                memberId,
                lane,
                Call.newBuilder().setKind(kind).setPayload(payload).build());
    }

    private static void finish(
            CompletableFuture<ByteString> result, @Nullable Message response, @Nullable Throwable error) {
        if (response instanceof CallReply reply) {
            if (reply.getOutcome() == Outcome.DONE) {
                result.complete(reply.getPayload());
            } else {
                result.completeExceptionally(exceptionOf(reply));
            }
        } else {
            boolean timedOut = error instanceof com.alipay.sofa.jraft.error.InvokeTimeoutException;
            result.completeExceptionally(
                    new KvException.Unknown(timedOut ? KvError.TIMEOUT : KvError.TIMEOUT_CONNECTION_LOST));
        }
    }

    @Override
    public @Nullable Executor currentEventLoop() {
        return transport.currentEventLoop();
    }

    void serve(InboundStream stream, long id, Call call) {
        Handler handler = handlers.get(call.getKind());
        if (handler == null) {
            stream.answer(id, failure(new KvException.Failed(KvError.STOPPED)));
            return;
        }
        CompletableFuture<ByteString> response;
        try {
            response = handler.handle(stream.from().memberId(), call.getPayload());
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.handle((payload, error) -> reply(payload, error))
                .thenAccept(reply -> stream.answer(id, reply))
                .exceptionally(error -> {
                    LOG.error("a call of kind {} could not be answered", call.getKind(), error);
                    return null;
                });
    }

    private static CallReply reply(@Nullable ByteString payload, @Nullable Throwable error) {
        if (error == null && payload != null) {
            return CallReply.newBuilder()
                    .setOutcome(Outcome.DONE)
                    .setPayload(payload)
                    .build();
        }
        Throwable cause = error == null ? null : KvException.causeOf(error);
        if (cause instanceof KvException known) {
            return failure(known);
        }
        LOG.error("the handler of a peer's call failed", cause);
        return failure(new KvException.Unknown(KvError.TIMEOUT));
    }

    private static CallReply failure(KvException why) {
        Outcome outcome;
        if (why instanceof KvException.Rejected) {
            outcome = Outcome.REJECTED;
        } else if (why instanceof KvException.Failed) {
            outcome = Outcome.FAILED;
        } else {
            outcome = Outcome.UNKNOWN;
        }
        return CallReply.newBuilder()
                .setOutcome(outcome)
                .setError(why.error().name())
                .build();
    }

    private static KvException exceptionOf(CallReply reply) {
        KvError error;
        try {
            error = KvError.valueOf(reply.getError());
        } catch (IllegalArgumentException e) {
            // Only newer members know this error. The reply's outcome field is still valid.
            error = KvError.TIMEOUT;
        }
        return switch (reply.getOutcome()) {
            case REJECTED -> new KvException.Rejected(error);
            case FAILED -> new KvException.Failed(error);
            case DONE, UNKNOWN, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> new KvException.Unknown(error);
        };
    }
}
