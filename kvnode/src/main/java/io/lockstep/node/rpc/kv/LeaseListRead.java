package io.lockstep.node.rpc.kv;

import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import org.jspecify.annotations.Nullable;

/** Lists the leases in the order in which they expire. A long list goes through a file, one call at a time. */
record LeaseListRead(LeaseClock leases) implements ReadExecutor.Body<LeaseLeasesResponse> {
    /** What a lease takes on the heap while it is sorted and put into a message. */
    private static final long LEASE_BYTES = 64;

    @Override
    public LeaseLeasesResponse read(ReadView view, ResponseHeader header) {
        return inMemory(ids(view, Long.MAX_VALUE), header);
    }

    @Override
    public @Nullable LeaseLeasesResponse readWithin(ReadView view, ResponseHeader header, long maxBytes) {
        long most = maxBytes / LEASE_BYTES;
        long[] ids = ids(view, most + 1);
        return ids.length > most ? null : inMemory(ids, header);
    }

    private LeaseLeasesResponse inMemory(long[] ids, ResponseHeader header) {
        leases.sortByEnd(ids);
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(header);
        for (long id : ids) {
            response.addLeases(LeaseStatus.newBuilder().setID(id));
        }
        return response.build();
    }

    @Override
    public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
        long[] ids = ids(view, Long.MAX_VALUE);
        leases.sortByEnd(ids);
        return SpilledResponse.ofParts(file, parts -> {
            parts.accept(LeaseLeasesResponse.newBuilder().setHeader(header).build());
            for (long id : ids) {
                parts.accept(LeaseLeasesResponse.newBuilder()
                        .addLeases(LeaseStatus.newBuilder().setID(id))
                        .build());
            }
        });
    }

    private static long[] ids(ReadView view, long most) {
        return view.leases(
                table -> table.all().stream().limit(most).mapToLong(Lease::id).toArray());
    }
}
