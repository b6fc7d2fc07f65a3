package io.lockstep.node.serve.read;

/**
 * A point in the history of the replicated state.
 *
 * @param appliedIndex the index of the last applied log entry
 * @param revision the revision of the key-value store
 */
public record Position(long appliedIndex, long revision) {
    /** The initial position, which every state has reached. */
    static final Position START = new Position(0, 0);

    /** The lowest position that is at or beyond both this one and the other. */
    Position and(Position other) {
        return new Position(Math.max(appliedIndex, other.appliedIndex), Math.max(revision, other.revision));
    }
}
