package io.lockstep.client.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.CallLimits;
import io.lockstep.client.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the endpoints of a client and chooses one for each attempt. It also holds the calls that wait between two
 * attempts. Thread safe.
 *
 * <p>Calls stay with one endpoint until it fails, and then all move to the next. There are two exceptions. Writes of keys
 * go to the leader while the {@link LeaderTracker} knows it. Reads that a member may answer by itself go to the endpoint
 * with the lowest {@link EndpointLatency}. Probes find both, so that no call is wasted on an endpoint that may be dead or
 * far away.
 */
public final class EndpointBalancer {
    /**
     * Reads move to another endpoint only if its round trip is below this fraction of the current endpoint's. Otherwise
     * they would alternate between equally near endpoints.
     */
    private static final double QUICKER = 0.8;

    /** The pause before the client retries a failed stream or background request. */
    public static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final List<EndpointChannel> channels;
    private final EndpointPolicy policy;
    private final GrpcChannelFactory channelFactory;
    private final EventLoop eventLoop;
    private final InFlightLimiter limiter;
    private final @Nullable TokenAuthenticator authenticator;
    /**
     * The channels to members that a call addresses directly, and that are not among the client's endpoints. Any thread
     * adds to them.
     */
    private final Map<Endpoint, EndpointChannel> others = new ConcurrentHashMap<>();

    private final Map<EndpointChannel, StreamHealthCheck> heartbeats = new ConcurrentHashMap<>();

    /** Calls between two attempts. The event loop and the closing thread remove them. */
    private final Set<RetryingCall<?, ?>> waiting = ConcurrentHashMap.newKeySet();

    /** The close actions of watches, observers and waits, which run when the client is closed. */
    private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();

    /** Set by the closing thread, read by all threads. */
    private volatile boolean closed;

    /** The index of the endpoint in use. Written when an attempt fails, read when an attempt starts. */
    private final AtomicInteger inUse = new AtomicInteger();

    /** The nearest endpoint so far. Shared by the threads that start reads; a lost update only delays a change. */
    private volatile @Nullable EndpointChannel nearest;

    private final StandbyEndpointTracker standbys;
    private final LeaderTracker leaderTracker;
    private final DetachedSiteGuard detachedSites;
    private final SiteHistoryLookup histories = new SiteHistoryLookup(this);
    private final @Nullable SilentMemberDetector silenceDetector;
    private final AtomicLong nearReads = new AtomicLong();

    public EndpointBalancer(
            List<EndpointChannel> channels,
            EndpointPolicy policy,
            GrpcChannelFactory channelFactory,
            EventLoop eventLoop,
            CallLimits limits,
            @Nullable TokenAuthenticator authenticator) {
        this.detachedSites = new DetachedSiteGuard(
                channels.stream().map(EndpointChannel::endpoint).toList());
        this.channels = List.copyOf(channels);
        if (channels.size() > 1) {
            channels.forEach(channel -> channel.intercept(detachedSites.at(channel.endpoint())));
        }
        this.standbys = new StandbyEndpointTracker(this.channels);
        this.leaderTracker = new LeaderTracker(this.channels);
        this.policy = policy;
        this.channelFactory = channelFactory;
        this.eventLoop = eventLoop;
        this.limiter = new InFlightLimiter(limits, this);
        this.authenticator = authenticator;
        this.silenceDetector = leavesSilentMembers() ? new SilentMemberDetector(this, this.channels) : null;
    }

    public InFlightLimiter limiter() {
        return limiter;
    }

    public EndpointPolicy policy() {
        return policy;
    }

    DetachedSiteGuard detachedSites() {
        return detachedSites;
    }

    public SiteHistoryLookup histories() {
        return histories;
    }

    int size() {
        return channels.size();
    }

    public List<EndpointChannel> channels() {
        return channels;
    }

    public StreamHealthCheck healthCheck(EndpointChannel channel) {
        return heartbeats.computeIfAbsent(channel, own -> new StreamHealthCheck(this, own));
    }

    /**
     * Whether calls and streams leave a silent member. They don't if there is no other endpoint, or keep-alive is off.
     */
    boolean leavesSilentMembers() {
        return channels.size() > 1 && channelFactory.keepsAlive();
    }

    /** Returns null if calls never leave this member for its silence. */
    @Nullable
    SilentMemberDetector silenceDetector(EndpointChannel channel) {
        return channels.contains(channel) ? silenceDetector : null;
    }

    /** Sends further calls to a member that answers, unless that one belongs to a standby. */
    void leave(EndpointChannel silent, EndpointChannel answering) {
        leaderTracker.forget();
        long now = System.nanoTime();
        if (!silent.latency().isAvoided(now)) {
            silent.latency().failed(now);
        }
        int next = channels.indexOf(answering);
        if (standbys.contains(next)) {
            failOver(silent, null);
        } else {
            inUse.compareAndSet(channels.indexOf(silent), next);
        }
    }

    public EndpointChannel current() {
        return channels.get(inUse.get());
    }

