package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.NO_JSON;

import io.lockstep.api.Ack;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.role.RoleChangeHandler;
import io.lockstep.node.site.role.SourceUserCopier;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SetSite.ChangeCase;
import io.lockstep.proto.site.DeclineSiteRequest;
import io.lockstep.proto.site.DetachSiteRequest;
import io.lockstep.proto.site.FinishUpgradeRequest;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.SharedRowsRequest;
import io.lockstep.proto.site.SharedRowsResponse;
import io.lockstep.proto.site.SiteLeasesRequest;
import io.lockstep.proto.site.SiteLeasesResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteRevisionRequest;
import io.lockstep.proto.site.SiteRevisionResponse;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.site.SiteUsersRequest;
import io.lockstep.proto.site.SiteUsersResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the calls that report and change which site leads and which sites follow it. */
public final class SitesService {
    /** How often a change is checked and proposed, if concurrent changes keep invalidating it. */
    private static final int MAX_TRIES = 3;

    private final SiteCoordinator sites;
    private final RoleChangeHandler roleChanges;
    private final Authorization authorization;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;

    public SitesService(NodeServices services, ReadExecutor reads, AckLevelWriter writes) {
        this.sites = services.sites();
        this.roleChanges = sites.roleChanges();
        this.authorization = new Authorization(services);
        this.reads = reads;
        this.writes = writes;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(SitesGrpc.getStatusMethod(), USER, NO_JSON, this::status),
                new UnaryRpc<>(SitesGrpc.getRevisionMethod(), USER, NO_JSON, this::revision),
                new UnaryRpc<>(SitesGrpc.getLeasesMethod(), USER, NO_JSON, this::leases),
                new UnaryRpc<>(SitesGrpc.getSharedRowsMethod(), KEYS, NO_JSON, this::sharedRows),
                new UnaryRpc<>(SitesGrpc.getFollowMethod(), ROOT, NO_JSON, this::follow),
                new UnaryRpc<>(SitesGrpc.getYieldMethod(), ROOT, NO_JSON, this::yieldTo),
                new UnaryRpc<>(SitesGrpc.getLeadMethod(), ROOT, NO_JSON, this::lead),
                new UnaryRpc<>(SitesGrpc.getRegisterMethod(), ROOT, NO_JSON, this::register),
                new UnaryRpc<>(SitesGrpc.getDeclineMethod(), ROOT, NO_JSON, this::decline),
                new UnaryRpc<>(SitesGrpc.getDetachMethod(), ROOT, NO_JSON, this::detach),
                new UnaryRpc<>(SitesGrpc.getUsersMethod(), ROOT, NO_JSON, this::users),
                new UnaryRpc<>(SitesGrpc.getFinishUpgradeMethod(), ROOT, NO_JSON, this::finishUpgrade));
    }

    private CompletableFuture<SiteStatusResponse> status(SiteStatusRequest request, RpcCall call) {
        CompletableFuture<SiteStatusResponse> status =
                request.getLinearizable() ? reads.ofCluster(call, ReadExecutor.Cost.POINT, this::status) : status(call);
        return request.getLinkOfLeader()
                ? status.thenCombine(
                        sites.linkOfLeader(),
                        (own, link) ->
                                own.hasLink() ? own.toBuilder().setLink(link).build() : own)
                : status;
    }

    private CompletableFuture<SiteStatusResponse> status(RpcCall call) {
        return reads.local(call, ReadExecutor.Cost.POINT, this::status);
    }

    private SiteStatusResponse status(ReadView view, ResponseHeader header) {
        SiteStatusResponse.Builder status = sites.status().setHeader(header).setRecord(view.site());
        return (view.site().getRole() == Role.FOLLOWS ? status : status.clearLink()).build();
    }

    private CompletableFuture<SiteRevisionResponse> revision(SiteRevisionRequest request, RpcCall call) {
        return sites.afterFirstCheck(
                call.deadlineNanos(), () -> reads.ofCluster(call, ReadExecutor.Cost.POINT, this::revision));
    }

    private SiteRevisionResponse revision(ReadView view, ResponseHeader header) {
        // The view is linearizable, so this check fails if the site gave up leading before the request arrived.
        SiteRefusal.requireLeading(view.site());
        return SiteRevisionResponse.newBuilder()
                .setHeader(header)
                .setEpoch(view.site().getEpoch())
                .setTimeline(TimelineLists.newestId(view.site().getTimelinesList()))
                .setMark(TermIdLists.at(view.site().getMarksList(), view.revision()))
                .build();
    }

    private CompletableFuture<SiteLeasesResponse> leases(SiteLeasesRequest request, RpcCall call) {
        return reads.local(call, ReadExecutor.Cost.SCAN, new KeylessLeasesRead());
    }

    private CompletableFuture<SharedRowsResponse> sharedRows(SharedRowsRequest request, RpcCall call) {
        return reads.ofCluster(
                call,
                ReadExecutor.Cost.SCAN,
                (view, header) -> view.shared(
                                rows -> rows.inheritedPages(request.getKnownList(), authorization.isRoot(call, view)))
                        .setHeader(header)
                        .setTimeline(TimelineLists.newestId(view.site().getTimelinesList()))
                        .setMark(TermIdLists.at(view.site().getMarksList(), view.revision()))
                        .build());
    }

    private CompletableFuture<SiteStatusResponse> follow(FollowSiteRequest request, RpcCall call) {
        CompletableFuture<String> warning = new CompletableFuture<>();
        return changed(() -> roleChanges.follow(request, warning::complete), call)
                .thenApply(status -> with(warning.getNow(""), status));
    }

    private CompletableFuture<SiteStatusResponse> yieldTo(YieldSiteRequest request, RpcCall call) {
        return changed(() -> roleChanges.yieldTo(request.getTo()), call);
    }

    private CompletableFuture<SiteStatusResponse> register(RegisterSiteRequest request, RpcCall call) {
        return changed(() -> roleChanges.register(request), call);
    }

    private CompletableFuture<SiteStatusResponse> decline(DeclineSiteRequest request, RpcCall call) {
        return changed(() -> CompletableFuture.completedFuture(roleChanges.decline(request.getEpoch())), call);
    }

    private CompletableFuture<SiteStatusResponse> finishUpgrade(FinishUpgradeRequest request, RpcCall call) {
        return changed(() -> CompletableFuture.completedFuture(roleChanges.finishUpgrade()), call);
    }

    private CompletableFuture<SiteStatusResponse> detach(DetachSiteRequest request, RpcCall call) {
        return reads.ofCluster(call, ReadExecutor.Cost.POINT, (view, header) -> view.site())
                .thenCompose(before -> changed(() -> CompletableFuture.completedFuture(roleChanges.detach()), call)
                        .thenCompose(status -> before.hasSource()
                                ? roleChanges.leave(before.getSource()).thenApply(warning -> with(warning, status))
                                : CompletableFuture.completedFuture(status)));
    }

    private static SiteStatusResponse with(String warning, SiteStatusResponse status) {
        return warning.isEmpty() || status.getWarningsList().contains(warning)
                ? status
                : status.toBuilder().addWarnings(warning).build();
    }

    private CompletableFuture<SiteUsersResponse> users(SiteUsersRequest request, RpcCall call) {
        return reads.ofCluster(call, ReadExecutor.Cost.SCAN, (view, header) -> {
            SiteUsers users = view.permissions().all();
            SiteUsersResponse.Builder response = SiteUsersResponse.newBuilder().setHeader(header);
            boolean isUpToDate = request.getKnownDigest().equals(SourceUserCopier.digest(users));
            return (isUpToDate ? response : response.setUsers(users)).build();
        });
    }

    private CompletableFuture<LeadSiteResponse> lead(LeadSiteRequest request, RpcCall call) {
        return sites.linkOfLeader()
                .thenCompose(before -> changed(() -> sites.lead(request, before, call.deadlineNanos()), call)
                        .thenApply(status -> LeadSiteResponse.newBuilder()
                                .setHeader(status.getHeader())
                                .setRecord(status.getRecord())
                                .setSharedRevision(sharedRevision(status))
                                .setSourceRevision(before.getNewestRevision())
                                .setHeardMillisAgo(before.getHeardMillisAgo())
                                .build()));
    }

    /**
     * Returns the newest revision that this site shares with its former source. After a planned switch that is the
     * current revision, even if an earlier promotion lost changes.
     */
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
