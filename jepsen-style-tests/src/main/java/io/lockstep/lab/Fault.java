package io.lockstep.lab;

/**
 * A fault that was injected. It was certainly in effect from {@code inForceNanos} to {@code undoingNanos}, and
 * certainly not before {@code beganNanos} or after {@code endedNanos}.
 *
 * @param node the affected member
 */
record Fault(Kind kind, int node, long beganNanos, long inForceNanos, long undoingNanos, long endedNanos) {
    enum Kind {
        PARTITION("partition"),
        SLOW("slow follower"),
        CRASH("leader crash");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }
}
