package io.lockstep.console.data;

import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.KvClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the leases one page at a time, with the locks that they hold or wait for. */
public final class LeaseTable {
    private static final int PAGE = 100;
    private static final int SHOWN_KEYS = 5;

    private LeaseTable() {}

    public record Row(
            String id, double remainingSeconds, double grantedSeconds, int keyCount, List<DisplayBytes> keys) {}

    /** @param next the position of the following page; null at the end */
    public record Listing(int total, @Nullable Integer next, List<Row> leases, List<LockTable.Row> locks) {}

    public static Listing read(KvClient client, long position) {
        List<Long> ids = InterruptibleWait.await(client.leases().list()).getLeasesList().stream()
                .map(lease -> lease.getID())
                .sorted()
                .toList();
        int from = (int) Math.max(0, Math.min(position, ids.size()));
        int to = Math.min(from + PAGE, ids.size());
        List<CompletableFuture<LeaseTimeToLiveResponse>> asked = ids.subList(from, to).stream()
                .map(id -> client.leases().timeToLive(id, true))
                .toList();
        List<LeaseTimeToLiveResponse> leases = asked.stream()
                .map(InterruptibleWait::await)
                .filter(lease -> lease.getTTL() >= 0)
                .toList();
        return new Listing(
                ids.size(),
                to < ids.size() ? to : null,
                leases.stream().map(LeaseTable::row).toList(),
                LockTable.read(client, leases));
    }

    private static Row row(LeaseTimeToLiveResponse lease) {
        List<DisplayBytes> keys = lease.getKeysList().stream()
                .limit(SHOWN_KEYS)
                .map(DisplayBytes::key)
                .toList();
        return new Row(
                Long.toHexString(lease.getID()), lease.getTTL(), lease.getGrantedTTL(), lease.getKeysCount(), keys);
    }
}
