package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.storage.TombstoneRanges.EmptyRange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TombstoneRangesTest {
    private static final int KEYS = 10_000;
    /** Enough adjacent deletions to be certain that they become a stretch. */
    private static final int MANY = 2_000;

    @TempDir
    private Path temp;

    private final TreeSet<String> model = new TreeSet<>();
    private OpenDatabase opened;
    private Database database;
    private ApplyBatch batch;

    @BeforeEach
    void open() {
        opened = OpenDatabase.in(temp);
        database = opened.database();
        batch = new ApplyBatch(database);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    private static String key(int number) {
        return String.format("k%05d", number);
    }

    private void put(int from, int to) {
        for (int number = from; number < to; number++) {
            batch.put(ColumnFamily.CURRENT, bytes(key(number)), bytes("v"));
            model.add(key(number));
        }
    }

    private void delete(int from, int to) {
        for (int number = from; number < to; number++) {
            if (model.remove(key(number))) {
                batch.delete(ColumnFamily.CURRENT, bytes(key(number)));
            }
        }
    }

    private @Nullable EmptyRange next(int number) {
        return database.tombstoneRanges()
                .next(bytes(key(number)), database.rowCache().writes());
    }

    private static List<String> walk(RowReader reader, String from, @Nullable String to, int limit) {
        List<String> keys = new ArrayList<>();
        try (Cursor rows = reader.cursor(ColumnFamily.CURRENT, bytes(from), to == null ? null : bytes(to))) {
            for (; rows.valid() && keys.size() < limit; rows.next()) {
                keys.add(new String(rows.key(), StandardCharsets.UTF_8));
            }
        }
        return keys;
    }

    private record Moment(Snapshot snapshot, TreeSet<String> model) {}

    /** Deletes and refills random ranges, and scans old snapshots as well as the newest state. */
    @Test
    @Tag("full")
    void walk_ofAnySnapshot_afterAnyHistory_hasAllKeys_andNoOthers() {
        SplittableRandom random = new SplittableRandom(1);
        List<Moment> moments = new ArrayList<>();
        int wentAround = 0;
        put(0, KEYS);
        for (int round = 0; round < 150; round++) {
            int from = random.nextInt(KEYS);
            if (random.nextInt(3) > 0) {
                delete(from, Math.min(KEYS, from + random.nextInt(MANY)));
            } else {
                put(from, Math.min(KEYS, from + random.nextInt(random.nextBoolean() ? 3 : MANY)));
            }
            String start = key(random.nextInt(KEYS));
            String end = random.nextBoolean() ? null : key(random.nextInt(KEYS));
            requireRight(batch, model, start, end);
            batch.write();
            requireRight(batch, model, start, end);
            wentAround += next(0) == null ? 0 : 1;
            moments.add(new Moment(database.snapshot(), new TreeSet<>(model)));
            for (Moment moment : moments) {
                requireRight(moment.snapshot(), moment.model(), start, end);
            }
            if (moments.size() > 4) {
                moments.remove(random.nextInt(moments.size())).snapshot().close();
            }
        }
        moments.forEach(moment -> moment.snapshot().close());
        assertThat(wentAround).isGreaterThan(50);
    }

    private static void requireRight(RowReader reader, TreeSet<String> model, String start, @Nullable String end) {
        if (end == null || start.compareTo(end) < 0) {
            var expected = end == null ? model.tailSet(start) : model.subSet(start, end);
            assertThat(walk(reader, start, end, KEYS)).containsExactlyElementsOf(expected);
        }
    }

    @Test
    void head_ofAQueue_isOneRange_howeverItWasTaken() {
        put(0, KEYS);
        batch.write();
        for (int taken = 0; taken < MANY * 4; taken++) {
            delete(taken, taken + 1);
            batch.write();
        }
        EmptyRange head = next(0);
        assertThat(head).isNotNull();
        assertThat(head.holds(bytes(key(0)))).isTrue();
        assertThat(new String(head.to(), StandardCharsets.UTF_8)).isBetween(key(MANY * 3), key(MANY * 4));
        assertThat(next(MANY * 4)).isNull();
    }

    @Test
    void deletionsHereAndThere_areNotRemembered() {
        put(0, KEYS);
        batch.write();
        for (int number = 0; number < KEYS; number += 2) {
            delete(number, number + 1);
            batch.write();
        }
        assertThat(next(0)).isNull();
    }

    /** Simulates an endless queue that runs empty again and again. */
    @Test
    @Tag("full")
    void queue_thatIsMostlyEmpty_staysOneRange() {
        for (int number = 0; number < MANY * 4; number++) {
            put(number, number + 1);
            batch.write();
            delete(number, number + 1);
            batch.write();
        }
        EmptyRange head = next(0);
        assertThat(head).isNotNull();
        assertThat(head.holds(bytes(key(MANY * 3)))).isTrue();
        assertThat(next(MANY * 4)).isNull();
    }

    private int stretchesBefore(int number) {
        int count = 0;
        EmptyRange next = next(0);
        while (next != null && Arrays.compareUnsigned(next.from(), bytes(key(number))) < 0) {
            count++;
            next = database.tombstoneRanges()
                    .next(next.to(), database.rowCache().writes());
        }
        return count;
    }

    /** Each remaining stretch costs every scan another iterator. */
    @Test
    void range_thatIsFilledAgain_leavesFewPieces() {
        put(0, KEYS);
        batch.write();
        delete(0, MANY);
        batch.write();
        assertThat(stretchesBefore(MANY)).isEqualTo(1);
        put(0, MANY);
        batch.write();
        assertThat(stretchesBefore(MANY)).isLessThan(10);
    }

    @Test
    void itemsThatGoBackToAQueueForAWhile_leaveItsHeadOneRange() {
        put(0, KEYS);
        batch.write();
        delete(0, MANY);
        batch.write();
        for (int item = 0; item < 50; item++) {
            put(item, item + 1);
            batch.write();
            assertThat(stretchesBefore(MANY)).isBetween(1, 2);
            delete(item, item + 1);
            batch.write();
            assertThat(stretchesBefore(MANY)).isEqualTo(1);
        }
    }
}
