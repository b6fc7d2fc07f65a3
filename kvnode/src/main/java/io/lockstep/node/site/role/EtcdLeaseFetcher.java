package io.lockstep.node.site.role;

import com.google.common.collect.FluentIterable;
import com.google.common.primitives.Longs;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.SourceLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches a plain etcd's leases that have no keys; this site already knows those with keys. Each lease's TTL needs a
 * separate call.
 */
final class EtcdLeaseFetcher {
    private static final Duration RESPONSE = Duration.ofSeconds(3);
    private static final int QUESTIONS_AT_ONCE = 200;

    /**
     * Returns the leases without keys. The future fails with {@link io.grpc.StatusRuntimeException} if a call fails.
     */
    CompletableFuture<List<SourceLease>> of(SourceClient etcd, LocalSiteContext self) {
        return etcd.download(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), RESPONSE)
                .thenApplyAsync(
                        response -> withoutKeys(response, self),
                        task -> DaemonThreads.newThread(task, "lockstep-site-leases")
                                .start())
                .thenCompose(unknown -> ask(etcd, unknown, new ArrayList<>()));
    }

    private static List<Long> withoutKeys(LeaseLeasesResponse all, LocalSiteContext self) {
        StandbyCapacity capacity = self.setup().capacity();
        if (all.getLeasesCount() > capacity.maxLeasesOfSwitch()) {
            throw capacity.refuseSwitch();
        }
        try (ReadView view = self.views().get()) {
            long[] known = view.leases(table -> sortedIds(table.all()));
            long[] empty = view.leases(table -> sortedIds(table.withoutKeys()));
            return Longs.asList(all.getLeasesList().stream()
                    .mapToLong(LeaseStatus::getID)
                    .filter(id -> Arrays.binarySearch(known, id) < 0 || Arrays.binarySearch(empty, id) >= 0)
                    .toArray());
        }
    }

    private static long[] sortedIds(FluentIterable<Lease> leases) {
        return leases.stream().mapToLong(Lease::id).sorted().toArray();
    }

    private static CompletableFuture<List<SourceLease>> ask(
            SourceClient etcd, List<Long> ids, List<SourceLease> found) {
        if (ids.isEmpty()) {
            return CompletableFuture.completedFuture(found);
        }
        int count = Math.min(QUESTIONS_AT_ONCE, ids.size());
        List<CompletableFuture<SourceLease>> questions =
                ids.subList(0, count).stream().map(id -> ask(etcd, id)).toList();
        return CompletableFuture.allOf(questions.toArray(CompletableFuture[]::new))
                .thenCompose(all -> {
                    questions.stream()
                            .map(CompletableFuture::join)
                            .filter(lease -> lease.getTtl() > 0) // A TTL of 0 means that the lease has ended.
                            .forEach(found::add);
                    return ask(etcd, ids.subList(count, ids.size()), found);
                });
    }

    private static CompletableFuture<SourceLease> ask(SourceClient etcd, long id) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        return etcd.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, RESPONSE)
                .thenApply(response -> SourceLease.newBuilder()
                        .setId(id)
                        .setTtl(response.getTTL() < 0 ? 0 : response.getGrantedTTL())
                        .build());
    }
}
