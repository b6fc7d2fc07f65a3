package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.lockstep.node.raft.Activity;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.storage.RaftLogTail;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's log in RocksDB, with guarantees that JRaft does not give.
 *
 * <p><b>Problem.</b> Consensus rests on the log: an entry that a member has acknowledged must be on its disk. JRaft can
 * break that without an error, and RocksDB can't know that the end of its data is missing.
 *
 * <p><b>Rules.</b>
 *
 * <ul>
 *   <li>Each append continues the log without a gap. A rejected task inside JRaft can make it skip an entry on its way
 *       to the disk and continue with the next one (JRaft #1271). Entries would then be committed that this disk does
 *       not hold. Such an append is refused, and the node stops.
 *   <li>After the first failed write nothing more is written.
 *   <li>A start is refused if the log ends before {@link LogMark}.
 *   <li>The head of the log is cut late. JRaft checks the bounds of the log before it reads an entry, and treats a
 *       missing entry as corruption.
 *   <li>The apply thread waits for {@link #awaitDurable}.
 * </ul>
 */
public final class GuardedLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedLogStorage.class);

    private static final long SIZE_SAMPLES = 64;

    /** With large entries, the lag of the cut is bounded by this size instead of their number. */
    private static final long LAG_BYTES = 128L << 20;

    private final RocksDBLogStorage log;
    private final LargeEntries large;
    private final LogMark mark;
    private final LongSupplier newestSnapshot;
    private final long truncationLag;
    private final RaftMetrics metrics;
    private final Consumer<String> onBroken;
    private final LoggedConfigurations configurations;
    private final NewestEntries newest = new NewestEntries();
    private final DurableEnd durable;
    private final Activity writes = new Activity();

    /** Set before JRaft starts. */
    private BooleanSupplier storesApart = () -> false;

    /** Where JRaft last asked to cut the log. Only its log thread uses this. */
    private long askedToKeep;

    /**
     * Makes the log close only once: JRaft closes it, and so does the thread that stops the node, in case JRaft has not
     * started.
     */
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Opens the log before JRaft exists, so that a start can still be refused.
     *
     * @param newestSnapshot the last entry in the newest snapshot on disk, 0 for none: later entries are only in the
     *     log
     * @param truncationLag how many entries to keep before the point up to which JRaft cuts the log
     * @param onBroken receives the reason when the log fails
     * @throws RaftStartException if the log is damaged
     */
    public static GuardedLogStorage open(
            Path directory,
            String groupId,
            RaftOptions options,
            LongSupplier newestSnapshot,
            long truncationLag,
            RaftMetrics metrics,
            Consumer<String> onBroken)
            throws RaftStartException, IOException {
        return new GuardedLogStorage(directory, groupId, options, newestSnapshot, truncationLag, metrics, onBroken);
    }

    private GuardedLogStorage(
            Path directory,
            String groupId,
            RaftOptions options,
            LongSupplier newestSnapshot,
            long truncationLag,
            RaftMetrics metrics,
            Consumer<String> onBroken)
            throws RaftStartException, IOException {
        this.newestSnapshot = newestSnapshot;
        this.truncationLag = truncationLag;
        this.metrics = metrics;
        this.onBroken = onBroken;
        LogStorageSettings.register();
        mark = LogMark.open(directory.resolveSibling("log.mark"));
        removeTornAppend(directory, mark.index());
        large = new LargeEntries(directory);
        log = new RocksDBLogStorage(directory.toString(), options);
        configurations = new LoggedConfigurations(log);
        LogStorageOptions storageOptions = new LogStorageOptions();
        storageOptions.setGroupId(groupId);
        storageOptions.setConfigurationManager(configurations.copies());
        storageOptions.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        if (!log.init(storageOptions)) {
            throw new RaftStartException("the Raft log in " + directory
                    + " can't be opened: it is damaged or in use (the lines above say why). " + StartChecks.RESTORE);
        }
        durable = new DurableEnd(Math.max(log.getLastLogIndex(), log.getFirstLogIndex() - 1), this::getTerm);
    }

    private static void removeTornAppend(Path directory, long marked) throws RaftStartException, IOException {
        RaftLogTail.Outcome tail = RaftLogTail.removeTorn(directory, marked);
        if (tail.damage().isPresent()) {
            throw new RaftStartException(
                    "the Raft log can't be opened: " + tail.damage().get() + ". " + StartChecks.RESTORE);
        }
        if (tail.removedBytes() > 0) {
            LOG.warn(
                    "the last append to the Raft log was interrupted, as by a power cut; it was never acknowledged, so"
                            + " its {} bytes are dropped",
                    tail.removedBytes());
        }
    }

    /** @param allowed whether {@link LargeEntries} may be used now; older releases can't read them */
    public void storeLargeEntriesApart(BooleanSupplier allowed) {
        storesApart = allowed;
    }

    /** The index up to which {@link LogMark} says the log is durable; 0 if there is no valid mark. */
    long markedIndex() {
        return mark.index();
    }

    /** Returns the tracker of the log's disk writes, with which a stalled disk is detected. */
    public Activity writes() {
        return writes;
    }

    /** The index of the last durable entry. Any thread; takes no lock. */
    public long durableIndex() {
        return durable.index();
    }

    /**
     * Apply thread: waits until this entry of this term is durable here; false if that will not happen, because the log
     * failed or closed.
     */
    public boolean awaitDurable(long index, long term) throws InterruptedException {
        return durable.await(index, term);
    }

    /** Whether the log holds no entry. */
    boolean isEmpty() {
        return log.getLastLogIndex() == 0;
    }

    /** See {@link LoggedConfigurations#metaOf}. */
    public Optional<SnapshotMeta> metaOf(long index, @Nullable SnapshotMeta newestOnDisk) {
        return configurations.metaOf(index, newestOnDisk);
    }

    /** Estimates from a sample the total size of the entries from {@code after + 1} to {@code last}. */
    public long estimateBytes(long after, long last) {
        long count = last - after;
        if (count <= 0) {
            return 0;
        }
        long samples = Math.min(count, SIZE_SAMPLES);
        long bytes = 0;
        for (long sample = 1; sample <= samples; sample++) {
            LogEntry entry = log.getEntry(after + count * sample / samples);
            bytes += entry == null ? 0 : LargeEntries.dataBytes(entry);
        }
        return bytes * count / samples;
    }

    // ---- what JRaft calls ----

    @Override
    public boolean init(LogStorageOptions options) {
        configurations.giveTo(options.getConfigurationManager());
        return true;
    }

    @Override
    public long getFirstLogIndex() {
        return log.getFirstLogIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.getLastLogIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry recent = newest.find(index);
        if (recent != null) {
            return recent;
        }
        LogEntry entry = read(index);
        if (entry == null ? index >= log.getFirstLogIndex() && index <= durable.index() : entry.isCorrupted()) {
            fail("entry " + index + " of the log can't be read: the disk or the file is damaged");
            return entry;
        }
        return entry == null ? null : new NewestEntries.IntactEntry(entry);
    }

    private @Nullable LogEntry read(long index) {
        LogEntry stored = log.getEntry(index);
        try {
            return stored == null ? null : large.load(stored);
        } catch (IOException e) {
            LOG.error("the data of entry {} of the log can't be read: {}", index, Reason.of(e));
            return null;
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        LogEntry entry = log.getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (durable.isStopped()) {
            return 0;
        }
        long next = durable.index() + 1;
        for (LogEntry entry : entries) {
            if (entry.getId().getIndex() != next) {
                fail("the log was to be continued with entry " + entry.getId().getIndex() + ", but " + next
                        + " comes next: an entry got lost on its way to the disk");
                return 0;
            }
            next++;
        }
        int count = entries.size();
        if (!must("written", () -> write(entries))) {
            return 0;
        }
        newest.add(entries.get(count - 1));
        durable.append(entries);
        return count;
    }

    private boolean write(List<LogEntry> entries) throws IOException {
        long startNanos = System.nanoTime();
        if (log.appendEntries(storesApart.getAsBoolean() ? large.store(entries) : entries) != entries.size()) {
            return false;
        }
        metrics.logWrite(System.nanoTime() - startNanos, entries.size());
        mark.raise(entries.get(entries.size() - 1).getId().getIndex());
        return true;
    }

    private interface Change {
        boolean make() throws IOException;
    }

    private static boolean made(Change change) {
        try {
            return change.make();
        } catch (IOException e) {
            LOG.error("a file of the Raft log can't be changed: {}", Reason.of(e));
            return false;
        }
    }

    /**
     * Runs a change to the log, and stops the log if it fails. JRaft writes nothing after a failure, so the apply
     * thread must not wait for further entries.
     */
    private boolean must(String what, Change change) {
        boolean done = false;
        try {
            done = writes.step(() -> made(change));
        } finally {
            if (!done) {
                fail("the log can't be " + what + ": is the disk full or broken? The lines above say more");
            }
        }
        return done;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        newest.clear();
        if (firstIndexKept > durable.index() + 1) {
            // A snapshot was installed that ends after the log: nothing of the log is kept.
            boolean done = must("cut", () -> cutBefore(firstIndexKept));
            durable.restartAfter(firstIndexKept - 1);
            return done;
        }
        // JRaft treats its StartingPoint as a snapshot and may ask to cut up to it. Never cut past the real snapshot.
        long kept = Math.min(lagging(firstIndexKept), newestSnapshot.getAsLong() + 1);
        durable.forgetBefore(kept);
        return kept <= log.getFirstLogIndex() || must("cut", () -> cutBefore(kept));
    }

    private long lagging(long firstIndexKept) {
        long before = askedToKeep;
        askedToKeep = firstIndexKept;
        long byCount = firstIndexKept - truncationLag;
        return before > Math.max(0, byCount) && estimateBytes(before, firstIndexKept - 1) >= LAG_BYTES
                ? before
                : byCount;
    }

    private boolean cutBefore(long firstIndexKept) throws IOException {
        return log.truncatePrefix(firstIndexKept) && dropLargeBefore(firstIndexKept);
    }

    private boolean dropLargeBefore(long firstIndexKept) throws IOException {
        large.dropBefore(firstIndexKept);
        return true;
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        newest.clear();
        writes.run(() -> mark.lower(lastIndexKept));
        durable.cutAfter(lastIndexKept);
        return must("cut", () -> log.truncateSuffix(lastIndexKept));
    }

    @Override
    public boolean reset(long nextLogIndex) {
        newest.clear();
        writes.run(() -> mark.lower(0));
        // JRaft leaves an entry at the next index: a placeholder of term 0, or an entry of the old log. After a crash
        // it would count as the last entry, and this member would vote for a candidate that lacks committed entries.
        boolean done = must(
                "restarted",
                () -> log.reset(nextLogIndex)
                        && log.truncateSuffix(nextLogIndex - 1)
                        && dropLargeBefore(Long.MAX_VALUE));
        durable.restartAfter(nextLogIndex - 1);
        return done;
    }

    @Override
    public void shutdown() {
        if (closed.compareAndSet(false, true)) {
            durable.stop();
            log.shutdown();
            mark.close();
            try {
                large.close();
            } catch (IOException e) {
                LOG.warn("a file of the Raft log can't be closed: {}", Reason.of(e));
            }
        }
    }

    private void fail(String what) {
        durable.stop();
        onBroken.accept(what);
    }
}
