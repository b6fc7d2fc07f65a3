package io.lockstep.node.mvcc;

import com.google.protobuf.ByteString;

/**
 * Wants each change, but not what it replaced. Of a revision that exceeds the reader's limit, it gets only the changes
 * that fit. One instance serves one read.
 */
public final class EveryChange implements ChangeHistory.Wanted {
    /** The revision that has exceeded the limit, or 0. */
    private long tooLarge;

    @Override
    public Part of(long revision, ByteString key) {
        return revision == tooLarge ? Part.NOTHING : Part.CHANGE;
    }

    @Override
    public void leftOut(long revision, ByteString key) {
        tooLarge = revision;
    }
}
