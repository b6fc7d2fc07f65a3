package io.lockstep.node.recover;

/** Why a recovery reads an archive. */
public enum ArchiveUse {
    /** Only the settings name it. Its end is a copy like any other, unless the operator goes back to a backup. */
    FOUND,
    /** The operator has asked for its end, which is a copy like any other. */
    LATEST,
    /** The operator has asked for a time or a revision. No other copy may take its place. */
    EARLIER
}
