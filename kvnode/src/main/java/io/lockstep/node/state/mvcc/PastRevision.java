package io.lockstep.node.state.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * A revision that is read from history.
 *
 * @param copying whether the newest versions may belong to a standby's unfinished copy. Their revisions are then those
 * of another site, and say nothing about this store's past
 */
record PastRevision(long number, boolean copying) {
    /**
     * Returns true if a key's newest version was already its version at this revision. Otherwise history must be read.
     */
    boolean has(byte @Nullable [] newest) {
        return newest != null && !copying && StoredKeyValue.of(newest).modRevision() <= number;
    }
}
