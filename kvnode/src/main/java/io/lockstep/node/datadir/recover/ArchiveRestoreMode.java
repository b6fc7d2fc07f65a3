package io.lockstep.node.datadir.recover;

/** How a recovery uses an archive. */
public enum ArchiveRestoreMode {
    /**
     * Only the settings name it. Its latest state is a candidate like any other copy, unless the operator has named a
     * backup.
     */
    FOUND,
    /** The operator has asked for its latest state, which is a candidate like any other copy. */
    LATEST,
    /** The operator has asked for a time or a revision. No other copy may be used instead. */
    EARLIER
}
