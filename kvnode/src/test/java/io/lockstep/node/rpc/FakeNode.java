package io.lockstep.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.datadir.backup.BackupPieces;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.admin.HealthService;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.PasswordHasher;
import io.lockstep.node.rpc.auth.PermissionMonitor;
import io.lockstep.node.rpc.auth.SimpleTokens;
import io.lockstep.node.rpc.kv.SiteFencedSubmitter;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import io.lockstep.node.rpc.node.MemberMaintenance;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.expiry.KeepAliveBatcher;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.members.MemberListRelay;
import io.lockstep.node.serve.members.MembershipChanges;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.serve.upkeep.DiskSpace;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchLimits;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeHistory.ChangeFilter;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.PairBuffer;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.RenewedLeases;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.site.SiteRecord;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The node behind the port, in memory: enough of a store to tell responses apart, and switches for what can go wrong. */
public final class FakeNode
        implements AutoCloseable, CommandSubmitter, ReadBarrier, ReadViewProvider, NodeStatus, StalenessProvider {
    public static final long CLUSTER_ID = 0xCAFEL << 48;
    public static final long MEMBER_ID = 0x8000_0000_0000_0001L;

    public volatile String stall = "";
    public volatile boolean learner;
    public volatile long leader = MEMBER_ID;
    public volatile boolean hearsLeaderWhileStalled;
    public volatile long term = 3;
    public volatile List<AlarmMember> alarms = List.of();
    public volatile SiteRecord site = SiteRecord.getDefaultInstance();

    /** No member that is older: all is allowed. */
    public volatile ClusterFeatureLevel level = new ClusterFeatureLevel(1, List.of());

    /** What the dearest write may cost. */
    public volatile long roomBytes = Long.MAX_VALUE;

    /** Whether a deletion is refused as one command unless it has bounds of its own. */
    public volatile boolean deletionsAreLarge;

    /** What the keys of any range take on disk. */
    public volatile long deletionBytes;

    /** Set: what the next proposals and gates end with. */
    public volatile KvError writeFailure;

    public volatile Throwable bug;
    public volatile KvError rejection;
    public volatile KvError gateFailure;

    /** Set: what gates for reads of keys end with. */
    public volatile KvError sourceFailure;

    /** True: neither is ever answered by itself. */
    public volatile boolean silent;

    /** Members that never report what they have applied. */
    public volatile List<Long> missing = List.of();

    /** What is proven of this node's lag. */
    public volatile long ageMillis = 7;

    /** Whether a range is answered where it is asked for. */
    public volatile boolean rangesAreShort;

    /** Views are given out once this is open. */
    public volatile CountDownLatch viewsOpen = new CountDownLatch(0);

    /** What a read took, in its order: the proof of the node's lag, the view, the time that the proof is compared with. */
    public final Queue<String> steps = new ConcurrentLinkedQueue<>();

    public final List<CompletableFuture<?>> unanswered = new ArrayList<>();
    public final List<Command> proposed = new ArrayList<>();
    public final AtomicInteger gates = new AtomicInteger();
    public final AtomicInteger viewsHeld = new AtomicInteger();
    public volatile long lastDeadlineNanos;
    public volatile long lastMaxExtensionNanos;

    /** Tokens that a test hands out, and passwords that cost little. */
    public final SimpleTokens tokens = new SimpleTokens(Duration.ofMinutes(5), System::nanoTime, this::heaps);

    public volatile AuthenticationMethods authentication =
            new AuthenticationMethods(tokens, new PasswordHasher(4, TestAdmission.control()), false);
    public volatile int leaseCount;
    public final AdmissionControl admission = new AdmissionControl(KvException::tooManyRequests);

    public final WatchHub watches =
            new WatchHub(WatchLimits.of(1 << 20, Duration.ofMinutes(10)), () -> this.views.acquire());

    public final FakeSites sites = new FakeSites();

    public final SharedPrefixWaiters shareWaiters =
            new SharedPrefixWaiters(Runnable::run, () -> Runnable::run, admission);

    /** Set: what backups are taken of. */
    public volatile BackupPieces backup;

    /** Set before the port is there: views of a real state, and where its long responses go. */
    public ReadViewProvider views = this;

    public LargeResponseSpooler spooler = noLongResponses();

    public volatile MemberHeaps heaps =
            new MemberHeaps(new MemberHeaps.Heap("self", 448 << 20, 8L << 30, true), List.of());

    /** What views carry. */
    public volatile Permissions permissions = Permissions.NONE;

    private NavigableMap<ByteString, KeyValue> keys = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private long revision = 1;
    private long compactRevision;
    /** Of {@link #putWatched}, in order. */
    private final List<KeyChange> history = new CopyOnWriteArrayList<>();

    public final LeaseClock leases = new LeaseClock(System::nanoTime) {
        @Override
        public synchronized int leases() {
            return leaseCount;
        }
    };

    /** No lease exists, so each keep-alive gets the TTL 0. */
    private final KeepAliveBatcher keepAlives = new KeepAliveBatcher(
            (batch, deadlineNanos) -> CompletableFuture.completedFuture(RenewedLeases.getDefaultInstance()),
            System::nanoTime,
            admission);

    private final SpaceGuard quota =
            new SpaceGuard(
                    0,
                    new SpaceGuard.Gauges(
                            () -> new DiskSpace(false, 0, Long.MAX_VALUE, 0), disk -> 0, range -> deletionBytes),
                    () -> false,
                    this::raiseAlarm,
                    Runnable::run) {
                @Override
                public boolean hasSpaceFor(long costBytes) {
                    return costBytes <= roomBytes;
                }

                @Override
                public boolean isDiskFreeFor(long bytes) {
                    return bytes <= roomBytes;
                }
            };

    private final MemberMaintenance maintenance = new MemberMaintenance(
            () -> CompletableFuture.completedFuture(null),
            (isCurrent, forEtcdsClient) -> openBackup(forEtcdsClient),
            this::moveLeader,
            this::setLogLevel,
            () -> 0,
            StatusResponse::getDefaultInstance);

    /** Every member is reachable and has caught up. There is no Raft group, so all methods that ask it are replaced. */
    public final MembershipChanges members =
            new MembershipChanges(null, new MembershipChanges.Setup(1, false), this::heaps, null) {
                @Override
                public Optional<MemberListRelay> relayIfUnlisted() {
                    return Optional.empty();
                }

                @Override
                public boolean reaches(long memberId) {
                    return true;
                }

                @Override
                public CompletableFuture<Void> requireReady(long learnerId, long deadlineNanos) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public CompletableFuture<Void> settled(long memberId, long deadlineNanos) {
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public long newMemberId() {
                    return 42;
                }
            };

    private final ShareLinkReporter shareLinks = new ShareLinkReporter(null, null) {
        @Override
        public CompletableFuture<List<PeerLink>> ofLeader(ByteString prefix) {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public void announce(PullRequest request) {}
    };

    public NodeServices services() {
        return new NodeServices(
                CLUSTER_ID,
                MEMBER_ID,
                "0.1.0-test",
                this,
                leases,
                keepAlives,
                2,
                this,
                views,
                this,
                watches,
                this,
                quota,
                maintenance,
                members,
                sites,
                shareWaiters,
                shareLinks,
                authentication,
                new PermissionMonitor(views),
                new SecurityLog(),
                spooler,
                admission,
                OperationCounters.unused(),
                new PrometheusRegistry());
    }

    private LargeResponseSpooler noLongResponses() {
        try {
            return new LargeResponseSpooler(
                    Path.of("target", "no-long-answers"), LargeResponseSpooler.Limits.defaults(0), admission);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public HealthService health() {
        return new HealthService(this, MEMBER_ID);
    }

    @Override
    public void requireWritable(CommandKind kind) {
        SiteFencedSubmitter.requireWritable(kind, site);
    }

    @Override
    public long authRevision() {
        return 0;
    }

    @Override
    public SiteRecord site() {
        return site;
    }

    @Override
    public ClusterFeatureLevel level() {
        return level;
    }

    public MemberHeaps heaps() {
        return heaps;
    }

    public CompletableFuture<Void> raiseAlarm(long deadlineNanos) {
        alarms = List.of(AlarmMember.newBuilder()
                .setMemberID(MEMBER_ID)
                .setAlarm(AlarmType.NOSPACE)
                .build());
        return CompletableFuture.completedFuture(null);
    }

    public CompletableFuture<BackupPieces> openBackup(boolean forEtcdsClient) {
        BackupPieces taken = backup;
        return taken == null
                ? CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS))
                : CompletableFuture.completedFuture(taken);
    }

    public CompletableFuture<Void> moveLeader(long memberId, long deadlineNanos) {
        leader = memberId;
        return CompletableFuture.completedFuture(null);
    }

    public void setLogLevel(String level) {
        if (!level.equals("debug")) {
            throw new IllegalArgumentException("no level \"" + level + "\"");
        }
        steps.add(level);
    }

    @Override
    public CompletableFuture<Void> compactedOnDisk(long revision) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> accept(Command.Builder command, ClientId client, long deadlineNanos) {
        return propose(command, client, deadlineNanos, 0).thenApply(result -> null);
    }

    @Override
    public CompletableFuture<List<Long>> appliedEverywhere(ClientId client, long responseBytes, long deadlineNanos) {
        return CompletableFuture.completedFuture(missing);
    }

    @Override
    public synchronized CompletableFuture<CommandResult> propose(
            Command.Builder command, ClientId client, long deadlineNanos, long maxExtensionNanos) {
        lastMaxExtensionNanos = maxExtensionNanos;
        lastDeadlineNanos = deadlineNanos;
        proposed.add(command.build());
        CompletableFuture<CommandResult> future = new CompletableFuture<>();
        if (silent) {
            unanswered.add(future);
        } else if (bug != null) {
            future.completeExceptionally(bug);
        } else if (writeFailure != null) {
            future.completeExceptionally(new KvException.Unknown(writeFailure));
        } else if (deletionsAreLarge && command.hasDeleteRange() && !command.hasDeletionBounds()) {
            future.complete(new CommandResult(1, revision, term, null, KvError.COMMAND_CHANGES_TOO_MUCH, () -> {}));
        } else if (rejection != null) {
            future.complete(new CommandResult(1, revision, term, null, rejection, () -> {}));
        } else {
            future.complete(apply(command.build()));
        }
        return future;
    }

    /** A put that watchers are told of, and find in the history; others they do not hear of. */
    public void putWatched(ByteString key, ByteString value) {
        KeyChange change;
        synchronized (this) {
            PutRequest put = PutRequest.newBuilder().setKey(key).setValue(value).build();
            apply(Command.newBuilder().setPut(put).build());
            change = new KeyChange(revision, key, keys.get(key), null);
            history.add(change);
        }
        watches.onChanges(new AppliedChanges(change.revision() - 1, change.revision(), List.of(change)));
    }

    private CommandResult apply(Command command) {
        NavigableMap<ByteString, KeyValue> next = new TreeMap<>(keys);
        long before = revision;
        Message response = switch (command.getCommandCase()) {
            case PUT -> put(next, command.getPut());
            case DELETE_RANGE -> delete(next, command.getDeleteRange());
            case TXN -> txn(next, command.getTxn());
            case COMPACTION -> {
                compactRevision = command.getCompaction().getRevision();
                yield CompactionResponse.getDefaultInstance();
            }
            default -> throw new IllegalArgumentException("no such command: " + command.getCommandCase());
        };
        if (!next.equals(keys)) {
            revision = before + 1;
        }
        keys = next;
        return new CommandResult(1, revision, term, response, null, () -> {});
    }

    private PutResponse put(NavigableMap<ByteString, KeyValue> next, PutRequest request) {
        KeyValue old = next.get(request.getKey());
        next.put(
                request.getKey(),
                KeyValue.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setCreateRevision(old == null ? revision + 1 : old.getCreateRevision())
                        .setModRevision(revision + 1)
                        .setVersion(old == null ? 1 : old.getVersion() + 1)
                        .build());
        PutResponse.Builder response = PutResponse.newBuilder();
        return request.getPrevKv() && old != null ? response.setPrevKv(old).build() : response.build();
    }

    private static DeleteRangeResponse delete(NavigableMap<ByteString, KeyValue> next, DeleteRangeRequest request) {
        NavigableMap<ByteString, KeyValue> hit = in(next, request.getKey(), request.getRangeEnd());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(hit.size());
        if (request.getPrevKv()) {
            response.addAllPrevKvs(hit.values());
        }
        hit.clear();
        return response.build();
    }

    private TxnResponse txn(NavigableMap<ByteString, KeyValue> next, TxnRequest request) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(true);
        for (RequestOp op : request.getSuccessList()) {
            response.addResponses(
                    switch (op.getRequestCase()) {
                        case REQUEST_PUT -> ResponseOp.newBuilder().setResponsePut(put(next, op.getRequestPut()));
                        case REQUEST_DELETE_RANGE ->
                            ResponseOp.newBuilder().setResponseDeleteRange(delete(next, op.getRequestDeleteRange()));
                        default -> ResponseOp.newBuilder();
                    });
        }
        return response.build();
    }

    private static NavigableMap<ByteString, KeyValue> in(
            NavigableMap<ByteString, KeyValue> keys, ByteString from, ByteString end) {
        if (end.isEmpty()) {
            return keys.subMap(from, true, from, true);
        }
        return end.equals(ByteString.copyFrom(new byte[1]))
                ? keys.tailMap(from, true)
                : keys.subMap(from, true, end, false);
    }

    @Override
    public CompletableFuture<Void> await(long deadlineNanos) {
        return sourceFailure == null
                ? awaitCluster(deadlineNanos)
                : CompletableFuture.failedFuture(new KvException.Failed(sourceFailure));
    }

    @Override
    public synchronized CompletableFuture<Void> awaitCluster(long deadlineNanos) {
        gates.incrementAndGet();
        lastDeadlineNanos = deadlineNanos;
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (silent) {
            unanswered.add(future);
        } else if (gateFailure != null) {
            future.completeExceptionally(new KvException.Failed(gateFailure));
        } else {
            future.complete(null);
        }
        return future;
    }

    @Override
    public synchronized CompletableFuture<Void> awaitRevision(long wanted, long deadlineNanos) {
        return wanted <= revision
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new KvException.Rejected(KvError.FUTURE_REVISION));
    }

    @Override
    public Proof newest() {
        steps.add("proof");
        return () -> {
            steps.add("now");
            return ageMillis;
        };
    }

    @Override
    public void asked() {}

    @Override
    public ReadView acquire() {
        try {
            viewsOpen.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        steps.add("view");
        viewsHeld.incrementAndGet();
        synchronized (this) {
            return new View(keys, revision, compactRevision);
        }
    }

    private final class View implements ReadView {
        private final NavigableMap<ByteString, KeyValue> keys;
        private final long revision;
        private final long compactRevision;

        View(NavigableMap<ByteString, KeyValue> keys, long revision, long compactRevision) {
            this.keys = keys;
            this.revision = revision;
            this.compactRevision = compactRevision;
        }

        @Override
        public RevisionAtResponse.Builder revisionAt(RevisionAtRequest request, Runnable mayContinue) {
            throw new UnsupportedOperationException("the fake has no stamps");
        }

        @Override
        public long newestStampMillis() {
            return 0;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long compactRevision() {
            return compactRevision;
        }

        @Override
        public ChangeChunk changes(long from, ChangeChunk.Limit limit, ChangeFilter filter) {
            return new ChangeChunk(
                    Math.max(from - 1, revision),
                    history.stream()
                            .filter(change -> change.revision() >= from && change.revision() <= revision)
                            .toList());
        }

        @Override
        public long appliedIndex() {
            return revision + 10;
        }

        @Override
        public long begunIndex() {
            return appliedIndex();
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean tryAcquire() {
            viewsHeld.incrementAndGet();
            return true;
        }

        @Override
        public void close() {
            viewsHeld.decrementAndGet();
        }

        @Override
        public RangeResult range(RangeRequest request) {
            if (request.getRevision() > revision) {
                throw new KvException.Rejected(KvError.FUTURE_REVISION);
            }
            List<ByteString> hits = in(keys, request.getKey(), request.getRangeEnd()).values().stream()
                    .map(KeyValue::toByteString)
                    .toList();
            int limit = request.getLimit() == 0 ? hits.size() : (int) Math.min(hits.size(), request.getLimit());
            return new RangeResult(revision, hits.subList(0, limit), hits.size(), limit < hits.size());
        }

        @Override
        public RangeResult rangeChunk(RangeRequest request, long maxBytes) {
            return range(request);
        }

        @Override
        public RangeResult rangeInto(RangeRequest request, PairBuffer pairs, long maxBytes) {
            return range(request);
        }

        @Override
        public RangeResult rangeWithin(RangeRequest request, long maxBytes) {
            return range(request);
        }

        @Override
        public SpilledResponse write(RangeRequest request, ResponseHeader header, ResponseSpillFile file) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SpilledResponse write(TxnRequest request, ResponseHeader header, ResponseSpillFile file) {
            throw new UnsupportedOperationException();
        }

        @Override
        public TxnResponse readTxnWithin(TxnRequest request, long maxBytes) {
            return readTxn(request);
        }

        @Override
        public Set<Long> goneMembers() {
            return Set.of();
        }

        @Override
        public @Nullable RangeResult rangeIfShort(RangeRequest request) {
            return rangesAreShort ? range(request) : null;
        }

        @Override
        public TxnResponse readTxn(TxnRequest request) {
            TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(true);
            for (RequestOp op : request.getSuccessList()) {
                response.addResponsesBuilder()
                        .setResponseRange(range(op.getRequestRange()).toResponse());
            }
            return response.build();
        }

        @Override
        public <T extends @Nullable Object> T leases(Function<LeaseReader, T> reading) {
            throw new UnsupportedOperationException();
        }

        @Override
        public HashResult hashKv(long atRevision, Runnable nowAndThen) {
            return new HashResult(0xF000_0001, compactRevision, atRevision == 0 ? revision : atRevision);
        }

        @Override
        public List<AlarmMember> alarms() {
            return alarms;
        }

        @Override
        public SiteRecord site() {
            return site;
        }

        @Override
        public Permissions permissions() {
            return permissions;
        }

        @Override
        public List<MemberRecord> members() {
            return List.of(MemberRecord.newBuilder()
                    .setMemberId(MEMBER_ID)
                    .setName("one")
                    .addPeerUrls("http://127.0.0.1:2380")
                    .addClientUrls("http://127.0.0.1:2379")
                    .build());
        }
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean hearsLeader() {
        return leader != 0 || hearsLeaderWhileStalled;
    }

    @Override
    public long leaderId() {
        return leader;
    }

    @Override
    public long raftIndex() {
        return 12;
    }

    @Override
    public long committedIndex() {
        return 12;
    }

    @Override
    public long appliedIndex() {
        return 11;
    }

    @Override
    public List<String> slowMembers() {
        return List.of();
    }

    @Override
    public String stall() {
        return stall;
    }

    @Override
    public boolean isLearner() {
        return learner;
    }

    @Override
    public long leaderChanges() {
        return 2;
    }

    @Override
    public long dbSizeBytes() {
        return 20480;
    }

    @Override
    public long dbSizeInUseBytes() {
        return 16384;
    }

    @Override
    public List<AlarmMember> alarms() {
        return alarms;
    }

    @Override
    public List<AlarmMember> raisedAlarms() {
        return alarms;
    }

    @Override
    public boolean isCatchingUp() {
        return false;
    }

    @Override
    public EtcdApiVersion etcdVersion() {
        return EtcdApiVersion.DEFAULT;
    }

    @Override
    public long executedBatches() {
        return 0;
    }

    @Override
    public void close() {
        watches.close();
        authentication.passwords().close();
    }
}
