package io.lockstep.node.serve.read;

import io.lockstep.proto.site.SiteRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays reads until this node's state is recent enough for them. Reads wait in groups called <em>rounds</em>, and each
 * round asks once for the commit index. {@link ReadRounds} and {@link SiteAwareReadRounds} contain the logic of the
 * rounds. This class adds the locking and the clock, and sends the queries.
 *
 * <p>Any thread may call this class, and no method blocks. If a read starts a new round, the thread of that read sends
 * the round's queries. Each read is completed on its caller's executor. All reads of a round that have the same
 * executor are completed in one task.
 */
public final class ReadGate implements ReadBarrier, AutoCloseable {
    private final Questions questions;
    private final Supplier<Executor> callerExecutor;
    private final StalenessBound bound;
    private final Runnable whenFull;

    /** Any thread may use the rounds while it holds their lock. */
    private final SiteAwareReadRounds rounds;

    /** Used by the thread that starts the node, and after that only by the apply thread. */
    private SiteRecord site = SiteRecord.getDefaultInstance();

    /** The position of the published view. Written by the apply thread, read by any thread. */
    private volatile ReadPosition position = ReadPosition.START;

    /**
     * Whether a round is waiting for the state to advance. Written under the lock by any thread. Read by the apply
     * thread, which skips the lock if this is false.
     */
    private volatile boolean awaited;

    /**
     * The questions that a round asks to learn which position its reads must wait for.
     *
     * @param committed asks for this cluster's commit index
     * @param source asks for the newest revision of the site that this one follows; used only at a standby, in parallel
     *     with {@code committed}
     */
    public record Questions(ReadPositionQuery committed, ReadPositionQuery source) {}

    /**
     * @param callerExecutor returns the executor on which to complete the current thread's reads; must return equal
     *     executors for the same event loop
     * @param bound refreshed by every round that succeeds
     */
    public ReadGate(Questions questions, Supplier<Executor> callerExecutor, ReadLimits limits, StalenessBound bound) {
        this(questions, callerExecutor, limits, bound, () -> {});
    }

    /** @param whenFull runs for each read that is refused because too many wait */
    public ReadGate(
            Questions questions,
            Supplier<Executor> callerExecutor,
            ReadLimits limits,
            StalenessBound bound,
            Runnable whenFull) {
        this.whenFull = whenFull;
        this.questions = questions;
        this.callerExecutor = callerExecutor;
        this.bound = bound;
        this.rounds = new SiteAwareReadRounds(limits, System.nanoTime());
    }

    @Override
    public CompletableFuture<Long> await(long deadlineNanos) {
        return add(WaitingRead.NEWEST, deadlineNanos, ReadRounds::add);
    }

    /** The result is the commit index that was awaited: any node that has applied it is just as up to date. */
    @Override
    public CompletableFuture<Long> awaitCluster(long deadlineNanos) {
        return add(WaitingRead.OF_CLUSTER, deadlineNanos, ReadRounds::add);
    }

    @Override
    public CompletableFuture<?> awaitRevision(long revision, long deadlineNanos) {
        return position.revision() >= revision
                ? CompletableFuture.completedFuture(null)
                : add(revision, deadlineNanos, ReadRounds::add);
    }

    /** Completes once this node has applied the index. Fails as {@link #await} does, but needs no leader. */
    public CompletableFuture<Long> awaitApplied(long index, long deadlineNanos) {
        return position.appliedIndex() >= index
                ? CompletableFuture.completedFuture(index)
                : add(WaitingRead.OF_CLUSTER, deadlineNanos, (to, read) -> to.add(read, index));
    }

    private CompletableFuture<Long> add(long minRevision, long deadlineNanos, BiConsumer<ReadRounds, WaitingRead> how) {
        long nowNanos = System.nanoTime();
        WaitingRead read = new WaitingRead(nowNanos, deadlineNanos, minRevision, callerExecutor.get());
        ask(step(nowNanos, to -> how.accept(to, read)));
        return read.response;
    }

    /** Requests a round to refresh the staleness bound, even without reads. Needs a known leader. */
    public void probe() {
        long nowNanos = System.nanoTime();
        ask(step(nowNanos, ReadRounds::probe));
    }

    /**
     * Reports the site record, which says whether this site leads or follows. Must be called before
     * {@link #onPublished} for the first state with that record, so that a round started under the old record never
     * completes against that state. Called during startup, and then by the apply thread.
     */
    public void onSite(SiteRecord now) {
        SiteRecord before = site;
        site = now;
        if (now == before || isSameLeader(now, before)) {
            return;
        }
        bound.invalidate();
        long nowNanos = System.nanoTime();
        askElsewhere(step(nowNanos, to -> to.siteChanged(now, nowNanos)));
    }

    private static boolean isSameLeader(SiteRecord one, SiteRecord other) {
        return one.getRole() == other.getRole()
                && one.getEpoch() == other.getEpoch()
                && one.getSource().equals(other.getSource());
    }

    /**
     * Reports the position of the view that readers now see, and releases the reads that were waiting for it. Called
     * during startup, and then by the apply thread.
     */
    public void onPublished(ReadPosition published) {
        position = published;
        if (awaited) {
            askElsewhere(step(System.nanoTime(), to -> {}));
        }
    }

