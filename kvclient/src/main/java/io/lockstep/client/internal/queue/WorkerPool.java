package io.lockstep.client.internal.queue;

import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.lock.ManagedLease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Starts and stops the threads of a queue worker. Each start creates new threads. Thread safe; nothing blocks under the
 * lock.
 */
public final class WorkerPool {
    private final Job job;
    private final EndpointBalancer balancer;
    private final RateLimitedWorkerLog log;
    private final Supplier<CompletableFuture<?>> ending = () -> abandon(retire());
    private final Runnable closing = () -> abandon(retire());

    /** Empty while the worker is stopped. */
    private List<WorkerThread> threads = List.of();

    /** Runs the user's handler. */
    public interface Handler {
        void handle(ClaimedItem item) throws Exception;
    }

    /** The queue, lease, settings and handler that all threads of a worker share. */
    public record Job(DequeueCall.Source source, ManagedLease lease, WorkerSettings settings, Handler handler) {}

    public WorkerPool(String queue, Job job) {
        this.job = job;
        this.balancer = job.source().once().caller().balancer();
        this.log = new RateLimitedWorkerLog(queue);
    }

    public synchronized void start() {
        if (isRunning()) {
            return;
        }
        threads = IntStream.range(0, job.settings().threads())
                .mapToObj(i -> new WorkerThread(job, log))
                .toList();
        job.lease().addUser(ending);
        balancer.register(closing); // runs at once if the client is closed
        if (!isRunning()) {
            throw new IllegalStateException("the client is closed: create the worker with an open one");
        }
        threads.forEach(WorkerThread::start);
    }

    public synchronized boolean isRunning() {
        return !threads.isEmpty();
    }

    /** Stops the threads. A handler that stops its own worker is not waited for, and finishes normally. */
    public void stop() {
        List<WorkerThread> others =
                retire().stream().filter(thread -> !thread.isCurrent()).toList();
        long endNanos = System.nanoTime() + DurationClamp.nanos(job.settings().stopTimeout());
        try {
            for (WorkerThread thread : others) {
                thread.awaitEnd(endNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        BlockingCallAdapter.awaitRelease(abandon(others));
    }

    private static CompletableFuture<?> abandon(List<WorkerThread> threads) {
        return CompletableFuture.allOf(
                threads.stream().map(WorkerThread::abandon).toArray(CompletableFuture<?>[]::new));
    }

    private synchronized List<WorkerThread> retire() {
        List<WorkerThread> retired = threads;
        threads = List.of();
        job.lease().removeUser(ending);
        balancer.unregister(closing);
        retired.forEach(WorkerThread::retire);
        return retired;
    }
}
