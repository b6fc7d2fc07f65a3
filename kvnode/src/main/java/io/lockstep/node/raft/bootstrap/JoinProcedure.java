package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.transport.JoinClient;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.peer.JoinRecord;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node with an empty data directory join a running cluster.
 *
 * <p><b>Problem.</b> The node knows only the peer address under which it was added to the cluster. It must learn its
 * member id, its incarnation, the cluster id and the other members. A member whose disk was wiped looks exactly like
 * such a new node. But that member must not get its old identity back and vote, because it has lost the log that
 * belongs to the identity.
 *
 * <p><b>Rule.</b> The node generates a nonce, stores it on disk, and sends it to the members that it knows of. The
 * cluster records the nonce in its log before it responds, and from then on accepts no other nonce for this member. If
 * the response is lost, the node retries with the same nonce.
 *
 * <p>A node may also ask to replace the member that previously had its address. In that case, the cluster first
 * responds with the identity of the previous member. The node stores this identity, and then repeats its request. See
 * {@code LostMemberReplacement}.
 */
public final class JoinProcedure {
    private static final Logger LOG = LoggerFactory.getLogger(JoinProcedure.class);
    private static final int FORMAT = 1;
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);
    private static final long RETRY_MILLIS = 200;

    private final Path directory;
    private final Joiner joiner;
    private JoinRecord record;
    /** The latest reason to wait that each member gave, so that it is logged once. */
    private final Map<PeerAddress, String> reasons = new LinkedHashMap<>();

    /**
     * The node that wants to join.
     *
     * @param request the node's description, and whether it asks to replace a lost member
     * @param others the addresses of members of the cluster
     */
    public record Joiner(JoinRequest request, List<PeerAddress> others, Optional<PeerTls> tls) {
        public Joiner {
            others = List.copyOf(others);
        }
    }

    private JoinProcedure(Path directory, Joiner joiner) throws IOException, RaftStartException {
        this.directory = directory;
        this.joiner = joiner;
        this.record = record(directory)
                .orElseGet(() -> JoinRecord.newBuilder()
                        .setFormat(FORMAT)
                        .setNonce(DataDirIdentity.newNonce())
                        .build());
    }

    /** Returns the cluster's stored reply to the join request; empty if this directory's member never joined. */
    public static Optional<JoinReply> storedReply(Path directory) throws IOException, RaftStartException {
        return record(directory).filter(JoinRecord::hasWelcome).map(JoinRecord::getWelcome);
    }

    static void deleteRecord(Path directory) throws IOException {
        Files.deleteIfExists(DataDirEntry.JOIN.in(directory));
    }

    /**
     * Asks until the cluster accepts this node, and stores the response. Blocks.
     *
     * @param timeout how long to keep asking. A node that asks to replace a member never gives up, because no operator
     *     may be there to restart it
     * @throws RaftStartException if the cluster refuses, or if no member answers in time
     */
    public static JoinReply join(Path directory, Joiner joiner, Duration timeout)
            throws IOException, RaftStartException {
        if (joiner.others().isEmpty()) {
            throw notAsked("--initial-cluster lists no member other than this node");
        }
        JoinProcedure procedure = new JoinProcedure(directory, joiner);
        procedure.save(procedure.record);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!procedure.askEach()) {
            if (!joiner.request().getReplace() && System.nanoTime() - deadlineNanos >= 0) {
                throw notAsked(String.join("; ", procedure.reasons.values()));
            }
            pause();
        }
        JoinReply welcome = procedure.record.getWelcome();
        LOG.info(
                "joining cluster {} as member {}",
                Long.toHexString(welcome.getClusterId()),
                Long.toHexString(welcome.getMemberId()));
        return welcome;
    }

    /** Asks one member after the other, and returns whether one of them has accepted this node. */
    private boolean askEach() throws IOException, RaftStartException {
        int refusals = 0;
        for (PeerAddress member : joiner.others()) {
            JoinReply reply = JoinClient.ask(member, joiner.tls().orElse(null), request(), CALL_TIMEOUT);
            if (reply.getRefusal().isEmpty()) {
                save(record.toBuilder().setWelcome(reply).build());
                return true;
            }
            if (reply.hasLost()) {
                save(record.toBuilder().setLost(reply.getLost()).build());
            }
            // A refusal from a member that can't replace lost members, such as an older one, is not final.
            boolean speaksForAll = !joiner.request().getReplace() || reply.getReplacesLost();
            if (!reply.getTryAgain()
                    && (speaksForAll || ++refusals == joiner.others().size())) {
                throw new RaftStartException("the cluster refuses to let this node join (says " + member.hostPort()
                        + "): " + reply.getRefusal());
            }
            if (!reply.getRefusal().equals(reasons.put(member, reply.getRefusal()))) {
                LOG.info("waits to join (asked {}): {}", member.hostPort(), reply.getRefusal());
            }
        }
        return false;
    }

    private JoinRequest request() {
        JoinRequest.Builder request = joiner.request().toBuilder().setNonce(record.getNonce());
        return (record.hasLost() ? request.setLost(record.getLost()) : request).build();
    }

    private static RaftStartException notAsked(String why) {
        return new RaftStartException("no member of the running cluster could be asked: " + why
                + "; check --initial-cluster, and that a majority of its members runs");
    }

    private static void pause() throws RaftStartException {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RaftStartException("interrupted while joining", e);
        }
    }

    private static Optional<JoinRecord> record(Path directory) throws IOException, RaftStartException {
        Path file = DataDirEntry.JOIN.in(directory);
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

    private void save(JoinRecord next) throws IOException {
        DurableFiles.write(DataDirEntry.JOIN.in(directory), next.toByteArray());
        record = next;
    }
}
