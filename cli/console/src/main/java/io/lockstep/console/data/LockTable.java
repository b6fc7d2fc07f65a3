package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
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
 * Finds who holds which lock, and who waits for it. The servers have no list of locks: a participant writes the key {@code NAME/LEASE} under
 * its lease, and the oldest such key holds the lock or leads the election. Read-write locks and semaphores have their
 * kind before the lease, as in {@code NAME/read/LEASE-1}.
 */
public final class LockTable {
    static final int MAX_PLACES = 1_000;
    private static final int MAX_LOCKS = 200;
    private static final Pattern PLACE =
            Pattern.compile("(?s)(.*?)/(?:(read|write|permit|gone|party)/)?(-?[0-9a-f]+)(?:-\\d+)?");
    private static final Set<String> KINDS = Set.of("", "read", "write", "permit");

    private LockTable() {}

    /** @param kind {@code read}, {@code write} or {@code permit}; empty for a plain lock or an election */
    public record Participant(String lease, String kind, DisplayBytes value, long sinceRevision) {}

    /**
     * @param waiters the first of those that wait, in their order
     * @param hasMore whether the lock has keys that were not read, so that more may be waiting
     */
    public record Row(
            DisplayBytes name, List<Participant> holders, List<Participant> waiters, int waiting, boolean hasMore) {}

    private record Place(ByteString name, String kind) {}

    /** @param maxWaiters how many waiters to list in all; each lock gets its share, but at least a preview */
    static List<Row> read(KvClient client, List<LeaseTimeToLiveResponse> leases, int maxWaiters) {
        List<ByteString> names = leases.stream()
                .flatMap(lease -> lease.getKeysList().stream().flatMap(key -> place(key, lease.getID()).stream()))
                .map(Place::name)
                .distinct()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .limit(MAX_LOCKS)
                .toList();
        return names.stream()
                .map(name ->
                        row(name, oldestFirst(client, name), Math.max(LeaseTable.PREVIEW, maxWaiters / names.size())))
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

    private static RangeResponse oldestFirst(KvClient client, ByteString name) {
        RangeRequest.Builder request = StaleReads.of(KeyRange.prefix(name.concat(ByteString.copyFromUtf8("/"))))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(MAX_PLACES);
        return StaleReads.send(client, request);
    }

    private static Row row(ByteString name, RangeResponse oldestFirst, int maxWaiters) {
        List<Participant> holders = new ArrayList<>();
        List<Participant> waiters = new ArrayList<>();
        List<String> ahead = new ArrayList<>();
        for (KeyValue pair : oldestFirst.getKvsList()) {
            place(pair.getKey(), pair.getLease())
                    .filter(place -> place.name().equals(name))
                    .map(Place::kind)
                    .ifPresent(kind -> {
                        String group =
                                kind + (kind.equals("permit") ? pair.getValue().toStringUtf8() : "");
                        if (ahead.stream().allMatch(group::equals) && ahead.size() < capacity(group)) {
                            holders.add(participant(pair, kind));
                        } else if (waiters.size() < maxWaiters) {
                            waiters.add(participant(pair, kind));
                        }
                        ahead.add(group);
                    });
        }
        return new Row(DisplayBytes.key(name), holders, waiters, ahead.size() - holders.size(), oldestFirst.getMore());
    }

    private static Participant participant(KeyValue pair, String kind) {
        return new Participant(
                Long.toHexString(pair.getLease()),
                kind,
                DisplayBytes.preview(pair.getValue()),
                pair.getCreateRevision());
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
