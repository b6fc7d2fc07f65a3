package io.lockstep.node.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.LeaderPatience;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a read may look at this node's state, which may lag behind the cluster's.
 *
 * <p>A linearizable read must see every write that was acknowledged before the read arrived. So a <em>round</em> asks
 * for the commit index after the read has arrived, and the read waits until this node has applied that index
 * (ReadIndex, Raft thesis §6.4). One round is in flight at a time, and serves all reads that were waiting when it
 * began. A read that arrives later joins the next round, because the one in flight may have noted its index before a
 * write that this read must see.
 *
 * <p>An example: the log is committed up to 10 when read A arrives and round 1 begins. A write is committed as 11, and
 * then read B arrives. Round 1 answers 10, and A waits until 10 is applied here. Round 2 begins for B, and answers 11.
 *
 * <p>What is committed stays committed. So once a round knows its index, its reads wait for that index until their own
 * deadlines, whoever leads by then, and the next round does not wait for them. A round that fails, takes too long or
 * sees another leader is abandoned: its reads join the next round, and its answer is ignored if it still comes. An
 * answer must never serve a later question (etcd #20418).
 *
 * <p>A <em>standby</em> gets its writes from the source site, which acknowledges them. So its rounds also ask the
 * source for its newest revision, and reads of keys wait until this node has both the index and the revision. Reads of
 * cluster-local state, such as the members, need only the index. The next round does not wait for the source, which may
 * be far away or down.
 *
 * <p>The site record decides whether a round asks the source, but this node's copy of it may lag. An example: this site
 * yields to another one, which then acknowledges a write. A read arrives here while the yield is committed but not
 * applied. Its round does not ask the other site, although the write is missing here. But the round's index includes
 * the yield, so the node sees the new record before it releases the read. {@link #siteChanged} then moves all reads of
 * keys to the next round, which asks the new leading site. So a read is always answered under the same record as its
 * round began with.
 *
 * <p>A read with a minimum revision also ends as soon as the state has that revision. If the state still lacks it when
 * the read's round ends, no client can have seen such a revision, and the read is rejected.
 *
 * <p>This class has no threads and no clock. {@link ReadGate} is its shell, and lets one thread call at a time.
 */
final class ReadRounds {
    private final ReadLimits limits;
    private final LeaderPatience leaderPatience;
    /** Decides how long reads wait for the source, which counts as lost from the first unanswered question. */
    private LeaderPatience sourcePatience;

    private Role role = Role.LEADS;
    /** The error for reads of keys while this site is superseded; otherwise null. */
    private KvException.@Nullable Failed refusal;

    /** Reads that the next round serves. */
    private List<WaitingRead> next = new ArrayList<>();

    private Round.@Nullable Asking inFlight;
    /** At a standby: rounds that the source has not answered, oldest first, with the times of their questions. */
    private final Map<Round, Long> atSource = new LinkedHashMap<>();
    /** Rounds that wait for their index to be applied. They then wait in {@link #unpublished} for their revision. */
    private final Threshold<Round> unapplied = new Threshold<>();

    private final Threshold<Round> unpublished = new Threshold<>();

    private int waiting;
    private boolean probing;
    private boolean stopped;
    private long begunNanos;
    /** The start time of the latest round that can refresh the staleness bound. */
    private long proofBegunNanos;

    private long pausedUntilNanos;
    private boolean leaderKnown;

    private long begunTotal;
    private long failedTotal;

    private List<Round> opened = new ArrayList<>();
    private List<WaitingRead> refused = new ArrayList<>();

    ReadRounds(ReadLimits limits, long nowNanos) {
        this.limits = limits;
        this.leaderPatience = new LeaderPatience(limits.electionTimeout(), nowNanos);
        this.sourcePatience = withSource(nowNanos);
        begunNanos = nowNanos;
        proofBegunNanos = nowNanos;
        pausedUntilNanos = nowNanos;
    }

    private LeaderPatience withSource(long nowNanos) {
        LeaderPatience patience = new LeaderPatience(limits.electionTimeout(), nowNanos);
        patience.observe(true, nowNanos);
        return patience;
    }

    /** Adds a read to the next round. */
    void add(WaitingRead read) {
        if (admit(read)) {
            next.add(read);
            if (read.minRevision > 0) {
                await(read, new Position(0, read.minRevision));
            }
        }
    }

    /** Adds a read that waits for a known index, and so needs no round. */
    void add(WaitingRead read, long index) {
        if (admit(read)) {
            await(read, new Position(index, 0));
        }
    }

    private boolean admit(WaitingRead read) {
        if (stopped || waiting >= limits.maxWaiting()) {
            return refuse(read, new KvException.Failed(stopped ? KvError.STOPPED : KvError.TOO_MANY_REQUESTS));
        }
        if (refusal != null && read.isOfKeys()) {
            return refuse(read, refusal);
        }
        waiting++;
        return true;
    }

    private static boolean refuse(WaitingRead read, KvException why) {
        read.end(0, why);
        read.giveAnswer(); // no callback is attached yet, so the executor is not needed
        return false;
    }

    private void await(WaitingRead read, Position needed) {
        unapplied.add(needed.appliedIndex(), new Round.Known(new ArrayList<>(List.of(read)), needed));
    }

    /** Requests a round to refresh the staleness bound, even without reads. Needs a known leader. */
    void probe() {
        probing = leaderKnown;
    }

    boolean isRoundDue(long nowNanos) {
        return inFlight == null
                && (probing || !next.isEmpty())
                && nowNanos - pausedUntilNanos >= 0
                && unapplied.size() < limits.maxUnapplied();
    }

    /** Starts a round. Its questions must be asked after this call, so that all its reads arrived before them. */
    Round.Asking begin(long nowNanos, StalenessBound.Mark mark) {
        Round.Asking round = role == Role.LEADS ? new Round.OfKeys(next, mark) : beginAtStandby(nowNanos, mark);
        if (role != Role.FOLLOWS || round.ofSource() != null) {
            proofBegunNanos = nowNanos;
        }
        next = new ArrayList<>();
        inFlight = round;
        probing = false;
        begunNanos = nowNanos;
        begunTotal++;
        return round;
    }

    private Round.OfCluster beginAtStandby(long nowNanos, StalenessBound.Mark mark) {
        List<WaitingRead> ofKeys = new ArrayList<>();
        List<WaitingRead> ofCluster = new ArrayList<>();
        next.forEach(read -> (read.isOfKeys() ? ofKeys : ofCluster).add(read));
        if (role != Role.FOLLOWS || (ofKeys.isEmpty() && !probing)) {
            return new Round.OfCluster(ofCluster, mark, null);
        }
        Round.OfKeys ofSource = new Round.OfKeys(ofKeys, mark);
        atSource.put(ofSource, nowNanos);
        return new Round.OfCluster(ofCluster, mark, ofSource);
    }

    /**
     * Records the answer to a round's questions: its reads now wait until this node reaches {@code needed}.
     *
     * @param round a round returned by {@link #begin}, or the part of it that also asked the source
     */
    void answered(Round round, Position needed, long nowNanos) {
        if (round == inFlight) {
            inFlight = null;
            if (round.hasReads()) {
                // The pause makes a busy node run fewer rounds, each with more reads.
                pausedUntilNanos = nowNanos + limits.pause().toNanos();
            }
        } else if (atSource.remove(round) != null) {
            sourcePatience.observe(true, nowNanos);
        } else {
            return;
        }
        round.needed = needed;
        unapplied.add(needed.appliedIndex(), round);
    }

    /** Ends the pause between rounds, because a round's reads have all been answered. */
    void answersGiven(long nowNanos) {
        pausedUntilNanos = nowNanos;
    }

    void failed(Round round, long nowNanos) {
        failedTotal++;
        if (round == inFlight) {
            abandon(nowNanos + limits.pause().toNanos());
        } else if (atSource.remove(round) != null) {
            sourcePatience.observe(false, nowNanos);
            pausedUntilNanos = nowNanos + limits.pause().toNanos();
            next.addAll(round.reads);
        }
    }

    /**
     * Handles a new site record, before any read is released against the state that holds it. All reads of keys join
     * the next round, even those whose position is known, because they may have asked the wrong site.
     */
    void siteChanged(SiteRecord site, long nowNanos) {
        role = site.getRole();
        sourcePatience = withSource(nowNanos);
        abandon(nowNanos);
        atSource.keySet().forEach(round -> next.addAll(round.reads));
        atSource.clear();
        for (Threshold<Round> rounds : List.of(unapplied, unpublished)) {
            rounds.forEach(round -> next.addAll(round instanceof Round.OfKeys ? round.reads : List.of()));
            rounds.removeIf(round -> round instanceof Round.OfKeys);
        }
        KvException.Failed refused = role == Role.SUPERSEDED ? SiteRefusal.of(site) : null;
        refusal = refused;
        end(next, read -> read.isOfKeys() ? refused : null);
    }

    /** Abandons the round in flight after a leadership change, instead of waiting for the old leader's answer. */
    void leadershipChanged(long nowNanos) {
        abandon(nowNanos);
    }

    private void abandon(long pauseUntilNanos) {
        pausedUntilNanos = pauseUntilNanos;
        if (inFlight != null) {
            next.addAll(inFlight.reads);
            Round ofSource = inFlight.ofSource();
            if (ofSource != null) {
                atSource.remove(ofSource);
                next.addAll(ofSource.reads);
            }
            inFlight = null;
        }
    }

    /** Whether any round is waiting for this node to apply more of the log. */
    boolean awaitsState() {
        return unapplied.size() + unpublished.size() > 0;
    }

    /** Completes the rounds whose position the published view has now reached. */
    void published(Position here) {
        for (Round round : unapplied.reached(here.appliedIndex())) {
            unpublished.add(round.needed.revision(), round);
        }
        for (Round round : unpublished.reached(here.revision())) {
            round.reads.removeIf(WaitingRead::hasEnded);
            for (WaitingRead read : round.reads) {
                boolean isFuture = read.minRevision > here.revision();
                end(
                        read,
                        round.needed.appliedIndex(),
                        isFuture ? new KvException.Rejected(KvError.FUTURE_REVISION) : null);
            }
            opened.add(round);
        }
    }

    /** Ends overdue reads and abandons rounds that take too long. Called on every clock tick. */
    void tick(long nowNanos, boolean hasLeader) {
        leaderPatience.observe(hasLeader, nowNanos);
        leaderKnown = hasLeader;
        if (inFlight != null && nowNanos - begunNanos > limits.roundPatience().toNanos()) {
            abandon(nowNanos);
        }
        long lateNanos = nowNanos - limits.sourcePatience().toNanos();
        List<Round> late = atSource.entrySet().stream()
                .filter(asked -> asked.getValue() - lateNanos < 0 && !isInFlight(asked.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        late.forEach(round -> failed(round, nowNanos));
        end(missing -> read -> reasonToEnd(read, missing, nowNanos));
        // A standby may hear its source for days without catching up. Rounds without reads only refresh the staleness
        // bound, and the oldest ones are reached first.
        unpublished.removeBeyond(limits.maxUnapplied(), round -> round.reads.isEmpty());
    }

    /** What a read waits for. */
    private enum Missing {
        INDEX,
        SOURCE,
        STATE
    }

    private @Nullable KvException reasonToEnd(WaitingRead read, Missing missing, long nowNanos) {
        if (missing == Missing.INDEX && isOver(leaderPatience, read, nowNanos)) {
            return new KvException.Failed(KvError.NO_LEADER);
        }
        boolean needsSource = missing != Missing.STATE && role == Role.FOLLOWS && read.isOfKeys();
        if (needsSource && isOver(sourcePatience, read, nowNanos)) {
            return new KvException.Failed(KvError.SOURCE_UNREACHABLE);
        }
        return nowNanos - read.deadlineNanos >= 0 || read.answer.isDone()
                ? new KvException.Failed(missing == Missing.SOURCE ? KvError.SOURCE_UNREACHABLE : KvError.TIMEOUT)
                : null;
    }

    private static boolean isOver(LeaderPatience patience, WaitingRead read, long nowNanos) {
        return patience.isOver(read.arrivedNanos, read.deadlineNanos, nowNanos);
    }

    /** Ends all reads, and refuses every later one. */
    void stop() {
        stopped = true;
        end(missing -> read -> new KvException.Failed(KvError.STOPPED));
    }

    /** Fails each waiting read for which {@code reason} returns an error. */
    private void end(Function<Missing, Function<WaitingRead, @Nullable KvException>> reason) {
        Function<WaitingRead, @Nullable KvException> withoutIndex = reason.apply(Missing.INDEX);
        end(next, withoutIndex);
        if (inFlight != null) {
            end(inFlight.reads, withoutIndex);
        }
        for (Round round : atSource.keySet()) {
            end(round.reads, isInFlight(round) ? withoutIndex : reason.apply(Missing.SOURCE));
        }
        for (Threshold<Round> rounds : List.of(unapplied, unpublished)) {
            rounds.forEach(round -> end(round.reads, reason.apply(Missing.STATE)));
            rounds.removeIf(round -> round instanceof Round.Known && round.reads.isEmpty());
        }
    }

    /** Whether the round that {@code ofSource} is part of is still waiting for the commit index. */
    private boolean isInFlight(Round ofSource) {
        return inFlight != null && inFlight.ofSource() == ofSource;
    }

    private void end(List<WaitingRead> reads, Function<WaitingRead, @Nullable KvException> reason) {
        reads.removeIf(read -> {
            KvException why = read.hasEnded() ? null : reason.apply(read);
            if (why != null) {
                end(read, 0, why);
                refused.add(read);
            }
            return read.hasEnded();
        });
    }

    private void end(WaitingRead read, long index, @Nullable KvException failure) {
        read.end(index, failure);
        waiting--;
    }

    /**
     * Rounds that ended since the last call, with the reads that they answer. Nothing is added to the list later: the
     * caller may read it while other threads use the rounds.
     */
    List<Round> takeOpened() {
        if (opened.isEmpty()) {
            return List.of();
        }
        List<Round> taken = opened;
        opened = new ArrayList<>();
        return taken;
    }

    /** Returns the reads that failed while waiting, since the last call. Nothing is added to the list later. */
    List<WaitingRead> takeRefused() {
        if (refused.isEmpty()) {
            return List.of();
        }
        List<WaitingRead> taken = refused;
        refused = new ArrayList<>();
        return taken;
    }

    long proofBegunNanos() {
        return proofBegunNanos;
    }

    long begunTotal() {
        return begunTotal;
    }

    long failedTotal() {
        return failedTotal;
    }

    int waiting() {
        return waiting;
    }
}
