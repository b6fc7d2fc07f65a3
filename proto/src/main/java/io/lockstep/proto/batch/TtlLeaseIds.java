package io.lockstep.proto.batch;

import java.util.concurrent.ThreadLocalRandom;

/**
 * The ids of the leases that keys with a TTL share. They are marked by their upper half, so that the mark needs no
 * storage, and reaches standbys, backups and exports together with the id.
 */
public final class TtlLeaseIds {
    /** "ttl:" in ASCII. */
    private static final long MARK = 0x74746c3aL;

    private TtlLeaseIds() {}

    public static long random() {
        return (MARK << 32) | ThreadLocalRandom.current().nextLong(1L << 32);
    }

    public static boolean contains(long id) {
        return (id >>> 32) == MARK;
    }
}
