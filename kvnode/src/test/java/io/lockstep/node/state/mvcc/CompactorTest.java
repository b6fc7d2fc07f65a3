package io.lockstep.node.state.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which rows remain on disk. No response reveals that, so the test reads the column families directly. */
class CompactorTest {
    @TempDir
    Path temp;

    private WrittenStore store;
    private Database database;

    @BeforeEach
    void writeHistory() {
        store = new WrittenStore(temp);
        database = store.database;
        store.put("a"); // 2
        store.put("a"); // 3
        store.delete("a"); // 4
        store.put("b"); // 5
        store.put("a"); // 6
        store.delete("b"); // 7
        store.delete("a"); // 8
        store.put("c"); // 9
        store.batch.write();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> landmarks() {
        List<String> rows = new ArrayList<>();
        try (Cursor cursor = database.cursor(ColumnFamily.LANDMARKS, new byte[0], null)) {
            for (; cursor.valid(); cursor.next()) {
                rows.add(new String(HistoryIndexKey.userKeyOf(cursor.key()), UTF_8)
                        + HistoryIndexKey.revisionOf(cursor.key()));
            }
        }
        return rows;
    }

    private List<String> history() {
        List<String> rows = new ArrayList<>();
        try (Cursor cursor = database.cursor(ColumnFamily.HISTORY, new byte[0], null)) {
            for (; cursor.valid(); cursor.next()) {
                byte[] replaced = HistoryRow.replacedIn(cursor.value());
                rows.add(HistoryRow.revisionIn(cursor.key())
                        + new String(HistoryRow.userKeyIn(cursor.key()), UTF_8)
                        + (replaced == null ? "" : StoredKeyValue.of(replaced).modRevision()));
            }
        }
        return rows;
    }

    private void compact(int changesPerStep, long target) {
        Compactor compactor = new Compactor(database, changesPerStep);
        for (int steps = 0; compactor.doneTo() < target; steps++) {
            assertThat(steps).isLessThan(20);
            compactor.step(target);
        }
    }

    @Test
    void compaction_ofARevisionOfManyPieces_missesNoRow() {
        List<String> keys = IntStream.range(100, 400)
                .mapToObj(key -> "k" + key + "x".repeat(10_000))
                .toList();
        keys.forEach(store::put);
        store.writer.delete(KeyRange.of(ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("l")), old -> {});
        store.writer.commitCommand();
        store.batch.write();

        compact(1_000, 310);
        assertThat(history()).isEqualTo(keys.stream().map(key -> 310 + key).toList());
        assertThat(landmarks()).isEmpty();
    }

    @Test
    void changes_holdWhatTheyReplaced_andDeletionsAreFoundByKey() {
        assertThat(history()).containsExactly("2a", "3a2", "4a3", "5b", "6a", "7b5", "8a6", "9c");
        assertThat(landmarks()).containsExactly("a4", "a8", "b7");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 100})
    void compaction_keepsWhatHappenedAtItsRevision_butNotWhatThatReplaced(int changesPerStep) {
        compact(changesPerStep, 4);
        assertThat(history()).containsExactly("4a", "5b", "6a", "7b5", "8a6", "9c");
        assertThat(landmarks()).containsExactly("a8", "b7");
        compact(changesPerStep, 6);
        assertThat(history()).containsExactly("6a", "7b5", "8a6", "9c");
        assertThat(landmarks()).containsExactly("a8", "b7");
        compact(changesPerStep, 9);
        assertThat(history()).containsExactly("9c");
        assertThat(landmarks()).isEmpty();
    }

    @Test
    void revisionWithMoreChangesThanAStep_isDoneInOne() {
        for (int i = 0; i < 5; i++) {
            ByteString key = ByteString.copyFromUtf8("k" + i);
            store.writer.put(key, key, 0, store.writer.newest(key));
        }
        store.writer.commitCommand();
        store.put("c"); // 11
        store.batch.write();
        compact(2, 10);
        compact(2, 11);
        assertThat(history()).containsExactly("11c");
    }

    @Test
    void stepOverLargeValues_endsEarly() {
        for (int change = 0; change < 10; change++) {
            store.put("large", ByteString.copyFrom(new byte[2 << 20])); // 10 to 19
        }
        store.batch.write();
        Compactor compactor = new Compactor(database, 1000);
        compactor.step(19);
        assertThat(compactor.doneTo()).isBetween(10L, 18L);
    }

    @Test
    void progress_isFoundAgainInTheDatabase() {
        new Compactor(database, 1).step(9);
        Compactor next = new Compactor(database, 1);
        assertThat(next.doneTo()).isEqualTo(2);
    }
}
