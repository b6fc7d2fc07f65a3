package io.lockstep.spring;

import io.lockstep.client.LeaderLatch;
import io.lockstep.client.QueueWorker;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts and stops the application's beans of type {@link LeaderLatch} and {@link QueueWorker}. It runs in the last
 * lifecycle phase, so they start after everything that their work may need, and stop before it.
 */
final class LatchesAndWorkers implements SmartLifecycle {
    private final ListableBeanFactory beans;

    /** Written by the threads that start and stop the application, read by other threads of Spring. */
    private volatile boolean running;

    LatchesAndWorkers(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void start() {
        running = true;
        singletons(LeaderLatch.class).forEach(LeaderLatch::start);
        singletons(QueueWorker.class).forEach(QueueWorker::start);
    }

    /** Workers stop first, since their handlers may still rely on a latch. */
    @Override
    public void stop() {
        stopTogether(QueueWorker.class, QueueWorker::stop);
        stopTogether(LeaderLatch.class, LeaderLatch::stop);
        running = false;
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
        return running;
    }

    private <T> Collection<T> singletons(Class<T> type) {
        return beans.getBeansOfType(type, false, true).values();
    }
}
