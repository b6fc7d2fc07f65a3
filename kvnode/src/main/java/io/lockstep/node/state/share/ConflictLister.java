package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.nio.ByteBuffer;
import java.util.List;

/** Lists the open conflicts of one view, in key order or in the order of their changes. */
record ConflictLister(RowReader reader, List<Share> shares) {
    /** A cursor has a slot, an origin and a sequence number for each prefix. */
    private static final int CURSOR_BYTES = 1 + 2 * Long.BYTES;

    /**
     * Looks up a tombstone. If a peer deletes a key that this site never had, only the row shows it, and no revision.
     */
    ConflictsResponse deletion(ByteString key) {
        Share share = SharedPrefixLookup.covering(shares, key);
        SharedKeyRow row = share == null ? null : new ShareRows(reader, share.getSlot()).row(key, null);
        boolean isDeleted =
                row != null && row.exists() && row.row().getVersions(0).getDeleted();
        return ConflictsResponse.newBuilder().setDeleted(isDeleted).build();
    }

    ConflictsResponse byKey(ConflictsRequest request) {
        long limit = request.getLimit() <= 0 ? ShareLimits.PAGE_ROWS : request.getLimit();
        PageBudget budget = new PageBudget((int) Math.min(limit, ShareLimits.PAGE_ROWS));
        ConflictsResponse.Builder response = ConflictsResponse.newBuilder();
        for (Share share : shares) {
            ShareRows rows = new ShareRows(reader, share.getSlot());
            rows.scan(Index.CONFLICTS, new Entry(0, request.getKey(), 0), entry -> {
                if (!SharedPrefixLookup.isInRange(entry.key(), request.getKey(), request.getRangeEnd())) {
                    return false;
                }
                Conflict conflict = conflict(rows, entry, request.getWithoutValues());
                if (budget.take(conflict.getSerializedSize())) {
                    response.addConflicts(conflict);
                }
                return !budget.isExceeded();
            });
        }
        return response.setMore(budget.isExceeded()).build();
    }

    NextConflictsResponse next(NextConflictsRequest request) {
        PageBudget budget = new PageBudget(ShareLimits.PAGE_ROWS);
        NextConflictsResponse.Builder response = NextConflictsResponse.newBuilder();
        ByteBuffer cursor = ByteBuffer.allocate(shares.size() * CURSOR_BYTES);
        for (Share share : shares) {
            long reached = addNext(share, request, budget, response);
            cursor.put((byte) share.getSlot()).putLong(share.getOrigin()).putLong(reached);
        }
        return response.setCursor(ByteString.copyFrom(cursor.array())).build();
    }

    /** Adds the new conflicts of one prefix, and returns the sequence number up to which none is left out. */
    private long addNext(
            Share share, NextConflictsRequest request, PageBudget budget, NextConflictsResponse.Builder response) {
        ShareRows rows = new ShareRows(reader, share.getSlot());
        long after = positionIn(request.getCursor(), share);
        long[] reached = {Math.max(after, share.getSequence())};
        rows.scanAfter(Index.NEW_CONFLICTS, after, entry -> {
            if (!SharedPrefixLookup.isInRange(entry.key(), request.getKey(), request.getRangeEnd())) {
                return true;
            }
            Conflict conflict = conflict(rows, entry, false);
            if (budget.take(conflict.getSerializedSize())) {
                response.addConflicts(conflict);
            } else {
                reached[0] = entry.number() - 1;
            }
            return !budget.isExceeded();
        });
        return reached[0];
    }

    private static long positionIn(ByteString cursor, Share share) {
        for (ByteBuffer in = cursor.asReadOnlyByteBuffer(); in.remaining() >= CURSOR_BYTES; ) {
            int slot = in.get();
            long origin = in.getLong();
            long sequence = in.getLong();
            if (slot == share.getSlot() && origin == share.getOrigin()) {
                return Math.max(0, sequence);
            }
        }
        return 0;
    }

    private static Conflict conflict(ShareRows rows, Entry entry, boolean withoutValues) {
        Conflict.Builder conflict = Conflict.newBuilder().setKey(entry.key());
        for (Version version : rows.row(entry.key()).row().getVersionsList()) {
            conflict.addVersions(
                    withoutValues ? version.toBuilder().clearValue().build() : version);
        }
        return conflict.build();
    }
}
