package io.lockstep.node.state.mvcc;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A row of the history column family: what happened to a key at a revision. The row starts with these fields, followed
 * by the {@link ChangeStamp} if that is known, and by the version that the change replaced. The new version is stored in the
 * row of the key's next change, or in the current column family if there is none.
 *
 * @param sub the position of the change within its revision, from 0
 * @param newBytes the stored size of the new version, or 0 if the key was deleted
 * @param replacedBytes the stored size of the replaced version, or 0 if the key was absent
 * @param landmark whether the index of history by key ({@link HistoryIndexKey}) has an entry for this change
 */
record HistoryRow(long revision, byte[] userKey, int sub, int newBytes, int replacedBytes, boolean landmark) {
    static final int NUMBERS_BYTES = 1 + 3 * Integer.BYTES;
    private static final int NEW_BYTES_AT = 1 + Integer.BYTES;
    private static final int LANDMARK = 1;
    private static final int STAMPED = 2;

    /** The largest size of the head of a row's value, which is all but the replaced version. */
    static final int HEAD_BYTES = NUMBERS_BYTES + ChangeStamp.MAX_BYTES;

    /** The most changes that a read walks back to find an old version. */
    static final int VERSIONS_A_LANDMARK = 16;

    /**
     * @param version the key's new version, or 0 for a deletion. A deletion always gets a landmark (see
     *     {@link OldVersionLookup}), since nothing else shows that the key existed
     */
    static HistoryRow of(long revision, byte[] userKey, int sub, int newBytes, int replacedBytes, long version) {
        // If this site follows an etcd, one revision may delete a key and put it again. Version 1 then replaces an
        // older version. Like any deletion, that change needs a landmark.
        boolean again = version == 1 && replacedBytes > 0;
        return new HistoryRow(
                revision, userKey, sub, newBytes, replacedBytes, again || version % VERSIONS_A_LANDMARK == 0);
    }

    static byte[] firstKeyOf(long revision) {
        return Longs.toByteArray(revision);
    }

    static byte[] rowKey(long revision, byte[] userKey) {
        return ByteBuffer.allocate(Long.BYTES + userKey.length)
                .putLong(revision)
                .put(userKey)
                .array();
    }

    static long revisionIn(byte[] rowKey) {
        return ByteBuffer.wrap(rowKey).getLong();
    }

    static byte[] userKeyIn(byte[] rowKey) {
        return Arrays.copyOfRange(rowKey, Long.BYTES, rowKey.length);
    }

    /** Returns the replaced version in a row, or null if the key was absent or that version is compacted. */
    static byte @Nullable [] replacedIn(byte[] rowValue) {
        int head = headBytesIn(rowValue);
        return rowValue.length == head ? null : Arrays.copyOfRange(rowValue, head, rowValue.length);
    }

    static int headBytesIn(byte[] rowValue) {
        return NUMBERS_BYTES + ((rowValue[0] & STAMPED) == 0 ? 0 : ChangeStamp.storedBytesAt(rowValue, NUMBERS_BYTES));
    }

    static ChangeStamp stampIn(byte[] rowValue) {
        return (rowValue[0] & STAMPED) == 0
                ? ChangeStamp.UNKNOWN
                : ChangeStamp.readFrom(ByteBuffer.wrap(rowValue).position(NUMBERS_BYTES));
    }

    /**
     * @param rowValue the whole value of the row, or only its head
     */
    static HistoryRow decode(byte[] rowKey, byte[] rowValue) {
        ByteBuffer value = ByteBuffer.wrap(rowValue);
        boolean landmark = (value.get() & LANDMARK) != 0;
        return new HistoryRow(
                revisionIn(rowKey), userKeyIn(rowKey), value.getInt(), value.getInt(), value.getInt(), landmark);
    }

    byte[] rowKey() {
        return rowKey(revision, userKey);
    }

    byte[] rowValue(byte @Nullable [] replaced) {
        return rowValue(ChangeStamp.UNKNOWN, replaced);
    }

    byte[] rowValue(ChangeStamp stamp, byte @Nullable [] replaced) {
        ByteBuffer out = ByteBuffer.allocate(
                        NUMBERS_BYTES + stamp.storedBytes() + (replaced == null ? 0 : replaced.length))
                .put((byte) ((landmark ? LANDMARK : 0) | (stamp.isKnown() ? STAMPED : 0)))
                .putInt(sub)
                .putInt(newBytes)
                .putInt(replacedBytes);
        if (stamp.isKnown()) {
            stamp.writeTo(out);
        }
        return replaced == null ? out.array() : out.put(replaced).array();
    }

    boolean deletion() {
        return newBytes == 0;
    }

    /** Returns the effect of a row's change on the number of keys: 1, 0 or -1. The row's head is enough. */
    static int addedIn(byte[] rowValue) {
        ByteBuffer value = ByteBuffer.wrap(rowValue);
        return Integer.signum(value.getInt(NEW_BYTES_AT)) - Integer.signum(value.getInt(NEW_BYTES_AT + Integer.BYTES));
    }
}
