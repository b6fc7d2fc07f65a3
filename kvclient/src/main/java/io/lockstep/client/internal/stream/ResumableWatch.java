package io.lockstep.client.internal.stream;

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
import io.lockstep.client.internal.call.CallAttempt;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.StreamHealthCheck;
import io.lockstep.proto.site.History;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One watch, which survives the loss of its gRPC streams. When a stream ends, or its member freezes or loses its
 * leader, the watch continues at the next endpoint, from the revision after the last revision that the listener has
 * seen. So the listener gets each event exactly once. Only a loss of history, a refusal or {@link #close} ends it.
 *
 * <p>A watch without a start revision has <em>started</em> when a member has created it. That member has applied some
 * revision r, and every write that begins later gets a higher revision. So the watch sees that write, wherever it
 * continues.
 *
 * <p>An idle watch requests progress notifications. Without them it would resume from its last event, which may have
 * been compacted long ago. It requests them only while idle, because in etcd before 3.5.13 the response can overtake
 * events.
 *
 * <p>If the cluster lacks changes that the watch has seen, the watch ends as it would after a compaction, but with a
 * reason of its own. {@link WatchedHistory} detects that once the cluster has passed the watch's revision. Until then,
 * and at an etcd, the watch has only the revision: a lower one may come from a lagging member, so a linearizable read
 * decides.
 *
 * <p>One response is processed at a time. The lock is shared by the event loop, the listener's thread and the user's
 * threads.
 */
public final class ResumableWatch implements AutoCloseable {
    static final int MAX_REFUSED_TOKENS = 3;
    private static final Set<Status.Code> REFUSALS = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.UNIMPLEMENTED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED);

    /** The election service sends these refusals with etcd's usual texts, but with the code {@code UNKNOWN}. */
    private static final Set<String> REFUSED_ELECTIONS =
            Set.of("etcdserver: permission denied", "etcdserver: user name is empty", "etcdserver: invalid auth token");

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The watch id in the response to a progress request. Periodic progress notifications carry the watch's own id. */
    private static final long WHOLE_STREAM = -1;

    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private final RpcCaller caller;
    private final EndpointBalancer balancer;
    private final WatchCreateRequest request;
    private final WatchListener listener;
    private final WatchedHistory history = new WatchedHistory();
    private final Runnable closing = this::close;
    private final CompletableFuture<ResumableWatch> started = new CompletableFuture<>();

    /** The first revision that the listener has not seen; 0 until the first response, if there is no start revision. */
    private long next;

    /** The newest revision that any member has reported. */
    private long newest;

    /** The last revision that the listener needs; 0 if the watch is endless. */
    private long lastNeeded;

    private @Nullable Stream stream;
    private String lastFailure = "no answer";
    private boolean over;
    /** How many tokens in a row were refused. */
    private int refusedTokens;

    private ResumableWatch(RpcCaller caller, WatchCreateRequest request, WatchListener listener) {
        this.caller = caller;
        this.balancer = caller.balancer();
        this.request = request.toBuilder().clearWatchId().clearFragment().build();
        this.listener = listener;
        this.next = request.getStartRevision();
    }

    /**
     * Starts a watch, without waiting for the server.
     *
     * @param request the keys and the start revision; revision 0 selects the writes after the watch has started
     */
    public static ResumableWatch start(RpcCaller caller, WatchCreateRequest request, WatchListener listener) {
        ResumableWatch watch = new ResumableWatch(caller, request, listener);
        watch.start();
        return watch;
    }

    private void start() {
        if (request.getStartRevision() > 0) {
            started.complete(this);
        }
        balancer.register(closing);
        try {
            begin();
        } catch (RuntimeException ofAnInterceptor) {
            balancer.unregister(closing);
            throw ofAnInterceptor;
        }
    }

    /**
     * Completes when the watch has started. Fails if the watch ends first, or after the caller's timeout. The watch is
     * closed if the future fails or is cancelled.
     */
    public CompletableFuture<ResumableWatch> startedOrClosed() {
        CompletableFuture<ResumableWatch> result = started.copy();
        ScheduledFuture<?> timer = balancer.schedule(
                TimeUnit.NANOSECONDS.convert(caller.timeout()), () -> result.completeExceptionally(notInTime()));
        result.whenComplete((watch, failure) -> {
            cancel(timer);
            if (failure != null) {
                close();
            }
        });
        return result;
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
        EndpointChannel channel = balancer.current();
        balancer.whenLoggedIn(channel, status -> {
            if (status.isOk()) {
                open(channel);
            } else {
                caller.listenerExecutor().execute(() -> recover(channel, status));
            }
        });
    }

    private void open(EndpointChannel channel) {
        Stream opened;
        WatchCreateRequest create;
        synchronized (this) {
            if (over) {
                return;
            }
            opened = new Stream(channel);
            stream = opened;
            create = request.toBuilder()
                    .setStartRevision(next)
                    .setWithTimeline(true)
                    .build();
        }
        opened.start(create);
    }

    /**
     * Requests the watch's progress, without blocking. If the watch is up to date, the listener gets a response without
     * events. If it is behind, or the server has not created it yet, there is no response, and the caller must ask again.
     */
    public synchronized void askProgress() {
        if (stream != null) {
            stream.askProgress(true);
        }
    }

    /** From its next stream on, the watch accepts any member that has this revision, also one without a leader. */
    public synchronized void needsOnlyUpTo(long revision) {
        lastNeeded = revision;
    }

    /** Stops the notifications. A notification that is already running is not interrupted. */
    @Override
    public void close() {
        end(Status.Code.CANCELLED, "the client was closed");
    }

    /**
     * Ends the watch. Returns false if it had already ended.
     *
     * @param why the failure's text for callers that wait for the watch to start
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
        balancer.unregister(closing);
        if (last != null) {
            last.leave("no longer watched");
        }
        if (!started.isDone()) {
            started.completeExceptionally(caller.refusal(code, why));
        }
        return true;
    }

    /** One gRPC stream of the watch, at one endpoint. Guarded by the watch's lock. */
    private final class Stream extends ClientCall.Listener<WatchResponse> {
        private final EndpointChannel channel;
        private final StreamHealthCheck healthCheck;
        private final ClientCall<WatchRequest, WatchResponse> call;
        private final Runnable onSilence = () -> leave("the member does not answer");

        /**
         * Whether the request was sent. Cancelling the call earlier would make gRPC throw in the thread that starts it.
         */
        private boolean sent;

        /** The revision that this member must have instead of a leader, or 0. */
        private final long needed = lastNeeded;

        private boolean created;
        private boolean left;
        private boolean idle;

        /** A revision that the watch has seen, but that this member lacked when it created the watch; otherwise 0. */
        private long doubted;

        /** Whether the listener requested the latest progress notification, and so gets the response. */
        private boolean showsProgress = true;

        private @Nullable ScheduledFuture<?> idleTimer;
        /** Whether the listener is running, or about to run. */
        private boolean busy;
        /** The action to run when the listener returns. */
        private @Nullable Runnable afterwards;

        Stream(EndpointChannel channel) {
            this.channel = channel;
            this.healthCheck = balancer.healthCheck(channel);
            this.call = channel.channel().newCall(WatchGrpc.getWatchMethod(), healthCheck.streamOptions());
        }

        void start(WatchCreateRequest create) {
            Metadata metadata = new Metadata();
            if (needed == 0) {
                metadata.put(CallAttempt.HAS_LEADER, "true");
            }
            call.start(this, metadata);
            call.request(1);
            call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
            synchronized (ResumableWatch.this) {
                sent = true;
                if (!left) {
                    healthCheck.add(onSilence);
                    idleTimer = balancer.schedule(IDLE_NANOS, this::tick);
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

        /** Marks the stream as abandoned, and returns whether its call still has to be cancelled. */
        private boolean stop() {
            synchronized (ResumableWatch.this) {
                boolean running = sent && !left;
                left = true;
                healthCheck.remove(onSilence);
                cancel(idleTimer);
                return running;
            }
        }

        private void tick() {
            synchronized (ResumableWatch.this) {
                if (left) {
                    return;
                }
                idleTimer = balancer.schedule(IDLE_NANOS, this::tick);
                if (idle && !busy) {
                    askProgress(false);
                }
                idle = true;
            }
            settleDoubt();
        }

        /**
         * Checks with a linearizable read whether the cluster has a revision that the watch has seen but this member
         * lacked. If the read fails, the next tick repeats it.
         */
        private void settleDoubt() {
            long revision;
            synchronized (ResumableWatch.this) {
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
            caller.range(any).whenComplete((response, failure) -> {
                if (response == null) {
                    synchronized (ResumableWatch.this) {
                        doubted = revision;
                    }
                } else if (response.getHeader().getRevision() < revision) {
                    wentBack(revision, response.getHeader());
                }
            });
        }

        /** Ends the watch, because the cluster has lost changes. If the listener is busy, the next tick tries again. */
        private void wentBack(long seen, ResponseHeader now) {
            synchronized (ResumableWatch.this) {
                if (busy || left) {
                    doubted = newest;
                    return;
                }
                busy = true;
            }
            WatchResponse last = WatchResponse.newBuilder()
                    .setHeader(now)
                    .setCanceled(true)
                    .setCompactRevision(now.getRevision())
                    .setCancelReason(
                            "lockstep: this is a new cluster, or one that was restored or promoted: its revision is "
                                    + now.getRevision() + ", but the watch has seen revision " + seen
                                    + " of another history; read the keys again, and start a new watch")
                    .build();
            caller.listenerExecutor().execute(() -> take(last));
        }

        void askProgress(boolean forListener) {
            if (created && !left) {
                idle = false;
                showsProgress = forListener;
                call.sendMessage(PROGRESS);
            }
        }

        @Override
        public void onMessage(WatchResponse response) {
            if (response.getCreated()
                    && !response.getCanceled()
                    && response.getHeader().getRevision() < needed) {
                leave("the member lacks revision " + needed);
            }
            boolean isCovered;
            synchronized (ResumableWatch.this) {
                isCovered = left || response.getCanceled() || history.covers(response);
            }
            if (isCovered) {
                accept(response);
            } else {
                balancer.histories().of(channel, response, needed == 0).whenComplete((ofSite, failure) -> {
                    if (failure == null) {
                        compare(ofSite, response);
                    } else {
                        leave("the site's timelines can't be read: "
                                + Futures.cause(failure).getMessage());
                    }
                });
            }
        }

        private void compare(Optional<History> ofSite, WatchResponse response) {
            long seen;
            boolean continues;
            synchronized (ResumableWatch.this) {
                seen = Math.min(next - 1, newest);
                continues = left || history.continuesIn(ofSite, response, seen);
            }
            if (continues) {
                accept(response);
            } else {
                wentBack(seen, response.getHeader());
            }
        }

        private void accept(WatchResponse response) {
            boolean shown;
            synchronized (ResumableWatch.this) {
                if (left || busy) { // only the end of the watch can be in progress here
                    return;
                }
                shown = response.getCanceled() || note(response);
                busy = shown;
            }
            if (shown) {
                WatchResponse asked = request.getWithTimeline()
                        ? response
                        : response.toBuilder().clearTimeline().clearMark().build();
                caller.listenerExecutor().execute(() -> take(asked));
            } else {
                started.complete(ResumableWatch.this);
                settleDoubt();
                call.request(1);
            }
        }

        /** Advances the watch's position to this response. Returns whether the listener gets the response. */
        private boolean note(WatchResponse response) {
            refusedTokens = 0;
            long header = response.getHeader().getRevision();
            int events = response.getEventsCount();
            if (response.getCreated() && header < newest) {
                doubted = newest;
            }
            newest = Math.max(newest, header);
            if (events > 0) {
                idle = false;
                next = response.getEvents(events - 1).getKv().getModRevision() + 1;
                return true;
            }
            if (response.getCreated()) {
                created = true;
                next = next > 0 ? next : header + 1;
                return false;
            }
            next = Math.max(next, header + 1);
            return showsProgress || response.getWatchId() != WHOLE_STREAM;
        }

        private void take(WatchResponse response) {
            try {
                if (response.getCanceled()) {
                    canceled(this, response);
                } else if (!isOver()) {
                    listener.onAnswer(response);
                }
            } finally {
                Runnable then;
                synchronized (ResumableWatch.this) {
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
            Runnable then = () -> recover(channel, status);
            synchronized (ResumableWatch.this) {
                if (over) {
                    return;
                }
                if (busy) {
                    afterwards = then;
                    return;
                }
            }
            caller.listenerExecutor().execute(then);
        }
    }

    /** Whether the status is a refusal that every other endpoint would send too. */
    static boolean isRefusal(Status status) {
        return REFUSALS.contains(status.getCode())
                || (status.getCode() == Status.Code.UNKNOWN && REFUSED_ELECTIONS.contains(reason(status)));
    }

    static String reason(Status status) {
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }

    private void recover(EndpointChannel channel, Status status) {
        if (isOver()) {
            return; // the watch was closed, so the member is not at fault
        }
        if (mayLogInAgain(status.getDescription())) {
            balancer.restart(this::begin);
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
        balancer.failOver(channel, status.getDescription());
        balancer.restart(this::begin);
    }

    /**
     * Whether to log in again after a refused token. The number of log-ins is limited: if even fresh tokens are
     * refused, another log-in will not help.
     */
    private synchronized boolean mayLogInAgain(@Nullable String reason) {
        return !over && balancer.dropsToken(reason) && ++refusedTokens <= MAX_REFUSED_TOKENS;
    }

    private void canceled(Stream by, WatchResponse response) {
        if (response.getCompactRevision() > 0) {
            if (end(Status.Code.OUT_OF_RANGE, WatchEventDispatcher.whyHistoryIsGone(response))) {
                listener.onCompacted(response);
            }
        } else if (mayLogInAgain(response.getCancelReason())) {
            by.leave("its token is no longer valid");
        } else {
            refused(response.getCancelReason());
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
