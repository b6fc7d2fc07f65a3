package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.OpenDatabase;
import io.lockstep.node.state.storage.RowReader;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests counts and lists at older revisions, and how many rows they read. */
class KeyCounterTest {
    private static final int KEYS = 5_000;

    @TempDir
    Path temp;

    private final BitSet present = new BitSet();
    private OpenDatabase opened;
    private ApplyBatch batch;
    private MvccWriter writer;
    private int steps;
    private int lookups;

    @BeforeEach
    void fill() {
        opened = OpenDatabase.in(temp);
        batch = new ApplyBatch(opened.database());
        writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, 64 << 20);
        put(0, KEYS);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("%06d".formatted(number));
    }

    private static KeyRange range(int from, int to) {
        return KeyRange.of(key(from), key(to));
    }

    private void put(int from, int to) {
        for (int i = from; i < to; i++) {
            writer.put(key(i), ByteString.EMPTY, 0, writer.newest(key(i)));
        }
        present.set(from, to);
        commit();
    }

    private void delete(int from, int to, int way) {
        BitSet deleted = present.get(from, to);
        if (way == 0) {
            writer.deleteLarge(range(from, to), new LargeDeletion.Bounds(Long.MAX_VALUE, Long.MAX_VALUE), _ -> {});
        } else if (way == 1 && !deleted.isEmpty()) {
            writer.removeMany(
                    keys -> deleted.stream()
                            .forEach(i -> keys.accept(key(from + i).toByteArray())),
                    from % 2 == 0);
        } else {
            writer.delete(range(from, to), _ -> {});
        }
        present.clear(from, to);
        commit();
    }

    private void commit() {
        writer.commitCommand();
        writer.endBatch();
        batch.write();
    }

    private long count(int from, int to, long revision) {
        RowReader reader = new StepCounter();
        return new KeyCounter(
                        new VersionedKeyReader(reader, writer.revisions()),
                        writer.counts().in(reader),
                        () -> {})
                .count(range(from, to), revision);
    }

    private List<KeyValue> list(int from, int to, long revision) {
        RowReader reader = new StepCounter();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(key(from))
                .setRangeEnd(key(to))
                .setRevision(revision)
                .build();
        return new RangeExecutor(reader, writer.revisions(), writer.counts().in(reader), () -> {})
                .execute(request, ResponseMemoryBudget.UNLIMITED).encodedKvs().stream()
                        .map(StoredKeyValue::parse)
                        .toList();
    }

    private final class StepCounter implements RowReader {
        @Override
        public byte @Nullable [] get(ColumnFamily family, byte[] key) {
            lookups++;
            return opened.database().get(family, key);
        }

        @Override
        public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
            Cursor cursor = opened.database().cursor(family, from, to);
            return (Cursor) Proxy.newProxyInstance(
                    Cursor.class.getClassLoader(), new Class<?>[] {Cursor.class}, (_, method, arguments) -> {
                        steps += method.getName().equals("next") ? 1 : 0;
                        return method.invoke(cursor, arguments);
                    });
        }
    }

    @Test
    void count_afterManyWritesThatLeaveItAlone_readsNeitherThemNorTheRange() {
        long revision = writer.revisions().current();
        put(KEYS, 4 * KEYS);
        put(0, KEYS);
        delete(1_000, 1_001, 2);

        assertThat(count(0, KEYS, revision)).isEqualTo(KEYS);
        assertThat(steps).isLessThan(KEYS / 4);
    }

    @Test
    void count_afterAFewScatteredDeletions_readsOnlyThem() {
        long revision = writer.revisions().current();
        for (int i = 0; i < KEYS; i += 100) {
            delete(i, i + 1, 2);
        }

        assertThat(count(0, KEYS, revision)).isEqualTo(KEYS);
        assertThat(steps).isLessThan(KEYS / 4);
    }

    @Test
    void count_afterMostKeysWereDeleted_doesNotLookUpEach() {
        long revision = writer.revisions().current();
        delete(10, KEYS, 2);

        assertThat(count(0, KEYS, revision)).isEqualTo(KEYS);
        assertThat(lookups).isLessThan(KEYS / 10);
    }

    @Test
    void list_ofKeysThatWereOnlyRewrittenSince_skipsTheKeysThatWereDeletedBefore() {
        delete(0, KEYS, 2);
        put(2_000, 2_003);
        long revision = writer.revisions().current();
        for (int round = 0; round < 40; round++) {
            put(2_001, 2_003);
        }

        assertThat(list(0, KEYS, revision)).extracting(KeyValue::getVersion).containsExactly(1L, 1L, 1L);
        assertThat(list(0, KEYS, revision + 20))
                .extracting(KeyValue::getVersion)
                .containsExactly(1L, 21L, 21L);
        assertThat(steps).isLessThan(20);
    }

    @Test
    void bulkDeletion_afterAPutInItsBatch_countsThatPut() {
        writer.put(key(KEYS), ByteString.EMPTY, 0, null);
        writer.commitCommand();

        writer.removeMany(keys -> keys.accept(key(0).toByteArray()), true);

        assertThat(writer.puts()).isEqualTo(1);
        commit();
        assertThat(count(0, 2 * KEYS, writer.revisions().current())).isEqualTo(KEYS);
    }

    @Test
    void countAndList_afterAnyChangesAndRestarts_areThoseOfTheirRevision() {
        Random random = new Random(1);
        Map<Long, BitSet> past = new HashMap<>();
        for (int round = 1; round <= 40; round++) {
            past.put(writer.revisions().current(), (BitSet) present.clone());
            int start = random.nextInt(KEYS);
            int end = start + 1 + random.nextInt(random.nextBoolean() ? 5 : 600);
            if (random.nextBoolean()) {
                put(start, end);
            } else {
                delete(start, end, random.nextInt(3));
            }
            if (round % 25 == 0) {
                writer = new MvccWriter(batch, writer.revisions(), 64 << 20);
            }
            int from = random.nextInt(start + 1);
            int to = start + 1 + random.nextInt(KEYS);
            past.forEach((revision, keys) -> assertThat(count(from, to, revision))
                    .as("keys from %d to %d at revision %d", from, to, revision)
                    .isEqualTo(keys.get(from, to).cardinality())
                    .isEqualTo(list(from, to, revision).size()));
        }
    }
}
