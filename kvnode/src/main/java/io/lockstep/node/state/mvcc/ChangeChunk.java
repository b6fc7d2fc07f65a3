package io.lockstep.node.state.mvcc;

import java.util.List;

/**
 * A chunk of history: the changes of whole revisions, in order.
 *
 * @param to the last revision that the chunk covers
 */
public record ChangeChunk(long to, List<KeyChange> changes) {
    /**
     * Limits how much history is read at once. A chunk ends between revisions, so it may exceed the first two limits.
     *
     * @param revisionBytes the limit for the wanted changes of a single revision
     */
    public record Limit(int changes, long bytes, long revisionBytes) {}
}
