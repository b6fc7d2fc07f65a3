package io.lockstep.node.raft;

/** Receives leadership changes in order, on the apply thread. A listener must not block and must not throw. */
public interface LeadershipListener {
    /** This member leads, and has committed and applied an entry of its term. May be called twice for one term. */
    void onLeaderStart(long term);

    /** This member has stopped leading. May be called without an earlier {@link #onLeaderStart}. */
    void onLeaderStop();

    /** The leader has changed, possibly to this member. The id is 0 if no leader is known. */
    void onLeaderChanged(long leaderMemberId, long term);

    /**
     * This leader has committed a change of the Raft configuration. The state machine never applies such an entry, so
     * reads that wait for its index would hang. A command must therefore follow, as after {@link #onLeaderStart}.
     * Also called when the addition of a voter has begun, which needs an entry too. Called on any thread.
     */
    default void onMembersChanged() {}

    /**
     * Called by the watchdog thread when this member has stalled or recovered. The result of
     * {@code RaftGroup.leadership} may have changed at the same time, because a stalled member that abstains from
     * leading and from elections reports that there is no leader.
     *
     * @param trouble why this member can't do its work; empty if it can
     */
    default void onStall(String trouble) {}
}