    /** Returns the endpoint in use or, if the call has already tried that endpoint, the next untried one. */
    EndpointChannel current(List<Endpoint> asked) {
        int first = inUse.get();
        if (!asked.isEmpty() && !standbys.isUnknown()) {
            return channels.get(standbys.best(first, asked, System.nanoTime()));
        }
        for (int step = 0; step < channels.size(); step++) {
            EndpointChannel channel = channels.get((first + step) % channels.size());
            if (!asked.contains(channel.endpoint())) {
                return channel;
            }
        }
        return channels.get(first);
    }

    /** Like {@link #current(List)}, but the first attempt goes to the leader if that is known. */
    EndpointChannel forWrite(List<Endpoint> asked) {
        return asked.isEmpty() ? leaderTracker.leader(System.nanoTime()).orElseGet(this::current) : current(asked);
    }

    /** Records the response to a write that has chosen its endpoint with {@link #forWrite}. */
    void written(Object response) {
        ResponseHeader header = StandbyEndpointTracker.header(response);
        if (header != null) {
            leaderTracker.written(header, System.nanoTime());
        }
    }

    /**
     * Returns the {@link EndpointChannel} with the channel to a member, which need not be among the client's endpoints.
     * It is empty if the client must not call that member, because the call would be plain text.
     */
    Optional<EndpointChannel> of(Endpoint member) {
        Endpoint endpoint = policy.resolve(member);
        for (EndpointChannel channel : channels) {
            if (channel.endpoint().equals(endpoint)) {
                return Optional.of(channel);
            }
        }
        return policy.tls().allows(endpoint.url())
                ? Optional.of(
                        others.computeIfAbsent(endpoint, name -> new EndpointChannel(name, channelFactory, List.of())))
                : Optional.empty();
    }

    /**
     * Returns the nearest endpoint. An endpoint that the call has tried, or that has failed recently, is chosen only if
     * there is no other. One with an outdated proof is chosen only if no other is known to answer with a fresh one.
     *
     * @param asked the endpoints that the call has tried
     * @param request the call's request, from which the probes take their key
     */
    public EndpointChannel nearest(List<Endpoint> asked, Object request) {
        if (channels.size() == 1) {
            return current();
        }
        // Start probing the endpoints only at the second read: a command that makes a single call should open no
        // further connections.
        if (nearReads.incrementAndGet() > 1) {
            probe(request);
        }
        long now = System.nanoTime();
        EndpointChannel before = nearest;
        EndpointChannel kept = before == null ? current() : before;
        EndpointChannel best = kept;
        int at = channels.indexOf(kept);
        for (int step = 1; step < channels.size(); step++) {
            EndpointChannel other = channels.get((at + step) % channels.size());
            int difference = Integer.compare(rank(other, asked, now), rank(best, asked, now));
            boolean nearer = other.latency().roundTripNanos() < best.latency().roundTripNanos();
            if (difference < 0 || (difference == 0 && nearer)) {
                best = other;
            }
        }
        boolean same = rank(best, asked, now) == rank(kept, asked, now);
        long here = kept.latency().roundTripNanos();
        if (same && here != EndpointLatency.UNKNOWN && best.latency().roundTripNanos() > QUICKER * here) {
            best = kept;
        }
        nearest = best;
        return best;
    }

    /** Ranks an endpoint for a read that goes to the nearest member. The lowest rank wins. */
    private static int rank(EndpointChannel channel, List<Endpoint> asked, long nowNanos) {
        int outdated = channel.latency().isOutdated(nowNanos) ? 1 : 0;
        int unknown = channel.latency().roundTripNanos() == EndpointLatency.UNKNOWN ? 2 : 0;
        int avoided = channel.latency().isAvoided(nowNanos) ? 4 : 0;
        return (asked.contains(channel.endpoint()) ? 8 : 0) + avoided + unknown + outdated;
    }

    private void probe(Object request) {
        for (EndpointChannel channel : channels) {
            if (!closed && channel.latency().takeProbe(System.nanoTime())) {
                LatencyProbe.send(channel, request);
            }
        }
    }

    /** Records a failed attempt at this endpoint, and decides whether further calls should go there. */
    void failed(EndpointChannel channel, AttemptFailure failure, RetryingCall.Kind kind) {
        boolean near = kind == RetryingCall.Kind.NEAR_READ;
        boolean another = failure.retry() != AttemptFailure.Retry.NEVER;
        // An unanswered write is not retried, but further calls should still leave a member that hangs.
        if (another ? !near : failure.evidence() == AttemptFailure.Evidence.NO_RESPONSE) {
            failOver(channel, failure.text());
        }
        // A member that refuses writes for lack of a leader still answers stale reads, so stale reads keep using it.
        if (another && (near || failure.evidence() != AttemptFailure.Evidence.SERVER)) {
            channel.latency().failed(System.nanoTime());
        }
        if (failure.text().equals(AttemptFailure.TOO_MANY_REQUESTS)) {
            limiter.onTooMany();
        }
    }

