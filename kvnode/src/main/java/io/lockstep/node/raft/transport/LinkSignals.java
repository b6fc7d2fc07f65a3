package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.node.raft.timing.Timeouts;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Supplies {@link Timeouts} with its inputs, which it reads from the links to the peers. Any thread may call this
 * class, even while it holds JRaft's lock.
 */
final class LinkSignals implements Timeouts.Signals {
    private final CpuPressure cpu;
    private final LongFunction<@Nullable PeerLink> links;
    /** Written by the thread that may wait for JRaft's lock, read by JRaft's timers. */
    private volatile List<Long> otherVoters = List.of();

    LinkSignals(CpuPressure cpu, LongFunction<@Nullable PeerLink> links) {
        this.cpu = cpu;
        this.links = links;
    }

    void setOtherVoters(List<Long> ids) {
        otherVoters = ids;
    }

    @Override
    public List<Long> otherVoters() {
        return otherVoters;
    }

    @Override
    public long lostNanos(long peerId) {
        return cpu.extensionNanos(peerId);
    }

    @Override
    public boolean isCongestedFrom(long leaderId) {
        return holds(leaderId, link -> link.asFollower().isCongested(System.nanoTime()));
    }

    @Override
    public boolean isCongestedTo(long followerId) {
        return holds(followerId, link -> link.asLeader().isCongested(System.nanoTime()));
    }

    @Override
    public boolean answers(long followerId) {
        return holds(followerId, link -> link.asLeader().hasHeartbeats(System.nanoTime()));
    }

    private boolean holds(long peerId, Predicate<CongestionMonitor> condition) {
        PeerLink link = links.apply(peerId);
        return link != null && condition.test(link.congestion());
    }
}
