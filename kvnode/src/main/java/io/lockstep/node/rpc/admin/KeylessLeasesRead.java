package io.lockstep.node.rpc.admin;

import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.proto.site.SiteLease;
import io.lockstep.proto.site.SiteLeasesResponse;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the leases without keys for this site's successor. A long list goes through a file, one call at a time. */
final class KeylessLeasesRead implements ReadExecutor.Body<SiteLeasesResponse> {
    /** What a lease takes on the heap as part of a message. */
    private static final long LEASE_BYTES = 64;

    @Override
    public SiteLeasesResponse read(ReadView view, ResponseHeader header) {
        return first(Long.MAX_VALUE, view, header);
    }

    @Override
    public @Nullable SiteLeasesResponse readWithin(ReadView view, ResponseHeader header, long maxBytes) {
        long most = maxBytes / LEASE_BYTES;
        SiteLeasesResponse response = first(most + 1, view, header);
        return response.getLeasesCount() > most ? null : response;
    }

    @Override
    public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
        SiteLeasesResponse head = first(0, view, header);
        return view.leases(table -> SpilledResponse.ofParts(file, parts -> {
            parts.accept(head);
            leases(view, table)
                    .forEach(lease -> parts.accept(
                            SiteLeasesResponse.newBuilder().addLeases(lease).build()));
        }));
    }

    private static SiteLeasesResponse first(long most, ReadView view, ResponseHeader header) {
        List<SiteLease> leases =
                view.leases(table -> leases(view, table).limit(most).toList());
        return SiteLeasesResponse.newBuilder()
                .setHeader(header)
                .setRecord(view.site())
                .addAllLeases(leases)
                .build();
    }

    /** Only a site that has yielded lists any. */
    private static Stream<SiteLease> leases(ReadView view, LeaseReader table) {
        return view.site().getRole() != SiteRecord.Role.FOLLOWS
                ? Stream.empty()
                : table.withoutKeys().stream()
                        .map(lease -> SiteLease.newBuilder()
                                .setId(lease.id())
                                .setTtl(lease.ttlSeconds())
                                .build());
    }
}
