package io.lockstep.node.base.admission;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A limited resource that clients share by the rules of {@link FairQueue}. Any thread may call. The lock is between the
 * threads that acquire, those that release, and the node's clock; no caller's code runs under it.
 */
public final class Budget {
    private final String name;
    private final AdmissionControl control;
    private final FairQueue queue;
    /** The claims whose callers have yet to be notified. */
    private final ArrayDeque<Permit> decided = new ArrayDeque<>();
    /** Whether a thread is notifying. Only one does, so callers that release at once cause a loop and no recursion. */
    private boolean notifying;

    private @Nullable RuntimeException closedWith;

    /** A part of the budget, which its holder must release. */
    public final class Permit extends Claim {
        private final CompletableFuture<Permit> granted = new CompletableFuture<>();

        private Permit(ClientId client, long weight) {
            super(client, weight);
        }

        public ClientId client() {
            return client;
        }

        /** Corrects the weight, even beyond the capacity. Does nothing after {@link #release}. */
        public void resize(long newWeight) {
            change(() -> queue.reweigh(this, newWeight));
        }

        /** May be repeated. Waiting calls may continue on this thread. */
        public void release() {
            change(() -> queue.release(this));
        }
    }

    Budget(String name, BudgetLimits limits, AdmissionControl control) {
        this.name = name;
        this.control = control;
        this.queue = new FairQueue(limits, claim -> decided.add((Permit) claim));
    }

    /** Returns null if the call would have to wait. That is not reported as a refusal: see {@link #refuse}. */
    public synchronized @Nullable Permit tryAcquire(ClientId client, long weight) {
        Permit permit = new Permit(client, weight);
        return queue.tryStart(permit) ? permit : null;
    }

    /**
     * Waits for a permit, without a thread. Cancelling the future leaves the queue.
     *
     * @param deadlineNanos the call's deadline, on the clock of {@link System#nanoTime}
     * @return completes on any thread that uses this budget, so what follows must be brief; fails with "too many
     *     requests", which is then logged and counted
     */
    public CompletableFuture<Permit> acquire(ClientId client, long weight, long deadlineNanos) {
        return acquire(client, weight, weight, deadlineNanos);
    }

    /** @param waitingWeight the call's weight in the queue, if that has another unit than the budget */
    public CompletableFuture<Permit> acquire(ClientId client, long weight, long waitingWeight, long deadlineNanos) {
        Permit permit = new Permit(client, weight);
        permit.waitingWeight = waitingWeight;
        boolean refused;
        synchronized (this) {
            if (closedWith != null) {
                return CompletableFuture.failedFuture(closedWith);
            }
            if (queue.tryStart(permit)) {
                return CompletableFuture.completedFuture(permit);
            }
            queue.enqueue(permit, deadlineNanos, System.nanoTime());
            // Under overload most calls are refused here. That work must not pile up on the thread that is notifying.
            refused = permit.state == Claim.State.REFUSED && decided.removeLastOccurrence(permit);
        }
        if (refused) {
            permit.granted.completeExceptionally(refuse(client));
        } else {
            permit.granted.exceptionally(failure -> {
                permit.release();
                return permit;
            });
        }
        onTick();
        return permit.granted;
    }

    /** Accounts for something that exists already, even beyond the capacity. */
    public synchronized Permit charge(ClientId client, long weight) {
        Permit permit = new Permit(client, weight);
        queue.charge(permit);
        return permit;
    }

    /** Logs and counts a refusal at this limit, and returns the error for the client. */
    public RuntimeException refuse(ClientId client) {
        return control.refuse(name, client);
    }

    /** Logs and counts a refusal whose response the caller creates. */
    public void report(ClientId client) {
        control.report(name, client);
    }

    public void resize(long capacity) {
        change(() -> queue.resize(capacity));
    }

    /** Fails the waiting calls, and all later ones of {@link #acquire}. */
    public void close(RuntimeException failure) {
        change(() -> {
            closedWith = failure;
            queue.refuseAll();
        });
    }

    public synchronized long used() {
        return queue.used();
    }

    public synchronized int waiting() {
        return queue.waiting();
    }

    void onTick() {
        change(() -> {});
    }

    private void change(Runnable step) {
        synchronized (this) {
            step.run();
            if (queue.waiting() > 0) {
                queue.advance(System.nanoTime());
            }
            if (notifying || decided.isEmpty()) {
                return;
            }
            notifying = true;
        }
        for (Runnable next = nextNotification(); next != null; next = nextNotification()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable nextNotification() {
        Permit permit = decided.poll();
        if (permit == null) {
            notifying = false;
            return null;
        }
        if (permit.state != Claim.State.REFUSED) {
            return () -> permit.granted.complete(permit);
        }
        RuntimeException closed = closedWith;
        return () -> permit.granted.completeExceptionally(closed == null ? refuse(permit.client) : closed);
    }
}
