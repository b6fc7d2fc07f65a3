package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.version.ReleaseNumber;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.transport.JoinClient;
import io.lockstep.proto.peer.FoundingRecord;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.Standing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Asks other members about the state of their cluster, before this node takes part in that cluster.
 *
 * <p>A probe is a join request that contains no address, so members of every release respond to it without changing
 * anything. The methods ask all members concurrently, and block until the last member has responded or timed out.
 */
public record ClusterProber(List<PeerAddress> members, Optional<PeerTls> tls) {
    public ClusterProber {
        members = List.copyOf(members);
    }

    /** Returns whether any member reports that the cluster was bootstrapped without this data directory. */
    public boolean runsWithout(Path directory) throws IOException, RaftStartException {

        return ask(directory).stream().anyMatch(JoinReply::getRunning);
    }

    List<JoinReply> ask(Path directory) throws IOException, RaftStartException {
        long nonce = BootstrapProtocol.stored(directory)
                .map(FoundingRecord::getNonce)
                .orElse(0L);
        return ask(
                JoinRequest.newBuilder().setProbe(true).setFoundingNonce(nonce).build());
    }

    /**
     * Returns the members that are running in this cluster, whether or not they have a majority.
     */
    public Map<PeerAddress, Standing> running(long clusterId) {
        List<JoinReply> replies = ask(JoinRequest.newBuilder().setProbe(true).build());
        Map<PeerAddress, Standing> running = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (replies.get(i).getStanding().getClusterId() == clusterId) {
                running.put(members.get(i), replies.get(i).getStanding());
            }
        }
        return running;
    }

    /**
     * Returns a member that is in contact with a majority of this cluster. Only such a member responds to an empty join
     * request with a final refusal; the others ask the sender to retry.
     */
    public Optional<PeerAddress> withMajority(long clusterId) {
        return first(
                JoinRequest.getDefaultInstance(), reply -> !reply.getTryAgain() && reply.getClusterId() == clusterId);
    }

    /** Returns a member that runs an older release than this one. */
    public Optional<PeerAddress> withOlderRelease() {
        return first(
                JoinRequest.newBuilder().setProbe(true).build(),
                reply -> ReleaseNumber.own().isNewerThan(reply.getProductVersion()));
    }

    private Optional<PeerAddress> first(JoinRequest request, Predicate<JoinReply> matches) {
        List<JoinReply> replies = ask(request);
        return IntStream.range(0, members.size())
                .filter(i -> matches.test(replies.get(i)))
                .mapToObj(members::get)
                .findFirst();
    }

    private List<JoinReply> ask(JoinRequest request) {
        List<CompletableFuture<JoinReply>> replies = members.stream()
                .map(member -> CompletableFuture.supplyAsync(
                        () -> JoinClient.ask(member, tls.orElse(null), request, JoinProcedure.CALL_TIMEOUT),
                        task -> DaemonThreads.newThread(task, "raft-probe").start()))
                .toList();
        return replies.stream().map(CompletableFuture::join).toList();
    }
}
