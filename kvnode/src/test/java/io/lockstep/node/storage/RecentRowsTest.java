package io.lockstep.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RecentRowsTest {
    private static final int SOME_ROWS = 10 << 10;

    private final RecentRows rows = new RecentRows(SOME_ROWS);
    private int asked;

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private void write(byte[] key, byte @Nullable [] value) {
        try (RecentRows.Write write = rows.newWrite()) {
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
    void put_noRoomLeft_othersAreForgotten() {
        byte[] large = new byte[SOME_ROWS / 4];
        for (int key = 0; key < 100; key++) {
            write(bytes(key), large);
        }
        // Read backwards, because a cache miss evicts other rows too.
        for (int key = 99; key >= 0; key--) {
            get(bytes(key), rows.writes(), null);
        }
        assertThat(asked).isBetween(97, 98);
    }

    @Test
    void placeOf_numbersInBinary_areSpread() {
        long places = IntStream.range(0, 10_000)
                .map(key -> RecentRows.placeOf(bytes(key)))
                .distinct()
                .count();
        assertThat(places).isGreaterThan(9_000);
    }

    /** Eviction must not recurse for each row, or it would overflow the stack of the apply thread. */
    @Test
    void put_oneLargeRow_makesManySmallOnesGo_onAnyStack() throws InterruptedException {
        int small = 200_000;
        RecentRows many = new RecentRows(16 << 20);
        List<Throwable> failures = new ArrayList<>();
        Thread writer = new Thread(
                null,
                () -> {
                    try (RecentRows.Write write = many.newWrite()) {
                        IntStream.range(0, small).forEach(key -> write.put(bytes(key), new byte[100]));
                        write.put(bytes(small), new byte[15 << 20]);
                    }
                },
                "writer",
                256 << 10);
        writer.setUncaughtExceptionHandler((thread, failure) -> failures.add(failure));
        writer.start();
        writer.join();
        assertThat(failures).isEmpty();
    }

    @Test
    void row_thatIsForgotten_holdsNotEvenItsKey() {
        List<WeakReference<byte[]>> keys = new ArrayList<>();
        for (int number = 0; number < 100; number++) {
            byte[] key = Arrays.copyOf(bytes(number), SOME_ROWS / 2);
            write(key, null);
            keys.add(new WeakReference<>(key));
        }
        await().untilAsserted(() -> {
            System.gc();
            assertThat(keys.stream().filter(key -> key.get() != null).count()).isLessThan(3);
        });
    }

    /**
     * Uses a few keys, several of which share a slot. A key's value is the number of the last write that changed it.
     */
    @Test
    void get_besideAWriter_isAlwaysWhatTheSnapshotHas() throws Exception {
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
        int place = RecentRows.placeOf(bytes(0));
        return new ArrayList<>(IntStream.iterate(0, number -> number + 1)
                .mapToObj(RecentRowsTest::bytes)
                .filter(key -> RecentRows.placeOf(key) == place)
                .limit(count)
                .toList());
    }
}
