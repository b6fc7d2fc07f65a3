package io.lockstep.node.base.relay;

/**
 * A gate that holds everything back while it is paused, including the end of a connection. Its monitor guards its
 * state, which a test's thread writes and the relay's threads read.
 */
public final class PausableGate implements TcpRelay.Gate {
    private boolean paused;
    private boolean mayPause = true;

    public synchronized void pause() {
        paused = mayPause;
    }

    public synchronized void resume() {
        paused = false;
        notifyAll();
    }

    /** Resumes and ignores later pauses, so that the threads of a closed relay end. */
    public synchronized void resumeForever() {
        mayPause = false;
        resume();
    }

    /** Blocks while the gate is paused, unless the thread is interrupted. */
    public synchronized void awaitResumed() {
        try {
            while (paused) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void pass(int bytes) {
        awaitResumed();
    }

    @Override
    public void passEnd() {
        awaitResumed();
    }
}
