package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApplyBatchTest {
    @TempDir
    private Path temp;

    private OpenDatabase opened;
    private ApplyBatch batch;

    @BeforeEach
    void open() {
        opened = OpenDatabase.in(temp);
        batch = new ApplyBatch(opened.database());
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private @Nullable String read(String key) {
        byte[] value = batch.get(ColumnFamily.CURRENT, bytes(key));
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    @Test
    void get_afterAnyHistory_isWhatWasPutLast() {
        SplittableRandom random = new SplittableRandom(1);
        Map<String, String> model = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            String key = "k" + random.nextInt(20);
            switch (random.nextInt(5)) {
                case 0 -> {
                    batch.delete(ColumnFamily.CURRENT, bytes(key));
                    batch.commitCommand();
                    model.remove(key);
                }
                case 1 -> {
                    batch.put(ColumnFamily.CURRENT, bytes(key), bytes("taken back"));
                    batch.rollBackCommand();
                }
                case 2 -> batch.write();
                default -> {
                    String value = "v" + step;
                    batch.put(ColumnFamily.CURRENT, bytes(key), bytes(value));
                    batch.commitCommand();
                    model.put(key, value);
                }
            }
            assertThat(read(key)).as("step %d", step).isEqualTo(model.get(key));
        }
    }

    @Test
    void getFrequent_afterAnyHistory_equalsTheUncachedRow() {
        SplittableRandom random = new SplittableRandom(2);
        for (int step = 0; step < 5_000; step++) {
            byte[] key = bytes("k" + random.nextInt(10));
            switch (random.nextInt(6)) {
                case 0 -> batch.delete(ColumnFamily.META, key);
                case 1 -> {
                    batch.put(ColumnFamily.META, key, bytes("taken back"));
                    assertThat(batch.getFrequent(key)).isEqualTo(bytes("taken back"));
                    batch.rollBackCommand();
                }
                case 2 -> batch.write();
                case 3 -> {
                    batch.write();
                    batch.deleteRange(ColumnFamily.META, key, bytes("l"));
                    batch.commitCommand();
                    batch.write();
                }
                default -> batch.put(ColumnFamily.META, key, bytes("v" + step));
            }
            batch.commitCommand();

            assertThat(batch.getFrequent(key)).as("step %d", step).isEqualTo(batch.get(ColumnFamily.META, key));
        }
    }
}
