package io.lockstep.client;

import io.lockstep.client.internal.queue.WorkerPool;

/**
 * Takes the items of a {@link WorkQueue} and passes them to a handler, on daemon threads of its own. It retries items
 * that fail, and moves them to the {@linkplain WorkQueue#deadLetters dead letters} after their last attempt. It keeps
 * running through outages, until it is stopped or the client is closed. Thread safe.
 *
 * <pre>{@code
 * QueueWorker worker = keys.queue("mails").worker(WorkerOptions.DEFAULT, mail -> send(mail.value())).start();
 * }</pre>
 */
public final class QueueWorker implements AutoCloseable {
    private final WorkerPool worker;

    QueueWorker(WorkerPool worker) {
        this.worker = worker;
    }

    /** The work that is done for each item. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles one item. Returning finishes it, and throwing counts as a failed attempt. If the handler calls
         * {@link WorkQueue.Item#done(Txn)} and that does not finish the item, returning counts as a failed attempt too.
         *
         * <p>If the worker's lease is lost, the thread is interrupted, and another worker may get the item. So a
         * handler may run more than once for an item, but only one run can commit {@link WorkQueue.Item#done(Txn)}.
         */
        void handle(WorkQueue.Item item) throws Exception;
    }

    /**
     * Starts the threads, unless they are running, and returns this worker. It does not wait for the cluster.
     *
     * @throws IllegalStateException if the client is closed
     */
    public QueueWorker start() {
        worker.start();
        return this;
    }

    /**
     * Stops taking items, and waits up to the {@linkplain WorkerOptions#stopTimeout stop timeout} for running handlers.
     * Then it interrupts them and releases their items, which takes at most five more seconds. A released item is not
     * charged an attempt. The worker may be started again.
     */
    public void stop() {
        worker.stop();
    }

    /** Returns whether the worker is started. That is also true while it can't reach the cluster. */
    public boolean isRunning() {
        return worker.isRunning();
    }

    /** The same as {@link #stop}. */
    @Override
    public void close() {
        stop();
    }
}
