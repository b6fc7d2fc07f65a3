package io.lockstep.node.wiring;

import io.lockstep.node.raft.PeerLinkGate;
import java.util.Set;

/** The members that a test has cut this node off from. Tests write them, and the peer port's event loops read them. */
public final class PeerCut implements PeerLinkGate {
    private static final long[] NOBODY = {};

    private volatile long[] members = NOBODY;
    private volatile boolean all;

    @Override
    public boolean isOpen(long memberId) {
        for (long member : members) {
            if (member == memberId) {
                return false;
            }
        }
        return !all;
    }

    public void from(Set<Long> memberIds) {
        members = memberIds.stream().mapToLong(Long::longValue).toArray();
    }

    public void fromAll() {
        all = true;
    }
}
