package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.lockstep.fixtures.SeededInputs;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Rows must sort by unsigned user key and then by revision, and the rows of two keys must never interleave. */
class KeyEncodingTest {
    private static final int SEEDS = 1000;

    /** The bytes that break escaping and signed comparisons. */
    private static final byte[] AWKWARD_BYTES = {0, 1, 2, (byte) 0xff, (byte) 0x80, 0x7f};

    @Test
    void rowsOfTwoKeys_lieAsTheKeysDo() {
        SeededInputs.forEach(SEEDS, random -> {
            byte[] a = key(random);
            byte[] b = keyNear(a, random);
            long r = revision(random);
            long s = revisionNear(r, random);
            int keys = Integer.signum(Arrays.compareUnsigned(a, b));
            int order = keys != 0 ? keys : Long.compare(r, s);
            assertThat(Integer.signum(Arrays.compareUnsigned(HistoryIndexKey.of(a, r), HistoryIndexKey.of(b, s))))
                    .isEqualTo(order);
        });
    }

    @Test
    void row_givesBackItsKeyAndRevision() {
        SeededInputs.forEach(SEEDS, random -> {
            byte[] key = key(random);
            long revision = revision(random);
            byte[] row = HistoryIndexKey.of(key, revision);
            assertThat(HistoryIndexKey.userKeyOf(row)).isEqualTo(key);
            assertThat(HistoryIndexKey.revisionOf(row)).isEqualTo(revision);
        });
    }

    @Test
    void boundsOfAKey_holdItsRowsAndNoOther() {
        SeededInputs.forEach(SEEDS, random -> {
            byte[] key = key(random);
            byte[] other = keyNear(key, random);
            byte[] row = HistoryIndexKey.of(other, revision(random));
            boolean within = Arrays.compareUnsigned(HistoryIndexKey.first(key), row) <= 0
                    && Arrays.compareUnsigned(row, HistoryIndexKey.after(key)) < 0;
            assertThat(within).isEqualTo(Arrays.equals(key, other));
        });
    }

    @Test
    void changes_lieByRevisionThenKey() {
        SeededInputs.forEach(SEEDS, random -> {
            long r = revision(random);
            long s = revisionNear(r, random);
            byte[] key = key(random);
            byte[] other = keyNear(key, random);
            int newBytes = (int) SeededInputs.anyLong(random);
            boolean replaces = random.nextBoolean();
            byte[] replaced = replaces ? new byte[] {7, 0} : null;
            HistoryRow a = new HistoryRow(r, key, 1, newBytes, replaces ? 2 : 0, random.nextBoolean());
            HistoryRow b = new HistoryRow(s, other, 0, newBytes, 0, false);
            int order = r == s ? Integer.signum(Arrays.compareUnsigned(key, other)) : Long.compare(r, s);
            assertThat(Integer.signum(Arrays.compareUnsigned(a.rowKey(), b.rowKey())))
                    .isEqualTo(order);
            assertThat(Arrays.compareUnsigned(HistoryRow.firstKeyOf(r), a.rowKey()))
                    .isNotPositive();
            byte[] row = a.rowValue(replaced);
            assertThat(HistoryRow.decode(a.rowKey(), row))
                    .usingRecursiveComparison()
                    .isEqualTo(a);
            assertThat(HistoryRow.replacedIn(row)).isEqualTo(replaced);
        });
    }

    @Test
    void keyWithZeros_liesBehindItsPrefixAndBeforeTheNext() {
        byte[][] ascending = {{}, {0}, {0, 0}, {0, 1}, {0, (byte) 0xff}, {1}, {(byte) 0xff}, {(byte) 0xff, 0}};
        for (int i = 1; i < ascending.length; i++) {
            assertThat(Arrays.compareUnsigned(
                            HistoryIndexKey.of(ascending[i - 1], 0), HistoryIndexKey.of(ascending[i], 9)))
                    .isNegative();
        }
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[random.nextInt(7)];
        for (int i = 0; i < key.length; i++) {
            key[i] = random.nextInt(5) == 0
                    ? (byte) random.nextInt()
                    : AWKWARD_BYTES[random.nextInt(AWKWARD_BYTES.length)];
        }
        return key;
    }

    /** Independent keys would rarely be equal or share a prefix, and those are the hard cases. */
    private static byte[] keyNear(byte[] key, Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> key;
            case 1 -> Bytes.concat(key, key(random));
            case 2 -> Bytes.concat(Arrays.copyOf(key, random.nextInt(key.length + 1)), key(random));
            default -> key(random);
        };
    }

    private static long revision(Random random) {
        return SeededInputs.anyLong(random) & Long.MAX_VALUE;
    }

    private static long revisionNear(long revision, Random random) {
        return random.nextInt(3) == 0 ? revision : revision(random);
    }
}
