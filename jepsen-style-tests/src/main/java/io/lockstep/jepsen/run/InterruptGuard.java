package io.lockstep.jepsen.run;

import java.util.concurrent.locks.LockSupport;

/** Keeps a run from reporting a verdict after Ctrl-C. */
final class InterruptGuard implements AutoCloseable {
    private final Thread hook;
    private volatile boolean interrupted; // set by the shutdown hook, read by the test's threads

    /** @param kept tells the user what remains of the run */
    InterruptGuard(String kept) {
        hook = new Thread(() -> interrupt(kept), "jepsen-interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void interrupt(String kept) {
        interrupted = true;
        // Use standard error: standard output may be a pipe whose reader was also killed by Ctrl-C.
        System.err.println("kv jepsen: interrupted, so there is no verdict; " + kept);
    }

    /**
     * Blocks forever if the JVM is exiting. A shutdown hook is then killing the nodes, which the caller would report as
     * a failure of the nodes.
     */
    void haltIfInterrupted() {
        while (interrupted) {
            LockSupport.park(this);
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            interrupted = true;
        }
        haltIfInterrupted();
    }
}
