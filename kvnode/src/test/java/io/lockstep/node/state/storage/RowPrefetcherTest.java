package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RowPrefetcherTest {
    @ParameterizedTest
    @CsvSource({"1, 99", "2, 99", "50, 99", "50, 2", "50, 0"})
    void read_ofStoredAndAbsentKeys_leavesAllInTheRowCache(int count, int threadLimit, @TempDir Path temp) {
        AtomicInteger threads = new AtomicInteger();
        ThreadFactory limited = task -> {
            if (threads.incrementAndGet() > threadLimit) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new Thread(task);
        };
        List<ByteString> keys = IntStream.range(0, count)
                .mapToObj(key -> ByteString.copyFromUtf8("k" + key))
                .toList();
        byte[] stored = keys.get(0).toByteArray();
        try (OpenDatabase opened = OpenDatabase.in(temp);
                RowPrefetcher prefetcher = new RowPrefetcher(limited)) {
            Database database = opened.database();
            try (MutationBatch rows = database.newMutations()) {
                rows.put(ColumnFamily.CURRENT, stored, stored);
                database.write(rows);
            }

            prefetcher.read(database, List.of());
            prefetcher.read(database, keys);

            RowCache cache = database.rowCache();
            for (ByteString key : keys) {
                assertThat(cache.get(key.toByteArray(), cache.writes(), missed -> new byte[] {-1}))
                        .isEqualTo(key.equals(keys.get(0)) ? stored : null);
            }
        }
    }

    @Test
    void diskWaits_areUsual_onlyWhileManyReadsAreSlow() {
        DiskReadDetector waits = new DiskReadDetector();

        read(waits, 20);
        assertThat(waits.areFrequent()).isFalse();
        read(waits, 3);
        assertThat(waits.areFrequent()).isTrue();
        IntStream.range(0, 1_000).forEach(cached -> waits.looked());
        assertThat(waits.areFrequent()).isFalse();
    }

    private static void read(DiskReadDetector waits, int readsForEachSlowOne) {
        for (int read = 0; read < 1_000; read++) {
            waits.looked();
            waits.read(read % readsForEachSlowOne == 0 ? DiskReadDetector.SLOW_NANOS : 5_000);
        }
    }
}
