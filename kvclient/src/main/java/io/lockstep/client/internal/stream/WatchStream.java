package io.lockstep.client.internal.stream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.call.Attempt;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.EventLoop;
import io.lockstep.client.internal.call.Heartbeat;
import io.lockstep.client.internal.call.Slot;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One watch, over one stream after the other. When a stream ends, or its member freezes or loses its leader, the watch continues at the
 * next endpoint, from the revision after the last one that the listener has seen. So the listener gets each event exactly once. Only a
 * compaction, a refusal and {@link #close} end the watch.
 *
 * <p>A watch without a start revision has <em>started</em> when a member has created it. That member has applied some revision r, and
 * every write that begins later gets a higher one. So the watch sees it, wherever it continues.
 *
 * <p>An idle watch asks for its progress. Otherwise it would continue from its last event, which may long be compacted. It asks only
 * while idle, because the answer of an etcd before 3.5.13 can overtake events.
 *
 * <p>A member that creates the watch below a revision that it has seen may only lag. But if a linearizable read is below it too, the
 * cluster was restored or wiped. The watch would then miss changes in silence, so it ends as after a compaction.
 *
 * <p>One answer is processed at a time. Locked between the event loop, the thread that runs the listener, and the user's threads.
 */
public final class WatchStream implements AutoCloseable {
    static final int MAX_REFUSED_TOKENS = 3;
    private static final Set<Status.Code> REFUSALS = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.UNIMPLEMENTED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED);

    /** Elections answer with etcd's texts, but without their codes. */
    private static final Set<String> REFUSED_ELECTIONS =
            Set.of("etcdserver: permission denied", "etcdserver: user name is empty", "etcdserver: invalid auth token");

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The watch id in the answer to a progress request. A notification that the watch has subscribed to has the watch's own. */
    private static final long WHOLE_STREAM = -1;

    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final Caller caller;
    private final Channels channels;
    private final WatchCreateRequest request;
    private final WatchListener listener;
    private final Runnable closing = this::close;
    private final CompletableFuture<WatchStream> started = new CompletableFuture<>();

    /** The first revision that the listener has not seen; 0: not known before the first answer. */
    private long next;

    /** The newest revision that any member has reported. */
    private long newest;

    private @Nullable Stream stream;
    private String lastFailure = "no answer";
    private boolean over;
    /** In a row. */
    private int refusedTokens;

    private WatchStream(Caller caller, WatchCreateRequest request, WatchListener listener) {
        this.caller = caller;
        this.channels = caller.channels();
        this.request = request.toBuilder().clearWatchId().clearFragment().build();
        this.listener = listener;
        this.next = request.getStartRevision();
    }

    /**
     * Returns without waiting for the server.
     *
     * @param request with the first revision to be notified of; 0: what happens after the watch has started
     */
    public static WatchStream start(Caller caller, WatchCreateRequest request, WatchListener listener) {
        WatchStream watch = new WatchStream(caller, request, listener);
        watch.start();
        return watch;
    }

    private void start() {
        if (request.getStartRevision() > 0) {
            started.complete(this);
        }
        channels.register(closing);
        try {
            begin();
        } catch (RuntimeException ofAnInterceptor) {
            channels.unregister(closing);
            throw ofAnInterceptor;
        }
    }

    public boolean isStarted() {
        return started.isDone() && !started.isCompletedExceptionally();
    }

    /** Completes when the watch has started. Fails if it ends before, or after the caller's timeout; the watch keeps trying then. */
    CompletableFuture<WatchStream> whenStarted() {
        CompletableFuture<WatchStream> result = started.copy();
        ScheduledFuture<?> timer = channels.later(
                TimeUnit.NANOSECONDS.convert(caller.timeout()), () -> result.completeExceptionally(notInTime()));
        result.whenComplete((watch, failure) -> cancel(timer));
        return result;
    }

    /** Like {@link #whenStarted}, but closes the watch if the future fails or is cancelled. */
    public CompletableFuture<WatchStream> startedOrClosed() {
        CompletableFuture<WatchStream> result = whenStarted();
        result.whenComplete((watch, failure) -> {
            if (failure != null) {
                close();
            }
        });
        return result;
    }

    /** Blocks until the watch has started or ended, for at most the caller's timeout, and not at all on the event loop. Never fails. */
    public WatchStream awaitStart() {
        long nanos = EventLoop.isCurrentThread() ? 0 : TimeUnit.NANOSECONDS.convert(caller.timeout());
        try {
            var unused = started.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException notStarted) {
            // The listener is notified of a refusal. After a timeout, the watch keeps trying.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return this;
    }

    private synchronized ClientException notInTime() {
        return caller.refusal(
                Status.Code.UNAVAILABLE,
                "the watch did not start within " + caller.timeout().toMillis() + " ms: " + lastFailure);
    }

    private static void cancel(@Nullable ScheduledFuture<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void begin() {
        Slot slot = channels.current();
        channels.whenLoggedIn(slot, status -> {
            if (status.isOk()) {
                open(slot);
            } else {
                caller.listening().execute(() -> goOn(slot, status));
            }
        });
    }

    private void open(Slot slot) {
        Stream opened;
        WatchCreateRequest create;
        synchronized (this) {
            if (over) {
                return;
            }
            opened = new Stream(slot);
            stream = opened;
            create = request.toBuilder().setStartRevision(next).build();
        }
        opened.start(create);
    }

    /**
     * Asks how far the watch is, without blocking. If it is up to date, the listener gets an answer without events. Otherwise,
     * and before the server has created the watch, nothing comes: ask again.
     */
    public synchronized void askProgress() {
        if (stream != null) {
            stream.askProgress(true);
        }
    }

    /** Ends the notifications. One that runs at present continues. */
    @Override
    public void close() {
        end(Status.Code.CANCELLED, "the client was closed");
    }

    /**
     * Returns whether this call has ended the watch.
     *
     * @param why for those who wait for its start
     */
    private boolean end(Status.Code code, String why) {
        Stream last;
        synchronized (this) {
            if (over) {
                return false;
            }
            over = true;
            last = stream;
        }
        channels.unregister(closing);
        if (last != null) {
            last.leave("no longer watched");
        }
        if (!started.isDone()) {
            started.completeExceptionally(caller.refusal(code, why));
        }
        return true;
    }

    /** One call at one endpoint. The watch's lock guards it. */
    private final class Stream extends ClientCall.Listener<WatchResponse> {
        private final Slot slot;
        private final Heartbeat heartbeat;
        private final ClientCall<WatchRequest, WatchResponse> call;
        private final Runnable onSilence = () -> leave("the member does not answer");

        /** The call may be cancelled. Before that, grpc would throw at the thread that starts it. */
        private boolean sent;

        private boolean created;
        private boolean left;
        private boolean idle;

        /** The cluster must have this revision, but this member did not when it created the watch; 0: there is no doubt. */
        private long doubted;

        /** The latest progress request was the listener's, so it gets the answers. */
        private boolean showsProgress = true;

        private @Nullable ScheduledFuture<?> idleTimer;
        /** The listener runs, or is about to. */
        private boolean busy;
        /** Runs when the listener returns. */
        private @Nullable Runnable afterwards;

        Stream(Slot slot) {
            this.slot = slot;
            this.heartbeat = channels.heartbeat(slot);
            this.call = slot.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        }

        void start(WatchCreateRequest create) {
            Metadata metadata = new Metadata();
            metadata.put(Attempt.HAS_LEADER, "true");
            call.start(this, metadata);
            call.request(1);
            call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
            synchronized (WatchStream.this) {
                sent = true;
                if (!left) {
                    heartbeat.add(onSilence);
                    idleTimer = channels.later(IDLE_NANOS, this::tick);
                    return;
                }
            }
            call.cancel("no longer watched", null);
        }

        void leave(String why) {
            if (stop()) {
                call.cancel(why, null);
            }
        }

        /** Returns whether the call still has to be cancelled. */
        private boolean stop() {
            synchronized (WatchStream.this) {
                boolean running = sent && !left;
                left = true;
                heartbeat.remove(onSilence);
                cancel(idleTimer);
                return running;
            }
        }

        private void tick() {
            synchronized (WatchStream.this) {
                if (left) {
                    return;
                }
                idleTimer = channels.later(IDLE_NANOS, this::tick);
                if (idle && !busy) {
                    askProgress(false);
                }
                idle = true;
            }
            settleDoubt();
        }

        /** If the read fails, the next tick repeats it. */
        private void settleDoubt() {
            long revision;
            synchronized (WatchStream.this) {
                revision = doubted;
                doubted = 0;
            }
            if (revision == 0) {
                return;
            }
            RangeRequest any = RangeRequest.newBuilder()
                    .setKey(request.getKey())
                    .setCountOnly(true)
                    .build();
            caller.range(any).whenComplete((answer, failure) -> {
                if (answer == null) {
                    synchronized (WatchStream.this) {
                        doubted = revision;
                    }
                } else if (answer.getHeader().getRevision() < revision) {
                    caller.listening().execute(() -> wentBack(answer.getHeader()));
                }
            });
        }

        /** The listener gets one answer at a time, so a busy one has to wait for the next tick. */
        private void wentBack(ResponseHeader now) {
            synchronized (WatchStream.this) {
                if (busy || left) {
                    doubted = newest;
                    return;
                }
                busy = true;
            }
            take(WatchResponse.newBuilder()
                    .setHeader(now)
                    .setCanceled(true)
                    .setCompactRevision(now.getRevision())
                    .build());
        }

        void askProgress(boolean forListener) {
            if (created && !left) {
                idle = false;
                showsProgress = forListener;
                call.sendMessage(PROGRESS);
            }
        }

        @Override
        public void onMessage(WatchResponse answer) {
            heartbeat.heard();
            boolean shown;
            synchronized (WatchStream.this) {
                if (left) {
                    return;
                }
                shown = answer.getCanceled() || note(answer);
                busy = shown;
            }
            if (shown) {
                caller.listening().execute(() -> take(answer));
            } else {
                started.complete(WatchStream.this);
                settleDoubt();
                call.request(1);
            }
        }

        /** Advances the watch. Returns whether the listener gets the answer. */
        private boolean note(WatchResponse answer) {
            refusedTokens = 0;
            long header = answer.getHeader().getRevision();
            int events = answer.getEventsCount();
            if (answer.getCreated() && header < newest) {
                doubted = newest;
            }
            newest = Math.max(newest, header);
            if (events > 0) {
                idle = false;
                next = answer.getEvents(events - 1).getKv().getModRevision() + 1;
                return true;
            }
            if (answer.getCreated()) {
                created = true;
                next = next > 0 ? next : header + 1;
                return false;
            }
            next = Math.max(next, header + 1);
            return showsProgress || answer.getWatchId() != WHOLE_STREAM;
        }

        private void take(WatchResponse answer) {
            try {
                if (answer.getCanceled()) {
                    canceled(this, answer);
                } else if (!isOver()) {
                    listener.onAnswer(answer);
                }
            } finally {
                Runnable then;
                synchronized (WatchStream.this) {
                    busy = false;
                    then = afterwards;
                    afterwards = null;
                }
                if (!isOver()) { // the listener may have closed the client, and so its event loop
                    call.request(1);
                }
                if (then != null) {
                    then.run();
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            stop();
            Runnable then = () -> goOn(slot, status);
            synchronized (WatchStream.this) {
                if (over) {
                    return;
                }
                if (busy) {
                    afterwards = then;
                    return;
                }
            }
            caller.listening().execute(then);
        }
    }

    /** Whether another endpoint would refuse it too. */
    static boolean isRefusal(Status status) {
        return REFUSALS.contains(status.getCode())
                || (status.getCode() == Status.Code.UNKNOWN && REFUSED_ELECTIONS.contains(reason(status)));
    }

    static String reason(Status status) {
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }

    private void goOn(Slot slot, Status status) {
        if (isOver()) {
            return; // by its own will: the member is well
        }
        if (mayLogInAgain(status.getDescription())) {
            channels.restart(this::begin);
            return;
        }
        if (isRefusal(status)) {
            refused(reason(status));
            return;
        }
        synchronized (this) {
            Throwable cause = status.getCause();
            lastFailure = cause == null || cause.getMessage() == null ? reason(status) : cause.getMessage();
        }
        channels.moveOn(slot, status.getDescription());
        channels.restart(this::begin);
    }

    /** Only a few times in a row: if new tokens are refused too, there is another reason. */
    private synchronized boolean mayLogInAgain(@Nullable String reason) {
        return !over && channels.dropsToken(reason) && ++refusedTokens <= MAX_REFUSED_TOKENS;
    }

    private void canceled(Stream by, WatchResponse answer) {
        if (answer.getCompactRevision() > 0) {
            if (end(Status.Code.OUT_OF_RANGE, WatchEvents.COMPACTED)) {
                listener.onCompacted(answer);
            }
        } else if (mayLogInAgain(answer.getCancelReason())) {
            by.leave("its token is not good any more");
        } else {
            refused(answer.getCancelReason());
        }
    }

    private void refused(String reason) {
        if (end(Status.Code.FAILED_PRECONDITION, reason)) {
            listener.onRefused(reason);
        }
    }

    synchronized boolean isOver() {
        return over;
    }
}
