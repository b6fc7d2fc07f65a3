package io.lockstep.harness.process;

import java.util.concurrent.Executor;

/**
 * Runs each task on a thread of its own: for tasks that block. Java's common pool has one thread on two cores, and from Java 25 on
 * futures use it even so; two tasks would then run one after the other.
 */
public final class OwnThread implements Executor {
    @Override
    public void execute(Runnable task) {
        Thread thread = new Thread(task, "blocking task");
        thread.setDaemon(true);
        thread.start();
    }
}
