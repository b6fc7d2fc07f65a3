package io.lockstep.spring;

import io.lockstep.client.LeaderLatch;
import io.lockstep.client.QueueWorker;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.SmartLifecycle;

/**
 * Starts and stops the application's beans of type {@link LeaderLatch} and {@link QueueWorker}. It runs in the last
 * lifecycle phase, so they start after everything that their work may need, and stop before it.
 *
 * <p>The client's threads are daemons. So an application without a web server would end as soon as it has started, and
 * this class keeps it alive.
 */
final class LatchAndWorkerLifecycle implements SmartLifecycle {
    private final ListableBeanFactory beans;

    private final boolean mayKeepAlive;

    /**
     * Completes when the application stops. Written by the threads that start and stop the application, read by other
     * threads of Spring.
     */
    private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

    LatchAndWorkerLifecycle(ListableBeanFactory beans, boolean mayKeepAlive) {
        this.beans = beans;
        this.mayKeepAlive = mayKeepAlive;
    }

    @Override
    public void start() {
        stopped = new CompletableFuture<>();
        singletons(LeaderLatch.class).forEach(LeaderLatch::start);
        singletons(QueueWorker.class).forEach(QueueWorker::start);
        if (mayKeepAlive && hasLastingWork()) {
            Thread keeper = new Thread(stopped::join, "lockstep-keep-alive");
            keeper.setDaemon(false);
            keeper.start();
        }
    }

    /**
     * Whether to keep the application alive. A latch next to a runner guards a one-off job, after which the application
     * should end.
     */
    private boolean hasLastingWork() {
        boolean isJob = !singletons(ApplicationRunner.class).isEmpty()
                || !singletons(CommandLineRunner.class).isEmpty();
        return !singletons(QueueWorker.class).isEmpty()
                || (!singletons(LeaderLatch.class).isEmpty() && !isJob);
    }

    /** Workers stop first, since their handlers may still rely on a latch. */
    @Override
    public void stop() {
        try {
            stopTogether(QueueWorker.class, QueueWorker::stop);
            stopTogether(LeaderLatch.class, LeaderLatch::stop);
        } finally {
            stopped.complete(null);
        }
    }

    /** Stops the beans in parallel, since each may block for several seconds. */
    private <T> void stopTogether(Class<T> type, Consumer<T> stop) {
        List<CompletableFuture<Void>> stopping = singletons(type).stream()
                .map(bean -> CompletableFuture.runAsync(
                        () -> stop.accept(bean), task -> new Thread(task, "lockstep-stop").start()))
                .toList();
        stopping.forEach(CompletableFuture::join);
    }

    @Override
    public boolean isRunning() {
        return !stopped.isDone();
    }

    private <T> Collection<T> singletons(Class<T> type) {
        return beans.getBeansOfType(type, false, true).values();
    }
}
