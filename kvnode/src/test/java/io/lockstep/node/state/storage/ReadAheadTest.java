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

final class ReadAheadTest {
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
                ReadAhead readAhead = new ReadAhead(limited)) {
            Database database = opened.database();
            try (Mutations rows = database.newMutations()) {
                rows.put(Family.CURRENT, stored, stored);
                database.write(rows);
            }

            readAhead.read(database, List.of());
            readAhead.read(database, keys);

            RecentRows cache = database.recent();
            for (ByteString key : keys) {
                assertThat(cache.get(key.toByteArray(), cache.writes(), missed -> new byte[] {-1}))
                        .isEqualTo(key.equals(keys.get(0)) ? stored : null);
            }
        }
    }

    @Test
    void diskWaits_areUsual_onlyWhileManyReadsAreSlow() {
        DiskWaits waits = new DiskWaits();

        read(waits, 20);
        assertThat(waits.areUsual()).isFalse();
        read(waits, 3);
        assertThat(waits.areUsual()).isTrue();
        IntStream.range(0, 1_000).forEach(cached -> waits.looked());
        assertThat(waits.areUsual()).isFalse();
    }

    private static void read(DiskWaits waits, int readsForEachSlowOne) {
        for (int read = 0; read < 1_000; read++) {
            waits.looked();
            waits.read(read % readsForEachSlowOne == 0 ? DiskWaits.SLOW_NANOS : 5_000);
        }
    }
}
