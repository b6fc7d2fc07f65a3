package io.lockstep.harness.process;

import java.util.concurrent.Executor;

/**
 * Runs each task on a new thread, for tasks that block. Java's common pool has only one thread on two cores, and from
 * Java 25 on futures use that pool even then, so two tasks would run one after the other.
 */
public final class ThreadPerTaskExecutor implements Executor {
    @Override
    public void execute(Runnable task) {
        Thread thread = new Thread(task, "blocking task");
        thread.setDaemon(true);
        thread.start();
    }
}
