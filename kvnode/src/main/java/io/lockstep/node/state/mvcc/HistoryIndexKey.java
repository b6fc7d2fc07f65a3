package io.lockstep.node.state.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the keys of the landmarks column family, a sparse index of history by key (see {@link OldVersionLookup}). An index
 * key is the user key, escaped so that none is a prefix of another, followed by the revision. One seek to (key, R + 1)
 * then finds the key's first landmark after R.
 *
 * <p>0x00 is written as 0x00 0xFF, and the end of the key as 0x00 0x01. This preserves the unsigned order of user keys.
 */
final class HistoryIndexKey {
    /** The value of every landmark row. */
    static final byte[] NOTHING = new byte[0];

    private static final byte ESCAPED_ZERO = (byte) 0xFF;
    private static final byte END = 0x01;
    /**
     * A byte that sorts after the key terminator (0x00 0x01) and before an escaped zero (0x00 0xFF). It forms a bound
     * after all landmarks of a key, and before every longer key.
     */
    private static final byte AFTER_END = 0x02;

    private HistoryIndexKey() {}

    static byte[] of(byte[] userKey, long revision) {
        return terminated(userKey, END, Long.BYTES).putLong(revision).array();
    }

    /** Returns a lower bound for the key's landmarks that sorts after those of all smaller keys. */
    static byte[] first(byte[] userKey) {
        return terminated(userKey, END, 0).array();
    }

    /** Returns an exclusive upper bound for the key's landmarks. */
    static byte[] after(byte[] userKey) {
        return terminated(userKey, AFTER_END, 0).array();
    }

    private static ByteBuffer terminated(byte[] userKey, byte end, int extraBytes) {
        int zeros = 0;
        for (byte b : userKey) {
            zeros += b == 0 ? 1 : 0;
        }
        ByteBuffer out = ByteBuffer.allocate(userKey.length + zeros + 2 + extraBytes);
        for (byte b : userKey) {
            out.put(b);
            if (b == 0) {
                out.put(ESCAPED_ZERO);
            }
        }
        return out.put((byte) 0).put(end);
    }

    static long revisionOf(byte[] landmarkKey) {
        return ByteBuffer.wrap(landmarkKey).getLong(landmarkKey.length - Long.BYTES);
    }

    static byte[] userKeyOf(byte[] landmarkKey) {
        int encodedLength = landmarkKey.length - Long.BYTES - 2;
        byte[] userKey = new byte[encodedLength];
        int length = 0;
        for (int i = 0; i < encodedLength; i++) {
            userKey[length++] = landmarkKey[i];
            if (landmarkKey[i] == 0) {
                i++;
            }
        }
        return length == encodedLength ? userKey : Arrays.copyOf(userKey, length);
    }
}
