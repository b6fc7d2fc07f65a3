package io.lockstep.node.rpc.share;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.NO_JSON;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.lockstep.api.Ack;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.RequestValidator;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.PullResponse;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.ShareStatusResponse;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.VersionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves the calls of operators, peers and applications about shared prefixes. */
public final class SharesService {
    private final ShareRequestValidator validator;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;
    private final ShareStatusBuilder statuses;
    private final ShareLongPollHandler longPolls;
    private final ShareLinkReporter links;
    private final SiteCoordinator sites;

    public SharesService(NodeServices services, RequestValidator validator, ReadExecutor reads, AckLevelWriter writes) {
        this.validator = new ShareRequestValidator(validator);
        this.reads = reads;
        this.links = services.shareLinks();
        this.sites = services.sites();
        this.writes = writes;
        this.statuses = new ShareStatusBuilder(services, reads);
        this.longPolls = new ShareLongPollHandler(services.shareWaiters(), reads);
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(SharesGrpc.getStatusMethod(), USER, json("share/status"), statuses::of),
                new UnaryRpc<>(SharesGrpc.getChangeMethod(), ROOT, json("share/change"), this::change),
                new UnaryRpc<>(SharesGrpc.getPullMethod(), KEYS, NO_JSON, this::pull),
                new UnaryRpc<>(SharesGrpc.getConflictsMethod(), KEYS, json("conflicts/list"), this::conflicts),
                new UnaryRpc<>(SharesGrpc.getNextConflictsMethod(), KEYS, json("conflicts/next"), this::nextConflicts),
                new UnaryRpc<>(SharesGrpc.getResolveMethod(), KEYS, json("conflicts/resolve"), this::resolve));
    }

    private CompletableFuture<ShareStatusResponse> change(ChangeShareRequest request, RpcCall call) {
        validator.change(request);
        return writes.submit(Command.newBuilder().setChangeShare(request), Ack.ACK_QUORUM, call)
                .thenCompose(done -> statuses.afterChange(done.header()));
    }

    private CompletableFuture<PullResponse> pull(PullRequest request, RpcCall call) {
        validator.pull(request);
        return longPolls.page(request, call).thenApply(response -> {
            if (PeerRelocationRules.isAnnounced(request, response.getPage().getReceiver())) {
                links.announce(request);
            }
            return response.toBuilder().setProtection(sites.protection()).build();
        });
    }

    private CompletableFuture<ConflictsResponse> conflicts(ConflictsRequest request, RpcCall call) {
        validator.conflicts(request);
        return reads.ofKeys(
                call,
                (view, header) -> view.shared(rows -> rows.conflicts(request)).toBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<NextConflictsResponse> nextConflicts(NextConflictsRequest request, RpcCall call) {
        validator.nextConflicts(request);
        return longPolls.conflicts(request, call);
    }

    private CompletableFuture<ResolveResponse> resolve(ResolveRequest request, RpcCall call) {
        Ack ack = validator.resolve(request, call.consistency());
        CompletableFuture<ResolveRequest> whole = request.getKeepsFirstOfCount() == 0
                ? CompletableFuture.completedFuture(request)
                : reads.ofKeys(call, (view, header) -> withKeptValue(request, view));
        return whole.thenCompose(resolve -> writes.submit(Command.newBuilder().setResolve(resolve), ack, call))
                .thenApply(done -> done.responseOr(ResolveResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    /** If the key lacks the version to keep, the request names no version at all, and so changes nothing. */
    private static ResolveRequest withKeptValue(ResolveRequest request, ReadView view) {
        VersionId kept = request.getKeepsFirstOf(0);
        ResolveRequest.Builder whole = ResolveRequest.newBuilder().setKey(request.getKey());
        ConflictsRequest ofKey =
                ConflictsRequest.newBuilder().setKey(request.getKey()).build();
        view.shared(rows -> rows.conflicts(ofKey)).getConflictsList().stream()
                .flatMap(conflict -> conflict.getVersionsList().stream())
                .filter(version -> version.getOrigin() == kept.getOrigin() && version.getNumber() == kept.getNumber())
                .forEach(version -> whole.addAllReplaces(request.getKeepsFirstOfList())
                        .setDelete(version.getDeleted())
                        .setValue(version.getValue()));
        return whole.build();
    }
}
