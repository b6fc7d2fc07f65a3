package io.lockstep.node.raft.bootstrap;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.peer.FoundingRecord;
import io.lockstep.proto.peer.FoundingReply;
import io.lockstep.proto.peer.FoundingRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol by which the initial members (the <i>founders</i>) bootstrap a cluster. The founders exchange nonces to
 * decide whether a founder with a new data directory may start to vote.
 *
 * <p><b>Problem.</b> A member whose disk was wiped looks like a member that was never started. If it ran under its old
 * identity, it could vote a second time in the same term, and it would be counted as a replica of entries that it has
 * lost. If this happens to two members out of three, the cluster can lose acknowledged writes.
 *
 * <p><b>Rule.</b> Each data directory gets a random nonce. A founder with an empty directory sends its nonce to every
 * other founder. The response depends on the state of the receiver:
 *
 * <ul>
 *   <li>If the receiver has not bootstrapped yet, it stores the sender's nonce on disk, and then responds with its own
 *       nonce.
 *   <li>If the receiver has already bootstrapped, it stores nothing, and responds with the nonce that it has on record
 *       for the sender.
 * </ul>
 *
 * <p>Once every founder knows the sender's current nonce, the sender bootstraps: it records that fact on disk and
 * starts to vote. But a founder that has already bootstrapped may have a different nonce on record for the sender, or
 * none. In that case the sender's disk is not the disk that took part in the bootstrap, and the sender never starts
 * with it.
 *
 * <p><b>Why no founder is locked out.</b> A founder bootstraps only after it has exchanged nonces with all other
 * founders. It therefore knows the nonces of the founders that have not bootstrapped yet, and accepts them later.
 * Nonces survive restarts, so the founders may start and stop in any order during the bootstrap.
 *
 * <p><b>Why a majority is not enough.</b> If two out of three founders were wiped, they would bootstrap a second, empty
 * cluster with the same id, and would outvote the member that still has the data.
 */
public final class BootstrapProtocol {
    /** The name of the bootstrap call. It must not change, because members of all releases send it. */
    public static final String KIND = "founding";

    /** The advice in error messages about a member that has lost its disk. */
    static final String REMEDY =
            "bring its data directory back, or replace the member with \"kv recover --config-file FILE --endpoints HOST:PORT\" (docs/operate/recovery.md)";

    private static final Logger LOG = LoggerFactory.getLogger(BootstrapProtocol.class);
    private static final int FORMAT = 1;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_MILLIS = 100;

    /** Founders that start together need a few seconds to reach each other. */
    private static final Duration FIRST_WARNING = Duration.ofSeconds(10);

    private static final Duration NEXT_WARNING = Duration.ofMinutes(1);

    private final RaftConfig config;
    private final Path file;

    /** Guarded by this: the bootstrap thread and the event loops of the peer port write it. */
    private FoundingRecord record;

    /**
     * The founders that have not answered. Written by the bootstrap thread, read by the one that reports to systemd.
     */
    private volatile List<PeerMember> awaited = List.of();

    private BootstrapProtocol(RaftConfig config, Path file, FoundingRecord record) {
        this.config = config;
        this.file = file;
        this.record = record;
    }

    public static BootstrapProtocol open(RaftConfig config) throws IOException, RaftStartException {
        Path file = DataDirEntry.FOUNDING.in(config.directory());
        Files.createDirectories(config.raftDirectory());
        Optional<FoundingRecord> stored = stored(config.directory());
        BootstrapProtocol bootstrap = new BootstrapProtocol(
                config, file, stored.orElseGet(() -> newRecord().build()));
        if (stored.isEmpty()) {
            bootstrap.save(bootstrap.record);
        }
        return bootstrap;
    }

    private static FoundingRecord.Builder newRecord() {
        return FoundingRecord.newBuilder().setFormat(FORMAT).setNonce(DataDirIdentity.newNonce());
    }

    static Optional<FoundingRecord> stored(Path directory) throws IOException, RaftStartException {
        Path file = DataDirEntry.FOUNDING.in(directory);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        FoundingRecord record = FoundingRecord.parseFrom(Files.readAllBytes(file));
        if (record.getFormat() != FORMAT) {
            throw new RaftStartException(file + " has format " + record.getFormat() + ", this version reads " + FORMAT
                    + ": start the version that wrote it");
        }
        return Optional.of(record);
    }

    /** Records the bootstrap of a single-member cluster, which needs no other member's agreement. */
    static void bootstrapAlone(Path directory) throws IOException {
        Files.createDirectories(DataDirEntry.RAFT.in(directory));
        DurableFiles.write(
                DataDirEntry.FOUNDING.in(directory),
                newRecord().setFounded(true).build().toByteArray());
    }

    static void deleteRecord(Path directory) throws IOException {
        Files.deleteIfExists(DataDirEntry.FOUNDING.in(directory));
    }

    /** Whether the data directory holds the bootstrap record, which the first start writes. */
    static boolean isRecorded(RaftConfig config) {
        return DataDirEntry.FOUNDING.isIn(config.directory());
    }

    public synchronized boolean isDone() {
        return record.getFounded();
    }

