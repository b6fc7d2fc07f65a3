package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.MutationBatch;
import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeValuesTest {
    private static final int KEYS = 6;
    private static final int LARGE = 8;
    private static final byte[] FIRST = new byte[0];

    @TempDir
    Path temp;

    private WrittenStore apart;

    @BeforeEach
    void open() {
        apart = new WrittenStore(temp);
        apart.writer.storeApartFrom(LARGE);
    }

    @AfterEach
    void close() {
        apart.close();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + number);
    }

    private static ByteString value(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static void write(WrittenStore store) {
        store.writer.commitCommand();
        store.writer.endBatch();
        store.batch.write();
    }

    @Test
    @Tag("full")
    void randomChanges_readTheSameAsWithoutStubs_andLeaveNoValueBehind(@TempDir Path other) {
        try (WrittenStore inline = new WrittenStore(other)) {
            for (int seed = 1; seed <= 400; seed++) {
                change(inline, new Random(31L * seed * seed));
                change(apart, new Random(31L * seed * seed));
                assertThat(everything(apart))
                        .as("what is read at step %d", seed)
                        .isEqualTo(everything(inline));
                assertThat(addresses(apart.database))
                        .as("the stored values at step %d", seed)
                        .containsExactlyInAnyOrderElementsOf(stubs(apart.database));
            }
            assertThat(apart.database.has(ColumnFamily.VALUES)).isTrue();
            assertThat(inline.database.has(ColumnFamily.VALUES)).isFalse();
        }
    }

    private static void change(WrittenStore store, Random random) {
        MvccWriter writer = store.writer;
        int choice = random.nextInt(20);
        ByteString key = key(random.nextInt(KEYS));
        if (choice < 12) {
            for (int number = random.nextInt(KEYS); number < KEYS; number += 1 + random.nextInt(KEYS)) {
                ByteString value = value(random, random.nextInt(3 * LARGE));
                writer.put(key(number), value, random.nextInt(2), writer.newest(key(number)));
            }
            if (choice == 0) {
                writer.rollBackCommand();
            }
        } else if (choice < 14) {
            writer.delete(KeyRange.of(key, random.nextBoolean() ? ByteString.EMPTY : key(KEYS)), old -> {});
        } else if (choice == 14) {
            writer.deleteLarge(KeyRange.of(key, key(KEYS)), new LargeDeletion.Bounds(100, 10_000), leased -> {});
        } else if (choice == 15 && writer.newest(key) != null) {
            writer.removeMany(keys -> keys.accept(key.toByteArray()), false);
        } else if (choice == 16) {
            copy(store, key, random);
        } else if (writer.revisions().current() > Math.max(0, writer.revisions().compact())) {
            writer.compact(Math.max(
                    writer.revisions().compact() + 1, writer.revisions().current() - random.nextInt(4)));
        }
        write(store);
        Compactor compactor = new Compactor(store.database, 2);
        while (compactor.doneTo() < writer.revisions().compact()) {
            compactor.step(writer.revisions().compact());
        }
    }

    private static void copy(WrittenStore store, ByteString key, Random random) {
        MvccWriter writer = store.writer;
        long copied = writer.revisions().current() + 1 + random.nextInt(2);
        KeyValue theirs = KeyValue.newBuilder()
                .setKey(key)
                .setValue(value(random, 2 * LARGE))
                .setCreateRevision(copied - 1)
                .setModRevision(copied - 1)
                .setVersion(1)
                .build();
        StandbyCopyWriter copy = new StandbyCopyWriter(writer);
        copy.begin();
        copy.place(key, random.nextBoolean() ? theirs : null, writer.newest(key));
        write(store);
        if (random.nextBoolean()) {
            copy.rollBack(10, (undone, placed, before) -> {});
        } else {
            copy.complete(copied, List.of());
        }
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS));
    }

    private static List<ByteString> read(WrittenStore store, RangeRequest.Builder request) {
        return store.writer
                .ranges(() -> {})
                .execute(request.build(), ResponseMemoryBudget.UNLIMITED)
                .encodedKvs();
    }

    private static List<Object> everything(WrittenStore store) {
        List<Object> found = new ArrayList<>();
        RevisionBounds revisions = store.writer.revisions();
        long first = Math.max(1, revisions.compact());
        for (long revision = first; revision <= revisions.current(); revision++) {
            for (boolean keysOnly : List.of(false, true)) {
                found.add(read(store, all().setRevision(revision).setKeysOnly(keysOnly)));
                found.add(
                        read(store, all().clearRangeEnd().setRevision(revision).setKeysOnly(keysOnly)));
            }
            found.add(KvHash.of(new VersionedKeyReader(store.database, revisions), revision, () -> {}));
        }
        for (KeyChange change : changesFrom(first, store)) {
            found.add(Arrays.asList(
                    change.key(),
                    change.put(),
                    change.sizeBytes(),
                    change.previous() == null ? null : change.previous().message()));
        }
        Compare compare = Compare.newBuilder()
                .setKey(key(0))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.GREATER)
                .setValue(ByteString.copyFromUtf8("z"))
                .build();
        found.add(store.writer
                .plan(TxnRequest.newBuilder().addCompare(compare).build())
                .succeeded());
        return found;
    }

    private static List<KeyChange> changesFrom(long revision, WrittenStore store) {
        ChangeHistory.ChangeFilter all = new ChangeHistory.ChangeFilter() {
            @Override
            public Part of(long at, ByteString key) {
                return Part.WITH_PREVIOUS;
            }

            @Override
            public void leftOut(long at, ByteString key) {
                throw new AssertionError("revision " + at + " is too large");
            }
        };
        return new WatchHistoryReader(store.database, store.writer.revisions())
                .read(revision, new ChangeChunk.Limit(1_000, 1 << 20, 1 << 20), all)
                .changes();
    }

    private static List<ByteString> addresses(Database database) {
        List<ByteString> found = new ArrayList<>();
        if (database.has(ColumnFamily.VALUES)) {
            try (Cursor rows = database.cursor(ColumnFamily.VALUES, FIRST, null)) {
                for (; rows.valid(); rows.next()) {
                    found.add(ByteString.copyFrom(rows.key()));
                }
            }
        }
        return found;
    }

    private static List<ByteString> stubs(Database database) {
        List<ByteString> found = new ArrayList<>();
        for (ColumnFamily family : List.of(ColumnFamily.CURRENT, ColumnFamily.HISTORY)) {
            try (Cursor rows = database.cursor(family, FIRST, null)) {
                for (; rows.valid(); rows.next()) {
                    byte[] row = family == ColumnFamily.CURRENT ? rows.value() : HistoryRow.replacedIn(rows.value());
                    if (row != null && LargeValues.isStub(row)) {
                        found.add(ByteString.copyFrom(LargeValues.addressIn(row)));
                    }
                }
            }
        }
        return found;
    }

    private void putTwiceAndLoseTheValues() {
        apart.put("k0", value(new Random(1), LARGE));
        apart.put("k0", value(new Random(2), LARGE));
        write(apart);
        try (MutationBatch lose = apart.database.newMutations()) {
            addresses(apart.database).forEach(address -> lose.delete(ColumnFamily.VALUES, address.toByteArray()));
            apart.database.write(lose);
        }
    }

    @Test
    void missingValue_marksTheStateAsDamaged() {
        putTwiceAndLoseTheValues();

        assertThatThrownBy(() -> read(apart, all())).hasMessageContaining("a large value of revision 3 is missing");
        assertThat(apart.database.corruptionMarker().isFound()).isTrue();
    }

    @Test
    void putsAndDeletions_readNoValue() {
        putTwiceAndLoseTheValues();

        assertThat(apart.writer.delete(KeyRange.of(key(0), key(KEYS)), old -> {}))
                .isOne();
        apart.writer.rollBackCommand();
        assertThat(apart.writer.delete(KeyRange.of(key(0), ByteString.EMPTY), old -> {}))
                .isOne();
        apart.writer.rollBackCommand();
        apart.put("k0");
        assertThat(apart.writer.newest(key(0)).version()).isEqualTo(3);
    }

    @Test
    void keysOnlyCountsAndComparisonsOfNumbers_readNoValue() {
        putTwiceAndLoseTheValues();
        Compare compare = Compare.newBuilder().setKey(key(0)).setVersion(2).build();

        assertThat(read(apart, all().setKeysOnly(true))).hasSize(1);
        assertThat(read(apart, all().setKeysOnly(true).setRevision(2))).hasSize(1);
        assertThat(read(apart, all().setKeysOnly(true).clearRangeEnd())).hasSize(1);
        assertThat(read(apart, all().setCountOnly(true).clearRangeEnd())).isEmpty();
        assertThat(apart.writer
                        .plan(TxnRequest.newBuilder().addCompare(compare).build())
                        .succeeded())
                .isTrue();
    }

    @Test
    void replacedValue_countsTowardsTheLimitOfACommand() {
        apart.put("k0", value(new Random(1), 100_000));
        apart.writer.put(key(0), ByteString.EMPTY, 0, apart.writer.newest(key(0)));
        assertThat(apart.batch.commandBytes()).isGreaterThan(100_000);
    }

    @Test
    void diskSpace_isFreedOnceHalfIsDead_alsoAfterARestart() {
        Random random = new Random(1);
        for (int put = 0; put < 13; put++) {
            apart.put("k" + put % KEYS, value(random, 1 << 20));
            write(apart);
        }
        apart.database.flush();
        new Compactor(apart.database, 100).step(12);
        assertThat(new LargeValueGarbageCollector(apart.database).isMergeDue()).isFalse();
        new Compactor(apart.database, 100).step(14);
        LargeValueGarbageCollector dead = new LargeValueGarbageCollector(apart.database);
        assertThat(dead.isMergeDue()).isTrue();

        dead.merge();

        assertThat(apart.database.bytes(ColumnFamily.VALUES)).isBetween(6L << 20, 8L << 20);
        assertThat(dead.isMergeDue()).isFalse();
    }

    @Test
    void firstValue_thatACopyReplacesInTheSameBatch_isNeverStored() {
        apart.put("k0", value(new Random(1), LARGE));
        StandbyCopyWriter copy = new StandbyCopyWriter(apart.writer);
        copy.begin();
        copy.place(key(0), null, apart.writer.newest(key(0)));
        write(apart);
        assertThat(addresses(apart.database)).isEmpty();
    }

    @Test
    void checkpoint_hasTheValues(@TempDir Path other) {
        apart.put("k0", value(new Random(1), LARGE));
        write(apart);
        apart.database.checkpoint(other.resolve("db"));
        try (OpenDatabase copy = OpenDatabase.in(other)) {
            byte[] row = copy.database().get(ColumnFamily.CURRENT, key(0).toByteArray());
            assertThat(StoredKeyValue.whole(copy.database(), row).value()).isEqualTo(value(new Random(1), LARGE));
        }
    }
}
