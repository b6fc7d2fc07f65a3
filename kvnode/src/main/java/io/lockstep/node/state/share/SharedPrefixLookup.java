package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the shared prefix of a key, and the key range of a prefix. */
public final class SharedPrefixLookup {
    private SharedPrefixLookup() {}

    /** Returns the record of the prefix that the key begins with, or null if the key is not shared. */
    static @Nullable Share covering(List<Share> shares, ByteString key) {
        for (Share share : shares) {
            if (key.startsWith(share.getPrefix())) {
                return share;
            }
        }
        return null;
    }

    public static Optional<Share> find(List<Share> shares, ByteString prefix) {
        return shares.stream().filter(share -> share.getPrefix().equals(prefix)).findAny();
    }

    /** Returns a key with this prefix that has a lease, if there is one. */
    public static Optional<ByteString> leasedKey(LeaseReader leases, ByteString prefix) {
        for (Lease lease : leases.all()) {
            ByteString key = leases.nextKey(lease.id(), prefix);
            if (key != null && key.startsWith(prefix)) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    /** Returns the first key after all keys with this prefix, or null if there is none. */
    static byte @Nullable [] end(ByteString prefix) {
        for (int last = prefix.size() - 1; last >= 0; last--) {
            if (prefix.byteAt(last) != (byte) 0xff) {
                byte[] end = prefix.substring(0, last + 1).toByteArray();
                end[last]++;
                return end;
            }
        }
        return null;
    }

    /** Returns the range_end of a RangeRequest for all keys with this prefix. */
    public static ByteString rangeEnd(ByteString prefix) {
        return ByteString.copyFrom(Objects.requireNonNullElse(end(prefix), new byte[1]));
    }

    /** Whether the key is in a range that is given as in a RangeRequest. */
    static boolean isInRange(ByteString key, ByteString from, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return key.equals(from);
        }
        boolean isUnbounded = rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
        return compare(from, key) <= 0 && (isUnbounded || compare(key, rangeEnd) < 0);
    }

    static int compare(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other);
    }
}