    /** Restarts the rounds in flight after a leader was lost, found or replaced. Any thread may call. */
    public void onLeadershipChanged() {
        long nowNanos = System.nanoTime();
        askElsewhere(step(nowNanos, to -> to.leadershipChanged(nowNanos)));
    }

    /**
     * Reports whether rounds are being delayed by a shortage of CPU time. If so, rounds do not overlap. Their timeout
     * is also extended, because a member that abandoned every round just before the response arrived would serve no
     * reads at all.
     */
    public void onCpuPressure(boolean isShort, long extensionNanos) {
        synchronized (rounds) {
            rounds.cpuPressure(isShort, extensionNanos);
        }
    }

    /** Ends overdue reads and starts a round if one is due. The clock thread calls this on every tick. */
    public void onTick(long nowNanos, boolean hasLeader) {
        ask(step(nowNanos, to -> to.tick(nowNanos, hasLeader)));
    }

    /**
     * Applies a change to the rounds under the lock, then answers the reads that have ended.
     *
     * @return a new round whose questions the caller must ask, or null if none has started
     */
    private ReadRound.@Nullable Asking step(long nowNanos, Consumer<SiteAwareReadRounds> change) {
        List<ReadRound> opened;
        List<WaitingRead> refused;
        ReadRound.Asking begun = null;
        synchronized (rounds) {
            change.accept(rounds);
            if (awaited || rounds.awaitsState()) {
                // Set the flag before reading the position, so that the apply thread sees it if it publishes a newer
                // position now.
                awaited = true;
                rounds.published(position);
                awaited = rounds.awaitsState();
            }
            opened = rounds.takeOpened();
            refused = rounds.takeRefused();
            if (rounds.isRoundDue(nowNanos)) {
                begun = rounds.begin(nowNanos, bound.timestamp());
            }
        }
        for (ReadRound round : opened) {
            if (round instanceof ReadRound.OfKeys ofKeys) {
                bound.prove(ofKeys.begun);
            }
            giveResponses(round.reads, round instanceof ReadRound.Asking ? this::onResponsesGiven : () -> {});
        }
        for (WaitingRead read : refused) {
            if (read.foundQueueFull()) {
                whenFull.run();
            }
        }
        giveResponses(refused, () -> {});
        return begun;
    }

    private void ask(ReadRound.@Nullable Asking round) {
        if (round == null) {
            return;
        }
        ReadRound ofSource = round.ofSource();
        CompletableFuture<ReadPosition> newest =
                ofSource == null ? null : questions.source().ask();
        questions.committed().ask().whenComplete((committed, failure) -> {
            end(round, committed, failure);
            if (ofSource != null && newest != null && failure == null) {
                newest.whenComplete((there, lost) -> end(ofSource, lost == null ? committed.max(there) : null, lost));
            }
        });
    }

    /** Records the outcome of a round's questions: either the position that its reads need, or a failure. */
    private void end(ReadRound round, @Nullable ReadPosition needed, @Nullable Throwable failure) {
        long nowNanos = System.nanoTime();
        askElsewhere(step(nowNanos, to -> {
            if (needed != null && failure == null) {
                to.answered(round, needed, nowNanos);
            } else {
                to.failed(round, nowNanos);
            }
        }));
    }

    /** Asks the round's questions in a separate task, so that the calling Raft or peer thread is not delayed. */
    private void askElsewhere(ReadRound.@Nullable Asking round) {
        if (round != null) {
            callerExecutor.get().execute(() -> ask(round));
        }
    }

    private void onResponsesGiven() {
        long nowNanos = System.nanoTime();
        ask(step(nowNanos, to -> to.responsesGiven(nowNanos)));
    }

    /** @param last runs after the last response, on the same executor; not at all if there are no reads */
    private static void giveResponses(List<WaitingRead> reads, Runnable last) {
        if (reads.isEmpty()) {
            return;
        }
        Map<Executor, List<WaitingRead>> groups = new HashMap<>();
        for (WaitingRead read : reads) {
            groups.computeIfAbsent(read.executor, executor -> new ArrayList<>()).add(read);
        }
        // Each executor decrements this once it has answered its reads.
        AtomicInteger open = new AtomicInteger(groups.size());
        groups.forEach((executor, group) -> executor.execute(() -> {
            group.forEach(WaitingRead::giveResponse);
            if (open.decrementAndGet() == 0) {
                last.run();
            }
        }));
    }

    /** The start time of the latest round that can refresh the staleness bound. */
    long proofBegunNanos() {
        synchronized (rounds) {
            return rounds.proofBegunNanos();
        }
    }

    public long appliedIndex() {
        return position.appliedIndex();
    }

    public boolean hasWaitingReads() {
        synchronized (rounds) {
            return rounds.waiting() > 0;
        }
    }

    public long roundsTotal() {
        synchronized (rounds) {
            return rounds.begunTotal();
        }
    }

    public long roundsFailedTotal() {
        synchronized (rounds) {
            return rounds.failedTotal();
        }
    }

    @Override
    public void close() {
        step(System.nanoTime(), ReadRounds::stop);
    }
}
