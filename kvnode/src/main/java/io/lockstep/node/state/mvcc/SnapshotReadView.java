package io.lockstep.node.state.mvcc;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.ChangeHistory.ChangeFilter;
import io.lockstep.node.state.share.ShareReader;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.node.state.storage.ScanTooSlowException;
import io.lockstep.node.state.storage.Snapshot;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view on a snapshot of the database. It has two reference counts: the holders, who may use the view, and the running
 * calls, which need the snapshot to stay open. A view that is ended by force ("cut off") closes its snapshot when the
 * last call returns, even if it still has holders.
 */
public final class SnapshotReadView implements ReadView {
    /** The most keys that a short read may count. Beyond that, handing the read to another thread is cheaper. */
    private static final int MAX_SHORT_KEYS = 4096;

    private final Snapshot snapshot;
    private final RevisionBounds revisions;
    private final StatePosition position;
    private final ClusterMetadata cluster;
    private final Permissions permissions;
    private final RangeCountIndex counts;
    private final ClockRegressionIndex regressionIndex;
    private final RangeExecutor ranges;
    private final RangeExecutor shortRanges;
    /** The number of holders: the publisher, and readers on any thread. Once it is 0, it stays 0. */
    private final AtomicInteger holders = new AtomicInteger(1);
    /** The calls running on any thread, plus one until the view is released or cut off. At 0 the snapshot closes. */
    private final AtomicInteger users = new AtomicInteger(1);
    /** Set once by the thread that cuts the view off or releases it last; read by every call. */
    private volatile boolean cutOff;

    /** Takes ownership of the snapshot. The caller is the view's first holder. */
    public SnapshotReadView(
            Snapshot snapshot,
            RevisionBounds revisions,
            StatePosition position,
            ClusterMetadata cluster,
            Permissions permissions,
            RangeCountIndex counts,
            ClockRegressionIndex regressionIndex) {
        this.snapshot = snapshot;
        this.revisions = revisions;
        this.position = position;
        this.cluster = cluster;
        this.permissions = permissions;
        this.counts = counts;
        this.regressionIndex = regressionIndex;
        this.ranges = new RangeExecutor(snapshot, revisions, counts.in(snapshot), this::requireNotCutOff);
        RowReader hurried = snapshot.withDeadline();
        this.shortRanges = new RangeExecutor(hurried, revisions, counts.in(hurried), this::requireNotCutOff);
    }

    /** Returns this view on a newer snapshot, which must contain the same state. The caller holds the new view. */
    public SnapshotReadView withSnapshot(Snapshot younger) {
        return new SnapshotReadView(younger, revisions, position, cluster, permissions, counts, regressionIndex);
    }

    @Override
    public long revision() {
        return revisions.current();
    }

    @Override
    public long compactRevision() {
        return revisions.compact();
    }

    @Override
    public long appliedIndex() {
        return position.index();
    }

    @Override
    public long begunIndex() {
        return position.begunIndex();
    }

    @Override
    public long term() {
        return position.term();
    }

    @Override
    public List<MemberRecord> members() {
        return cluster.members();
    }

    @Override
    public Set<Long> goneMembers() {
        return cluster.gone();
    }

    @Override
    public List<AlarmMember> alarms() {
        return cluster.alarms();
    }

