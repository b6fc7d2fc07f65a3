package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemoryPlan;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StorageMemoryTest {
    private static final int MEMTABLE_BYTES = 4 << 20;
    private static final int KEY_BYTES = 20_000;

    private final StorageMemory memory = new StorageMemory(2L * MEMTABLE_BYTES, MEMTABLE_BYTES, MemoryPlan.SMALLEST);
    private Database database;

    @BeforeEach
    void open(@TempDir Path folder) {
        database = Database.open(folder.resolve("db"), memory);
    }

    @AfterEach
    void close() {
        database.close();
        memory.close();
    }

    private void putLongKeys(int count) {
        for (int i = 0; i < count; i++) {
            try (MutationBatch batch = database.newMutations()) {
                batch.put(
                        ColumnFamily.CURRENT,
                        ByteBuffer.allocate(KEY_BYTES).putInt(KEY_BYTES - 4, i).array(),
                        new byte[1]);
                database.write(batch);
            }
            assertThat(database.memtableBytes()).isLessThan(2L * MEMTABLE_BYTES);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void writes_whileTheirThreadPinsAMemtable_continueWithinTheBound() {
        putLongKeys(150);
        try (Cursor pinning = database.cursor(ColumnFamily.CURRENT, new byte[0], null)) {
            putLongKeys(1_000);
            assertThat(pinning.valid()).isTrue();
        }
    }

    @Test
    void index_ofLongKeys_isMuchSmallerThanTheKeys() {
        putLongKeys(1_000);
        database.compact();
        try (Cursor reading = database.cursor(ColumnFamily.CURRENT, new byte[0], null)) {
            assertThat(reading.valid()).isTrue();
            assertThat(memory.cache().getPinnedUsage()).isLessThan(MEMTABLE_BYTES);
        }
    }
}
