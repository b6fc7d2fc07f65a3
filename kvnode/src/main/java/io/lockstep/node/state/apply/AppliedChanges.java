package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.KeyChange;
import java.util.List;

/**
 * What one batch changed.
 *
 * @param after the revision before the batch
 * @param to the revision after the batch; the same if no key changed
 * @param changes the changed keys, ordered by revision and by position within it; see {@link #areOnDisk}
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
