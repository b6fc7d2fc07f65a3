package io.lockstep.node.raft.leadership;

/**
 * One fault of a {@link SimulatedCluster}. Member 1 leads at first, and the last member is the learner.
 *
 * @param other the second end of a link, or the target of a transfer
 */
record SimulatedFault(Kind kind, int member, int other, long fromMillis, long untilMillis) {
    static final long NEVER = 1_000_000;

    enum Kind {
        CRASH(true, 0),
        STOP(true, 1),
        /** Afterwards the member allows for the time that it has lost. */
        PAUSE(true, 3),
        ISOLATION(true, 0),
        CUT_LINK(false, 0),
        /** While one end leads, its entries trickle through, and hold up all other messages for seconds at a time. */
        THIN_LINK(false, 8),
        SHORT_OF_CPU(false, 7),
        /** A leader that reaches too few healthy voters waits until their reports of the missing ones are fresh. */
        HUNG_DISK(true, 8),
        STUCK_APPLY(true, 6),
        /** All links of the member lose entries and forwarded writes. */
        WRONG_MTU(true, 10),
        /**
         * A firewall drops all packets to the member's peer port. The connections that the member opens work. If one of
         * those fails too, a leader waits for fresh reports, as with a hung disk.
         */
        BLOCKED_PORT(true, 5),
        /** The same, but only for the packets of the other member. */
        BLOCKED_DIAL(false, 5),
        DAMAGE(false, 1),
        /** JRaft sends the other member no more entries in this term. */
        LOST_REPLICATOR(false, 22),
        OPERATOR(false, 1),
        /** The measurements say that the other member would be a much faster leader. */
        SLOW(false, 1);

        /** Whether the member is then no part of a healthy majority. */
        final boolean disables;
        /** How much longer than usual the cluster may need to recover, if this is one of its faults. */
        final int graceSeconds;

        Kind(boolean disables, int graceSeconds) {
            this.disables = disables;
            this.graceSeconds = graceSeconds;
        }

        boolean movesLeadership() {
            return compareTo(DAMAGE) >= 0;
        }
    }

    boolean isOn(long millis) {
        return millis >= fromMillis && millis < untilMillis;
    }

    boolean joins(int one, int another) {
        return (member == one && other == another) || (member == another && other == one);
    }
}
