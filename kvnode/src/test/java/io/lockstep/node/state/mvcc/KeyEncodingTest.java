package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.LongRange;

/** Rows must sort by unsigned user key and then by revision, and the rows of two keys must never interleave. */
class KeyEncodingTest {
    /** Generates keys that consist mostly of the bytes that break escaping and signed comparisons. */
    @Provide
    Arbitrary<byte[]> keys() {
        Arbitrary<Byte> awkward = Arbitraries.of((byte) 0, (byte) 1, (byte) 2, (byte) 0xff, (byte) 0x80, (byte) 0x7f);
        return Arbitraries.frequencyOf(Tuple.of(4, awkward), Tuple.of(1, Arbitraries.bytes()))
                .array(byte[].class)
                .ofMaxSize(6);
    }

    @Property
    void rowsOfTwoKeys_lieAsTheKeysDo(
            @ForAll("keys") byte[] a,
            @ForAll("keys") byte[] b,
            @ForAll @LongRange(min = 0) long r,
            @ForAll @LongRange(min = 0) long s) {
        int keys = Integer.signum(Arrays.compareUnsigned(a, b));
        int order = keys != 0 ? keys : Long.compare(r, s);
        assertThat(Integer.signum(Arrays.compareUnsigned(HistoryIndexKey.of(a, r), HistoryIndexKey.of(b, s))))
                .isEqualTo(order);
    }

    @Property
    void row_givesBackItsKeyAndRevision(@ForAll("keys") byte[] key, @ForAll @LongRange(min = 0) long revision) {
        byte[] row = HistoryIndexKey.of(key, revision);
        assertThat(HistoryIndexKey.userKeyOf(row)).isEqualTo(key);
        assertThat(HistoryIndexKey.revisionOf(row)).isEqualTo(revision);
    }

    @Property
    void boundsOfAKey_holdItsRowsAndNoOther(
            @ForAll("keys") byte[] key, @ForAll("keys") byte[] other, @ForAll @LongRange(min = 0) long revision) {
        byte[] row = HistoryIndexKey.of(other, revision);
        boolean within = Arrays.compareUnsigned(HistoryIndexKey.first(key), row) <= 0
                && Arrays.compareUnsigned(row, HistoryIndexKey.after(key)) < 0;
        assertThat(within).isEqualTo(Arrays.equals(key, other));
    }

    @Property
    void changes_lieByRevisionThenKey(
            @ForAll @LongRange(min = 0) long r,
            @ForAll @LongRange(min = 0) long s,
            @ForAll("keys") byte[] key,
            @ForAll("keys") byte[] other,
            @ForAll int newBytes,
            @ForAll boolean replaces,
            @ForAll boolean landmark) {
        byte[] replaced = replaces ? new byte[] {7, 0} : null;
        HistoryRow a = new HistoryRow(r, key, 1, newBytes, replaces ? 2 : 0, landmark);
        HistoryRow b = new HistoryRow(s, other, 0, newBytes, 0, false);
        int order = r == s ? Integer.signum(Arrays.compareUnsigned(key, other)) : Long.compare(r, s);
        assertThat(Integer.signum(Arrays.compareUnsigned(a.rowKey(), b.rowKey())))
                .isEqualTo(order);
        assertThat(Arrays.compareUnsigned(HistoryRow.firstKeyOf(r), a.rowKey())).isNotPositive();
        byte[] row = a.rowValue(replaced);
        assertThat(HistoryRow.decode(a.rowKey(), row))
                .usingRecursiveComparison()
                .isEqualTo(a);
        assertThat(HistoryRow.replacedIn(row)).isEqualTo(replaced);
    }

    @Example
    void keyWithZeros_liesBehindItsPrefixAndBeforeTheNext() {
        byte[][] ascending = {{}, {0}, {0, 0}, {0, 1}, {0, (byte) 0xff}, {1}, {(byte) 0xff}, {(byte) 0xff, 0}};
        for (int i = 1; i < ascending.length; i++) {
            assertThat(Arrays.compareUnsigned(
                            HistoryIndexKey.of(ascending[i - 1], 0), HistoryIndexKey.of(ascending[i], 9)))
                    .isNegative();
        }
    }
}
