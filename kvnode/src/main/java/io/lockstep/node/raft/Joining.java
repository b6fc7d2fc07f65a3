package io.lockstep.node.raft;

import io.lockstep.node.raft.transport.JoinClient;
import io.lockstep.proto.peer.JoinRecord;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node with an empty data directory becomes a member of a running cluster.
 *
 * <p><b>Problem.</b> The node knows only its peer address, under which it was added. It must learn its id, its
 * incarnation, the cluster's id and the other members. And a member whose disk was wiped looks the same, but must not
 * vote under an identity whose log it has lost.
 *
 * <p><b>Rule.</b> The node draws a nonce, stores it, and sends it to the members that it knows of. The cluster notes
 * the nonce in its log before it answers, and from then on accepts no other nonce for this member. If the answer is
 * lost, the node asks again with the same nonce.
 */
public final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final String FILE = "JOIN";
    private static final int FORMAT = 1;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);
    private static final long RETRY_MILLIS = 200;

    private Joining() {}

    /**
     * The node that wants to join.
     *
     * @param peerUrl its peer address, under which it was added
     * @param others addresses of members of the cluster
     */
    public record Asker(
            String peerUrl,
            List<PeerAddress> others,
            Optional<PeerTls> tls,
            int maxFeatureLevel,
            String productVersion) {
        public Asker {
            others = List.copyOf(others);
        }
    }

    /** Returns the cluster's stored reply to the join request; empty if this directory's member never joined. */
    public static Optional<JoinReply> welcome(Path directory) throws IOException, RaftStartException {
        return record(directory).filter(JoinRecord::hasWelcome).map(JoinRecord::getWelcome);
    }

    /** Returns the cluster id, member id and incarnation of the directory's owner; empty if it has no owner yet. */
    public static Optional<JoinReply> owner(Path directory) throws IOException, RaftStartException {
        return Identity.owner(directory)
                .map(owner -> JoinReply.newBuilder()
                        .setClusterId(owner.clusterId())
                        .setMemberId(owner.memberId())
                        .setIncarnation(owner.incarnation())
                        .build());
    }

    /**
     * Asks until the cluster accepts this node, and stores the answer. Blocks.
     *
     * @throws RaftStartException if the cluster refuses, or if no member answers in time
     */
    public static JoinReply join(Path directory, Asker asker, Duration patience)
            throws IOException, RaftStartException {
        JoinRecord record = record(directory).orElse(null);
        if (record == null) {
            record = JoinRecord.newBuilder()
                    .setFormat(FORMAT)
                    .setNonce(DurableFiles.newNonce())
                    .build();
            save(directory, record);
        }
        JoinRequest request = JoinRequest.newBuilder()
                .setPeerUrl(asker.peerUrl())
                .setNonce(record.getNonce())
                .setMaxFeatureLevel(asker.maxFeatureLevel())
                .setProductVersion(asker.productVersion())
                .build();
        JoinReply welcome = ask(asker, request, System.nanoTime() + patience.toNanos());
        save(directory, record.toBuilder().setWelcome(welcome).build());
        LOG.info(
                "joins cluster {} as member {}",
                Long.toHexString(welcome.getClusterId()),
                Long.toHexString(welcome.getMemberId()));
        return welcome;
    }

    private static JoinReply ask(Asker asker, JoinRequest request, long deadlineNanos) throws RaftStartException {
        @Nullable String last = null;
        while (true) {
            for (PeerAddress member : asker.others()) {
                JoinReply reply = JoinClient.ask(member, asker.tls().orElse(null), request, CALL_TIMEOUT);
                if (reply.getRefusal().isEmpty()) {
                    return reply;
                }
                if (!reply.getTryAgain()) {
                    throw new RaftStartException("the cluster does not take this node in (says " + member.hostPort()
                            + "): " + reply.getRefusal());
                }
                last = reply.getRefusal();
            }
            if (System.nanoTime() - deadlineNanos >= 0 || asker.others().isEmpty()) {
                throw new RaftStartException("no member of the running cluster could be asked: "
                        + (last == null ? "--initial-cluster names nobody but this node" : last)
                        + "; check --initial-cluster, and that a majority of its members runs");
            }
            try {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RaftStartException("interrupted while joining", e);
            }
        }
    }

    private static Optional<JoinRecord> record(Path directory) throws IOException, RaftStartException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        JoinRecord record = JoinRecord.parseFrom(Files.readAllBytes(file));
        if (record.getFormat() != FORMAT) {
            throw new RaftStartException(file + " has format " + record.getFormat() + ", this version reads " + FORMAT
                    + ": start the version that wrote it");
        }
        return Optional.of(record);
    }

    private static void save(Path directory, JoinRecord record) throws IOException {
        DurableFiles.write(directory.resolve(FILE), record.toByteArray());
    }
}
