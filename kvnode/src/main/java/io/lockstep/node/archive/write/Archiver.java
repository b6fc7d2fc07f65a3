package io.lockstep.node.archive.write;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RetentionClock;
import io.lockstep.node.archive.RetentionRound;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that writes the archive while this member leads. It is never interrupted, because it reads the log. */
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private static final long MAX_PAUSE_MILLIS = 250;

    /** How long a store may fail before the base in progress is given up, and how often the log repeats the failure. */
    private static final long LASTING_FAILURE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a leader that stops waits for its last segment. */
    private static final long CLOSING_MILLIS = 3_000;

    private final ArchiveSettings settings;
    private final EncryptingStore archiveStore;
    private final ArchiveSource source;
    private final Thread thread = DaemonThreads.newThread(this::work, "lockstep-archive");
    private final Semaphore closing = new Semaphore(0);
    private final long startedMillis;

    /** Written by this thread. The closing thread reads it when it stops waiting. */
    private volatile @Nullable LeaderRunWriter writer;

    private final Deque<ObjectName> expired = new ArrayDeque<>();
    private @Nullable RetentionRound expiry;
    private boolean isExpiryOwed;

    /** The retention clock of a run that has ended in a gap. It is kept until the next chain begins. */
    private @Nullable RetentionClock beforeGap;

    private long reportedNanos;

    // This thread writes the following fields, and the threads that serve metrics and status calls read them.
    private volatile long restorableMillis;
    private volatile int undeleted;
    private volatile String problem = "";
    private final AtomicLong failures = new AtomicLong();

    /** Set by the closing thread. From then on, this one stores only what is left. */
    private volatile boolean isClosing;

    /** Set by the closing thread once it no longer waits. The state and the log are closed next. */
    private volatile boolean isAbandoned;

    private Archiver(ArchiveSettings settings, EncryptingStore archiveStore, ArchiveSource source) {
        this.settings = settings;
        this.archiveStore = archiveStore;
        this.source = source;
        this.startedMillis = source.clock().wallMillis();
    }

    /** Starts the thread, which closes the store when it ends. */
    public static Archiver start(ArchiveSettings settings, EncryptingStore archiveStore, ArchiveSource source) {
        Archiver archiver = new Archiver(settings, archiveStore, source);
        archiver.thread.start();
        source.clock().onAdvance(archiver::catchUp);
        return archiver;
    }

    /** Returns the newest time to which this member has made the archive restorable; 0 if it never has. */
    public long restorableMillis() {
        return restorableMillis;
    }

    /** Returns the age of {@link #restorableMillis}, or the time since the start if there is none. */
    public long lagMillis() {
        return Math.max(0, source.clock().wallMillis() - (restorableMillis == 0 ? startedMillis : restorableMillis));
    }

    /** Returns why this member, as the leader, can't keep the archive current; otherwise it is empty. */
    public String problem() {
        LeaderRunWriter current = writer;
        return problem.isEmpty() && current != null && current.hasLostObjects()
                ? "it has lost objects, and needs the next base to restore the newest changes"
                : problem;
    }

    public long failures() {
        return failures.get();
    }

    /** Returns how many expired objects the last attempt could not delete, up to one page of a listing. */
    public int undeleted() {
        return undeleted;
    }

    private void work() {
        long pauseMillis = Math.min(MAX_PAUSE_MILLIS, settings.interval().toMillis());
        try (archiveStore) {
            long waitMillis = 0;
            while (!Uninterruptibles.tryAcquireUninterruptibly(closing, waitMillis, TimeUnit.MILLISECONDS)) {
                waitMillis = attempt()
                        ? 0
                        : problem.isEmpty()
                                ? pauseMillis
                                : Math.max(pauseMillis, settings.interval().toMillis() / 2);
            }
            endExpiry();
            while (!isAbandoned && attempt()) {
                // Store what is left, so that a cluster that is stopped has all its writes in the archive.
            }
        }
    }

    private void catchUp() {
        while (attempt()) {
            // Store all that is due.
        }
    }

    /** Returns whether more may be due at once. The lock is shared with a test's thread that advances the clock. */
    private synchronized boolean attempt() {
        try {
            return step();
        } catch (IOException | RuntimeException e) {
            if (!isAbandoned) {
                onFailure(ExceptionMessages.of(e));
            }
            return false;
        }
    }

    private void onFailure(String why) {
        failures.incrementAndGet();
        boolean isLasting = !problem.isEmpty() && source.clock().nanoTime() - reportedNanos >= LASTING_FAILURE_NANOS;
        if (problem.isEmpty() || isLasting) {
            LOG.warn("the archive {} can't be written, so it lacks the newest changes: {}", settings.url(), why);
            reportedNanos = source.clock().nanoTime();
        }
        problem = why;
        try {
            if (isLasting && writer != null) {
                writer.dropBase();
            }
        } catch (IOException e) {
            LOG.warn("the checkpoint for the archive can't be deleted: {}", ExceptionMessages.of(e));
        }
    }

    private boolean step() throws IOException {
        long term = source.leadingTerm();
        if (writer != null && isClosing) {
            writer.finish();
        }
        if (writer != null && term == 0 && !source.knowsLeader()) {
            return awaitSuccessor(writer);
        }
        if (writer != null && writer.isBroken()) {
            LOG.warn(
                    "the archive has a gap after {}: the log was truncated before its entries were uploaded",
                    TimestampFormat.of(restorableMillis));
            beforeGap = writer.retention();
            endRun();
        } else if (writer != null
                && (writer.term != term || writer.isFull() || writer.run().timeline() != source.timeline())) {
            endRun();
        }
        if (term == 0) {
            problem = "";
            undeleted = 0;
            return false;
        }
        LeaderRunWriter current = writer == null ? beginRun(term) : writer;
        writer = current;
        return current != null && (store(current) || deleteOne());
    }

    /** The other members may have stopped first. This member must then store the last changes before it stops too. */
    private boolean awaitSuccessor(LeaderRunWriter run) throws IOException {
        run.dropBase();
        endExpiry();
        problem = "";
        return isClosing && run.step().isPresent();
    }

    private void endRun() throws IOException {
        LeaderRunWriter ended = writer;
        writer = null;
        endExpiry();
        if (ended != null) {
            ended.close();
        }
    }

    private @Nullable LeaderRunWriter beginRun(long term) throws IOException {
        // The leader's first entry raises the level. A chain that began earlier could hold entries without a time.
        if (source.state().level().inUse() < FeatureLevel.FLOOR) {
            return null;
        }
        OptionalLong confirmed =
                isClosing ? OptionalLong.of(source.clock().wallMillis()) : source.confirmLeadership(term);
        if (confirmed.isEmpty()) {
            return null;
        }
        LeaderRun run = LeaderRun.first(
                source.clusterId(), confirmed.getAsLong(), source.timeline(), new SecureRandom().nextInt());
        SegmentCutter cutter = beforeGap == null
                ? SegmentCutter.open(source, run, archiveStore, settings.retention())
                : SegmentCutter.begin(source, run, beforeGap);
        boolean isResumed = !cutter.run.equals(run);
        beforeGap = null;
        isExpiryOwed = isResumed && !isClosing;
        LOG.info(
                "this member {} the archive {}, in {}",
                isResumed ? "continues" : "begins a new chain of",
                settings.url(),
                cutter.run.folder());
        LeaderRunWriter begun = new LeaderRunWriter(term, source, archiveStore, cutter, settings.interval());
        if (isResumed) {
            begun.continueChain();
        }
        if (isClosing) {
            begun.finish();
        }
        return begun;
    }

    private boolean store(LeaderRunWriter run) throws IOException {
        Optional<ObjectName> stored = run.step();
        boolean isBase = stored.isPresent() && stored.get().kind() == ObjectName.Kind.BASE;
        if (isBase || (stored.isPresent() && !problem.isEmpty())) {
            isExpiryOwed |= isBase;
            run.check();
            if (!problem.isEmpty()) {
                LOG.info("the archive can be written again");
                problem = "";
            }
        } else if (stored.isPresent() && !isClosing) {
            run.checkIfDue();
        }
        if (run.hasLostObjects()) {
            restorableMillis = 0;
        } else if (run.hasBase()) {
            restorableMillis = run.restorableMillis();
            if (isExpiryOwed && stored.isPresent()) {
                endExpiry();
                expiry = run.expiry();
                undeleted = 0;
            }
        }
        return stored.isPresent();
    }

    /** If the store refuses a deletion, it is retried after the next base. A refusal must not stop the uploads. */
    private boolean deleteOne() {
        ObjectName next = expired.peek();
        try {
            if (next != null) {
                archiveStore.delete(next.toString());
                expired.remove();
            } else if (expiry != null && !expiry.isDone()) {
                expired.addAll(expiry.step());
            } else {
                expiry = null;
            }
        } catch (IOException e) {
            LOG.warn(
                    "expired objects can't be deleted from the archive {}: {}",
                    settings.url(),
                    ExceptionMessages.of(e));
            undeleted = expired.size();
            endExpiry();
        }
        return expiry != null;
    }

    private void endExpiry() {
        expired.clear();
        expiry = null;
        isExpiryOwed = false;
    }

    @Override
    public void close() throws IOException {
        isClosing = true;
        closing.release();
        Uninterruptibles.joinUninterruptibly(thread, CLOSING_MILLIS, TimeUnit.MILLISECONDS);
        isAbandoned = true;
        LeaderRunWriter last = writer;
        if (last == null ? source.leadingTerm() != 0 : !last.isComplete()) {
            warnOfLastChanges(
                    last != null && !last.hasBase()
                            ? "it has no base for them yet"
                            : "their upload did not finish in time");
        }
        if (last != null) {
            last.abandon();
        }
    }

    /** {@code kv down} looks for these words. */
    private void warnOfLastChanges(String otherwise) {
        LOG.warn(
                "the archive may lack the last changes, so keep the members' disks until a leader has written {} again: {}",
                settings.url(),
                problem.isEmpty() ? otherwise : problem);
    }
}
