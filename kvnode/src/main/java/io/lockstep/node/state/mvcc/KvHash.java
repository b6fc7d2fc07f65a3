package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import java.util.zip.CRC32C;

/**
 * Hashes everything that is readable between the compact revision and a given revision: all versions of keys, and all
 * deletions. The hash does not depend on how far this member has deleted compacted history from its disk.
 *
 * <p>The hash is a sum of mixed checksums, so the rows can be read in the order in which they are stored.
 */
final class KvHash {
    private static final int ROWS_PER_CHECK = 1024;
    private static final KeyRange ALL_KEYS = new KeyRange(new byte[0], null, false);

    private final CRC32C crc = new CRC32C();
    private final VersionedKeyReader versions;
    private final long revision;
    private final Runnable nowAndThen;
    private long rows;
    private int sum;

    private KvHash(VersionedKeyReader versions, long revision, Runnable nowAndThen) {
        this.versions = versions;
        this.revision = revision;
        this.nowAndThen = nowAndThen;
    }

    /**
     * @param nowAndThen called periodically; it throws to abort the hashing
     */
    static int of(VersionedKeyReader versions, long revision, Runnable nowAndThen) {
        KvHash hash = new KvHash(versions, revision, nowAndThen);
        hash.addNewest();
        hash.addHistory();
        return hash.sum;
    }

    private void addNewest() {
        try (KeyValueScan newest = versions.scan(ALL_KEYS, versions.revisions().current(), nowAndThen)) {
            while (newest.advance()) {
                addVersion(newest.encoded());
                checkNowAndThen();
            }
        }
    }

    private void addHistory() {
        long compactRevision = versions.revisions().compact();
        byte[] from = HistoryRow.firstKeyOf(Math.max(0, compactRevision));
        byte[] to = HistoryRow.firstKeyOf(versions.revisions().current() + 1);
        try (Cursor history = versions.reader().cursor(ColumnFamily.HISTORY, from, to)) {
            for (; history.valid(); history.next()) {
                byte[] row = history.value();
                HistoryRow change = HistoryRow.decode(history.key(), row);
                if (change.deletion() && change.revision() <= revision) {
                    add(history.key());
                }
                // A version that was replaced at the compact revision can't be read any more.
                byte[] replaced = change.revision() > compactRevision ? HistoryRow.replacedIn(row) : null;
                if (replaced != null) {
                    addVersion(LargeValues.whole(versions.reader(), replaced));
                }
                checkNowAndThen();
            }
        }
    }

    private void addVersion(byte[] encoded) {
        if (StoredKeyValue.of(encoded).modRevision() <= revision) {
            add(encoded);
        }
    }

    private void add(byte[] content) {
        crc.reset();
        crc.update(content);
        sum += scattered((int) crc.getValue());
    }

    /** Mixes the bits of a checksum. CRCs are linear, so a plain sum would often miss that two keys swapped values. */
    private static int scattered(int checksum) {
        int mixed = (checksum ^ checksum >>> 16) * 0x85EBCA6B;
        mixed = (mixed ^ mixed >>> 13) * 0xC2B2AE35;
        return mixed ^ mixed >>> 16;
    }

    private void checkNowAndThen() {
        if (++rows % ROWS_PER_CHECK == 0) {
            nowAndThen.run();
        }
    }
}
