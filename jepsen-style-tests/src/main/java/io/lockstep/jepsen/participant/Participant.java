package io.lockstep.jepsen.participant;

import java.time.Duration;

/** A user of the store that runs alongside the client threads, from the start of a test to its end. */
public interface Participant extends AutoCloseable {
    /** Stops changing the store, within this timeout. The test calls it after all faults are undone. */
    default void settle(Duration timeout) {
        // A participant that only watches has nothing to stop.
    }

    /**
     * Finishes, within this timeout. The test calls it after the last write.
     *
     * @param lastRevision the store's final revision
     */
    default void awaitEnd(long lastRevision, Duration timeout) {
        // A participant without watches has finished when it has settled.
    }

    /** Returns this participant's records. Call it once, after {@link #awaitEnd}. */
    ParticipantHistory history();

    @Override
    void close();
}