    /**
     * Moves calls from the failed endpoint to the next endpoint, unless another call has already moved them.
     *
     * @param why the server's error text, or null if there is none
     */
    public void failOver(EndpointChannel failed, @Nullable String why) {
        int index = channels.indexOf(failed);
        if (index < 0) {
            return;
        }
        leaderTracker.forget();
        if (why != null && AttemptFailure.isStandbyRefusal(why)) {
            standbys.refused(index, why);
        }
        int next = nextAfter(index);
        inUse.compareAndSet(
                index,
                standbys.isUnknown() ? next : standbys.best(next, List.of(failed.endpoint()), System.nanoTime()));
    }

    /** Skips silent members. The result is the given endpoint if all others are silent. */
    private int nextAfter(int index) {
        int next = (index + 1) % channels.size();
        while (next != index && silenceDetector != null && silenceDetector.isSilent(channels.get(next))) {
            next = (next + 1) % channels.size();
        }
        return next;
    }

    /**
     * Records a response from this endpoint. Calls move away from a standby if an endpoint of the leading site is known.
     */
    void answered(EndpointChannel channel, Object response) {
        if (standbys.isUnknown() && !StandbyEndpointTracker.isFromStandby(response)) {
            return;
        }
        int index = channels.indexOf(channel);
        if (index < 0) {
            return;
        }
        standbys.answered(index, response);
        int used = inUse.get();
        if (standbys.contains(used)) {
            long now = System.nanoTime();
            int better = standbys.best(used, List.of(), now);
            if (!standbys.contains(better) && !channels.get(better).latency().isAvoided(now)) {
                inUse.compareAndSet(used, better);
            }
        }
    }

    /** Whether the client has met a standby, and its calls now go to another endpoint, of the leading site. */
    boolean usesLeadingSiteInsteadOf(EndpointChannel channel) {
        int used = inUse.get();
        return standbys.leads(used)
                && channels.get(used) != channel
                && !channels.get(used).latency().isAvoided(System.nanoTime());
    }

    /** Whether any response has shown that one of the endpoints belongs to a standby site. */
    public boolean knowsStandbys() {
        return !standbys.isUnknown();
    }

    /**
     * Schedules the call's next attempt after a delay, or fails the call if the client is closed. The call is also kept
     * in {@code waiting}, because an event loop that shuts down drops its scheduled tasks.
     */
    void attemptAfter(long delayNanos, RetryingCall<?, ?> call) {
        waiting.add(call);
        try {
            eventLoop.group().schedule(() -> attempt(call), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            attempt(call);
        }
        if (closed) {
            attempt(call);
        }
    }

    /** Continues a waiting call exactly once, although both the event loop and the closing thread may try. */
    private void attempt(RetryingCall<?, ?> call) {
        if (!waiting.remove(call)) {
            return;
        }
        if (closed) {
            call.clientClosed();
        } else {
            call.attempt();
        }
    }

    /** Runs the task on the event loop after the delay. Returns null if the event loop has shut down. */
    @Nullable
    public ScheduledFuture<?> schedule(long delayNanos, Runnable task) {
        try {
            return eventLoop.group().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            return null;
        }
    }

    /** Restarts a stream after a pause. If a user's interceptor throws, it pauses and tries again. */
    public void restart(Runnable begin) {
        schedule(PAUSE_NANOS, () -> {
            try {
                begin.run();
            } catch (RuntimeException mistake) {
                restart(begin);
            }
        });
    }

    @Nullable
    TokenAuthenticator authenticator() {
        return authenticator;
    }

    /** Whether a stream that starts now carries a token, or needs none. */
    public boolean isLoggedIn() {
        return authenticator == null || authenticator.token() != null;
    }

    /**
     * Logs the client's user in before a stream starts.
     *
     * @param then receives the status of the log-in, either at once or on the event loop
     */
    public void whenLoggedIn(EndpointChannel channel, Consumer<Status> then) {
        TokenAuthenticator user = authenticator;
        if (user == null || user.token() != null) {
            then.accept(Status.OK);
        } else {
            user.obtain(channel.channel(), new Metadata()).whenComplete((status, never) -> then.accept(status));
        }
    }

    /**
     * Returns whether a stream has ended because its token is no longer valid. If so, drops the token, so that the next
     * stream logs in again.
     */
    public boolean dropsToken(@Nullable String reason) {
        TokenAuthenticator user = authenticator;
        return user != null && reason != null && user.dropIfRefused(user.token(), reason);
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Registers an action that runs when the client is closed, or at once if it is closed already. Without this,
     * watches and observers on the user's own channels would outlive the client.
     */
    public void register(Runnable close) {
        closeActions.add(close);
        if (closed) {
            close.run();
        }
    }

    public void unregister(Runnable close) {
        closeActions.remove(close);
    }

    /** Ends all calls, connections and threads, and waits a few seconds at most for them to terminate. */
    public void close() {
        closed = true;
        closeActions.forEach(Runnable::run);
        limiter.close();
        waiting.forEach(this::attempt);
        channels.forEach(EndpointChannel::shutdown);
        others.values().forEach(EndpointChannel::shutdown);
        channels.forEach(EndpointChannel::awaitTermination);
        others.values().forEach(EndpointChannel::awaitTermination);
        limiter.awaitIdle();
        eventLoop.close();
    }
}
