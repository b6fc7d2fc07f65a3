package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.proto.site.SiteRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a lease's remaining time, and its keys if they are wanted. A long list of keys goes through a file. */
record LeaseTimeToLiveRead(LeaseTimeToLiveRequest request, LeaseClock leases)
        implements ReadExecutor.Body<LeaseTimeToLiveResponse> {
    @Override
    public LeaseTimeToLiveResponse read(ReadView view, ResponseHeader header) {
        return Objects.requireNonNull(readWithin(view, header, Long.MAX_VALUE));
    }

    @Override
    public @Nullable LeaseTimeToLiveResponse readWithin(ReadView view, ResponseHeader header, long maxBytes) {
        LeaseTimeToLiveResponse.Builder response = withoutKeys(view, header);
        return forEachKey(view, maxBytes, response::addKeys) ? response.build() : null;
    }

    @Override
    public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
        return SpilledResponse.ofParts(file, parts -> {
            parts.accept(withoutKeys(view, header).build());
            forEachKey(
                    view,
                    Long.MAX_VALUE,
                    key -> parts.accept(
                            LeaseTimeToLiveResponse.newBuilder().addKeys(key).build()));
        });
    }

    /** Returns false if a list of the keys would take more than {@code maxBytes} of memory. */
    private boolean forEachKey(ReadView view, long maxBytes, Consumer<ByteString> visitor) {
        return !request.getKeys() || view.leases(table -> table.forEachKey(request.getID(), maxBytes, visitor));
    }

    private LeaseTimeToLiveResponse.Builder withoutKeys(ReadView view, ResponseHeader header) {
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder().setHeader(header).setID(request.getID());
        Optional<Lease> lease = view.leases(table -> table.find(request.getID()));
        if (lease.isEmpty()) {
            // At a standby, fail instead of reporting the lease as missing. A standby knows only leases with keys, so
            // this lease may exist at the source.
            SiteRefusal.requireLeading(view.site());
            return response.setTTL(-1);
        }
        long ttl = lease.get().ttlSeconds();
        long remainingNanos = leases.remainingNanos(request.getID()).orElse(0);
        // Leases never expire at a standby, and each restarts with its full TTL if this site takes over.
        boolean leads = view.site().getRole() == SiteRecord.Role.LEADS;
        return response.setGrantedTTL(ttl).setTTL(leads ? TimeUnit.NANOSECONDS.toSeconds(remainingNanos) : ttl);
    }
}
