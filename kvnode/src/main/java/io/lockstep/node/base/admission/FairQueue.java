package io.lockstep.node.base.admission;

import io.lockstep.node.base.admission.Claim.State;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The policy of all budgets. Clients act in herds, so a full budget is no reason to refuse a call. But one client must not
 * delay the others, and lasting overload must not cost memory or make every caller wait in vain.
 *
 * <ol>
 *   <li>A claim starts if it fits, and leaves headroom in proportion to what its client holds. So one connection gets at
 *       most eight ninths of a budget, and a newcomer finds space. A claim that exceeds the capacity runs alone.
 *   <li>Other claims wait. The client that holds least is served first, and equal ones take turns.
 *   <li>A claim is refused once three quarters of its time, or {@code maxWait}, have passed.
 *   <li>A full queue evicts the newest claim of the client with the largest backlog.
 *   <li>Once the queue has not been empty for half of {@code maxWait}, its speed is known. A new claim whose turn would come
 *       too late at that speed is refused at once.
 * </ol>
 *
 * <p>Pure: no threads, no clock, no I/O.
 */
final class FairQueue {
    private final BudgetLimits limits;
    private final long windowNanos;
    private final Consumer<Claim> decided;
    private final ClientShares shares = new ClientShares();
    private final TreeSet<Claim> waiting = new TreeSet<>((a, b) -> a.startByNanos == b.startByNanos
            ? Long.compare(a.sequence, b.sequence)
            : Long.signum(a.startByNanos - b.startByNanos));

    private long capacity;
    private long used;
    private long backlog;
    private long arrivals;

    private long windowStartNanos;
    private long leftInWindow;
    /** How many claims started or were cancelled in the last window; negative if the queue has not lasted for a whole one. */
    private long leftInLastWindow = -1;

    /** @param decided gets each claim of {@link #enqueue} once it is held or refused; must not call this queue */
    FairQueue(BudgetLimits limits, Consumer<Claim> decided) {
        this.limits = limits;
        this.windowNanos = limits.maxWait().toNanos() / 2;
        this.capacity = limits.capacity();
        this.decided = decided;
    }

    /** Starts a new claim if it fits and it is its turn. Otherwise nothing changes. */
    boolean tryStart(Claim claim) {
        boolean starts = fits(claim) && (waiting.isEmpty() || wouldBeNext(claim));
        if (starts) {
            charge(claim);
        }
        return starts;
    }

    private boolean wouldBeNext(Claim claim) {
        claim.sequence = ++arrivals;
        shares.update(claim, 0, 1);
        boolean next = shares.nextToStart() == claim;
        shares.update(claim, 0, -1);
        return next;
    }

    private boolean fits(Claim claim) {
        return used == 0 || claim.weight + shares.headroom(claim.client) <= capacity - used;
    }

    /** Starts a new claim, even beyond the capacity. */
    void charge(Claim claim) {
        claim.state = State.HELD;
        addHeld(claim, claim.weight);
    }

    /** Queues a claim that {@link #tryStart} did not start. */
    void enqueue(Claim claim, long deadlineNanos, long nowNanos) {
        if (waiting.isEmpty()) {
            startWindow(-1, nowNanos);
        }
        long waitNanos = Math.min(limits.maxWait().toNanos(), (deadlineNanos - nowNanos) / 4 * 3);
        long space = limits.queueSpace(claim.waitingWeight);
        claim.state = State.WAITING;
        claim.sequence = ++arrivals;
        claim.startByNanos = nowNanos + waitNanos;
        waiting.add(claim);
        backlog += space;
        shares.update(claim, 0, space);
        if (waitNanos <= expectedWaitNanos(claim.client)) {
            refuse(claim);
        }
        while (backlog > limits.maxWaitingWeight()) {
            refuse(shares.nextToEvict());
        }
        advance(nowNanos);
    }

    private long expectedWaitNanos(ClientId client) {
        if (leftInLastWindow < 0) {
            return 0;
        }
        long ahead = Math.min(waiting.size(), shares.turnsUntilServed(client)) - 1;
        return ahead * (windowNanos / (Math.max(leftInLastWindow, leftInWindow) + 1));
    }

    /** Releases a held claim, or cancels a waiting one; may be repeated. {@link #advance} must follow. */
    void release(Claim claim) {
        if (claim.state == State.HELD) {
            addHeld(claim, -claim.weight);
        } else if (claim.state == State.WAITING) {
            dequeue(claim);
            leftInWindow++;
        }
        claim.state = State.RELEASED;
    }

    /** Changes the weight of a held claim, even beyond the capacity. {@link #advance} must follow. */
    void reweigh(Claim claim, long weight) {
        if (claim.state == State.HELD) {
            addHeld(claim, weight - claim.weight);
            claim.weight = weight;
        }
    }

    /** Changes the capacity. What is held stays held. {@link #advance} must follow. */
    void resize(long newCapacity) {
        capacity = newCapacity;
    }

    /** Refuses the claims whose time is up, and starts those that fit. */
    void advance(long nowNanos) {
        while (!waiting.isEmpty() && nowNanos - waiting.first().startByNanos >= 0) {
            refuse(waiting.first());
        }
        if (nowNanos - windowStartNanos >= windowNanos) {
            startWindow(leftInWindow, nowNanos);
        }
        while (!waiting.isEmpty() && fits(shares.nextToStart())) {
            Claim next = shares.nextToStart();
            charge(next);
            dequeue(next);
            leftInWindow++;
            decided.accept(next);
        }
    }

    void refuseAll() {
        while (!waiting.isEmpty()) {
            refuse(waiting.first());
        }
    }

    private void startWindow(long leftBefore, long nowNanos) {
        leftInLastWindow = leftBefore;
        leftInWindow = 0;
        windowStartNanos = nowNanos;
    }

    private void refuse(Claim claim) {
        dequeue(claim);
        claim.state = State.REFUSED;
        decided.accept(claim);
    }

    private void dequeue(Claim claim) {
        long space = limits.queueSpace(claim.waitingWeight);
        waiting.remove(claim);
        backlog -= space;
        shares.update(claim, 0, -space);
    }

    private void addHeld(Claim claim, long weight) {
        used += weight;
        shares.update(claim, weight, 0);
    }

    long used() {
        return used;
    }

    int waiting() {
        return waiting.size();
    }

    boolean remembersClients() {
        return !shares.isEmpty();
    }
}
