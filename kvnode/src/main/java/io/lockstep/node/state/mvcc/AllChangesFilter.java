package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;

/**
 * Selects every change, without the version that it replaced. If a revision exceeds the reader's limit, only the
 * changes that fit are selected. One instance serves one read.
 */
public final class AllChangesFilter implements ChangeHistory.ChangeFilter {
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
