package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.util.CRC64;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A subclass of JRaft's options that makes JRaft use a faster implementation of its checksum for log entries. The
 * checksum values stay the same.
 *
 * <p>JRaft computes a CRC-64 of each entry byte by byte, once on the leader and twice on each follower. With large
 * values, this costs a quarter of all CPU time. JRaft has no setting to choose another implementation. However, it
 * keeps one checksum object per thread, and calls {@link #isEnableLogEntryChecksum} on that thread before each use.
 * This class overrides that method to replace the thread's checksum object with a faster one.
 *
 * <p>A follower verifies the checksum of each entry that arrives, and then computes the same checksum again when it
 * appends the entry. To save the second computation, the checksums of the most recent large arrays are cached. The
 * cache is safe because the data of an entry is never modified.
 */
class FastChecksumRaftOptions extends RaftOptions {
    private static final ThreadLocal<CRC64> OF_JRAFT = JRaftInternals.get().checksums();

    @Override
    public boolean isEnableLogEntryChecksum() {
        if (!(OF_JRAFT.get() instanceof Sliced)) {
            OF_JRAFT.set(new Sliced());
        }
        return super.isEnableLogEntryChecksum();
    }

    /** CRC-64/ECMA-182 in steps of 16 bytes, whose table lookups do not depend on each other. */
    private static final class Sliced extends CRC64 {
        private static final long POLYNOMIAL = 0x42F0E1EBA9EA3693L;
        private static final int STEP = 16;

        /** At {@code 256 * n + b}: the checksum of the byte b, followed by n zero bytes. */
        private static final long[] TABLE = new long[STEP * 256];

        static {
            for (int at = 0; at < TABLE.length; at++) {
                long sum = at < 256 ? (long) at << 56 : TABLE[at - 256];
                for (int bit = 0; bit < Byte.SIZE; bit++) {
                    sum = (sum << 1) ^ (sum < 0 ? POLYNOMIAL : 0);
                }
                TABLE[at] = sum;
            }
        }

        private static final int REMEMBERED_FROM_BYTES = 4 << 10;

        /** The array is held weakly, because an idle thread must not keep it in memory. */
        private record Known(WeakReference<byte[]> bytes, int offset, int length, long sum) {}

        private final @Nullable Known[] known = new Known[16];
        private final long[] words = new long[256];
        private int oldest;
        private long value;

        @Override
        public void update(byte next) {
            value = TABLE[((int) (value >>> 56) ^ next) & 0xFF] ^ (value << 8);
        }

        @Override
        public void update(byte[] bytes, int offset, int length) {
            if (value != 0 || length < REMEMBERED_FROM_BYTES) {
                compute(bytes, offset, length);
                return;
            }
            for (Known one : known) {
                if (one != null && one.bytes.refersTo(bytes) && one.offset == offset && one.length == length) {
                    value = one.sum;
                    return;
                }
            }
            compute(bytes, offset, length);
            known[oldest] = new Known(new WeakReference<>(bytes), offset, length, value);
            oldest = (oldest + 1) % known.length;
        }

        private void compute(byte[] bytes, int offset, int length) {
            int wholeBytes = length - length % STEP;
            LongBuffer unread = ByteBuffer.wrap(bytes, offset, wholeBytes).asLongBuffer();
            while (unread.hasRemaining()) {
                int count = Math.min(words.length, unread.remaining());
                unread.get(words, 0, count);
                addWords(count);
            }
            for (int at = offset + wholeBytes; at < offset + length; at++) {
                update(bytes[at]);
            }
        }

        /**
         * The loop deliberately calls no methods. In a small container the JVM runs without its optimising compiler,
         * and method calls would double the loop's running time.
         */
        private void addWords(int count) {
            long sum = value;
            for (int at = 0; at < count; at += 2) {
                long front = sum ^ words[at];
                int first = (int) (front >>> 32);
                int second = (int) front;
                int third = (int) (words[at + 1] >>> 32);
                int fourth = (int) words[at + 1];
                long ofFirst = TABLE[12 * 256 + (first & 0xFF)]
                        ^ TABLE[13 * 256 + (first >>> 8 & 0xFF)]
                        ^ TABLE[14 * 256 + (first >>> 16 & 0xFF)]
                        ^ TABLE[15 * 256 + (first >>> 24)];
                long ofSecond = TABLE[8 * 256 + (second & 0xFF)]
                        ^ TABLE[9 * 256 + (second >>> 8 & 0xFF)]
                        ^ TABLE[10 * 256 + (second >>> 16 & 0xFF)]
                        ^ TABLE[11 * 256 + (second >>> 24)];
                long ofThird = TABLE[4 * 256 + (third & 0xFF)]
                        ^ TABLE[5 * 256 + (third >>> 8 & 0xFF)]
                        ^ TABLE[6 * 256 + (third >>> 16 & 0xFF)]
                        ^ TABLE[7 * 256 + (third >>> 24)];
                long ofFourth = TABLE[fourth & 0xFF]
                        ^ TABLE[256 + (fourth >>> 8 & 0xFF)]
                        ^ TABLE[2 * 256 + (fourth >>> 16 & 0xFF)]
                        ^ TABLE[3 * 256 + (fourth >>> 24)];
                sum = (ofFirst ^ ofSecond) ^ (ofThird ^ ofFourth);
            }
            value = sum;
        }

        @Override
        public long getValue() {
            return value;
        }

        @Override
        public void reset() {
            value = 0;
        }
    }
}
