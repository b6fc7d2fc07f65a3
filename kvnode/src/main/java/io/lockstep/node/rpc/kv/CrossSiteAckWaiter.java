package io.lockstep.node.rpc.kv;

import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.AckLevelWriter.AckedWrite;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.log.CommandOrBuilder;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves {@code ack=sites}: a write waits until the peers of the shared prefixes that it names have merged it.
 *
 * <p>Once the write is applied, the prefix's sequence number is at least that of the write. A peer that has confirmed
 * this number has the write, or a version that has replaced it.
 *
 * <p>A write waits even if it has changed nothing, such as a deletion that finds no key, or a transaction whose
 * comparison fails. It may be the retry of a write that did happen, and that no peer has yet.
 */
final class CrossSiteAckWaiter {
    /** A peer of a prefix, and the record of the prefix right after the write. */
    private record Awaited(Share written, Peer peer) {
        /** Returns the peer's current record, unless the peer can't confirm the write any more. */
        Optional<Peer> in(List<Share> shares) {
            return SharedPrefixLookup.find(shares, written.getPrefix())
                    .filter(now -> now.getOrigin() == written.getOrigin())
                    .flatMap(now -> now.getPeersList().stream()
                            .filter(other -> other.getSite().equals(peer.getSite()))
                            .findAny());
        }

        boolean hasConfirmed(List<Share> shares) {
            return in(shares).filter(this::covers).isPresent();
        }

        /** A link that an operator has cut stays down, so the write does not wait for it. */
        boolean isPending(List<Share> shares) {
            return in(shares).filter(now -> !now.getCut() && !covers(now)).isPresent();
        }

        private boolean covers(Peer now) {
            return now.getConfirmed() >= written.getSequence();
        }
    }

    private final SharedPrefixWaiters waiters;
    private final ReadBarrier gate;

    CrossSiteAckWaiter(NodeServices services) {
        this.waiters = services.shareWaiters();
        this.gate = services.readGate();
    }

    /**
     * Submits a write, and answers once all peers have it or the call's time is over.
     *
     * @return fails with ACK_WITHOUT_SITES, before anything is written, if the write names no shared key
     */
    CompletableFuture<AckedWrite> submit(
            CommandOrBuilder command, RpcCall call, Supplier<CompletableFuture<AckedWrite>> write) {
        return caughtUp(command, call).thenCompose(ready -> {
            List<Share> before = namedBy(command);
            if (before.isEmpty()) {
                throw new KvException.Rejected(KvError.ACK_WITHOUT_SITES);
            }
            return write.get().thenCompose(here -> confirmed(here, awaited(before, namedBy(command)), call));
        });
    }

    /** This member may lag behind the start of the sharing, so it catches up before it rejects a write. */
    private CompletableFuture<?> caughtUp(CommandOrBuilder command, RpcCall call) {
        if (!namedBy(command).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> open = gate.awaitCluster(call.deadlineNanos());
        call.propagateCancellationTo(open);
        return open;
    }

    private List<Share> namedBy(CommandOrBuilder command) {
        return waiters.shares().stream()
                .filter(share ->
                        share.getPeersCount() > 0 && SharedPrefixMatcher.isWrittenBy(share.getPrefix(), command))
                .toList();
    }

    /**
     * Lists the peers to wait for. If a prefix was unshared or shared again meanwhile, its former peers never confirm.
     */
    private static List<Awaited> awaited(List<Share> before, List<Share> after) {
        Stream<Share> ended = before.stream()
                .filter(old -> SharedPrefixLookup.find(after, old.getPrefix())
                        .filter(now -> old.getOrigin() == 0 || old.getOrigin() == now.getOrigin())
                        .isEmpty());
        return Stream.concat(after.stream(), ended)
                .flatMap(share -> share.getPeersList().stream().map(peer -> new Awaited(share, peer)))
                .toList();
    }

    /**
     * The write is committed, so this never fails. However the wait ends, the header lists the peers that have not
     * confirmed.
     */
    private CompletableFuture<AckedWrite> confirmed(AckedWrite here, List<Awaited> peers, RpcCall call) {
        CompletableFuture<Void> over = waiters.await(
                new SharedPrefixWaiters.Wait(
                        SharedPrefixWaiters.Kind.WRITE,
                        shares -> peers.stream().noneMatch(peer -> peer.isPending(shares)),
                        here.responseBytes(),
                        call.deadlineNanos()),
                call.clientId());
        call.propagateCancellationTo(over);
        return over.handle((done, notAwaited) -> new AckedWrite(withMissing(here.header(), peers), here.response()));
    }

    private ResponseHeader withMissing(ResponseHeader header, List<Awaited> peers) {
        List<Share> shares = waiters.shares();
        Map<String, Long> clusterIds = new TreeMap<>();
        for (Awaited each : peers) {
            if (!each.hasConfirmed(shares)) {
                Peer peer = each.in(shares).orElse(each.peer());
                clusterIds.merge(peer.getSite(), peer.getClusterId(), (known, other) -> known == 0 ? other : known);
            }
        }
        return header.toBuilder()
                .addAllAckMissingSites(clusterIds.keySet())
                .addAllAckMissing(clusterIds.values())
                .build();
    }
}
