package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.lease.LeaseLimits;
import io.lockstep.node.state.lease.LeaseListener;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.proto.log.SourceLease;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors at a standby site the leases of its source, the site that it follows. The source's events contain the lease
 * id of each key, but they do not report when leases are granted or revoked. The standby therefore creates a lease when
 * the first key is attached to it, and removes the lease when its last key is detached. The standby's own limits on the
 * keys of a lease do not apply to mirrored leases.
 */
@ApplyThread
final class StandbyLeaseMirror {
    /**
     * The TTL that is used if the source reported none for a lease. The exact value matters little: no lease expires
     * until this site becomes the leading site, and a live client then renews its lease.
     */
    private static final long UNKNOWN_TTL_SECONDS = 60;

    private final LeaseTable table;
    private final LeaseListener listener;
    /** The TTLs that came with the current command, in seconds, by lease id. */
    private final Map<Long, Long> ttls = new TreeMap<>();
    /** The leases that have lost a key in the current command, once for each key. */
    private LongStream.Builder left = LongStream.builder();

    StandbyLeaseMirror(ApplyBatch batch, LeaseListener listener) {
        this.table = new LeaseTable(batch, LeaseLimits.NONE);
        this.listener = listener;
    }

    /** Starts a command with the TTLs that it carries. The command must not be rejected after this call. */
    void begin(List<SourceLease> known) {
        ttls.clear();
        left = LongStream.builder();
        for (SourceLease lease : known) {
            ttls.put(lease.getId(), lease.getTtl());
            if (lease.getReplaces() && table.has(lease.getId())) {
                table.grantOrChange(lease.getId(), Math.min(lease.getTtl(), LeaseTable.MAX_TTL_SECONDS));
            }
        }
    }

    /**
     * Moves a key that was put from its old lease to its new one, which is granted if it is unknown.
     *
     * @param lease the key's new lease, or 0 for none
     * @param storedBytes the stored size of the key-value pair
     */
    void moved(ByteString key, @Nullable StoredKeyValue old, long lease, int storedBytes) {
        if (lease != 0 && !table.has(lease)) {
            grant(lease, ttls.getOrDefault(lease, UNKNOWN_TTL_SECONDS));
        }
        table.moved(key, KeyCommands.load(old), new LeaseTable.Attachment(lease, storedBytes));
        if (old != null && old.lease() != 0 && old.lease() != lease) {
            left.add(old.lease());
        }
    }

    /** Detaches a deleted key from its lease. */
    void detach(ByteString key, @Nullable StoredKeyValue old) {
        moved(key, old, 0, 0);
    }

    private void grant(long id, long ttlSeconds) {
        Lease lease = table.grant(id, Math.min(ttlSeconds, LeaseTable.MAX_TTL_SECONDS));
        listener.begins(lease);
    }

    /** Ends the leases that have lost their last key in the command. */
    void endAbandoned() {
        left.build().sorted().filter(table::isWithoutKeys).forEach(this::end);
        left = LongStream.builder();
    }

    /**
     * Removes all leases without keys. Called once a copy is complete or rolled back, because until then a lease may
     * get keys again.
     */
    void endAllWithoutKeys() {
        table.reader().all().stream()
                .map(Lease::id)
                .filter(table::isWithoutKeys)
                .forEach(this::end);
    }

    /**
     * Restarts every lease with its full TTL when this site starts to lead, because the ages of the leases are unknown.
     *
     * @param known the former source's leases; this site learns of those without keys only from this list
     * @param all whether the list is complete; if so, other leases without keys are removed
     */
    void takeOver(List<SourceLease> known, boolean all) {
        long[] ids = known.stream().mapToLong(SourceLease::getId).toArray();
        Arrays.sort(ids);
        for (SourceLease lease : known) {
            table.grantOrChange(lease.getId(), Math.min(lease.getTtl(), LeaseTable.MAX_TTL_SECONDS));
        }
        if (all) {
            table.reader().all().stream()
                    .map(Lease::id)
                    .filter(id -> Arrays.binarySearch(ids, id) < 0 && table.isWithoutKeys(id))
                    .forEach(table::remove);
        }
        Iterable<Lease> leases = table.reader().all();
        listener.loaded(leases);
        // Restart each lease, or those that this member already tracks would keep their age.
        leases.forEach(listener::begins);
    }

    private void end(long id) {
        table.remove(id);
        listener.ended(id);
    }
}
