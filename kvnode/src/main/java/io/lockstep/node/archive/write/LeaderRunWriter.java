package io.lockstep.node.archive.write;

import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmType;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.NewestBaseBackup;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RetentionClock;
import io.lockstep.node.archive.RetentionRound;
import io.lockstep.node.archive.StoreObjectLister;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.base.admission.MemoryPlan;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the objects of one run, and decides which comes next. It holds one object in memory, and retries until the
 * store has it. The Raft log is the only buffer: if unarchived entries are truncated meanwhile, the run ends (invariant
 * A4).
 *
 * <p>Segments and the pieces of a base alternate, so that neither starves on a slow store.
 */
final class LeaderRunWriter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRunWriter.class);

    /** The size at which an object is closed. The heap holds it three times for a moment. */
    private static final int OBJECT_BYTES = (int) MemoryPlan.ofThisProcess().scaled(8 << 20);

    /**
     * A new base is due early once the segments since the last one exceed both its size and this. Replaying this much
     * takes about a minute.
     */
    private static final long MIN_BYTES_BETWEEN_BASES = 256 << 20;

    private static final long BASE_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long BASE_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** An idle cluster gets a segment after so many intervals, or after a minute, so that its quiet times can be restored. */
    private static final int IDLE_INTERVALS = 6;

    /** A run ends after so many segments, since a file system lists a folder only as a whole, and limits its size. */
    private static final int MAX_SEGMENTS = 100_000;

    /**
     * How many names the full checks may list for each new segment. A day after a base, that allows a check every 15
     * minutes.
     */
    private static final int NAMES_PER_SEGMENT = 100;

    final long term;
    private final long firstNumber;
    private final ArchiveSource source;
    private final EncryptingStore archiveStore;
    private final SegmentCutter cutter;
    private final long intervalNanos;
    private final long idleNanos;

    private @Nullable Upload upload;
    /** Changed under the lock by the archive's thread, and by the thread that closes the node. */
    private volatile @Nullable BaseBackupUpload base;

    private boolean isSegmentOwed = true;
    private boolean isTurnOfBase;
    private boolean hasGap;
    private boolean isFinishing;
    private long segmentNanos;
    private long baseAllowedNanos;

    // The archive's thread writes the next three fields. Status calls and the closing thread read them.
    /** The newest base that leads up to this run. */
    private volatile @Nullable ObjectName newestBase;

    private volatile long storedIndex;
    private volatile boolean hasLostObjects;

    private long checkedNanos;
    private long checkedNumber;
    private long repairAllowedNanos;
    private long baseBytes;
    private long bytesSinceBase;
    private long storedUntilMillis;

    private record Upload(ObjectName name, EncryptingStore.Sealed object) {}

    LeaderRunWriter(
            long term, ArchiveSource source, EncryptingStore archiveStore, SegmentCutter cutter, Duration interval) {
        this.term = term;
        this.firstNumber = cutter.newest().number() + 1;
        this.source = source;
        this.archiveStore = archiveStore;
        this.cutter = cutter;
        this.intervalNanos = interval.toNanos();
        this.idleNanos = Math.min(IDLE_INTERVALS * intervalNanos, TimeUnit.MINUTES.toNanos(1));
        this.storedIndex = cutter.lastIndex();
        this.baseAllowedNanos = source.clock().nanoTime();
        this.repairAllowedNanos = baseAllowedNanos;
        this.checkedNanos = baseAllowedNanos;
    }

    /** Continues from the base and segments that the earlier runs of the chain have written. */
    void continueChain() throws IOException {
        NewestBaseBackup.before(cutter.newest(), firstNumber - MAX_SEGMENTS, new StoreObjectLister(archiveStore))
                .ifPresent(found -> {
                    newestBase = found.name();
                    baseBytes = found.bytes();
                    bytesSinceBase = found.bytesSince();
                    storedUntilMillis = cutter.newest().millis();
                });
    }

    /**
     * Schedules a new base if the store has lost objects that the newest segment needs, as when its disk was replaced.
     */
    void check() throws IOException {
        ObjectName needed = newestBase;
        checkedNanos = source.clock().nanoTime();
        checkedNumber = cutter.newest().number();
        if (needed != null
                && NewestBaseBackup.before(cutter.newest(), needed.number(), new StoreObjectLister(archiveStore))
                        .isEmpty()) {
            LOG.warn("the archive has lost objects of {}, so it needs a new base", run().chain());
            newestBase = null;
            hasLostObjects = true;
            baseAllowedNanos = repairAllowedNanos;
            repairAllowedNanos = checkedNanos + BASE_RETRY_NANOS;
            close();
        }
    }

    /** One call in each idle period notices an emptied store. Only a full check finds a single missing object. */
    void checkIfDue() throws IOException {
        ObjectName needed = newestBase;
        if (needed == null || source.clock().nanoTime() - checkedNanos < idleNanos) {
            return;
        }
        checkedNanos = source.clock().nanoTime();
        long number = cutter.newest().number();
        if ((number - checkedNumber) * NAMES_PER_SEGMENT >= number - needed.number()
                || new StoreObjectLister(archiveStore)
                        .from(needed.run(), needed.number(), 1).stream()
                                .noneMatch(first -> first.name().number() == needed.number())) {
            check();
        }
    }

    /** Whether a new base is needed, because the store has lost objects. */
    boolean hasLostObjects() {
        return hasLostObjects;
    }

    boolean hasBase() {
        return newestBase != null;
    }

    /** Whether the archive can restore all that this member has applied. */
    boolean isComplete() {
        return hasBase() && storedIndex >= source.state().appliedIndex();
    }

    LeaderRun run() {
        return cutter.run;
    }

    /** Returns the newest time that this chain can restore; 0 if there is none. */
    long restorableMillis() {
        return hasBase() ? Math.max(baseMillis(), storedUntilMillis) : 0;
    }

    private long baseMillis() {
        ObjectName newest = newestBase;
        return newest == null ? 0 : newest.millis();
    }

    RetentionClock retention() {
        return cutter.retention();
    }

    /** Begins a round of retention. */
    RetentionRound expiry() {
        return new RetentionRound(
                new StoreObjectLister(archiveStore),
                new RetentionRound.Leader(
                        run(), source.timelines(), source.clock().wallMillis()),
                retention());
    }

    /** Whether another run should continue the chain. */
    boolean isFull() {
        return cutter.newest().number() - firstNumber >= MAX_SEGMENTS && base == null && upload == null && !isFinishing;
    }

    /** Whether the log was truncated before it was archived, and this run has nothing left to upload. */
    boolean isBroken() {
        return hasGap && base == null && upload == null;
    }

    /**
     * From now on, it uploads only the applied entries, and without delay. It asks no majority, since the other members
     * may be stopping too.
     */
    void finish() {
        isFinishing = true;
    }

    /** Stores the next object, and returns its name; empty if none is due. */
    Optional<ObjectName> step() throws IOException {
        Upload next = upload == null ? prepare() : upload;
        upload = next;
        if (next == null) {
            return Optional.empty();
        }
        archiveStore.put(next.object());
        upload = null;
        isTurnOfBase = next.name().kind() == ObjectName.Kind.SEGMENT;
        if (next.name().kind() == ObjectName.Kind.SEGMENT) {
            storedUntilMillis = next.name().millis();
            storedIndex = cutter.lastIndex();
            bytesSinceBase += next.object().bytes().length;
        } else if (next.name().kind() == ObjectName.Kind.BASE) {
            newestBase = next.name();
            hasLostObjects = false;
            baseBytes = Objects.requireNonNull(base).bytes();
            bytesSinceBase = 0;
            isSegmentOwed = true;
            close();
            LOG.info(
                    "the archive has a new base of {} bytes, at revision {}",
                    baseBytes,
                    next.name().revision());
        }
        return Optional.of(next.name());
    }

    private @Nullable Upload prepare() throws IOException {
        boolean wantsBase = isBaseDue();
        boolean wantsSegment = !hasGap && (wantsBase || isSegmentDue());
        if (base != null && base.isReady() && (isTurnOfBase || !wantsSegment)) {
            return piece(base);
        }
        OptionalLong confirmed = !wantsSegment
                ? OptionalLong.empty()
                : isFinishing ? source.appliedMillis() : source.confirmLeadership(term);
        if (confirmed.isEmpty()) {
            return null;
        }
        if (wantsBase) {
            cutter.repeatHistory();
        }
        Optional<SegmentCutter.Cut> cut = cutter.next(confirmed.getAsLong(), OBJECT_BYTES);
        hasGap = cut.isEmpty();
        if (cut.isEmpty()) {
            return null;
        }
        if (wantsBase) {
            beginBase(cut.get().name().number(), confirmed.getAsLong());
        }
        isSegmentOwed = cut.get().name().millis() < confirmed.getAsLong();
        segmentNanos = source.clock().nanoTime();
        return sealed(cut.get().name(), cut.get().content());
    }

    private synchronized void beginBase(long number, long confirmedMillis) {
        if (!isFinishing) {
            base = new BaseBackupUpload(source, run(), number, confirmedMillis);
        }
    }

    private Upload piece(BaseBackupUpload ready) throws IOException {
        try {
            BaseBackupUpload.Piece piece = ready.next(OBJECT_BYTES);
            return sealed(piece.name(), piece.content());
        } catch (IOException e) {
            dropBase();
            baseAllowedNanos = source.clock().nanoTime() + BASE_RETRY_NANOS;
            throw e;
        }
    }

    private Upload sealed(ObjectName name, ByteString content) {
        return new Upload(name, archiveStore.seal(name.toString(), content));
    }

    private boolean isSegmentDue() {
        if (isFinishing) {
            return cutter.hasNewEntries();
        }
        return isSegmentOwed
                || source.clock().nanoTime() - segmentNanos >= (cutter.hasNewEntries() ? intervalNanos : idleNanos)
                || (cutter.hasNewEntries() && cutter.waitingBytes() >= OBJECT_BYTES);
    }

    private boolean isBaseDue() {
        return base == null
                && !isFinishing
                && source.clock().nanoTime() - baseAllowedNanos >= 0
                && (Math.abs(source.clock().wallMillis() - baseMillis()) >= BASE_MILLIS
                        || bytesSinceBase > Math.max(baseBytes, MIN_BYTES_BETWEEN_BASES))
                && source.state().alarms().stream().noneMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    }

    /** Gives up the base in progress, so that a store that fails for long pins no files on this member's disk. */
    void dropBase() throws IOException {
        if (base != null && hasBase()) {
            baseAllowedNanos = source.clock().nanoTime() + BASE_RETRY_NANOS;
        }
        if (upload != null && upload.name().kind() != ObjectName.Kind.SEGMENT) {
            upload = null;
        }
        close();
    }

    /**
     * Any thread may call this. Afterwards the writer does not touch the data directory, however late its store
     * answers.
     */
    synchronized void abandon() throws IOException {
        finish();
        close();
    }

    @Override
    public synchronized void close() throws IOException {
        BaseBackupUpload open = base;
        base = null;
        if (open != null) {
            open.close();
        }
    }
}
