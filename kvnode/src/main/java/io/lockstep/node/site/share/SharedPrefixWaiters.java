package io.lockstep.node.site.share;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Share;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets calls wait, without a thread, until the records of the shared prefixes meet a condition. A pull waits for new
 * rows, a listener for new conflicts, and an {@code ack=sites} write for the peers' confirmation.
 *
 * <p>The apply thread only stores the records of each new view, and schedules a pass over the waiting calls if they
 * have changed. One pass serves all views that were published before it began, so many waiting calls can't slow the
 * apply thread down. Any thread may call.
 */
public final class SharedPrefixWaiters implements AutoCloseable {
    /** Why a call waits. Each kind has its own bound, so that clients can't crowd out the peers. */
    public enum Kind {
        PULL("share_pulls", 1_024),
        CONFLICTS("conflict_polls", 4_096),
        WRITE("ack_sites_writes", 10_000);

        private final String limit;
        private final int maxWaiting;

        Kind(String limit, int maxWaiting) {
            this.limit = limit;
            this.maxWaiting = maxWaiting;
        }
    }

    /**
     * What a call waits for.
     *
     * @param until a quick test of the records, which any thread may run
     * @param heldBytes the size of the request or response that is held during the wait
     * @param endNanos when the wait ends in any case, on the clock of {@link System#nanoTime}
     */
    public record Wait(Kind kind, Predicate<List<Share>> until, long heldBytes, long endNanos) {}

    /** Bounds the memory that the waiting calls of one kind hold. */
    static final long MAX_BYTES = Math.min(64L << 20, MemoryPlan.ofThisProcess().budgetedHeapBytes() / 32);

    private static final class Waiter {
        private final Wait terms;
        private final Executor caller;
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        Waiter(Wait terms, Executor caller) {
            this.terms = terms;
            this.caller = caller;
        }
    }

    /** The memory of the waiting calls, by the ordinal of their kind. */
    private final List<Budget> budgets;

    private final Executor passes;
    private final Supplier<Executor> callerExecutor;

    /** Written by the apply thread, read by callers and by the passes. */
    private volatile List<Share> shares = List.of();

    /** Whether a pass is scheduled and has not begun. Set by the apply thread, cleared by the pass. */
    private final AtomicBoolean passDue = new AtomicBoolean();

    /** This object's lock guards the fields below: callers, the passes and the clock thread use them. */
    private final Map<Waiter, Permit> waiters = new HashMap<>();

    private final int[] counts = new int[Kind.values().length];
    private long writesNotAwaited;
    private boolean closed;

    /**
     * @param passes runs the passes over the waiting calls
     * @param callerExecutor called on the waiting call's thread; returns the executor on which the call continues
     */
    public SharedPrefixWaiters(Executor passes, Supplier<Executor> callerExecutor, AdmissionControl admission) {
        this.budgets = Stream.of(Kind.values())
                .map(kind -> admission.newBudget(
                        kind.limit, BudgetLimits.withoutQueue(MAX_BYTES / kind.maxWaiting * kind.maxWaiting)))
                .toList();
        this.passes = passes;
        this.callerExecutor = callerExecutor;
    }

    /** Returns the records of the newest published view. A write's records are here before its result is. */
    public List<Share> shares() {
        return shares;
    }

    /** Stores the records of a view that was just published. Called during startup, and then by the apply thread. */
    public void onView(List<Share> published) {
        if (published.equals(shares)) {
            return;
        }
        shares = published;
        if (passDue.compareAndSet(false, true)) {
            passes.execute(() -> {
                passDue.set(false);
                release(wait -> wait.until().test(shares));
            });
        }
    }

    /**
     * Starts a wait. Cancelling the future ends it.
     *
     * @return completes once the condition holds or the time is over; fails at once with TOO_MANY_REQUESTS if too many
     *     calls of this kind are waiting, or with STOPPED
     */
    public CompletableFuture<Void> await(Wait wait, ClientId client) {
        Waiter waiter = new Waiter(wait, callerExecutor.get());
        int kind = wait.kind().ordinal();
        synchronized (this) {
            // A view that is published after this test schedules a pass, which needs the lock and so sees the waiter.
            if (wait.until().test(shares)) {
                return CompletableFuture.completedFuture(null);
            }
            if (closed) {
                return CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED));
            }
            long weight = Math.max(wait.heldBytes(), MAX_BYTES / wait.kind().maxWaiting);
            Permit permit = weight > MAX_BYTES ? null : budgets.get(kind).tryAcquire(client, weight);
            if (permit == null) {
                writesNotAwaited += wait.kind() == Kind.WRITE ? 1 : 0;
                return CompletableFuture.failedFuture(budgets.get(kind).refuse(client));
            }
            waiters.put(waiter, permit);
            counts[kind]++;
        }
        waiter.over.whenComplete((done, cancelled) -> remove(waiter));
        return waiter.over;
    }

    /** Ends the waits whose time is over. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        release(wait -> nowNanos - wait.endNanos() >= 0);
    }

    private void release(Predicate<Wait> isOver) {
        List<Waiter> over;
        synchronized (this) {
            if (waiters.isEmpty()) {
                return;
            }
            over = waiters.keySet().stream()
                    .filter(waiter -> isOver.test(waiter.terms))
                    .toList();
            over.forEach(this::remove);
        }
        over.forEach(waiter -> waiter.caller.execute(() -> waiter.over.complete(null)));
    }

    private synchronized void remove(Waiter waiter) {
        Permit permit = waiters.remove(waiter);
        if (permit != null) {
            counts[waiter.terms.kind().ordinal()]--;
            permit.release();
        }
    }

    /** Returns the number of calls of this kind that are waiting. */
    public synchronized int waiting(Kind kind) {
        return counts[kind.ordinal()];
    }

    /** Returns the number of writes that were answered at once because too many others were waiting. */
    public synchronized long writesNotAwaited() {
        return writesNotAwaited;
    }

    /** Ends all waits, so that a stopping node need not wait for their calls. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        release(wait -> true);
    }
}
