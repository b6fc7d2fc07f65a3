package io.lockstep.node.raft.bootstrap;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.node.raft.transport.HandshakeVerifier;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import io.lockstep.proto.peer.Testimony;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this member if its peers prove that its disk was rolled back to an earlier state.
 *
 * <p>{@link BootHistory} makes the decision, and this class does the I/O for it: it stores the boot history in a file,
 * and exchanges progress reports with the other members. Client writes never wait for this work. In the file and in the
 * wire format, a boot is called a "run", and its id is called a "mark".
 */
public final class DiskRollbackDetector implements HandshakeVerifier {
    /** The name of the call that carries a report. */
    public static final String KIND = "progress";

    private static final Logger LOG = LoggerFactory.getLogger(DiskRollbackDetector.class);
    private static final String ADVICE =
            ". If the other members have a majority, replace this one. Otherwise run \"kv recover\"";

    private final GroupContext context;
    private final Path file;
    private final BootHistory earlier;
    private final boolean bootstraps;
    /** The peers' newest reports. Event loops write them, and a background thread saves them. */
    private final Map<Long, Progress> peers = new ConcurrentHashMap<>();
    /** The newest report to each peer. The watchdog adds it; an event loop removes it if the peer may lack it. */
    private final Map<Long, Progress> sent = new ConcurrentHashMap<>();
    /** Set by the watchdog, cleared by the background thread. */
    private final AtomicBoolean isSaving = new AtomicBoolean();
    /** Set by event loops, cleared by the watchdog. */
    private final AtomicBoolean hasUnsavedReports = new AtomicBoolean();
    /** Null until the current boot is on disk. Written by the thread that starts JRaft, read by all others. */
    private volatile @Nullable BootHistory boots;
    /** A peer that remembers an earlier boot of this member while it is still bootstrapping. Written by event loops. */
    private volatile @Nullable PeerMember rememberingPeer;
    /** Whether a peer has connected since this boot. Written by event loops, read by the watchdog. */
    private volatile boolean wasReached;

    /**
     * Whether the last save of the reports failed. The background threads use it in turn, ordered by {@link #isSaving}.
     */
    private boolean saveFailed;

    /** @param bootstraps whether this member must talk to the others before it can record its first boot */
    public DiskRollbackDetector(GroupContext context, boolean bootstraps) throws RaftStartException {
        this.context = context;
        this.bootstraps = bootstraps;
        this.file = DataDirEntry.RUNS.in(context.config().directory());
        RunRecord stored = read(file);
        this.earlier = new BootHistory(stored.getStartsList());
        peers.putAll(stored.getPeersMap());
    }

    public static RunRecord read(Path file) throws RaftStartException {
        try {
            if (!Files.exists(file)) {
                return RunRecord.getDefaultInstance();
            }
            byte[] all = Files.readAllBytes(file);
            byte[] record = Arrays.copyOf(all, Math.max(0, all.length - Integer.BYTES));
            // A flipped bit must not make a healthy member look rolled back.
            if (Arrays.equals(all, withChecksum(record))) {
                return RunRecord.parseFrom(record);
            }
            throw RaftStartException.permanent(file + " is damaged. " + StartupLogChecks.RESTORE);
        } catch (IOException e) {
            throw new RaftStartException(file + " can't be read: " + ExceptionMessages.of(e) + "; check the disk", e);
        }
    }

    private static byte[] withChecksum(byte[] record) {
        return Bytes.concat(record, Hashing.crc32c().hashBytes(record).asBytes());
    }

    private void save(BootHistory own) throws IOException {
        peers.keySet().removeAll(context.view().members().removed());
        RunRecord.Builder record = RunRecord.newBuilder().addAllStarts(own.starts());
        DurableFiles.write(file, withChecksum(record.putAllPeers(peers).build().toByteArray()));
    }

    /** Records a new boot, with the term and the last index on disk. Must return before JRaft gets a message. */
    public void begin(long term, long lastIndex) throws RaftStartException {
        PeerMember peer = rememberingPeer;
        if (peer != null) {
            String why = rollbackMessage(peer, "all of the member's earlier starts");
            PermanentStop.stop(context, why);
            throw RaftStartException.permanent(context.config().withRescueAdvice(why));
        }
        BootHistory begun = earlier.begin(DataDirIdentity.newNonce(), term, lastIndex);
        try {
            save(begun);
        } catch (IOException e) {
            throw new RaftStartException(
                    file + " can't be written: " + ExceptionMessages.of(e) + "; check the disk", e);
        }
        boots = begun;
    }

