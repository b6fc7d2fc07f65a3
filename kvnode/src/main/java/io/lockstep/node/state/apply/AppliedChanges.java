package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.KeyChange;
import java.util.List;

/**
 * What one batch changed.
 *
 * @param after the revision before the batch
 * @param to the revision after the batch; the same if no key changed
 * @param changes the changed keys, ordered by revision and by position within it; see {@link #areOnDisk}
 */
public record AppliedChanges(long after, long to, List<KeyChange> changes) {
    /** Whether the changes must be read from history, because the batch made a large deletion or skipped revisions. */
    public boolean areOnDisk() {
        return to != after && changes.isEmpty();
    }
}
