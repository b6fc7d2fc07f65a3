package io.lockstep.node.archive.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.archive.ChainTipFinder;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RetentionClock;
import io.lockstep.node.archive.StoreObjectLister;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.archive.store.UnreadableObjectException;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.site.History;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the log into the segments of one run.
 *
 * <p><b>Problem.</b> A new leader does not know who wrote the archive before. It may be its predecessor, but also the
 * cluster from before a restore, a forced start, or a rollback of a disk.
 *
 * <p><b>Rule.</b> A leader continues after a segment only if its own log has that segment's last entry, byte for byte.
 * Otherwise it begins a new chain, which needs a base.
 *
 * <p><b>Why it is safe.</b> Each entry holds its leader's time, so two logs have the same entry at the same index and
 * term only if they have it from the same leader. Raft then guarantees that they are equal up to there (invariant A1).
 */
final class SegmentCutter {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentCutter.class);

    /** How often an unchanged history is repeated, so that retention leaves a copy. */
    private static final int HISTORY_EVERY = 1_000;

    private final ArchiveSource source;
    final LeaderRun run;

    /** The newest segment so far, or a placeholder before the first segment of a chain. */
    private ObjectName newest;

    private LogPosition position;
    private RetentionClock retention;
    private long advancedNanos;

    /** The timelines and term ids that were last written. */
    private @Nullable History history;

    private long historyNumber;

    /** The log position after which a run begins. */
    private record Start(ObjectName segment, LogPosition position, RetentionClock retention) {}

    /** One segment. */
    record Cut(ObjectName name, ByteString content) {}

    private SegmentCutter(ArchiveSource source, LeaderRun run, Start start) {
        this.source = source;
        this.run = run;
        this.newest = start.segment();
        this.position = start.position();
        this.retention = start.retention();
        this.advancedNanos = source.clock().nanoTime();
    }

    /** Continues a chain, if the archive has one of this log, and otherwise begins one. */
    static SegmentCutter open(ArchiveSource source, LeaderRun run, EncryptingStore archiveStore, Duration window)
            throws IOException {
        ChainTipFinder tips = new ChainTipFinder(new StoreObjectLister(archiveStore), run.startedMillis());
        RetentionClock inherited = null;
        for (LeaderRun chain : tips.chains(run.clusterId())) {
            for (ObjectName tip : tips.of(chain)) {
                Optional<LogSegment> segment = read(tip, archiveStore);
                RetentionClock clock =
                        RetentionClock.after(tip, segment.orElse(LogSegment.getDefaultInstance()), window);
                if (segment.isPresent() && isInLog(segment.get().getLast(), source)) {
                    return new SegmentCutter(
                            source,
                            run.continuing(chain),
                            new Start(tip, segment.get().getLast(), clock));
                }
                inherited = inherited == null ? clock : inherited;
            }
        }
        for (LeaderRun chain : archiveStore.hasKey() ? List.<LeaderRun>of() : tips.otherChains(run.clusterId())) {
            for (ObjectName tip : tips.of(chain)) {
                read(tip, archiveStore); // fails if it is encrypted
            }
        }
        return begin(source, run, inherited == null ? RetentionClock.at(run.startedMillis(), window) : inherited);
    }

    private static boolean isInLog(LogPosition last, ArchiveSource source) {
        return source.entry(last.getIndex()).map(ArchiveSource::positionOf).equals(Optional.of(last));
    }

    /** Begins a chain at the newest applied entry. */
    static SegmentCutter begin(ArchiveSource source, LeaderRun run, RetentionClock retention) throws IOException {
        ArchivedEntry entry = source.entry(source.state().appliedIndex())
                .orElseThrow(() -> new IOException("the newest entry of the log can't be read"));
        ObjectName imagined = new ObjectName(run, 0, 0, 0, 0, ObjectName.Kind.SEGMENT);
        return new SegmentCutter(source, run, new Start(imagined, ArchiveSource.positionOf(entry), retention));
    }

    /**
     * @throws IOException if the archive is encrypted and this member has no key, so that it would add unencrypted data
     */
    private static Optional<LogSegment> read(ObjectName segment, EncryptingStore archiveStore) throws IOException {
        try {
            CodedInputStream in = archiveStore.get(segment.toString()).newCodedInput();
            in.enableAliasing(true);
            return Optional.of(LogSegment.parseFrom(in));
        } catch (DamagedObjectException | UnreadableObjectException | InvalidProtocolBufferException e) {
            if (e instanceof UnreadableObjectException whole && whole.isEncrypted() && !archiveStore.hasKey()) {
                throw new IOException(
                        "it is encrypted, and this member has no key: restart it with --archive-key-file FILE,"
                                + " or choose another --archive to do without encryption");
            }
            LOG.warn("the archive can't be continued after {}: {}", segment, ExceptionMessages.of(e));
            return Optional.empty();
        }
    }

    ObjectName newest() {
        return newest;
    }

    RetentionClock retention() {
        return retention;
    }

    long lastIndex() {
        return position.getIndex();
    }

    /** Makes the next segment hold the whole history, so that it can be read from a new base on. */
    void repeatHistory() {
        history = null;
    }

    boolean hasNewEntries() {
        return source.state().appliedIndex() > position.getIndex();
    }

    long waitingBytes() {
        return source.bytesAfter(position.getIndex());
    }

    /**
     * Returns the next segment; empty if the log no longer has its first entry.
     *
     * @param confirmedMillis the result of {@link ArchiveSource#confirmLeadership}, just now
     */
    Optional<Cut> next(long confirmedMillis, int maxBytes) {
        long applied;
        long revision;
        try (ReadView view = source.state().acquireView()) {
            applied = view.appliedIndex();
            revision = view.revision();
        }
        List<ArchivedEntry> entries = entriesUpTo(applied, maxBytes);
        if (entries.isEmpty() && applied > position.getIndex()) {
            return Optional.empty();
        }
        LogSegment.Builder segment = LogSegment.newBuilder()
                .setProductVersion(Version.TEXT)
                .addAllTimelines(source.timelines())
                .setAfter(position)
                .addAllEntries(entries);
        addRetentionTime(segment);
        addHistory(segment, revision);
        long millis = confirmedMillis;
        if (!entries.isEmpty()) {
            ArchivedEntry last = entries.get(entries.size() - 1);
            position = ArchiveSource.positionOf(last);
            if (last.getIndex() < applied) { // the entries that are left may have the same time as the last one
                millis = Math.min(millis, ArchiveSource.millisOf(last) - 1);
                revision = newest.revision();
            }
        }
        newest = new ObjectName(
                run, newest.number() + 1, millis, revision, newest.run().id(), ObjectName.Kind.SEGMENT);
        return Optional.of(new Cut(newest, segment.setLast(position).build().toByteString()));
    }

    private void addRetentionTime(LogSegment.Builder segment) {
        long nowNanos = source.clock().nanoTime();
        retention = retention.advanced(
                TimeUnit.NANOSECONDS.toMillis(nowNanos - advancedNanos),
                source.clock().wallMillis());
        advancedNanos = nowNanos;
        segment.setRetentionTime(retention.time());
    }

    private void addHistory(LogSegment.Builder segment, long revision) {
        History now = SiteHistoryRelation.history(source.state().site(), 0);
        if (!now.equals(history) || newest.number() - historyNumber >= HISTORY_EVERY) {
            history = now;
            historyNumber = newest.number() + 1;
            segment.setHistory(now);
        }
        segment.setHistoryNumber(historyNumber).getHistoryBuilder().setRevision(revision);
    }

    private List<ArchivedEntry> entriesUpTo(long lastIndex, int maxBytes) {
        List<ArchivedEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = position.getIndex() + 1; index <= lastIndex && bytes < maxBytes; index++) {
            Optional<ArchivedEntry> entry = source.entry(index);
            if (entry.isEmpty()) {
                break;
            }
            if (!entry.get().getData().isEmpty()) {
                entries.add(entry.get());
                bytes += entry.get().getSerializedSize();
            }
        }
        return entries;
    }
}
