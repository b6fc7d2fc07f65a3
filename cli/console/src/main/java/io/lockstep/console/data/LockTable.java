package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds who holds which lock. The servers have no list of locks: a participant writes the key {@code NAME/LEASE} under
 * its lease, and the oldest such key holds the lock or leads the election. Read-write locks and semaphores have their
 * kind before the lease, as in {@code NAME/read/LEASE-1}.
 */
public final class LockTable {
    private static final int MAX_LOCKS = 200;
    private static final int MAX_PLACES = 1_000;
    private static final Pattern PLACE =
            Pattern.compile("(?s)(.*?)/(?:(read|write|permit|gone|party)/)?(-?[0-9a-f]+)(?:-\\d+)?");
    private static final Set<String> KINDS = Set.of("", "read", "write", "permit");

    private LockTable() {}

    /** @param kind {@code read}, {@code write} or {@code permit}; empty for a plain lock or an election */
    public record Holder(String lease, String kind, DisplayBytes value, long sinceRevision) {}

    public record Row(DisplayBytes name, List<Holder> holders, int waiting) {}

    private record Place(ByteString name, String kind) {}

    static List<Row> read(KvClient client, List<LeaseTimeToLiveResponse> leases) {
        return leases.stream()
                .flatMap(lease -> lease.getKeysList().stream().flatMap(key -> place(key, lease.getID()).stream()))
                .map(Place::name)
                .distinct()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .limit(MAX_LOCKS)
                .map(name -> row(name, oldestFirst(client, name)))
                .toList();
    }

    private static Optional<Place> place(ByteString key, long lease) {
        Matcher parts = PLACE.matcher(key.toString(StandardCharsets.ISO_8859_1));
        if (lease == 0 || !parts.matches() || !parts.group(3).equals(Long.toString(lease, 16))) {
            return Optional.empty();
        }
        return Optional.of(new Place(key.substring(0, parts.end(1)), Objects.requireNonNullElse(parts.group(2), "")))
                .filter(place -> KINDS.contains(place.kind()));
    }

    private static List<KeyValue> oldestFirst(KvClient client, ByteString name) {
        RangeRequest.Builder request = StaleReads.of(KeyRange.prefix(name.concat(ByteString.copyFromUtf8("/"))))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(MAX_PLACES);
        return StaleReads.send(client, request).getKvsList();
    }

    private static Row row(ByteString name, List<KeyValue> oldestFirst) {
        List<Holder> holders = new ArrayList<>();
        List<String> ahead = new ArrayList<>();
        for (KeyValue pair : oldestFirst) {
            place(pair.getKey(), pair.getLease())
                    .filter(place -> place.name().equals(name))
                    .ifPresent(place -> {
                        String group = place.kind()
                                + (place.kind().equals("permit")
                                        ? pair.getValue().toStringUtf8()
                                        : "");
                        if (ahead.stream().allMatch(group::equals) && ahead.size() < capacity(group)) {
                            holders.add(new Holder(
                                    Long.toHexString(pair.getLease()),
                                    place.kind(),
                                    DisplayBytes.preview(pair.getValue()),
                                    pair.getCreateRevision()));
                        }
                        ahead.add(group);
                    });
        }
        return new Row(DisplayBytes.key(name), holders, ahead.size() - holders.size());
    }

    /**
     * Returns how many participants of a group may hold the lock at once. A semaphore's group name ends with its number
     * of permits.
     */
    private static long capacity(String group) {
        if (group.matches("permit\\d{1,10}")) {
            return Long.parseLong(group.substring("permit".length()));
        }
        return group.equals("read") ? Long.MAX_VALUE : 1;
    }
}
