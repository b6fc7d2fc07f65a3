package io.lockstep.client.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.client.CallLimits;
import io.lockstep.client.Endpoint;
import java.util.List;
import java.util.Map;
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
 * The endpoints of a client, and which of them a call goes to; also the calls that wait between two attempts. Any
 * thread.
 *
 * <p>Writes and linearizable reads stay with one endpoint until it fails; then all of them go to the next. They need
 * the leader and a quorum whichever member receives them, so another endpoint would hardly be faster than one that is
 * known to work. Reads that a member may answer by itself go to the {@link Nearness nearest}. Probes measure that
 * alongside the calls, so that no call is wasted on an endpoint that may be dead or far away.
 */
public final class Channels {
    /** Reads change to another endpoint only if it takes less than this part of the time: equal ones would alternate. */
    private static final double QUICKER = 0.8;

    /** The wait before something that failed is repeated without the user's doing. */
    public static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final List<Slot> slots;
    private final Connector connector;
    private final EventLoop eventLoop;
    private final Turnstile turnstile;
    private final @Nullable LogIn logIn;
    /** Channels to members that are asked by name. Any thread adds, the closing thread empties. */
    private final Map<Endpoint, Slot> others = new ConcurrentHashMap<>();

    private final Map<Slot, Heartbeat> heartbeats = new ConcurrentHashMap<>();

    /** Calls between two attempts. The event loop and the closing thread remove them. */
    private final Set<Call<?, ?>> waiting = ConcurrentHashMap.newKeySet();

    /** Closes the watches and observers, which restart their streams until then. */
    private final Set<Runnable> lasting = ConcurrentHashMap.newKeySet();

    /** Set by the closing thread, read by all. */
    private volatile boolean closed;

    /** Index of the endpoint in use. Written by attempts that failed, read by attempts that start. */
    private final AtomicInteger inUse = new AtomicInteger();

    /** The nearest endpoint so far. Threads that start reads write and read it; a lost update only delays a change. */
    private volatile @Nullable Slot nearest;

    private final Standbys standbys;
    private final AtomicLong nearReads = new AtomicLong();

    public Channels(
            List<Slot> slots, Connector connector, EventLoop eventLoop, CallLimits limits, @Nullable LogIn logIn) {
        this.slots = List.copyOf(slots);
        this.standbys = new Standbys(this.slots);
        this.connector = connector;
        this.eventLoop = eventLoop;
        this.turnstile = new Turnstile(limits, this);
        this.logIn = logIn;
    }

    public Turnstile turnstile() {
        return turnstile;
    }

    int size() {
        return slots.size();
    }

    public List<Slot> slots() {
        return slots;
    }

    public Heartbeat heartbeat(Slot slot) {
        return heartbeats.computeIfAbsent(slot, own -> new Heartbeat(this, own));
    }

    /** False: streams have no other endpoint to go to, or the user wants no tests of connections. */
    boolean leavesSilentMembers() {
        return slots.size() > 1 && connector.keepsAlive();
    }

    public Slot current() {
        return slots.get(inUse.get());
    }

    /** The endpoint in use; if a call has asked that already, the next one that it has not asked. */
    Slot current(List<Endpoint> asked) {
        int first = inUse.get();
        if (!asked.isEmpty() && !standbys.isUnknown()) {
            return slots.get(standbys.best(first, asked, System.nanoTime()));
        }
        for (int step = 0; step < slots.size(); step++) {
            Slot slot = slots.get((first + step) % slots.size());
            if (!asked.contains(slot.endpoint())) {
                return slot;
            }
        }
        return slots.get(first);
    }

    /** The slot of one member, which need not be among those the client was built with. */
    Slot of(Endpoint endpoint) {
        for (Slot slot : slots) {
            if (slot.endpoint().equals(endpoint)) {
                return slot;
            }
        }
        return others.computeIfAbsent(endpoint, name -> new Slot(name, connector, List.of()));
    }

    /**
     * The nearest endpoint. One that a call has asked already, or that has failed lately, is only taken if there is no
     * other.
     *
     * @param asked by the call
     */
    public Slot nearest(List<Endpoint> asked) {
        if (slots.size() == 1) {
            return current();
        }
        // A command that makes one call gains nothing from connections to the others.
        if (nearReads.incrementAndGet() > 1) {
            probe();
        }
        long now = System.nanoTime();
        Slot before = nearest;
        Slot kept = before == null ? current() : before;
        Slot best = kept;
        int at = slots.indexOf(kept);
        for (int step = 1; step < slots.size(); step++) {
            Slot other = slots.get((at + step) % slots.size());
            int difference = Integer.compare(rank(other, asked, now), rank(best, asked, now));
            boolean nearer = other.nearness().roundTripNanos() < best.nearness().roundTripNanos();
            if (difference < 0 || (difference == 0 && nearer)) {
                best = other;
            }
        }
        boolean same = rank(best, asked, now) == rank(kept, asked, now);
        long here = kept.nearness().roundTripNanos();
        if (same && here != Nearness.UNKNOWN && best.nearness().roundTripNanos() > QUICKER * here) {
            best = kept;
        }
        nearest = best;
        return best;
    }

    /** The lower the better. */
    private static int rank(Slot slot, List<Endpoint> asked, long nowNanos) {
        int known = slot.nearness().roundTripNanos() == Nearness.UNKNOWN ? 1 : 0;
        int left = slot.nearness().isLeftAlone(nowNanos) ? 2 : 0;
        return (asked.contains(slot.endpoint()) ? 4 : 0) + left + known;
    }

