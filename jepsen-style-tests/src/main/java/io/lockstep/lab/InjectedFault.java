package io.lockstep.lab;

/**
 * A fault that was injected. It was certainly in effect from {@code inForceNanos} to {@code undoingNanos}, and
 * certainly not before {@code beganNanos} or after {@code endedNanos}.
 *
 * @param node the affected member
 */
record InjectedFault(Kind kind, int node, long beganNanos, long inForceNanos, long undoingNanos, long endedNanos) {
    /**
     * The faults in order, with their start and their length as fractions of the run. A quiet period precedes each
     * fault, so that the recovery from the previous one is visible and complete.
     */
    enum Kind {
        PARTITION("partition", 0.13, 0.22),
        SLOW("slow follower", 0.45, 0.18),
        CRASH("leader crash", 0.72, 0.14);

        private final String label;
        final double at;
        final double lasting;

        Kind(String label, double at, double lasting) {
            this.label = label;
            this.at = at;
            this.lasting = lasting;
        }

        String label() {
            return label;
        }
    }
}
