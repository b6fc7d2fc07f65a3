package io.lockstep.bench.load;

import com.google.protobuf.ByteString;
import java.util.SplittableRandom;

/** The bytes from which a load takes its values, so that generating each value does not distort the measurement. */
public final class ValuePool {
    private static final int POOL_BYTES = 4 << 20;

    /**
     * A Kubernetes object repeats the names of its fields, between identifiers and times of its own. So a compressible pool
     * consists of fields that each have one of a few names and then random bytes. It compresses to about a third.
     */
    private static final int FIELD_BYTES = 128;

    private static final int NAME_BYTES = 96;
    private static final int NAMES = 8;

    private final ByteString bytes;

    public ValuePool(SplittableRandom random, boolean compressible) {
        byte[] pool = new byte[POOL_BYTES];
        random.nextBytes(pool);
        if (compressible) {
            for (int field = NAMES; field < POOL_BYTES / FIELD_BYTES; field++) {
                System.arraycopy(pool, field % NAMES * FIELD_BYTES, pool, field * FIELD_BYTES, NAME_BYTES);
            }
        }
        bytes = ByteString.copyFrom(pool);
    }

    public ByteString value(SplittableRandom random, int size) {
        int from = random.nextInt(POOL_BYTES - size);
        return bytes.substring(from, from + size);
    }
}