    private void probe() {
        for (Slot slot : slots) {
            if (!closed && slot.nearness().takeProbe(System.nanoTime())) {
                Probe.send(slot);
            }
        }
    }

    /** An attempt at this endpoint has failed: decides whether further calls should go there. */
    void failed(Slot slot, Failure failure, Call.Kind kind) {
        boolean near = kind == Call.Kind.NEAR_READ;
        boolean another = failure.retry() != Failure.Retry.NEVER;
        // A write without an answer is not repeated, but further calls should not wait for a member that hangs.
        if (another ? !near : failure.evidence() == Failure.Evidence.NO_ANSWER) {
            moveOn(slot, failure.text());
        }
        // A member that refuses writes for lack of a leader still answers stale reads.
        if (another && (near || failure.evidence() != Failure.Evidence.SERVER)) {
            slot.nearness().failed(System.nanoTime());
        }
        if (failure.text().equals(Failure.TOO_MANY_REQUESTS)) {
            turnstile.onTooMany();
        }
    }

    /**
     * Leaves this endpoint for the next, unless another call has done so already.
     *
     * @param why the server's text, if there is one
     */
    public void moveOn(Slot failed, @Nullable String why) {
        int index = slots.indexOf(failed);
        if (index < 0) {
            return;
        }
        if (why != null && Failure.isOfStandby(why)) {
            standbys.refused(index, why);
        }
        int next = (index + 1) % slots.size();
        inUse.compareAndSet(
                index,
                standbys.isUnknown() ? next : standbys.best(next, List.of(failed.endpoint()), System.nanoTime()));
    }

    /** An endpoint has answered: further calls should not stay with a standby if a site that leads is known. */
    void answered(Slot slot, Object answer) {
        if (standbys.isUnknown() && !Standbys.isOfStandby(answer)) {
            return;
        }
        int index = slots.indexOf(slot);
        if (index < 0) {
            return;
        }
        standbys.answered(index, answer);
        int used = inUse.get();
        if (standbys.contains(used)) {
            long now = System.nanoTime();
            int better = standbys.best(used, List.of(), now);
            if (!standbys.contains(better) && !slots.get(better).nearness().isLeftAlone(now)) {
                inUse.compareAndSet(used, better);
            }
        }
    }

    /** Whether the client has endpoints of several sites, as far as answers have shown. */
    public boolean knowsStandbys() {
        return !standbys.isUnknown();
    }

    /**
     * Has the call make its next attempt after a wait, or fails it when the client is closed. An event loop that ends
     * drops the tasks that wait in it, so the call must not depend on its task alone.
     */
    void attemptAfter(long delayNanos, Call<?, ?> call) {
        waiting.add(call);
        try {
            // The future would only tell that the task has run.
            var unused = eventLoop.group().schedule(() -> attempt(call), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            attempt(call);
        }
        if (closed) {
            attempt(call);
        }
    }

    /** The thread that removes the call from the set deals with it: the event loop or the closing thread. */
    private void attempt(Call<?, ?> call) {
        if (!waiting.remove(call)) {
            return;
        }
        if (closed) {
            call.clientClosed();
        } else {
            call.attempt();
        }
    }

    /** Runs the task on the event loop after the delay; null: the event loop has ended. */
    @Nullable
    public ScheduledFuture<?> later(long delayNanos, Runnable task) {
        try {
            return eventLoop.group().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ended) {
            return null;
        }
    }

    /** Restarts a stream after a pause. If an interceptor of the user's throws, there is another pause and another start. */
    public void restart(Runnable begin) {
        var unused = later(PAUSE_NANOS, () -> {
            try {
                begin.run();
            } catch (RuntimeException mistake) {
                restart(begin);
            }
        });
    }

    @Nullable
    LogIn logIn() {
        return logIn;
    }

    /** Whether a stream that starts now carries a token, or needs none. */
    public boolean isLoggedIn() {
        return logIn == null || logIn.token() != null;
    }

    /**
     * Logs the client's user in before a stream starts.
     *
     * @param then gets the outcome: at once, or on the event loop
     */
    public void whenLoggedIn(Slot slot, Consumer<Status> then) {
        LogIn user = logIn;
        if (user == null || user.token() != null) {
            then.accept(Status.OK);
        } else {
            var unused =
                    user.obtain(slot.channel(), new Metadata()).whenComplete((status, never) -> then.accept(status));
        }
    }

    /** Whether a stream or a watch has ended because its token is no longer valid. If so, the next one gets another. */
    public boolean dropsToken(@Nullable String reason) {
        LogIn user = logIn;
        return user != null && reason != null && user.dropIfRefused(user.token(), reason);
    }

    public boolean isClosed() {
        return closed;
    }

    /** Registers a watch or an observer, which must end with the client: on channels of the user's own it would continue. */
    public void register(Runnable close) {
        lasting.add(close);
        if (closed) {
            close.run();
        }
    }

    public void unregister(Runnable close) {
        lasting.remove(close);
    }

    /** Ends all calls, connections and threads; blocks until they are gone, at most some seconds. */
    public void close() {
        closed = true;
        lasting.forEach(Runnable::run);
        turnstile.close();
        waiting.forEach(this::attempt);
        slots.forEach(Slot::shutdown);
        others.values().forEach(Slot::shutdown);
        slots.forEach(Slot::awaitTermination);
        others.values().forEach(Slot::awaitTermination);
        turnstile.awaitIdle();
        eventLoop.close();
    }
}
