package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.ChartInterval;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.ViolationCollector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks leases: no lease ends early, all keys of a lease are deleted at one revision, an ended lease is never renewed,
 * and every lease ends eventually.
 *
 * <p>A lease may end late by the duration of the faults, plus {@link #LATE_NANOS}, plus one more TTL. The extra TTL has
 * two reasons. A member resets the TTLs when it restarts or installs a snapshot, and may be the next leader; a leader
 * change alone resets nothing. And a renewal whose response was lost is not recorded. So this checker can't detect a
 * leader that resets all TTLs; the server's {@code LeaseTest} does.
 */
final class LeaseChecker {
    private static final String NAME = "lease";
    /** The tolerance for the granularity of clocks. */
    private static final long GRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How late a lease may end without a fault. It is generous because the machine may be busy. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EventLog log;
    private final Map<String, Long> goneNanos;
    private final CheckerTolerances leeway;
    private final ViolationCollector findings = new ViolationCollector();
    private int expired;
    private int revoked;
    private long latestNanos;

    private LeaseChecker(EventLog log, Map<String, Long> goneNanos, CheckerTolerances leeway) {
        this.log = log;
        this.goneNanos = goneNanos;
        this.leeway = leeway;
    }

    /** @param watches watches of all leased keys; the first one to see a deletion gives the time of that deletion */
    static CheckResult check(
            List<LeaseLifetime> lives, List<WatchRecord> watches, EventLog log, CheckerTolerances leeway) {
        LeaseChecker checker = new LeaseChecker(log, firstDeletionTimes(watches), leeway);
        lives.forEach(checker::judge);
        if (checker.expired == 0) {
            checker.findings.inconclusive("no lease was left to expire");
        }
        return checker.findings.result(
                NAME,
                String.format(
                        "%d leases, %d expired, %d revoked; the latest %.1f s late",
                        lives.size(), checker.expired, checker.revoked, checker.latestNanos / 1e9));
    }

    private static Map<String, Long> firstDeletionTimes(List<WatchRecord> watches) {
        Map<String, Long> first = new HashMap<>();
        for (WatchRecord watch : watches) {
            for (WatchMessage told : watch.told()) {
                if (told instanceof WatchMessage.Events events) {
                    events.events().stream()
                            .filter(seen -> seen.change().after() == null)
                            .forEach(seen -> first.merge(seen.change().key(), events.nanos(), Math::min));
                }
            }
        }
        return first;
    }

    private void judge(LeaseLifetime life) {
        Long gone = life.keys().stream().map(goneNanos::get).reduce(null, LeaseChecker::earlier);
        List<ChartInterval> picture = life.picture(gone);
        TreeSet<Long> deletions = new TreeSet<>();
        for (String key : life.keys()) {
            Optional<Long> put = revisionOf(key, false);
            Optional<Long> deleted = revisionOf(key, true);
            if (life.attached() && put.isEmpty()) {
                findings.violation(picture, "%s was acknowledged, but is not in the log: %s", key, life);
            } else if (put.isPresent() && deleted.isEmpty()) {
                findings.violation(picture, "%s is still there, its lease never ended: %s", key, life);
            }
            deleted.ifPresent(deletions::add);
        }
        if (deletions.size() > 1) {
            findings.violation(picture, "the keys of one lease were deleted at revisions %s: %s", deletions, life);
        }
        if (gone != null) {
            judgeTime(life, gone);
        }
    }

    private static @Nullable Long earlier(@Nullable Long one, @Nullable Long other) {
        return one == null || (other != null && other < one) ? other : one;
    }

    private Optional<Long> revisionOf(String key, boolean deletion) {
        return log.changes().stream()
                .filter(change -> change.key().equals(key) && (change.after() == null) == deletion)
                .map(EventLog.Change::revision)
                .findFirst();
    }

    private void judgeTime(LeaseLifetime life, long gone) {
        for (LeaseLifetime.Renewal renewal : life.renewals()) {
            if (renewal.alive() && renewal.sentNanos() > gone) {
                findings.violation(
                        life.picture(gone),
                        "renewed %.3f s after its keys were seen to be gone: %s",
                        (renewal.sentNanos() - gone) / 1e9,
                        life);
            }
        }
        Long revoke = life.revokeSentNanos();
        if (revoke != null && revoke <= gone) {
            revoked++;
            return;
        }
        expired++;
        long dueNanos = Long.MIN_VALUE;
        long longestNanos = 0;
        for (LeaseLifetime.Renewal renewal : life.renewals()) {
            if (renewal.alive() && renewal.sentNanos() <= gone) {
                long ttlNanos = TimeUnit.SECONDS.toNanos(renewal.ttlSeconds());
                long firstNanos = renewal.sentNanos() + leeway.shortest(ttlNanos);
                if (gone < firstNanos - GRAIN_NANOS) {
                    findings.violation(life.picture(gone), "ended %.3f s early: %s", (firstNanos - gone) / 1e9, life);
                }
                longestNanos = Math.max(longestNanos, leeway.longest(ttlNanos));
                dueNanos = Math.max(dueNanos, renewal.receivedNanos() + leeway.longest(ttlNanos));
            }
        }
        if (leeway.faultFreeNanos(dueNanos, gone) > longestNanos + LATE_NANOS) {
            findings.violation(life.picture(gone), "ended %.3f s late: %s", (gone - dueNanos) / 1e9, life);
        }
        latestNanos = Math.max(latestNanos, gone - dueNanos);
    }
}
