package io.lockstep.node.rpc;

import io.lockstep.api.Ack;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.lease.LeaseReader;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SetSite.ChangeCase;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.SiteLease;
import io.lockstep.proto.site.SiteLeasesRequest;
import io.lockstep.proto.site.SiteLeasesResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteRevisionRequest;
import io.lockstep.proto.site.SiteRevisionResponse;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Which site leads and which ones follow it, and the changes of that. */
final class SitesService {
    /** A change is checked again if another one came first. */
    private static final int MAX_TRIES = 3;

    private final Sites sites;
    private final Reads reads;
    private final AckedWrites writes;

    SitesService(NodeServices services, Reads reads, AckedWrites writes) {
        this.sites = services.sites();
        this.reads = reads;
        this.writes = writes;
    }

    List<UnaryRpc<?, ?>> rpcs() {
        return List.of(
                new UnaryRpc<>(SitesGrpc.getStatusMethod(), this::status),
                new UnaryRpc<>(SitesGrpc.getRevisionMethod(), this::revision),
                new UnaryRpc<>(SitesGrpc.getLeasesMethod(), this::leases),
                new UnaryRpc<>(SitesGrpc.getFollowMethod(), this::follow),
                new UnaryRpc<>(SitesGrpc.getYieldMethod(), this::yieldTo),
                new UnaryRpc<>(SitesGrpc.getLeadMethod(), this::lead),
                new UnaryRpc<>(SitesGrpc.getRegisterMethod(), this::register));
    }

    private CompletableFuture<SiteStatusResponse> status(SiteStatusRequest request, RpcCall call) {
        return status(call);
    }

    private CompletableFuture<SiteStatusResponse> status(RpcCall call) {
        return reads.local(call, Reads.Cost.POINT, (view, header) -> {
            SiteStatusResponse.Builder status =
                    SiteStatusResponse.newBuilder().setHeader(header).setRecord(view.site());
            return view.site().getRole() == Role.FOLLOWS
                    ? status.setLink(sites.link()).build()
                    : status.setProblem(sites.problem()).build();
        });
    }

    private CompletableFuture<SiteRevisionResponse> revision(SiteRevisionRequest request, RpcCall call) {
        return reads.ofCluster(call, Reads.Cost.POINT, this::revision);
    }

    private SiteRevisionResponse revision(ReadView view, ResponseHeader header) {
        // If this site had yielded before the question, this view would show it.
        SiteRefusal.requireLeading(view.site());
        return SiteRevisionResponse.newBuilder()
                .setHeader(header)
                .setEpoch(view.site().getEpoch())
                .build();
    }

    private CompletableFuture<SiteLeasesResponse> leases(SiteLeasesRequest request, RpcCall call) {
        return reads.local(call, Reads.Cost.SCAN, (view, header) -> {
            SiteLeasesResponse.Builder leases =
                    SiteLeasesResponse.newBuilder().setHeader(header).setRecord(view.site());
            if (view.site().getRole() == Role.FOLLOWS) {
                view.leases(LeaseReader::withoutKeys)
                        .forEach(lease -> leases.addLeases(
                                SiteLease.newBuilder().setId(lease.id()).setTtl(lease.ttlSeconds())));
            }
            return leases.build();
        });
    }

    private CompletableFuture<SiteStatusResponse> follow(FollowSiteRequest request, RpcCall call) {
        return changed(() -> sites.follow(request), call);
    }

    private CompletableFuture<SiteStatusResponse> yieldTo(YieldSiteRequest request, RpcCall call) {
        return changed(() -> sites.yieldTo(request.getTo()), call);
    }

    private CompletableFuture<SiteStatusResponse> register(RegisterSiteRequest request, RpcCall call) {
        return changed(() -> CompletableFuture.completedFuture(sites.register(request.getStandby())), call);
    }

    private CompletableFuture<LeadSiteResponse> lead(LeadSiteRequest request, RpcCall call) {
        return sites.linkOfLeader()
                .thenCompose(before -> changed(() -> sites.lead(request, call.deadlineNanos()), call)
                        .thenApply(status -> LeadSiteResponse.newBuilder()
                                .setHeader(status.getHeader())
                                .setRecord(status.getRecord())
                                .setSharedRevision(sharedRevision(status))
                                .setSourceRevision(before.getNewestRevision())
                                .setHeardMillisAgo(before.getHeardMillisAgo())
                                .build()));
    }

    /** After a planned switch every revision is shared, whatever an earlier promotion has lost. */
    private static long sharedRevision(SiteStatusResponse status) {
        SiteRecord record = status.getRecord();
        return record.getPromotedEpoch() == record.getEpoch()
                ? record.getSharedRevision()
                : status.getHeader().getRevision();
    }

    private CompletableFuture<SiteStatusResponse> changed(Supplier<CompletableFuture<SetSite>> change, RpcCall call) {
        return propose(change, call, 1).thenCompose(done -> status(call));
    }

    private CompletableFuture<?> propose(Supplier<CompletableFuture<SetSite>> change, RpcCall call, int attempt) {
        return change.get()
                .thenCompose(wanted -> wanted.getChangeCase() == ChangeCase.CHANGE_NOT_SET
                        ? CompletableFuture.completedFuture(null)
                        : writes.submit(Command.newBuilder().setSetSite(wanted), Ack.ACK_QUORUM, call)
                                .exceptionallyCompose(failure -> attempt < MAX_TRIES && isOutdated(failure)
                                        ? propose(change, call, attempt + 1).thenApply(done -> null)
                                        : CompletableFuture.failedFuture(failure)));
    }

    private static boolean isOutdated(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException known && known.error() == KvError.SITE_CHANGED;
    }
}
