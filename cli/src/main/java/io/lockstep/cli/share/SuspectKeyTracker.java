package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.cli.output.SharedPrefixComparisonResult.Difference;
import io.lockstep.cli.output.SharedPrefixComparisonResult.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes keys that really differ between two sites from keys whose change is still in transit. It has no I/O.
 *
 * <p>The caller reads each suspect at both sites, waits until each site has merged the other's changes, and repeats. A
 * key that is equal in one reading is cleared. A key really differs if it has stayed the same at both sites through two
 * such exchanges. One is not enough: a site may merge a key and delete it again between two reads, and so seem
 * unchanged.
 */
final class SuspectKeyTracker {
    /** The most keys that are read again. Further suspects remain undecided. */
    static final int MAX_KEYS = 5_000;

    private static final int EXCHANGES_FOR_PROOF = 2;

    /** The last reading of a key, and the number of exchanges through which it has not changed. */
    private record Reading(@Nullable Difference last, int unchanged) {}

    private final Map<ByteString, Reading> open = new LinkedHashMap<>();
    private final List<Difference> proven = new ArrayList<>();
    private long overflow;

    void add(ByteString key) {
        if (open.size() < MAX_KEYS) {
            open.putIfAbsent(key, new Reading(null, 0));
        } else if (!open.containsKey(key)) {
            overflow++;
        }
    }

    /** Returns the keys that must be read again. */
    List<ByteString> open() {
        return List.copyOf(open.keySet());
    }

    /** Records a reading of an open key. The sites must have exchanged their changes since its previous reading. */
    void recordReading(ByteString key, State here, State there) {
        Difference now = new Difference(key, here, there);
        Reading before = Objects.requireNonNull(open.get(key));
        int unchanged = now.equals(before.last()) ? before.unchanged() + 1 : 0;
        if (here.agreesWith(there)) {
            open.remove(key);
        } else if (unchanged == EXCHANGES_FOR_PROOF) {
            open.remove(key);
            proven.add(now);
        } else {
            open.put(key, new Reading(now, unchanged));
        }
    }

    List<Difference> proven() {
        return List.copyOf(proven);
    }

    long undecided() {
        return open.size() + overflow;
    }

    boolean hasOverflowed() {
        return overflow > 0;
    }
}
