package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.KeyChange;
import java.util.List;

/**
 * The changes that one batch of applied commands made to the keys.
 *
 * @param after the revision before the batch
 * @param to the revision after the batch; equal to {@code after} if no key changed
 * @param changes the changed keys, ordered by revision and then by their position within the revision. The list is
 *     empty if the changes must be read from history; see {@link #areOnDisk}
 * @param puts the number of keys that were put
 */
public record AppliedChanges(long after, long to, List<KeyChange> changes, long puts) {
    public AppliedChanges(long after, long to, List<KeyChange> changes) {
        this(
                after,
                to,
                changes,
                changes.stream().filter(change -> change.put() != null).count());
    }

    /** Whether the changes must be read from history, because the batch was too large for memory or skipped revisions. */
    public boolean areOnDisk() {
        return to != after && changes.isEmpty();
    }
}
