package io.lockstep.node.rpc.share;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.ShareStatusResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Builds the status of the shared prefixes: the records from a view, and the links from the leader. */
final class ShareStatusBuilder {
    private static final String LEADER_SILENT =
            "the state of the link is unknown, since this site's leader does not answer: see \"kv status\"";

    private final ShareLinkReporter links;
    private final SiteCoordinator sites;
    private final SharedPrefixWaiters waiters;
    private final ReadExecutor reads;
    private final Authorization authorization;

    ShareStatusBuilder(NodeServices services, ReadExecutor reads) {
        this.links = services.shareLinks();
        this.waiters = services.shareWaiters();
        this.sites = services.sites();
        this.reads = reads;
        this.authorization = new Authorization(services);
    }

    CompletableFuture<ShareStatusResponse> of(ShareStatusRequest request, RpcCall call) {
        ReadExecutor.Cost cost = request.getProbePrefix().isEmpty() ? ReadExecutor.Cost.POINT : ReadExecutor.Cost.SCAN;
        ReadExecutor.Body<ShareStatusResponse> records = (view, header) -> records(request, call, view)
                .setHeader(header)
                .setProtection(sites.protection())
                .build();
        return (request.getSerializable() ? reads.local(call, cost, records) : reads.ofCluster(call, cost, records))
                .thenCompose(this::withLinks);
    }

    /** Returns the status after a change by root. The change is committed, so this never fails. */
    CompletableFuture<ShareStatusResponse> afterChange(ResponseHeader header) {
        ShareStatusResponse.Builder status = ShareStatusResponse.newBuilder().setHeader(header);
        waiters.shares().forEach(share -> status.addSharesBuilder().setShare(share));
        return withLinks(status.build());
    }

    private ShareStatusResponse.Builder records(ShareStatusRequest request, RpcCall call, ReadView view) {
        ShareStatusResponse.Builder status = ShareStatusResponse.newBuilder();
        view.shares().stream()
                .filter(share -> authorization.mayReadPrefix(call, view, share.getPrefix()))
                .forEach(share -> status.addSharesBuilder().setShare(share));
        ByteString probed = request.getProbePrefix();
        if (probed.isEmpty()) {
            return status;
        }
        if (!authorization.mayReadPrefix(call, view, probed)) {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
        if (SharedPrefixLookup.find(view.shares(), probed).isEmpty()) {
            view.leases(leases -> SharedPrefixLookup.leasedKey(leases, probed)).ifPresent(status::setProbedLeasedKey);
        }
        RangeRequest first = RangeRequest.newBuilder()
                .setKey(probed)
                .setRangeEnd(SharedPrefixLookup.rangeEnd(probed))
                .setKeysOnly(true)
                .setLimit(1)
                .build();
        return status.setHasProbedKeys(
                !view.rangeChunk(first, Long.MAX_VALUE).encodedKvs().isEmpty());
    }

    private CompletableFuture<ShareStatusResponse> withLinks(ShareStatusResponse records) {
        List<CompletableFuture<ShareStatus>> shares = records.getSharesList().stream()
                .map(ShareStatus::getShare)
                .map(share -> links.ofLeader(share.getPrefix()).handle((known, failure) -> status(share, known)))
                .toList();
        return CompletableFuture.allOf(shares.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> records.toBuilder()
                        .clearShares()
                        .addAllShares(
                                shares.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    /** Pairs peers and links by name, because the leader's records may be newer or older than this member's. */
    private static ShareStatus status(Share share, @Nullable List<PeerLink> known) {
        ShareStatus.Builder status =
                ShareStatus.newBuilder().setShare(share.toBuilder().clearSecret());
        for (Peer peer : share.getPeersList()) {
            PeerLink.Builder unknown = PeerLink.newBuilder().setSite(peer.getSite());
            status.addLinks(
                    known == null
                            ? unknown.setProblem(LEADER_SILENT).build()
                            : known.stream()
                                    .filter(link -> link.getSite().equals(peer.getSite()))
                                    .findAny()
                                    .orElseGet(unknown::build));
        }
        return status.build();
    }
}
