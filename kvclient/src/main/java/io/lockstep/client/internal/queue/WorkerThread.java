package io.lockstep.client.internal.queue;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.lock.KeptAliveLease;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One thread of a worker. In a loop, it takes an item, runs the handler and settles the item.
 *
 * <p>It is interrupted by the event loop when the lease is lost, and by the thread that stops the worker. Both change
 * the fields and interrupt under this object's lock, and the worker's thread clears its interrupt flag under the same
 * lock. So an interrupt that was meant for one item never hits the next item. An interrupted handler may return
 * normally without having done its work, so its item is never marked as finished.
 */
final class WorkerThread {
    private static final Duration TAKE_TIMEOUT = Duration.ofMinutes(1);
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 2000;
    private static final CompletableFuture<?> NOTHING_TO_DO = CompletableFuture.completedFuture(null);

    private final WorkerPool.Job job;
    private final RateLimitedWorkerLog log;
    private final Thread thread = new Thread(this::run, "lockstep-queue-worker");

    private boolean retired;

    /** The lease whose loss interrupts the thread. */
    private @Nullable KeptAliveLease watched;

    /** The item that is being handled, or whose outcome is being written. */
    private @Nullable ClaimedItem current;

    /** Whether the handler of the current item is running, and its result is still wanted. */
    private boolean handling;

    WorkerThread(WorkerPool.Job job, RateLimitedWorkerLog log) {
        this.job = job;
        this.log = log;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    boolean isCurrent() {
        return thread.equals(Thread.currentThread());
    }

    /** Makes the thread end after its current item. */
    synchronized void retire() {
        retired = true;
        if (current == null) {
            thread.interrupt();
        }
    }

    void awaitEnd(long endNanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, endNanos - System.nanoTime());
    }

    /** Interrupts a handler that is still running, and releases its item without counting the attempt. */
    CompletableFuture<?> abandon() {
        ClaimedItem item;
        synchronized (this) {
            item = handling ? current : null;
            if (item == null) {
                return NOTHING_TO_DO;
            }
            interrupt();
        }
        return item.itemClaim().refund();
    }

    private synchronized void lost(KeptAliveLease lease) {
        if (lease.equals(watched)) {
            interrupt();
        }
    }

    private void interrupt() {
        handling = false;
        thread.interrupt();
    }

    private void run() {
        long pauseMillis = FIRST_PAUSE_MILLIS;
        while (continues()) {
            try {
                KeptAliveLease lease = BlockingCallAdapter.await(job.lease()::get);
                watch(lease);
                take(lease).ifPresent(this::work);
                pauseMillis = FIRST_PAUSE_MILLIS;
            } catch (CancellationException interrupted) {
                // The lease was lost, or the worker has stopped. A pending write of the item's outcome continues
                // without this thread.
            } catch (RuntimeException failure) {
                pause(failure, pauseMillis);
                pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
            }
        }
    }

    /**
     * Takes an item, and ignores a failure if the lease has ended meanwhile: either the client is closing, or opening
     * the next lease will report the problem.
     */
    private Optional<ClaimedItem> take(KeptAliveLease lease) {
        try {
            return BlockingCallAdapter.await(() -> DequeueCall.start(job.source(), lease, TAKE_TIMEOUT));
        } catch (ClientException failure) {
            if (lease.isAlive()) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    private synchronized boolean continues() {
        Thread.interrupted();
        current = null;
        return !retired;
    }

    private void watch(KeptAliveLease lease) {
        synchronized (this) {
            if (lease.equals(watched)) {
                return;
            }
            watched = lease;
        }
        lease.lost().thenRun(() -> lost(lease));
    }

    private void pause(RuntimeException failure, long millis) {
        if (!continues()) {
            return;
        }
        boolean closing = failure instanceof ClientException known && known.code() == Status.Code.CANCELLED;
        if (!closing) {
            log.warn(
                    RateLimitedWorkerLog.Kind.CLUSTER,
                    "a call failed, and the worker will try again: " + failure,
                    null);
        }
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(millis / 2, millis));
        } catch (InterruptedException interrupted) {
            // The worker was stopped or the lease was lost. The main loop handles both.
        }
    }

    private void work(ClaimedItem item) {
        AttemptOutcomeHandler attemptOutcomeHandler = new AttemptOutcomeHandler(item, job.settings(), log);
        if (!begin(item, !attemptOutcomeHandler.isExhausted())) {
            BlockingCallAdapter.awaitRelease(item.itemClaim().refund());
        } else if (attemptOutcomeHandler.isExhausted()) {
            await(attemptOutcomeHandler.exhausted());
        } else {
            Throwable thrown = handle(item);
            if (end()) {
                await(attemptOutcomeHandler.handled(thrown));
            } else if (!item.itemClaim().lease().isAlive() && continues()) {
                log.warn(RateLimitedWorkerLog.Kind.CLUSTER, "the lease was lost, so a handler was interrupted", null);
            }
        }
    }

    private synchronized boolean begin(ClaimedItem item, boolean handles) {
        Thread.interrupted();
        if (retired || !item.itemClaim().lease().isAlive()) {
            return false;
        }
        current = item;
        handling = handles;
        return true;
    }

    /**
     * Runs the handler, and returns what it threw, or null. Errors count too, since an item can cause a stack overflow.
     */
    private @Nullable Throwable handle(ClaimedItem item) {
        try {
            job.handler().handle(item);
            return null;
        } catch (Throwable thrown) {
            return thrown;
        }
    }

    /**
     * Ends the handling, and returns whether the handler's result counts. It does not if the handler was interrupted.
     */
    private synchronized boolean end() {
        Thread.interrupted();
        boolean wanted = handling;
        handling = false;
        return wanted;
    }

    /** Waits for a copy of the future, so that an interrupt does not cancel the write of the item's outcome. */
    private static void await(CompletableFuture<?> settlement) {
        BlockingCallAdapter.await(settlement::copy);
    }
}
