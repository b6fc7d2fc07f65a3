package io.lockstep.node.base.clock;

/**
 * The clock of a node's periodic jobs, of its retentions, and of the times that it stores. A test advances it to age a
 * node by a year in minutes. Raft's timers, the {@link Deadlines} of calls and the proofs of staleness use real time.
 */
public interface MaintenanceClock {
    MaintenanceClock SYSTEM = new MaintenanceClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public void onAdvance(Runnable catchUp) {}
    };

    /** Monotonic time. Never compare it with {@link System#nanoTime}, or make a deadline of it. */
    long nanoTime();

    /** The time since the epoch, which may be wrong, and may jump in either direction. */
    long wallMillis();

    /**
     * Registers a job that polls this clock, so that a test need not wait for its next poll.
     *
     * @param catchUp runs or starts the work that is due. The thread that advances the clock calls it, as long as the
     * node is open
     */
    void onAdvance(Runnable catchUp);
}
