package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.leadership.Observation.Role;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this leader is unreachable, which means that too few voters can call it.
 *
 * <p><b>Problem.</b> Heartbeats and entries use the connections that the leader opens, whereas forwarded writes use
 * those that the followers open. If a firewall blocks the leader's peer port, the followers can therefore serve no
 * client, but they would never elect another leader.
 *
 * <p><b>Rule.</b> The leader counts the voters that it reaches, and whose calls have recently arrived. If they are no
 * majority, even together with the leader, it asks all voters to call back, because they may merely be idle. It is
 * unreachable if it still lacks that majority after a timeout. The timeout starts at the first request, so
 * followers that have yet to connect to a new leader get all of it.
 *
 * <p>A member remains unreachable until the calls of a majority arrive, also after it has stopped leading.
 *
 * <p>This class has no clock or I/O.
 */
final class InboundSilenceRule {
    /** A voter's calls count as recent for this long. The shortest lease must outlast this, and a few ticks more. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    enum Reachability {
        REACHABLE,
        /** Too few voters have called recently, which is normal in an idle cluster. */
        QUIET,
        /** The voters were asked to call back, and too few have done so yet. */
        SUSPECT,
        UNREACHABLE
    }

    private Reachability verdict = Reachability.REACHABLE;
    private @Nullable Long askedNanos;

    Reachability tick(Observation seen, long nowNanos) {
        long waitedNanos = askedNanos == null ? 0 : nowNanos - askedNanos;
        boolean wasUnreachable = verdict == Reachability.UNREACHABLE;
        if ((seen.self().role() == Role.FOLLOWS && !wasUnreachable) || hearsMajority(seen, waitedNanos)) {
            askedNanos = null;
            verdict = Reachability.REACHABLE;
        } else if (askedNanos == null) {
            askedNanos = nowNanos;
            verdict = Reachability.QUIET;
        } else if (!wasUnreachable) {
            verdict = waitedNanos >= seen.self().callbackNanos() ? Reachability.UNREACHABLE : Reachability.SUSPECT;
        }
        return verdict;
    }

    private static boolean hearsMajority(Observation seen, long waitedNanos) {
        long heard = seen.otherVoters().stream()
                .filter(voter -> voter.progress().reachable())
                .filter(voter -> voter.calls().silentNanos() < RECENT_NANOS + waitedNanos)
                .count();
        return 2 * (heard + 1) > seen.voters();
    }
}
