package io.lockstep.client;

import io.lockstep.api.RangeRequest;
import io.lockstep.client.internal.call.DurationClamp;
import java.time.Duration;

/**
 * How fresh a read must be. A fresher read depends on more members, and a staler read is more available. The result's
 * {@link Served} says how the read was served, and how stale it may be.
 */
public sealed interface Consistency {
    /** Sees every write that was acknowledged before the read began, on any node. The default; needs a quorum. */
    static Consistency linearizable() {
        return Linearizable.INSTANCE;
    }

    /** Reads the answering member's own state, however old it is. Even a partitioned member answers. */
    static Consistency stale() {
        return Stale.INSTANCE;
    }

    /**
     * Sees every write that was acknowledged at least {@code staleness} before the read began. The member answers from
     * its own state if it can prove this bound, and otherwise reads linearizably.
     *
     * @param staleness rounded down to whole milliseconds; not negative
     */
    static Consistency atMost(Duration staleness) {
        return new AtMost(staleness);
    }

    /**
     * Sees the state at this revision or a later one. The member answers as soon as it has applied the revision. The
     * read fails if the cluster has not reached the revision.
     */
    static Consistency atLeast(long revision) {
        return new AtLeast(revision);
    }

    /** Writes the setting into the request. */
    void applyTo(RangeRequest.Builder request);

    /** See {@link Consistency#linearizable()}. */
    enum Linearizable implements Consistency {
        /** The only instance. */
        INSTANCE;

        @Override
        public void applyTo(RangeRequest.Builder request) {
            request.setSerializable(false);
        }
    }

    /** See {@link Consistency#stale()}. */
    enum Stale implements Consistency {
        /** The only instance. */
        INSTANCE;

        @Override
        public void applyTo(RangeRequest.Builder request) {
            request.setSerializable(true);
        }
    }

    /** See {@link Consistency#atMost}. */
    record AtMost(Duration staleness) implements Consistency {
        public AtMost {
            if (staleness.isNegative()) {
                throw new IllegalArgumentException("staleness is " + staleness + "; it must be 0 or more");
            }
        }

        @Override
        public void applyTo(RangeRequest.Builder request) {
            request.setSerializable(false)
                    .setMaxStalenessMillis(DurationClamp.bounded(staleness).toMillis());
        }
    }

    /** See {@link Consistency#atLeast}. */
    record AtLeast(long revision) implements Consistency {
        public AtLeast {
            if (revision < 1) {
                throw new IllegalArgumentException("revision is " + revision + "; it must be 1 or more");
            }
        }

        @Override
        public void applyTo(RangeRequest.Builder request) {
            request.setSerializable(false).setMinRevision(revision);
        }
    }
}
