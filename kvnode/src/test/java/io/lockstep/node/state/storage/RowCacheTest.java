package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RowCacheTest {
    private static final int SOME_ROWS = 10 << 10;

    private final RowCache rows = new RowCache(SOME_ROWS);
    private int asked;

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private void write(byte[] key, byte @Nullable [] value) {
        try (RowCache.Write write = rows.newWrite()) {
            write.put(key, value);
        }
    }

    private byte @Nullable [] get(byte[] key, long asOfWrite, byte @Nullable [] inDatabase) {
        return rows.get(key, asOfWrite, wanted -> {
            asked++;
            return inDatabase;
        });
    }

    @Test
    void get_whatWasReadOrWritten_needsNoDatabase() {
        write(bytes(1), bytes(10));
        write(bytes(2), null);
        assertThat(get(bytes(1), rows.writes(), null)).isEqualTo(bytes(10));
        assertThat(get(bytes(2), rows.writes(), bytes(0))).isNull();
        assertThat(asked).isZero();
        assertThat(get(bytes(3), rows.writes(), bytes(30))).isEqualTo(bytes(30));
        assertThat(get(bytes(3), rows.writes(), bytes(0))).isEqualTo(bytes(30));
        assertThat(asked).isEqualTo(1);
    }

    @Test
    void get_snapshotBeforeAWrite_seesNothingOfIt_andLeavesNothingBehind() {
        write(bytes(1), bytes(10));
        long before = rows.writes();
        write(bytes(1), bytes(11));
        assertThat(get(bytes(1), before, bytes(10))).isEqualTo(bytes(10));
        assertThat(get(bytes(1), rows.writes(), bytes(0))).isEqualTo(bytes(11));
    }

    @Test
    void put_moreThanFits_isNotKept_norWhatWasThere() {
        write(bytes(1), bytes(10));
        write(bytes(1), new byte[SOME_ROWS]);
        assertThat(get(bytes(1), rows.writes(), bytes(11))).isEqualTo(bytes(11));
        assertThat(get(bytes(1), rows.writes(), bytes(12))).isEqualTo(bytes(11));
    }

    @Test
    void put_noRoomLeft_theOldestAreForgotten() {
        for (int key = 0; key < 1_000; key++) {
            write(bytes(key), new byte[100]);
        }
        assertThat(get(bytes(999), rows.writes(), null)).isNotNull();
        assertThat(IntStream.range(0, 500).filter(key -> get(bytes(key), rows.writes(), null) != null))
                .isEmpty();
    }

    @Test
    void put_ofTheSameKeysAgain_keepsNearlyAllThatFit() {
        RowCache many = new RowCache(4 << 20);
        for (int round = 0; round < 5; round++) {
            asked = 0;
            for (int key = 0; key < 10_000; key++) {
                many.get(bytes(key), many.writes(), wanted -> {
                    asked++;
                    return new byte[300];
                });
                try (RowCache.Write write = many.newWrite()) {
                    write.put(bytes(key), new byte[300 + round]);
                }
            }
        }
        assertThat(asked).isLessThan(100);
    }

    @Test
    @Tag("full")
    void randomRows_ofAllSizes_areNeverWrong() {
        Random random = new Random(1);
        for (int maxBytes : new int[] {SOME_ROWS, 1 << 20}) {
            RowCache cache = new RowCache(maxBytes);
            Map<Integer, byte[]> database = new HashMap<>();
            for (int step = 0; step < 200_000; step++) {
                int number = random.nextInt(1 + random.nextInt(5_000));
                byte[] key = Arrays.copyOf(bytes(number), 4 + number % 9);
                byte[] found = cache.get(key, cache.writes(), wanted -> database.get(number));
                assertThat(Arrays.equals(found, database.get(number)))
                        .as("step %d", step)
                        .isTrue();
                byte[] value = new byte[random.nextInt(1 << random.nextInt(12))];
                random.nextBytes(value);
                database.put(number, step % 7 == 0 ? null : value);
                try (RowCache.Write write = cache.newWrite()) {
                    write.put(key, database.get(number));
                }
            }
        }
    }

    @Test
    void forgetAll_dropsTheRows_andWhatOlderSnapshotsRead() {
        write(bytes(1), bytes(10));
        long before = rows.writes();
        try (RowCache.Write write = rows.newWrite()) {
            write.forgetAll();
        }
        assertThat(get(bytes(1), before, bytes(10))).isEqualTo(bytes(10));
        assertThat(get(bytes(1), rows.writes(), null)).isNull();
    }

    /**
     * Uses a few keys, several of which share a bucket. A key's value is the number of the last write that changed it.
     */
    @Test
    void get_nextToAWriter_isAlwaysWhatTheSnapshotHas() throws Exception {
        List<byte[]> keys = keysOfOnePlace(4);
        keys.addAll(List.of(bytes(-1), bytes(-2)));
        int writes = 200_000;
        int[][] lastChange = new int[writes + 1][];
        lastChange[0] = new int[keys.size()];
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<Integer>> readers = new ArrayList<>();
            for (int reader = 0; reader < 2; reader++) {
                Random random = new Random(reader);
                Callable<Integer> reading = () -> {
                    int wrong = 0;
                    while (rows.writes() < writes) {
                        long newest = rows.writes();
                        long asOf = Math.max(0, newest - random.nextInt(3));
                        int key = random.nextInt(keys.size());
                        byte[] expected = bytes(lastChange[(int) asOf][key]);
                        boolean slow = random.nextInt(16) == 0;
                        byte[] got = rows.get(keys.get(key), asOf, wanted -> {
                            while (slow && rows.writes() < Math.min(newest + 4, writes)) {
                                Thread.onSpinWait();
                            }
                            return expected;
                        });
                        wrong += ByteBuffer.wrap(expected).equals(ByteBuffer.wrap(got)) ? 0 : 1;
                    }
                    return wrong;
                };
                readers.add(threads.submit(reading));
            }
            Random random = new Random(7);
            for (int number = 1; number <= writes; number++) {
                int key = random.nextInt(keys.size());
                lastChange[number] = lastChange[number - 1].clone();
                lastChange[number][key] = number;
                write(keys.get(key), bytes(number));
            }
            for (Future<Integer> reader : readers) {
                assertThat(reader.get()).isZero();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<byte[]> keysOfOnePlace(int count) {
        long ringAndBucket = 0xF000_0000_00FF_0000L;
        return new ArrayList<>(IntStream.iterate(0, number -> number + 1)
                .mapToObj(RowCacheTest::bytes)
                .filter(key -> (RowCache.hashOf(key) & ringAndBucket) == 0)
                .limit(count)
                .toList());
    }
}
