package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.NoLeaderTimeout;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Extends {@link ReadRounds} so that reads are also linearizable at a standby site, and while another site takes over
 * as the leading site. A <em>site</em> is a whole cluster, and the <em>leading site</em> is the one that accepts
 * writes. At the leading site, rounds work exactly as in the base class.
 *
 * <p>A <em>standby</em> copies its writes from another site, its <em>source</em>, and it is the source that
 * acknowledges those writes to clients. A standby's rounds therefore also ask the source for its newest revision. Reads
 * of keys wait until this node has reached both the commit index and that revision. Reads of cluster-local state, such
 * as the member list, need only the commit index. The next round can start before the source has responded, because the
 * source may be far away or down.
 *
 * <p>The replicated <em>site record</em> says whether this site leads or follows, and thus whether a round must ask the
 * source. This node's copy of the record may be out of date, but reads are still safe. For example:
 *
 * <ol>
 *   <li>This site hands over the leading role to another site, which then acknowledges a write.
 *   <li>A read arrives at this node while the handover is committed but not yet applied here. The read's round does not
 *       ask the other site, although this node lacks the write.
 *   <li>The round's commit index includes the handover, so this node applies the new site record before it releases the
 *       read.
 *   <li>{@link #siteChanged} then moves all reads of keys to the next round, which asks the new leading site.
 * </ol>
 *
 * <p>A read is therefore always answered under the same site record that was in effect when its round began.
 */
final class SiteAwareReadRounds extends ReadRounds {
    private final ReadLimits limits;

    /** The parts of rounds that the source has not answered, oldest first, with the times of their questions. */
    private final Map<ReadRound, Long> atSource = new LinkedHashMap<>();
    /**
     * Decides how long reads wait for the source. The time for which the source has been unreachable is counted from
     * the first query that fails or times out.
     */
    private NoLeaderTimeout sourceWait;

    private Role role = Role.LEADS;
    /** The error for reads of keys while this site is superseded; otherwise null. */
    private KvException.@Nullable Failed refusal;

    private long proofBegunNanos;

    SiteAwareReadRounds(ReadLimits limits, long nowNanos) {
        super(limits, nowNanos);
        this.limits = limits;
        sourceWait = reachableSource(limits, nowNanos);
        proofBegunNanos = nowNanos;
    }

    private static NoLeaderTimeout reachableSource(ReadLimits limits, long nowNanos) {
        NoLeaderTimeout wait = new NoLeaderTimeout(limits.electionTimeout(), nowNanos);
        wait.observe(true, nowNanos);
        return wait;
    }

    /**
     * Handles a new site record, before any read is released against the state that holds it. All reads of keys join
     * the next round, even those whose position is known, because they may have asked the wrong site.
     */
    void siteChanged(SiteRecord site, long nowNanos) {
        role = site.getRole();
        sourceWait = reachableSource(limits, nowNanos);
        abandon(nowNanos);
        atSource.keySet().forEach(super::requeue);
        atSource.clear();
        requeueAnswered(round -> round instanceof ReadRound.OfKeys);
        refusal = role == Role.SUPERSEDED ? SiteRefusal.of(site) : null;
        failUnanswered(this::siteRefusal);
    }

    @Override
    @Nullable
    KvException reasonToRefuse(WaitingRead read) {
        KvException reason = super.reasonToRefuse(read);
        return reason != null ? reason : siteRefusal(read);
    }

    private @Nullable KvException siteRefusal(WaitingRead read) {
        return read.isOfKeys() ? refusal : null;
    }

    @Override
    ReadRound.Asking newRound(List<WaitingRead> reads, StalenessBound.Timestamp timestamp, long nowNanos) {
        ReadRound.Asking round = role == Role.LEADS
                ? super.newRound(reads, timestamp, nowNanos)
                : newStandbyRound(reads, timestamp, nowNanos);
        if (role != Role.FOLLOWS || round.ofSource() != null) {
            proofBegunNanos = nowNanos;
        }
        return round;
    }

    private ReadRound.OfCluster newStandbyRound(
            List<WaitingRead> reads, StalenessBound.Timestamp timestamp, long nowNanos) {
        List<WaitingRead> ofKeys = new ArrayList<>();
        List<WaitingRead> ofCluster = new ArrayList<>();
        reads.forEach(read -> (read.isOfKeys() ? ofKeys : ofCluster).add(read));
        if (role != Role.FOLLOWS || (ofKeys.isEmpty() && !isProbing())) {
            return new ReadRound.OfCluster(ofCluster, timestamp, null);
        }
        ReadRound.OfKeys ofSource = new ReadRound.OfKeys(ofKeys, timestamp);
        atSource.put(ofSource, nowNanos);
        return new ReadRound.OfCluster(ofCluster, timestamp, ofSource);
    }

    /** @param round a round returned by {@link #begin}, or the part of it that also asked the source */
    @Override
    void answered(ReadRound round, ReadPosition needed, long nowNanos) {
        super.answered(round, needed, nowNanos);
        if (atSource.remove(round) != null) {
            sourceWait.observe(true, nowNanos);
            awaitPosition(round, needed);
        }
    }

    @Override
    void failed(ReadRound round, long nowNanos) {
        super.failed(round, nowNanos);
        if (atSource.remove(round) != null) {
            sourceWait.observe(false, nowNanos);
            pause(nowNanos);
            requeue(round);
        }
    }

    /** Also abandons the part of the round that asked the source. */
    @Override
    void requeue(ReadRound round) {
        super.requeue(round);
        ReadRound ofSource = round instanceof ReadRound.Asking asking ? asking.ofSource() : null;
        if (ofSource != null) {
            atSource.remove(ofSource);
            super.requeue(ofSource);
        }
    }

    @Override
    void abandonOverdueRounds(long nowNanos) {
        super.abandonOverdueRounds(nowNanos);
        long lateNanos = nowNanos - limits.sourceTimeout().toNanos();
        List<ReadRound> late = atSource.entrySet().stream()
                .filter(asked -> asked.getValue() - lateNanos < 0 && !lacksIndex(asked.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        late.forEach(round -> failed(round, nowNanos));
    }

    @Override
    void failOverdueReads(long nowNanos) {
        // These come first. A read with a minimum revision also waits among the answered rounds, where it would get a
        // plain timeout that does not name the source.
        for (ReadRound round : atSource.keySet()) {
            if (lacksIndex(round)) {
                fail(round.reads, read -> reasonToFailUnanswered(read, nowNanos));
            } else {
                fail(round.reads, read -> reasonToFailAtSource(read, nowNanos));
            }
        }
        super.failOverdueReads(nowNanos);
    }

    private @Nullable KvException reasonToFailAtSource(WaitingRead read, long nowNanos) {
        return isSourceLost(read, nowNanos) || read.isOverdue(nowNanos)
                ? new KvException.Failed(KvError.SOURCE_UNREACHABLE)
                : null;
    }

    @Override
    @Nullable
    KvError unavailableError(WaitingRead read, long nowNanos) {
        KvError error = super.unavailableError(read, nowNanos);
        return error == null && isSourceLost(read, nowNanos) ? KvError.SOURCE_UNREACHABLE : error;
    }

    /** Whether the read needs the source, and has waited as long as it may for an unreachable one. */
    private boolean isSourceLost(WaitingRead read, long nowNanos) {
        return role == Role.FOLLOWS
                && read.isOfKeys()
                && sourceWait.isOver(read.arrivedNanos, read.deadlineNanos, nowNanos);
    }

    /** Whether the round that {@code ofSource} is part of is still waiting for the commit index. */
    private boolean lacksIndex(ReadRound ofSource) {
        return inFlight().anyMatch(round -> round.ofSource() == ofSource);
    }

    @Override
    void stop() {
        super.stop();
        atSource.keySet().forEach(round -> fail(round.reads, read -> new KvException.Failed(KvError.STOPPED)));
    }

    /** The start time of the latest round that can refresh the staleness bound. */
    long proofBegunNanos() {
        return proofBegunNanos;
    }
}