    /** Returns whether this member's cluster was bootstrapped without the data directory that has this nonce. */
    public synchronized boolean isDoneWithout(long nonce) {
        return (record.getFounded() || config.joined())
                && !record.getSeenNoncesMap().containsValue(nonce);
    }

    /** Answers another founder, before and after this member has bootstrapped. */
    public CompletableFuture<ByteString> answer(long fromMemberId, ByteString payload) {
        try {
            FoundingRequest request = FoundingRequest.parseFrom(payload);
            if (request.getMemberId() != fromMemberId) {
                throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
            }
            return CompletableFuture.completedFuture(
                    answer(fromMemberId, request.getNonce()).toByteString());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IOException e) {
            // The nonce was not stored, so the call must fail. The other founder will retry.
            LOG.error("the record of the cluster's bootstrap, {}, can't be written", file, e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized FoundingReply answer(long requester, long nonce) throws IOException {
        long known = record.getSeenNoncesOrDefault(requester, 0);
        if (!record.getFounded() && known != nonce) {
            save(record.toBuilder().putSeenNonces(requester, nonce).build());
            known = nonce;
        }
        return FoundingReply.newBuilder()
                .setFounded(record.getFounded())
                .setNonce(record.getNonce())
                .setKnownNonce(known)
                .build();
    }

    /**
     * Asks the other founders until this member may vote. Blocks, so it needs a thread of its own.
     *
     * @return null once this member may vote; otherwise the reason why it is permanently refused
     */
    @Nullable
    String run(PeerMessenger messenger) throws InterruptedException, IOException {
        List<PeerMember> missing = new ArrayList<>(config.cluster().initialMembers());
        missing.remove(config.me());
        FoundingRequest request = request();
        long warnAtNanos = System.nanoTime() + FIRST_WARNING.toNanos();
        while (!missing.isEmpty()) {
            for (PeerMember member : List.copyOf(missing)) {
                FoundingReply reply = ask(messenger, member, request);
                if (reply == null) {
                    continue;
                }
                if (reply.getKnownNonce() == request.getNonce()) {
                    remember(member.memberId(), reply);
                    missing.remove(member);
                } else if (reply.getFounded()) {
                    return refusal(member);
                }
            }
            awaited = List.copyOf(missing);
            if (!missing.isEmpty()) {
                if (System.nanoTime() - warnAtNanos >= 0) {
                    LOG.warn("{}", describeWait());
                    warnAtNanos = System.nanoTime() + NEXT_WARNING.toNanos();
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
        synchronized (this) {
            save(record.toBuilder().setFounded(true).build());
        }
        LOG.info(
                "all initial members have answered: cluster {} is bootstrapped",
                Long.toHexString(config.cluster().id()));
        return null;
    }

    /**
     * Describes which founders this member is waiting for, or returns an empty string if there are none. The text never
     * advises starting without a founder, because this member can't know whether the cluster is new or whether it has
     * lost its own disk.
     */
    public String describeWait() {
        String addresses =
                awaited.stream().map(member -> member.address().hostPort()).collect(Collectors.joining(", "));
        return addresses.isEmpty()
                ? ""
                : "this member's first start needs an answer from all members of --initial-cluster, and there is no answer from "
                        + addresses + ": start the missing members, or check their logs and their peer addresses";
    }

    private synchronized FoundingRequest request() {
        return FoundingRequest.newBuilder()
                .setMemberId(config.me().memberId())
                .setNonce(record.getNonce())
                .build();
    }

    private String refusal(PeerMember by) {
        String before = ", but it was a member of the running cluster "
                + Long.toHexString(config.cluster().id()) + " before (says " + by.idText() + " at "
                + by.address().hostPort() + "): ";
        if (!new DataDirState(config.directory()).isRestored()) {
            return config.title() + " has an empty data directory" + before + REMEDY;
        }
        return config.title() + " was restored or recovered again" + before + "a backup or a recovery file can be used"
                + " only for a cluster's first start. Move " + config.directory() + " away, and "
                + (config.cluster().replacesLost()
                        ? "start the node again, which then replaces the member"
                        : "replace the member with \"kv recover --config-file FILE --endpoints HOST:PORT\" (docs/operate/recovery.md)");
    }

    /**
     * Stores the nonce of a founder that has not bootstrapped yet, so that this member still accepts that founder after
     * its own bootstrap.
     */
    private synchronized void remember(long memberId, FoundingReply reply) throws IOException {
        if (!reply.getFounded() && record.getSeenNoncesOrDefault(memberId, 0) != reply.getNonce()) {
            save(record.toBuilder().putSeenNonces(memberId, reply.getNonce()).build());
        }
    }

    private static @Nullable FoundingReply ask(PeerMessenger messenger, PeerMember member, FoundingRequest request)
            throws InterruptedException {
        try {
            ByteString reply = messenger
                    .call(member.memberId(), KIND, request.toByteString(), CALL_TIMEOUT)
                    .get();
            return FoundingReply.parseFrom(reply);
        } catch (ExecutionException | InvalidProtocolBufferException e) {
            LOG.debug("initial member {} has not answered yet", member.idText(), e);
            return null;
        }
    }

    private synchronized void save(FoundingRecord next) throws IOException {
        DurableFiles.write(file, next.toByteArray());
        record = next;
    }
}