    @Override
    public SiteRecord site() {
        return cluster.site();
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public RangeResult range(RangeRequest request) {
        try (ResponseMemoryBudget budget = ResponseMemoryBudget.ofMemory()) {
            return use(() -> ranges.execute(request, budget));
        }
    }

    @Override
    public RangeResult rangeWithCopy(RangeRequest request) {
        try (ResponseMemoryBudget budget = ResponseMemoryBudget.ofMemory()) {
            return use(() -> rangesWithCopy().execute(request, budget));
        }
    }

    @Override
    public RangeResult chunkWithCopy(RangeRequest request, long maxBytes) {
        return use(() -> rangesWithCopy().chunk(request, maxBytes));
    }

    private RangeExecutor rangesWithCopy() {
        return new RangeExecutor(
                snapshot,
                new RevisionBounds(revisions.stored(), revisions.compact()),
                counts.in(snapshot),
                this::requireNotCutOff);
    }

    @Override
    public @Nullable RangeResult rangeWithin(RangeRequest request, long maxBytes) {
        // Bypass the block cache when listing all keys. The result is small, but the rows that are read include the
        // values, which would evict everything else.
        RangeExecutor executor = request.getKeysOnly() && request.getLimit() <= 0 ? longRanges() : ranges;
        return within(maxBytes, budget -> executor.execute(request, budget));
    }

    @Override
    public @Nullable RangeResult rangeInto(RangeRequest request, PairBuffer pairs, long maxBytes) {
        return within(maxBytes, budget -> ranges.copy(request, pairs, budget));
    }

    @Override
    public RangeResult pastPage(RangeRequest request, long maxBytes, long maxVisited) {
        return use(() -> longRanges().pastPage(request, maxBytes, maxVisited));
    }

    @Override
    public RangeResult rangeChunk(RangeRequest request, long maxBytes) {
        return use(() -> longRanges().chunk(request, maxBytes));
    }

    @Override
    public SpilledResponse write(RangeRequest request, ResponseHeader header, ResponseSpillFile file) {
        return written(file, () -> longRanges().write(request, header, file));
    }

    @Override
    public @Nullable RangeResult rangeIfShort(RangeRequest request) {
        if (counts.mostWalked() > MAX_SHORT_KEYS) {
            return null;
        }
        try {
            return use(() -> shortRanges.executeIfShort(request));
        } catch (ScanTooSlowException e) {
            return null;
        }
    }

    @Override
    public TxnResponse readTxn(TxnRequest request) {
        try (ResponseMemoryBudget budget = ResponseMemoryBudget.ofMemory()) {
            return use(() -> ReadOnlyTxn.execute(plan(request), ranges, budget));
        }
    }

    @Override
    public @Nullable TxnResponse readTxnWithin(TxnRequest request, long maxBytes) {
        return within(maxBytes, budget -> ReadOnlyTxn.execute(plan(request), ranges, budget));
    }

    @Override
    public SpilledResponse write(TxnRequest request, ResponseHeader header, ResponseSpillFile file) {
        return written(file, () -> ReadOnlyTxn.write(plan(request), header, longRanges(), file));
    }

    private TxnPlan plan(TxnRequest request) {
        return ReadOnlyTxn.plan(request, snapshot, revisions);
    }

    private <T> @Nullable T within(long maxBytes, Function<ResponseMemoryBudget, T> read) {
        try (ResponseMemoryBudget budget = ResponseMemoryBudget.upTo(maxBytes)) {
            return use(() -> read.apply(budget));
        } catch (KvException.Rejected e) {
            if (e.error() == KvError.ANSWER_TOO_LARGE) {
                return null;
            }
            throw e;
        }
    }

    private RangeExecutor longRanges() {
        return new RangeExecutor(snapshot.uncached(), revisions, counts.in(snapshot), this::requireNotCutOff);
    }

    private SpilledResponse written(ResponseSpillFile file, Supplier<SpilledResponse> write) {
        return use(() -> {
            SpilledResponse response = write.get();
            file.flush();
            return response;
        });
    }

    @Override
    public HashResult hashKv(long requested, Runnable nowAndThen) {
        long revision = revisions.resolve(requested);
        return use(() -> {
            int hash = KvHash.of(new VersionedKeyReader(snapshot.uncached(), revisions), revision, () -> {
                nowAndThen.run();
                if (Thread.currentThread().isInterrupted()) {
                    throw new KvException.Failed(KvError.STOPPED);
                }
            });
            return new HashResult(hash, revisions.compact(), revision);
        });
    }

    @Override
    public <T extends @Nullable Object> T leases(Function<LeaseReader, T> reading) {
        return use(() -> reading.apply(new LeaseReader(snapshot)));
    }

    @Override
    public List<Share> shares() {
        return cluster.shares();
    }

    @Override
    public <T extends @Nullable Object> T shared(Function<ShareReader, T> reading) {
        return use(() -> reading.apply(new ShareReader(snapshot, cluster.shares(), cluster.clusterId())));
    }

    @Override
    public RevisionAtResponse.Builder revisionAt(RevisionAtRequest request, Runnable mayContinue) {
        return use(() -> new RevisionAtTimeSearch(
                        snapshot, revisions, cluster.site().getTimelinesList())
                .find(request, regressionIndex.regressions(snapshot.uncached(), revisions, mayContinue)));
    }

    @Override
    public long newestStampMillis() {
        return regressionIndex.newestMillis();
    }

    @Override
    public long oldestWatchable() {
        long compact = revisions.compact();
        return use(() -> StandbyCopyStaging.lacksChanges(snapshot, compact)) ? compact + 1 : compact;
    }

    @Override
    public List<RevisionBounds.Gap> gaps() {
        return revisions.gaps();
    }

    @Override
    public ChangeChunk changes(long from, ChangeChunk.Limit limit, ChangeFilter filter) {
        return use(() -> new WatchHistoryReader(snapshot, revisions).read(from, limit, filter));
    }

    private <T extends @Nullable Object> T use(Supplier<T> call) {
        if (cutOff || !tryIncrement(users)) {
            throw new KvException.Failed(KvError.VIEW_TOO_OLD);
        }
        try {
            return call.get();
        } finally {
            leave();
        }
    }

    private void requireNotCutOff() {
        if (cutOff) {
            throw new KvException.Failed(KvError.VIEW_TOO_OLD);
        }
    }

    private void leave() {
        if (users.decrementAndGet() == 0) {
            snapshot.close();
        }
    }

    @Override
    public boolean tryAcquire() {
        return tryIncrement(holders);
    }

    @Override
    public void close() {
        int left = holders.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("a view was released more often than it was acquired");
        }
        if (left == 0) {
            dropBaseUse();
        }
    }

    /** Ends the view for all holders. Running calls other than hashes stop soon, and later ones fail with VIEW_TOO_OLD. */
    public void cutOff() {
        dropBaseUse();
    }

    /** Returns whether the view was cut off or released by all holders. */
    public boolean isEnded() {
        return cutOff;
    }

    /** Synchronised, because one thread may cut the view off while another one releases it. */
    private synchronized void dropBaseUse() {
        if (!cutOff) {
            cutOff = true;
            leave();
        }
    }

    private static boolean tryIncrement(AtomicInteger count) {
        int now = count.get();
        while (now > 0) {
            if (count.compareAndSet(now, now + 1)) {
                return true;
            }
            now = count.get();
        }
        return false;
    }
}
