package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseOptionsTest {
    @TempDir
    private Path temp;

    private static void put(Database database, ColumnFamily family, int row) {
        try (MutationBatch mutations = database.newMutations()) {
            mutations.put(family, new byte[] {(byte) row}, new byte[100]);
            database.write(mutations);
        }
    }

    /** With two rows, the tables overlap. Otherwise RocksDB would move them instead of merging them. */
    private static void flushTable(Database database) {
        put(database, ColumnFamily.CURRENT, 1);
        put(database, ColumnFamily.CURRENT, 2);
        database.flush();
    }

    private Set<String> tables() throws IOException {
        try (Stream<Path> files = Files.list(temp.resolve("db"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".sst"))
                    .collect(Collectors.toSet());
        }
    }

    /**
     * RocksDB would rewrite a table of the last level once the last snapshot that needs its sequence numbers closes.
     */
    @Test
    void historyThatIsMerged_isNotWrittenAgain() throws IOException {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            Set<String> history;
            try (Snapshot older = database.snapshot()) {
                put(database, ColumnFamily.HISTORY, 1);
                put(database, ColumnFamily.HISTORY, 2);
                database.flush();
                database.merge(ColumnFamily.HISTORY);
                history = tables();
                put(database, ColumnFamily.CURRENT, 1);
            }
            database.flush();
            // Merges run one at a time, so a pending merge of history finishes before this one.
            database.merge(ColumnFamily.CURRENT);
            assertThat(history).hasSize(1);
            assertThat(tables()).containsAll(history);
        }
    }

    /** Each record has the first and the last key of a table, so a long key stands in for many flushes. */
    @Test
    void manifest_afterManyFlushes_staysSmall() throws IOException {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            for (int flush = 0; flush < 40; flush++) {
                try (MutationBatch mutations = database.newMutations()) {
                    mutations.put(ColumnFamily.CURRENT, new byte[20_000], new byte[1]);
                    database.write(mutations);
                }
                database.compact();
            }
            Path db = temp.resolve("db");
            assertThat(Files.size(
                            db.resolve(Files.readString(db.resolve("CURRENT")).strip())))
                    .isLessThan(1 << 20);
        }
    }

    @Test
    void mergesOfCurrent_waitForMoreTables_onlyWhileFlushesAreLarge() throws IOException {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            database.adaptMerges(32 << 20);
            for (int flush = 0; flush < 6; flush++) {
                flushTable(database);
            }
            await().during(Duration.ofMillis(200)).until(() -> tables().size() == 6);

            for (int flush = 0; flush < 5; flush++) {
                database.adaptMerges(100);
            }
            flushTable(database);

            await().untilAsserted(() -> assertThat(tables()).hasSizeLessThan(3));
        }
    }
}
