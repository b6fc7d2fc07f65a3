package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.lockstep.node.state.storage.SmallSstCompactionPicker.Join;
import io.lockstep.node.state.storage.SmallSstCompactionPicker.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SmallSstCompactionPickerTest {
    private static Table table(long bytes, int first, int last) {
        return new Table("table", bytes, Ints.toByteArray(first), Ints.toByteArray(last));
    }

    @ParameterizedTest
    @ValueSource(ints = {1 << 10, 30 << 10, 500 << 10})
    void yearOfHourlyFlushes_leavesFewTables_andRewritesEachRowAFewTimes(int flushBytes) {
        int flushes = 365 * 24;
        List<Table> level = new ArrayList<>();
        List<List<Table>> levels = List.of(List.of(), level);
        long written = 0;
        for (int flush = 0; flush < flushes; flush++) {
            level.add(table(flushBytes, flush, flush));
            for (Optional<Join> join = SmallSstCompactionPicker.next(levels);
                    join.isPresent();
                    join = SmallSstCompactionPicker.next(levels)) {
                List<Table> joined = List.copyOf(join.get().tables());
                long bytes = join.get().bytes();
                level.add(level.indexOf(joined.get(0)), table(bytes, flush, flush));
                level.removeAll(joined);
                written += bytes;
            }
            assertThat((long) level.size()).isLessThan(25 + (long) flush * flushBytes / (24 << 20));
        }
        assertThat(written / flushes).isLessThan(7L * flushBytes + (64 << 10));
    }

    @Test
    void flushedTables_thatOverlapMuch_areLeftToRocksDb() {
        List<Table> flushed = Collections.nCopies(4, table(1 << 10, 5, 6));
        List<Table> wide = List.of(table(1 << 10, 0, 5));
        List<Table> large = List.of(table(60 << 20, 0, 1));

        assertThat(SmallSstCompactionPicker.next(List.of(flushed, List.of(), large)))
                .contains(new Join(flushed, 2));
        assertThat(SmallSstCompactionPicker.next(List.of(flushed, wide, large))).isEmpty();
    }

    @Test
    void littleHistory_afterMuch_isJoinedWithoutRewritingThat(@TempDir Path temp) {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            flushRow(database, 0, 3 << 20);
            database.merge(ColumnFamily.HISTORY);
            long before = database.writtenBytes();
            for (int row = 1; row <= 40; row++) {
                flushRow(database, row, 100);
                database.joinSmallTables();
            }
            assertThat(database.tables()).isLessThan(8);
            assertThat(database.writtenBytes() - before).isBetween(4_000L, 200_000L);
            for (int row = 1; row <= 40; row++) {
                assertThat(database.get(ColumnFamily.HISTORY, Ints.toByteArray(row)))
                        .hasSize(100);
            }
        }
    }

    private static void flushRow(Database database, int row, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(row).nextBytes(value);
        try (MutationBatch mutations = database.newMutations()) {
            mutations.put(ColumnFamily.HISTORY, Ints.toByteArray(row), value);
            database.write(mutations);
        }
        database.flush();
    }
}
