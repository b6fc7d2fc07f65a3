package io.lockstep.node.site.follow;

import io.lockstep.api.CompactionRequest;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.site.follow.WatchToCommandPipeline.End;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SourceLink;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the source's changes while this node is the leader of a standby. It follows change by change
 * ({@link WatchReplication}), or copies the keys ({@link FullResyncThread}) if that is not possible. After any failure it restarts from
 * this site's newest revision, so no position has to be stored.
 *
 * <p>The thread {@code lockstep-site} drives this class, and runs only while the record names a source. A copy has its
 * own thread.
 */
public final class SourceFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceFollower.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_SECONDS = 10;
    /**
     * How many times in a row this site copies an etcd's keys instead of watching a long history. The second copy has
     * less to fetch, so fewer changes pile up while it runs. A third would gain little.
     */
    private static final int MAX_COPIES_IN_ROW = 2;

    private static final long COMPACTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The source counts as disconnected after this long without a response. Responses are frequent, because each member
     * calls the source every second to bound its own staleness.
     */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RemoteSiteClients site;
    private final LocalStandbyNode here;
    private final WatchSilenceBackoff silence = new WatchSilenceBackoff();
    private final MaintenanceClock clock;
    /**
     * The pool's queue needs no limit. At most one tick, one check and one watch response are queued, plus the outcomes
     * of the commands in flight.
     */
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> DaemonThreads.newThread(task, "lockstep-site"),
            new ThreadPoolExecutor.DiscardPolicy());

    private final Executor thread =
            task -> pool.execute(DaemonThreads.loggingFailure(LOG, "following another site has failed", task));

    /** Whether a tick is queued. Set by the clock thread, cleared by {@code lockstep-site}. */
    private final AtomicBoolean ticking = new AtomicBoolean();

    /** Only the clock thread uses this field. */
    private long tickedNanos = System.nanoTime();

    private @Nullable ReplicationContext context;
    /** Written by {@code lockstep-site}, read by any thread. */
    private volatile @Nullable ReplicationAttempt attempt;

    /** The watch that the last copy started, until a {@link WatchReplication} takes it over. */
    private @Nullable ResyncWatchBuffer resyncBuffer;

    private boolean copyNext;
    /** The number of copies completed since this site last made progress change by change. */
    private int copiesInRow;

    private long pauseNanos = MIN_PAUSE_NANOS;
    private long pausedUntilNanos = System.nanoTime();
    private long compactedNanos;

    /** Why replication is stalled; empty if it is not. Written by {@code lockstep-site}, read by any thread. */
    private volatile String problem = "";

    /** The number of completed copies. Written by {@code lockstep-site}, read by any thread. */
    private final AtomicLong copies = new AtomicLong();

    public SourceFollower(RemoteSiteClients site, LocalStandbyNode here, MaintenanceClock clock) {
        this.site = site;
        this.here = here;
        this.clock = clock;
        this.compactedNanos = clock.nanoTime() - COMPACTION_NANOS;
        pool.allowCoreThreadTimeOut(true);
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        boolean needed = attempt != null || site.client().isPresent();
        if (needed && nowNanos - tickedNanos >= TICK_NANOS && ticking.compareAndSet(false, true)) {
            tickedNanos = nowNanos;
            thread.execute(() -> {
                ticking.set(false);
                tick(nowNanos);
            });
        }
    }

    private void tick(long nowNanos) {
        ReplicationContext known = context;
        ReplicationAttempt current = attempt;
        SiteRecord record = site.record();
        boolean follows = here.leads() && record.getRole() == Role.FOLLOWS;
        if (current != null && known != null) {
            if (!follows || !known.isCurrent(record)) {
                current.stop();
                attempt = current.isOver() ? null : current;
                return;
            }
            current.onTick(nowNanos);
            if (current.isOver()) {
                attempt = null;
                end(current, known, nowNanos);
            } else if (current instanceof WatchReplication replication) {
                follow(replication, known);
            }
        } else if (!follows) {
            clearStall();
            keep(null);
        } else if (nowNanos - pausedUntilNanos >= 0) {
            site.client().ifPresent(source -> begin(source, record));
        }
    }

    private void follow(WatchReplication replication, ReplicationContext known) {
        if (replication.isConnected()) {
            clearStall();
        }
        // A restored source keeps its history, so the watch shows nothing of its jump until the next write.
        SourceClient.Heard heard = known.source().heard();
        long next = here.revision() + 1;
        if (heard != null && wasSkipped(next, heard.head().revision(), known.record())) {
            replication.stop();
            copyAfterJump(next);
        }
        if (clock.nanoTime() - compactedNanos >= COMPACTION_NANOS) {
            compactedNanos = clock.nanoTime();
            compactLike(known);
        }
    }

    private void begin(SourceClient source, SiteRecord record) {
        ReplicationContext fresh = new ReplicationContext(here, source, record, new LeaseTtlCache(source), silence);
        boolean isSame = context != null && context.isCurrent(record);
        copyNext &= isSame;
        problem = context != null && context.differsAtMostInProtection(record) ? problem : "";
        context = fresh;
        if (copyNext || record.getCopyFirst() || record.getCopiedRevision() != 0) {
            keep(null);
            attempt = new FullResyncThread(fresh);
        } else {
            attempt = new WatchReplication(fresh, thread, resyncBuffer, copiesInRow < MAX_COPIES_IN_ROW);
            resyncBuffer = null;
        }
    }

    private void keep(@Nullable ResyncWatchBuffer next) {
        if (resyncBuffer != null) {
            resyncBuffer.close();
        }
        resyncBuffer = next;
    }

    private void end(ReplicationAttempt ended, ReplicationContext known, long nowNanos) {
        ended.stop();
        if (ended instanceof FullResyncThread resyncThread) {
            copyNext = resyncThread.failure() != null;
            if (resyncThread.failure() == null) {
                keep(resyncThread.watch());
                copiesInRow++;
                copies.incrementAndGet();
                clearStall();
            }
            pause(resyncThread.failure(), resyncThread.failure() == null, nowNanos);
        } else if (ended instanceof WatchReplication replication) {
            copiesInRow = replication.hasMoved() ? 0 : copiesInRow;
            boolean onlyWaits = replication.end().equals(Optional.of(new End.RecheckSource()));
            pause(replication.failure(), replication.hasMoved() || onlyWaits, nowNanos);
            replication.end().ifPresent(why -> end(why, known));
        }
    }

    private void end(End why, ReplicationContext known) {
        if (why instanceof End.TooMany many) {
            LOG.info("this site is {} revisions behind, so it copies the source's keys", many.revisions());
            copyNext = true;
        } else if (why instanceof End.TooFarBehind behind) {
            LOG.info(
                    "the source's changes before revision {} are compacted or too large, so this site copies its keys",
                    behind.compactRevision());
            clearStall();
            copyNext = true;
        } else if (why instanceof End.TooLarge large) {
            LOG.info(
                    "revision {} is too large for one command, so this site copies the source's keys",
                    large.revision());
            copyNext = true;
        } else if (why instanceof End.OutOfOrder gap && wasSkipped(gap.expected(), gap.found(), known.record())) {
            copyAfterJump(gap.expected());
        } else if (why instanceof End.OutOfOrder gap) {
            // A gap in the revisions can also mean that the source compacted its history while the watch was reading
            // it.
            CompactRevisionProbe.of(known.source(), gap.expected() - 1)
                    .thenAcceptAsync(
                            compacted -> {
                                if (compacted >= gap.expected()) {
                                    copyNext = true;
                                } else {
                                    reportStall("the source has sent revision " + gap.found() + " instead of "
                                            + gap.expected()
                                            + ": its watch loses changes; update it, or follow it again with"
                                            + " --force to copy its keys");
                                }
                            },
                            thread);
        } else if (why instanceof End.RecheckSource) {
            clearStall();
        } else if (why instanceof End.Interrupted interrupted) {
            reportStall(interrupted.reason());
        }
    }

    private void copyAfterJump(long skipped) {
        LOG.info("the source has skipped revision {}, so this site copies its keys", skipped);
        copyNext = true;
    }

    /** Whether the source has skipped this revision on its way to the one that it has reached. */
    private static boolean wasSkipped(long revision, long reached, SiteRecord record) {
        return record.getTimelinesList().stream()
                .filter(timeline -> timeline.getFirstRevision() - 1 <= reached)
                .anyMatch(
                        timeline -> timeline.getParentRevision() < revision && revision < timeline.getFirstRevision());
    }

    /** Checks the source's history again, and records its new timelines and epoch. Any thread may call. */
    public CompletableFuture<?> verify(SourceClient source) {
        return CompletableFuture.supplyAsync(() -> here.verify(source), pool)
                .thenCompose(Function.identity())
                .handle((head, refused) -> null);
    }

    /** Ends the current watch, so that no change is accepted until the source is verified again. Any thread may call. */
    public void interrupt(String why) {
        thread.execute(() -> {
            if (attempt instanceof WatchReplication replication) {
                replication.interrupt(why);
            }
        });
    }

    private void pause(@Nullable FollowException failure, boolean hasMoved, long nowNanos) {
        if (failure != null && failure.isRecheck()) {
            clearStall();
        } else if (failure != null) {
            reportStall(FollowException.describe(failure));
        }
        pauseNanos = hasMoved ? MIN_PAUSE_NANOS : Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        pausedUntilNanos = nowNanos + pauseNanos;
    }

    private void clearStall() {
        problem = "";
    }

    /** Records why replication is stalled, and logs the reason if it has changed. */
    private void reportStall(String why) {
        if (!why.equals(problem)) {
            LOG.warn("the other site can't be followed: {}", why);
        }
        problem = why;
    }

    /** Compacts up to the source's compact revision, so that both sites keep the same history. */
    private void compactLike(ReplicationContext known) {
        long before = here.compactRevision();
        CompactRevisionProbe.of(known.source(), before).thenAccept(revision -> {
            if (revision > before && revision <= here.revision()) {
                known.propose(Command.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
            }
        });
    }

    /** Returns this member's view of the link to the source. Any thread may call it. */
    public SourceLink status() {
        SourceLink.Builder status = SourceLink.newBuilder()
                .setFollows(attempt != null)
                .setProblem(site.record().getRole() == Role.FOLLOWS ? problem : "")
                .setCopies(copies.get())
                .setReceivedBytes(site.receivedBytes());
        site.client().map(SourceClient::heard).ifPresent(heard -> {
            long silentNanos = System.nanoTime() - heard.nanos();
            status.setNewestRevision(heard.head().revision())
                    .setEtcd(heard.head().etcd())
                    .setHeardMillisAgo(TimeUnit.NANOSECONDS.toMillis(silentNanos))
                    .setConnected(silentNanos < SILENCE_NANOS);
        });
        return status.build();
    }

    @Override
    public void close() {
        pool.shutdownNow();
        ReplicationAttempt last = attempt;
        if (last != null) {
            last.stop();
        }
        if (last instanceof FullResyncThread resyncThread) {
            resyncThread.join();
        }
    }
}
