package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.KvClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists leases one page at a time, with their keys, and the locks that they hold or wait for. */
public record LeaseTable(KvClient client) {
    private static final int PAGE = 100;

    /** The list of all leases shows this many keys of each lease, and this many waiters of each lock. */
    static final int PREVIEW = 5;

    /** @param keys some of the lease's keys */
    public record Row(
            String id, double remainingSeconds, double grantedSeconds, int keyCount, List<DisplayBytes> keys) {}

    /**
     * @param total the number of the site's leases; null if only some were asked for
     * @param next where the following page starts; null at the end
     */
    public record Listing(
            @Nullable Integer total, @Nullable String next, List<Row> leases, List<LockTable.Row> locks) {}

    /** Lists all leases. The user must be allowed to read all their keys. */
    public Listing all(long position) {
        List<Long> ids = InterruptibleWait.await(client.leases().list()).getLeasesList().stream()
                .map(LeaseStatus::getID)
                .sorted()
                .toList();
        List<LeaseTimeToLiveResponse> leases = live(page(ids, position), true);
        return new Listing(
                ids.size(),
                next(ids, position),
                leases.stream()
                        .map(lease -> row(
                                lease,
                                lease.getKeysList().stream().limit(PREVIEW).toList()))
                        .toList(),
                LockTable.read(client, leases, PREVIEW));
    }

    /** Lists one lease, with a page of its keys. */
    public Listing one(long id, long position) {
        List<LeaseTimeToLiveResponse> leases = live(List.of(id), true);
        List<ByteString> keys = leases.stream()
                .flatMap(lease -> lease.getKeysList().stream())
                .sorted(ByteString.unsignedLexicographicalComparator())
                .toList();
        return new Listing(
                null,
                next(keys, position),
                leases.stream().map(lease -> row(lease, page(keys, position))).toList(),
                LockTable.read(client, leases, PREVIEW));
    }

    /** Lists the leases of a page of the keys below a prefix. The user needs to read only that prefix. */
    public Listing below(ByteString prefix, ByteString from) {
        KeyBrowser.Matches leased = new KeyBrowser(client, prefix).leased(from);
        Map<Long, List<ByteString>> keys = leased.pairs().stream()
                .collect(Collectors.groupingBy(
                        KeyValue::getLease, Collectors.mapping(KeyValue::getKey, Collectors.toList())));
        List<LeaseTimeToLiveResponse> leases = live(keys.keySet(), false).stream()
                .map(lease -> lease.toBuilder()
                        .addAllKeys(keys.getOrDefault(lease.getID(), List.of()))
                        .build())
                .toList();
        return new Listing(
                null,
                leased.next(),
                leases.stream().map(lease -> row(lease, lease.getKeysList())).toList(),
                LockTable.read(client, leases, LockTable.MAX_PLACES));
    }

    private List<LeaseTimeToLiveResponse> live(Collection<Long> ids, boolean withKeys) {
        List<CompletableFuture<LeaseTimeToLiveResponse>> asked = ids.stream()
                .sorted()
                .map(id -> client.leases().timeToLive(id, withKeys))
                .toList();
        return asked.stream()
                .map(InterruptibleWait::await)
                .filter(lease -> lease.getTTL() >= 0)
                .toList();
    }

    private static <T> List<T> page(List<T> all, long position) {
        return all.stream().skip(Math.max(0, position)).limit(PAGE).toList();
    }

    private static @Nullable String next(List<?> all, long position) {
        return position < all.size() - PAGE ? Long.toString(position + PAGE) : null;
    }

    private static Row row(LeaseTimeToLiveResponse lease, List<ByteString> shownKeys) {
        return new Row(
                Long.toHexString(lease.getID()),
                lease.getTTL(),
                lease.getGrantedTTL(),
                lease.getKeysCount(),
                shownKeys.stream().map(DisplayBytes::key).toList());
    }
}
