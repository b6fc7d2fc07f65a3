package io.lockstep.node.base.admission;

import java.util.List;

/**
 * The heaps of all members, learners included, as far as this member knows them. The smallest one limits each
 * {@link ResidentTable}. The limits are checked before a command is proposed, so members need not agree on them.
 */
public record MemberHeaps(Heap own, List<Heap> others) {
    /**
     * @param limitBytes the member's memory limit
     * @param reported false if the member has never been heard from, so that the sizes are only assumed
     */
    public record Heap(String member, long bytes, long limitBytes, boolean reported) {
        /** A member that has never been heard from may have the smallest supported size. */
        public static Heap assumed(String member) {
            return new Heap(member, MemoryPlan.SMALLEST.heapBytes(), MemoryPlan.SMALLEST.limitBytes(), false);
        }

        private int reduced(int full) {
            return new MemoryPlan(limitBytes, bytes, 0, 0).reduced(full);
        }

        /** Names the member and its size, for an error message. */
        public String describe() {
            return reported
                    ? "member " + member + " with its heap of " + (bytes >> 20) + " MiB"
                    : "member " + member + ", whose heap counts as " + (bytes >> 20) + " MiB until it answers,";
        }

        /** Says how to lift the limit that this member sets. */
        public String advice() {
            return reported
                    ? "give that member more memory, and restart it with -Xmx" + 2 * (bytes >> 20)
                            + "m in LOCKSTEP_JVM_OPTIONS"
                    : "start or remove that member";
        }
    }

    /** Returns the lowest {@link MemoryPlan#reduced} limit of this member and those that have reported their sizes. */
    public int reduced(int full) {
        return others.stream()
                .filter(Heap::reported)
                .mapToInt(other -> other.reduced(full))
                .reduce(own.reduced(full), Math::min);
    }

    /**
     * Returns the heap that limits a table of this size. An assumed heap does not count if the table has outgrown it,
     * because adding a member to a large cluster would otherwise stop all grants until that member starts.
     */
    public Heap smallest(ResidentTable table, long size) {
        Heap smallest = own;
        for (Heap other : others) {
            if (other.bytes() < smallest.bytes() && (other.reported() || !table.hasOutgrown(other.bytes(), size))) {
                smallest = other;
            }
        }
        return smallest;
    }
}
