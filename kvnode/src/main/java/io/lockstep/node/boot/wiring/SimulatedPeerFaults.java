package io.lockstep.node.boot.wiring;

import io.lockstep.node.raft.LinkFaultInjector;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The simulated partitions and delays between this node and other members. A test's thread writes them, or the thread
 * that polls for {@code kv cut}. The threads that send and receive peer messages read them.
 */
public final class SimulatedPeerFaults implements LinkFaultInjector {
    private static final long[] NOBODY = {};

    private volatile long[] members = NOBODY;
    private volatile boolean all;
    private volatile Map<Long, Duration> delays = Map.of();

    @Override
    public boolean isOpen(long memberId) {
        for (long member : members) {
            if (member == memberId) {
                return false;
            }
        }
        return !all;
    }

    @Override
    public long delayNanos(long memberId) {
        Map<Long, Duration> slow = delays;
        return slow.isEmpty() ? 0 : slow.getOrDefault(memberId, Duration.ZERO).toNanos();
    }

    public void delay(Map<Long, Duration> byMemberId) {
        delays = Map.copyOf(byMemberId);
    }

    /** Returns the same faults for the node's next start, without the partition of {@link #fromAll}. */
    public SimulatedPeerFaults forRestart() {
        SimulatedPeerFaults next = new SimulatedPeerFaults();
        next.members = members;
        next.delays = delays;
        return next;
    }

    public void from(Set<Long> memberIds) {
        members = memberIds.stream().mapToLong(Long::longValue).toArray();
    }

    public void fromAll() {
        all = true;
    }
}
