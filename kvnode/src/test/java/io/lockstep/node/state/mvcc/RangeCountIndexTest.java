package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeCountIndexTest {
    /** A tiny piece size, so that a few keys already need many pieces. */
    private static final int PIECE_KEYS = 8;

    private static final StoredKeyValue ANYTHING =
            StoredKeyValue.of(KeyValue.getDefaultInstance().toByteArray());
    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

    @TempDir
    Path temp;

    private final SplittableRandom random = new SplittableRandom(1);
    private final TreeSet<String> keys = new TreeSet<>();
    private final List<KeyChange> changes = new ArrayList<>();
    private OpenDatabase opened;
    private Database database;
    private ApplyBatch batch;
    private RangeCountIndex counts;
    private long revision;

    @BeforeEach
    void open() {
        opened = OpenDatabase.in(temp);
        database = opened.database();
        batch = new ApplyBatch(database);
        counts = RangeCountIndex.read(batch, revision, PIECE_KEYS);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static String key(int number) {
        return String.format("%05d", number);
    }

    private void put(String key) {
        boolean isNew = keys.add(key);
        ByteString bytes = ByteString.copyFromUtf8(key);
        batch.put(ColumnFamily.CURRENT, bytes.toByteArray(), new byte[1]);
        changes.add(new KeyChange(1, bytes, KeyValue.getDefaultInstance(), isNew ? null : ANYTHING));
    }

    private void delete(String key) {
        if (keys.remove(key)) {
            ByteString bytes = ByteString.copyFromUtf8(key);
            batch.delete(ColumnFamily.CURRENT, bytes.toByteArray());
            changes.add(new KeyChange(1, bytes, null, ANYTHING));
        }
    }

    private void write() {
        counts = counts.after(
                visitor -> changes.forEach(
                        change -> visitor.accept(change.key().toByteArray(), RangeCountIndex.added(change))),
                ++revision,
                batch);
        batch.write();
        changes.clear();
    }

    private void requireRight(RangeCountIndex judged) {
        for (int i = 0; i < 20; i++) {
            String from = key(random.nextInt(1_000));
            String to = key(random.nextInt(1_000));
            if (from.compareTo(to) < 0) {
                KeyRange range = KeyRange.of(ByteString.copyFromUtf8(from), ByteString.copyFromUtf8(to));
                assertThat(judged.count(range, database))
                        .as(from + " to " + to)
                        .isEqualTo(keys.subSet(from, to).size());
            }
            KeyRange toTheEnd = KeyRange.of(ByteString.copyFromUtf8(from), NO_END);
            assertThat(judged.count(toTheEnd, database))
                    .isEqualTo(keys.tailSet(from).size());
        }
    }

    private int rows() {
        int rows = 0;
        try (Cursor cursor = database.cursor(ColumnFamily.KEY_COUNTS, new byte[0], null)) {
            for (; cursor.valid(); cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    @Test
    @Tag("full")
    void count_afterAnyChanges_isThatOfTheKeys_alsoWhenReadAgain() {
        for (int round = 0; round < 300; round++) {
            boolean grows = round / 50 % 2 == 0;
            for (int i = random.nextInt(30); i > 0; i--) {
                String key = key(random.nextInt(1_000));
                if (random.nextInt(10) < (grows ? 8 : 2)) {
                    put(key);
                } else {
                    delete(key);
                }
            }
            write();
            requireRight(counts);
            requireRight(RangeCountIndex.read(batch, revision, PIECE_KEYS));
        }
    }

    @Test
    void whenMostKeysAreGone_soAreThePieces() {
        for (int i = 0; i < 1_000; i++) {
            put(key(i));
        }
        write();
        assertThat(rows()).isBetween(1_000 / PIECE_KEYS, 1_000 / PIECE_KEYS * 2);
        for (int i = 999; i > 0; i--) {
            delete(key(i));
            write();
        }
        assertThat(rows()).isEqualTo(1);
        requireRight(counts);
    }

    @Test
    void stateWithoutCounts_isCounted() {
        for (int i = 0; i < 1_000; i++) {
            put(key(i));
        }
        changes.clear();
        batch.delete(ColumnFamily.KEY_COUNTS, new byte[0]);
        batch.write();
        counts = RangeCountIndex.read(batch, revision, PIECE_KEYS);
        requireRight(counts);
        batch.write();
        assertThat(rows()).isGreaterThan(1_000 / PIECE_KEYS);
    }

    @Test
    void queue_whoseHeadGoesAndTailGrows_keepsFewPieces() {
        for (int i = 0; i < 2_000; i++) {
            put(key(i));
            if (i >= 100) {
                delete(key(i - 100));
            }
            write();
        }
        assertThat(rows()).isLessThan(100 / PIECE_KEYS * 4);
        requireRight(counts);
    }
}
