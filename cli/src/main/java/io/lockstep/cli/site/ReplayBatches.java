package io.lockstep.cli.site;

import com.google.protobuf.ByteString;
import io.lockstep.cli.output.LostChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Packs the changes of a {@link ReplayPlan} into transactions, each of which writes only the last change of a key. A
 * group of revisions is split only if it is too large for one transaction, and then between revisions. A revision is
 * split only if it is too large by itself, as the deletion of a long range can be.
 */
final class ReplayBatches {
    /** The default of {@code --max-txn-ops}. */
    static final int MAX_KEYS = 128;

    /** A little less than the default of {@code --max-request-bytes}. */
    private static final int MAX_BYTES = 1_550_000;

    private static final int OVERHEAD_BYTES = 40;

    private final List<List<LostChange>> batches = new ArrayList<>();
    /** The size of each key's last change in the newest batch. */
    private Map<ByteString, Long> sizes = new LinkedHashMap<>();

    private ReplayBatches() {}

    static List<List<LostChange>> of(List<List<List<LostChange>>> groups) {
        ReplayBatches packed = new ReplayBatches();
        for (List<List<LostChange>> group : groups) {
            List<LostChange> whole = group.stream().flatMap(List::stream).toList();
            for (List<LostChange> part : fits(whole) ? List.of(whole) : group) {
                if (fits(part)) {
                    packed.add(part);
                } else {
                    part.forEach(change -> packed.add(List.of(change)));
                }
            }
        }
        return packed.batches;
    }

    static boolean fits(List<LostChange> changes) {
        return fits(sizes(Map.of(), changes));
    }

    static Collection<LostChange> lastOfEachKey(List<LostChange> changes) {
        Map<ByteString, LostChange> last = new LinkedHashMap<>();
        changes.forEach(change -> last.put(change.key(), change));
        return last.values();
    }

    private void add(List<LostChange> part) {
        sizes = sizes(sizes, part);
        if (batches.isEmpty() || !fits(sizes)) {
            batches.add(new ArrayList<>());
            sizes = sizes(Map.of(), part);
        }
        batches.get(batches.size() - 1).addAll(part);
    }

    /** A transaction names each key twice: in its comparison and in its write. */
    private static Map<ByteString, Long> sizes(Map<ByteString, Long> before, List<LostChange> changes) {
        Map<ByteString, Long> sizes = new LinkedHashMap<>(before);
        for (LostChange change : changes) {
            int value = change.now().map(now -> now.bytes().size()).orElse(0);
            sizes.put(change.key(), 2L * change.key().size() + value + OVERHEAD_BYTES);
        }
        return sizes;
    }

    private static boolean fits(Map<ByteString, Long> sizes) {
        return sizes.size() <= MAX_KEYS
                && sizes.values().stream().mapToLong(Long::longValue).sum() <= MAX_BYTES;
    }
}
