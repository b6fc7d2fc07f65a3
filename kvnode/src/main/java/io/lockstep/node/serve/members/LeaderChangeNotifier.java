package io.lockstep.node.serve.members;

import io.lockstep.node.raft.LeadershipListener;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.read.ReadGate;
import java.util.concurrent.atomic.AtomicLong;

/** Notifies the write path and the reads when the leader changes or is lost. */
public final class LeaderChangeNotifier implements LeadershipListener {
    private final Proposer proposer;
    private final ReadGate gate;
    /** The number of leader changes. Incremented by the apply thread, read by metrics scrapes. */
    private final AtomicLong changes = new AtomicLong();
    /** The last leader that was counted. Used only by the apply thread. */
    private long lastLeader;
    /** Why this member is stalled, or empty. Written by the watchdog, read by probes and scrapes of metrics. */
    private volatile String stall = "";

    public LeaderChangeNotifier(Proposer proposer, ReadGate gate) {
        this.proposer = proposer;
        this.gate = gate;
    }

    @Override
    public void onLeaderStart(long term) {
        changed();
    }

    @Override
    public void onLeaderStop() {
        changed();
    }

    @Override
    public void onLeaderChanged(long leaderMemberId, long term) {
        if (leaderMemberId != 0 && leaderMemberId != lastLeader) {
            lastLeader = leaderMemberId;
            changes.incrementAndGet();
        }
        changed();
    }

    @Override
    public void onMembersChanged() {
        proposer.onMembersChanged();
    }

    @Override
    public void onStall(String trouble) {
        stall = trouble;
        changed();
    }

    String stall() {
        return stall;
    }

    private void changed() {
        proposer.onLeadershipChanged();
        gate.onLeadershipChanged();
    }

    long leaderChanges() {
        return changes.get();
    }
}
