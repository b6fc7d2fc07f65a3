package io.lockstep.harness.process;

/** Sleeps, for code that polls something outside this process. */
public final class Pause {
    private Pause() {}

    /** @throws IllegalStateException if interrupted, which ends a run */
    public static void millis(long millis) {
        try {
            Thread.sleep(Math.max(0, millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
