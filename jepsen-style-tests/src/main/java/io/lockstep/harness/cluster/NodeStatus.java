package io.lockstep.harness.cluster;

/**
 * What a node says of itself.
 *
 * @param leader the member that it takes for the leader, 0 if none
 * @param corrupt members were found to differ: it takes no write until an operator has looked at that
 */
public record NodeStatus(long member, long leader, long term, long revision, boolean corrupt) {

    public boolean leads() {
        return leader != 0 && leader == member;
    }

    public boolean knowsLeader() {
        return leader != 0;
    }
}
