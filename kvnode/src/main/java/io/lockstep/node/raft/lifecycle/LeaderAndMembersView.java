package io.lockstep.node.raft.lifecycle;

import com.alipay.sofa.jraft.entity.PeerId;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.LeadershipListener;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.timing.StepTracker;
import io.lockstep.node.raft.transport.PeerIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader and the member list, as last seen by the apply thread.
 *
 * <p>The apply thread updates the view, and all other threads read it. The updating methods are synchronized because of
 * one exception: the thread that starts the node sets the member list once, and the apply thread may already be running
 * by then.
 *
 * <p>A stalled member can't keep this view up to date. While such a member abstains from leading and from elections
 * (see {@code StallRules}), the view therefore reports that there is no leader.
 */
public final class LeaderAndMembersView {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderAndMembersView.class);

    private final long self;
    private final LeadershipListener listener;

    /** Written by the apply thread, read by callers' threads. */
    private volatile GroupMembers members;

    /** Written by the apply thread, read by callers' threads. */
    private volatile RaftLeadership leadership = new RaftLeadership(0, 0, false);

    /** Written by the watchdog, read by callers' threads. */
    private volatile boolean abstains;

    /** Written by the watchdog, read by the node's clock. */
    private volatile boolean inLongCommand;

    private final StepTracker applying = new StepTracker();

    /** JRaft's id of the leader that this member follows, or null. Guarded by this. */
    private @Nullable PeerId followed;

    private long followedTerm;

    public LeaderAndMembersView(RaftConfig config, LeadershipListener listener) {
        this.self = config.me().memberId();
        this.listener = listener;
        this.members = config.cluster().members();
    }

    public GroupMembers members() {
        return members;
    }

    /** Replaces the member list. If the leader was missing from the old list, looks up its member id again. */
    public synchronized void members(GroupMembers next) {
        members = next;
        if (followed != null && !leadership.isKnown()) {
            following(followed, followedTerm);
        }
    }

    public RaftLeadership leadership() {
        return abstains ? leadership.lost() : leadership;
    }

    /** Returns the tracker of the apply thread's work. This view is out of date while that work is stuck. */
    public StepTracker applying() {
        return applying;
    }

    public void setInLongCommand(boolean now) {
        inLongCommand = now;
    }

    public boolean isInLongCommand() {
        return inLongCommand;
    }

    /** Called by the watchdog. Takes no lock, because the apply thread may be stuck while it holds it. */
    public void stall(String trouble, boolean abstains) {
        this.abstains = abstains;
        notifyListener(() -> listener.onStall(trouble));
    }

    public boolean leads() {
        return leadership().self();
    }

    public synchronized void leading(long term) {
        followed = null;
        change(new RaftLeadership(self, term, true));
        notifyListener(() -> listener.onLeaderStart(term));
    }

    public synchronized void notLeading() {
        change(leadership.lost());
        notifyListener(listener::onLeaderStop);
    }

    public synchronized void following(PeerId leader, long term) {
        followed = leader;
        followedTerm = term;
        long leaderId = members.members().stream()
                .filter(member -> PeerIds.of(member.address()).equals(leader))
                .mapToLong(PeerMember::memberId)
                .findFirst()
                .orElse(0);
        change(new RaftLeadership(leaderId, term, false));
    }

    public synchronized void leaderless() {
        followed = null;
        change(leadership.lost());
    }

    public void configurationChanged() {
        notifyListener(listener::onMembersChanged);
    }

    private void change(RaftLeadership next) {
        if (next.equals(leadership)) {
            return;
        }
        leadership = next;
        if (next.isKnown()) {
            LOG.info("member {} leads in term {}", Long.toHexString(next.leaderId()), next.term());
        }
        notifyListener(() -> listener.onLeaderChanged(next.leaderId(), next.term()));
    }

    /** Calls the listener and logs any exception, which must not end the apply thread. */
    private static void notifyListener(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.error("a leadership listener failed", e);
        }
    }
}
