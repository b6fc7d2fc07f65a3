package io.lockstep.node;

import io.lockstep.proto.log.MemberRecord;

/**
 * Tells the walk what the metric {@code lockstep_members_changing} tells operators. A scrape inspects every thread of the
 * JVM, and with the walk's thousands of threads, polling it nearly stops all nodes.
 */
public final class MemberStages {
    private MemberStages() {}

    public static boolean areSettled(KvNode node) {
        return node.inner().members().stream().allMatch(member -> member.getStage() == MemberRecord.Stage.SETTLED);
    }
}
