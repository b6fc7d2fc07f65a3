package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the scans that run on event loops, where they must not delay other calls. */
final class DeadlineScanTest {
    private static final int KEYS = 10_000;

    @TempDir
    private Path temp;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static void put(Database database) {
        try (MutationBatch mutations = database.newMutations()) {
            for (int number = 0; number < KEYS; number++) {
                mutations.put(ColumnFamily.CURRENT, key(number), new byte[100]);
            }
            database.write(mutations);
        }
    }

    private static int walk(RowReader reader, int from, int limit) {
        int count = 0;
        try (Cursor rows = reader.cursor(ColumnFamily.CURRENT, key(from), null)) {
            for (; rows.valid() && count < limit; rows.next()) {
                count++;
            }
        }
        return count;
    }

    /** The deletions are not recorded as a stretch, as after a restart. */
    @Test
    void walk_behindManyUnknownDeletions_givesUp() {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            Database database = opened.database();
            put(database);
            try (MutationBatch mutations = database.newMutations()) {
                for (int number = 0; number < KEYS - 1; number++) {
                    mutations.delete(ColumnFamily.CURRENT, key(number));
                }
                database.write(mutations);
            }
            try (Snapshot snapshot = database.snapshot()) {
                assertThatThrownBy(() -> walk(snapshot.withDeadline(), 0, 1)).isInstanceOf(ScanTooSlowException.class);
                assertThat(walk(snapshot, 0, 1)).isEqualTo(1);
                assertThat(walk(snapshot.withDeadline(), KEYS - 1, 1)).isEqualTo(1);
            }
        }
    }

    @Test
    void walk_overRowsOnDisk_givesUp_untilSomebodyHasReadThem() {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            put(opened.database());
            opened.database().flush();
        }
        try (OpenDatabase opened = OpenDatabase.in(temp);
                Snapshot snapshot = opened.database().snapshot()) {
            assertThatThrownBy(() -> walk(snapshot.withDeadline(), 0, 10)).isInstanceOf(ScanTooSlowException.class);
            assertThat(walk(snapshot, 0, 10)).isEqualTo(10);
            // Retry, because a busy machine may use up the scan's one millisecond on other work.
            await().ignoreException(ScanTooSlowException.class).until(() -> walk(snapshot.withDeadline(), 0, 10) == 10);
        }
    }

    @Test
    void walk_whoseTimeIsOver_givesUp() {
        AtomicLong nanos = new AtomicLong(Long.MAX_VALUE);
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            put(opened.database());
            int steps = 0;
            try (Cursor rows = new DeadlineCursor(
                    opened.database().cursor(ColumnFamily.CURRENT, key(0), null), nanos::get, nanos.get())) {
                for (; steps < KEYS / 2; steps++) {
                    rows.next();
                }
                nanos.addAndGet(2_000_000);
                assertThatThrownBy(() -> {
                            for (int step = 0; step < 10; step++) {
                                rows.next();
                            }
                        })
                        .isInstanceOf(ScanTooSlowException.class);
            }
        }
    }
}
