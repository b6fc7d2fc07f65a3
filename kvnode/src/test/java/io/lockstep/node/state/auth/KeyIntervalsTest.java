package io.lockstep.node.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyIntervalsTest {
    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, java.nio.charset.StandardCharsets.ISO_8859_1);
    }

    private static boolean covers(String grants, String key, String end) {
        return intervals(grants).cover(bytes(key), bytes(end));
    }

    /** Parses grants of the form "key" or "key..end", separated by spaces. */
    private static KeyIntervals intervals(String grants) {
        KeyIntervals.Builder builder = new KeyIntervals.Builder();
        for (String grant : grants.split(" ")) {
            String[] parts = grant.split("\\.\\.", -1);
            builder.add(bytes(parts[0]), parts.length == 1 ? ByteString.EMPTY : bytes(parts[1]));
        }
        return builder.build();
    }

    @Test
    void key_granted_isCoveredAloneAndNothingNextToIt() {
        assertThat(covers("k", "k", "")).isTrue();
        assertThat(covers("k", "k\0", "")).isFalse();
        assertThat(covers("k", "k", "k\0")).isTrue();
        assertThat(covers("k", "k", "k\0\0")).isFalse();
        assertThat(covers("k", "j", "")).isFalse();
    }

    @Test
    void ranges_adjoining_coverWhatTheyDoTogether() {
        assertThat(covers("a..c c..e", "a", "e")).isTrue();
        assertThat(covers("c..e a..c", "b", "d")).isTrue();
        assertThat(covers("a..c d..e", "b", "e")).isFalse();
        assertThat(covers("a..z b..c", "a", "z")).isTrue();
        assertThat(covers("k k\0..m", "k", "m")).isTrue();
    }

    @Test
    void openEnd_isCoveredByAnOpenEndAlone() {
        assertThat(covers("a..\0", "a", "\0")).isTrue();
        assertThat(covers("a..\0", "m", "\0")).isTrue();
        assertThat(covers("a..\u00ff\u00ff\u00ff", "a", "\0")).isFalse();
        assertThat(covers("a", "a", "\0")).isFalse();
        assertThat(covers("a..b b..\0", "a", "\0")).isTrue();
        assertThat(covers("b..\0", "a", "\0")).isFalse();
    }

    /** A lease may have 100,000 keys, and they are checked for each put that names the lease. */
    @Test
    void keysOfALease_areLookedAtOncePerInterval() {
        TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        for (int i = 0; i < 1_000; i++) {
            keys.add(bytes("a/" + i));
            keys.add(bytes("c/" + i));
        }
        AtomicInteger visits = new AtomicInteger();
        LeaseKeyLookup ofLease = (lease, from) -> {
            visits.incrementAndGet();
            return keys.ceiling(from);
        };

        assertThat(intervals("a/..a0 b c/..c0").coverAll(7, ofLease)).isTrue();
        assertThat(visits).hasValue(3);

        assertThat(intervals("a/..a0 c/..c/5").coverAll(7, ofLease)).isFalse();
        assertThat(intervals("c/..\0").coverAll(7, ofLease)).isFalse();
        assertThat(intervals("a..\0").coverAll(7, ofLease)).isTrue();
        assertThat(visits.get()).isLessThan(12);
    }

    /** A signed comparison would put 0x80 before 0x7f. Other Java servers of etcd's API order their keys that way. */
    @Test
    void bytes_areUnsigned() {
        assertThat(covers("\u007f..\u0081", "\u0080", "")).isTrue();
        assertThat(covers("a..\u00f0", "\u0080", "\u0090")).isTrue();
        assertThat(covers("\u0080..\u00f0", "a", "")).isFalse();
    }

    @Test
    void rangeThatEndsBeforeItBegins_isCoveredWhereOneGrantHoldsBothEnds() {
        assertThat(covers("a..z", "m", "c")).isTrue();
        assertThat(covers("a..n", "m", "c")).isTrue();
        assertThat(covers("c..z", "m", "c")).isFalse();
        assertThat(covers("a..d d..z", "m", "c")).isFalse();
    }

    @Test
    void union_ofRandomRoles_coversExactlyTheRangesWithoutAGap() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            BitSet granted = new BitSet();
            List<KeyIntervals.Builder> roles =
                    Stream.generate(KeyIntervals.Builder::new).limit(3).toList();
            for (int grant = 0; grant < 6; grant++) {
                int from = random.nextInt(1, 12);
                int to = from + random.nextInt(1, 4);
                granted.set(from, to);
                roles.get(random.nextInt(3)).add(oneByte(from), oneByte(to));
            }
            KeyIntervals union = KeyIntervals.union(roles.stream().map(KeyIntervals.Builder::build));
            for (int from = 1; from < 15; from++) {
                for (int to = from + 1; to <= 15; to++) {
                    assertThat(union.cover(oneByte(from), oneByte(to))).isEqualTo(granted.nextClearBit(from) >= to);
                }
            }
        }
    }

    private static ByteString oneByte(int value) {
        return ByteString.copyFrom(new byte[] {(byte) value});
    }
}
