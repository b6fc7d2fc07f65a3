package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that come and go must not fill the caches or RocksDB's own log. */
final class ChurnTest {
    @TempDir
    private Path temp;

    private static void put(Database database, ColumnFamily family, int row, int bytes) {
        try (MutationBatch mutations = database.newMutations()) {
            mutations.put(family, Ints.toByteArray(row), new byte[bytes]);
            database.write(mutations);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowCache_growsOnlyForKeysThatExist(boolean deleted) {
        RowCache rows = new RowCache(48 << 20);
        for (int key = 0; key < 20_000; key++) {
            try (RowCache.Write write = rows.newWrite()) {
                write.put(Ints.toByteArray(key), new byte[100]);
                if (deleted) {
                    write.put(Ints.toByteArray(key), null);
                }
            }
        }
        byte[] miss = new byte[1];
        assertThat(rows.get(Ints.toByteArray(18_000), rows.writes(), key -> miss))
                .hasSize(deleted ? 1 : 100);
    }

    @Test
    void frequentRow_deleted_leavesTheCache() {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            MetaRowCache rows = new MetaRowCache();
            byte[] key = Ints.toByteArray(1);
            put(opened.database(), ColumnFamily.META, 1, 7);
            assertThat(rows.get(key, opened.database())).hasSize(7);
            rows.written(key, ApplyBatch.DELETED);
            assertThat(rows.get(key, opened.database())).as("read again").hasSize(7);
        }
    }

    @Test
    void blocks_ofReplacedTables_leaveTheCache() {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            for (int round = 0; round < 30; round++) {
                put(database, ColumnFamily.META, 1, 100_000);
                database.compact();
                assertThat(database.get(ColumnFamily.META, Ints.toByteArray(1))).isNotNull();
            }
            assertThat(opened.memory().cache().getUsage()).isLessThan(1_500_000);
        }
    }

    @Test
    void join_isCompressed_andLogsNoWarning() throws IOException {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            for (int row = 0; row < 4; row++) {
                put(database, ColumnFamily.HISTORY, row, 100_000);
                database.flush();
            }
            database.joinSmallTables();
            assertThat(database.tables()).isEqualTo(1);
            assertThat(database.bytes(ColumnFamily.HISTORY)).isLessThan(100_000);
        }
        assertThat(Files.readAllLines(temp.resolve("db/LOG"))).noneMatch(line -> line.contains("[JOB"));
    }
}
