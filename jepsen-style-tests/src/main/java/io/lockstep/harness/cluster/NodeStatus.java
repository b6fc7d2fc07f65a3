package io.lockstep.harness.cluster;

/**
 * The status that a node reports.
 *
 * @param leader the id of the member that this node believes to be the leader, or 0
 * @param corrupt whether the alarm CORRUPT is raised, which blocks writes until an operator clears it
 */
public record NodeStatus(long member, long leader, long term, long revision, long logIndex, boolean corrupt) {

    public boolean leads() {
        return leader != 0 && leader == member;
    }

    public boolean knowsLeader() {
        return leader != 0;
    }
}