    private Progress now(BootHistory own) {
        RaftNode node = context.lifecycle().node();
        return own.newest().toBuilder()
                .setTerm(node == null ? own.newest().getTerm() : node.term())
                .setIndex(context.state().appliedIndex())
                .build();
    }

    /**
     * Whether this member may have voted or stored an entry since this boot. A node receives entries and vote requests
     * only on streams that its peers open. If no peer has opened a stream, the log can have grown only because this
     * member is the leader.
     */
    private boolean takesPart(BootHistory own) {
        RaftNode node = context.lifecycle().node();
        return wasReached || (node != null && node.durableIndex() > own.newest().getIndex());
    }

    /** Sends this member's progress to each peer that lacks it. Called by the watchdog; does not block. */
    public void report(PeerTransport transport) {
        BootHistory own = boots;
        if (own == null || !takesPart(own)) {
            return;
        }
        Progress now = now(own);
        for (PeerMember peer : context.view().members().members()) {
            long id = peer.memberId();
            if (transport.isUsable(id) && !now.equals(sent.put(id, now))) {
                transport
                        .calls()
                        .call(id, KIND, now.toByteString(), context.config().electionTimeout())
                        .whenComplete((response, failure) -> {
                            if (failure instanceof KvException known && known.error() != KvError.STOPPED) {
                                sent.remove(id);
                            }
                        });
            }
        }
    }

    /** Records a peer's report. Called by an event loop. */
    public CompletableFuture<ByteString> onReport(long memberId, ByteString payload) {
        try {
            peers.put(memberId, Progress.parseFrom(payload));
            hasUnsavedReports.set(true);
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Saves new reports in the background. Called by the watchdog, and when the group closes. */
    public void saveReports() {
        BootHistory own = boots;
        if (own != null && hasUnsavedReports.get() && isSaving.compareAndSet(false, true)) {
            hasUnsavedReports.set(false);
            context.background().execute(() -> {
                try {
                    save(own);
                    saveFailed = false;
                } catch (IOException e) {
                    if (!saveFailed) {
                        LOG.warn("the other members' progress can't be saved in {}: {}", file, ExceptionMessages.of(e));
                    }
                    saveFailed = true;
                    hasUnsavedReports.set(true);
                } finally {
                    isSaving.set(false);
                }
            });
        }
    }

    @Override
    public boolean isReady() {
        return bootstraps || boots != null;
    }

    @Override
    public Progress remembered(long memberId) {
        return peers.getOrDefault(memberId, Progress.getDefaultInstance());
    }

    @Override
    public void onReached() {
        wasReached = true;
    }

    @Override
    public Testimony testify(Hello hello) {
        BootHistory own = boots;
        return Testimony.newBuilder()
                .setRemembered(remembered(hello.getFromMember()))
                .setLacks(own == null ? "" : own.lacks(hello.getRemembered(), now(own)))
                .setHasLeader(context.view().leadership().isKnown())
                .build();
    }

    @Override
    public @Nullable String objection(PeerMember peer, Testimony testimony) {
        sent.remove(peer.memberId()); // the peer may have restarted before it had saved the last report
        BootHistory own = boots;
        if (own == null) {
            // If the disk is empty, BootstrapProtocol detects that, and the member may be replaced automatically.
            if (testimony.getRemembered().getRun() > 0) {
                rememberingPeer = peer;
            }
            return null;
        }
        String lacks = own.lacks(testimony.getRemembered(), now(own));
        BootHistory.Side mine = new BootHistory.Side(
                !lacks.isEmpty(), context.view().leadership().isKnown());
        BootHistory.Side theirs = new BootHistory.Side(!testimony.getLacks().isEmpty(), testimony.getHasLeader());
        if (!mine.lacks() && !theirs.lacks()) {
            return null;
        }
        String why = theirs.lacks() ? divergenceMessage(peer, testimony.getLacks()) : rollbackMessage(peer, lacks);
        if (mine.yieldsTo(theirs)) {
            PermanentStop.stop(context, why);
        }
        return why;
    }

    private String rollbackMessage(PeerMember peer, String lacks) {
        return "the data directory of " + context.config().title() + " is an older copy, or from another restore: it"
                + " lacks " + lacks + ", which the member at "
                + peer.address().hostPort() + " remembers" + ADVICE;
    }

    private String divergenceMessage(PeerMember peer, String lacks) {
        return context.config().title() + " has another history than the member at "
                + peer.address().hostPort() + ", which was rolled back or restored again: that disk lacks " + lacks
                + ADVICE;
    }
}
