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
 * and every lease ends in time ({@link LeaseBoundChecker}).
 *
 * <p>One limit needs no measurements, and holds however busy the machine is: apart from the duration of the faults, no
 * lease is late by more than another TTL and {@link #LATE_NANOS}.
 */
final class LeaseChecker {
    private static final String NAME = "lease";
    /** The tolerance for the granularity of clocks. */
    private static final long GRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How late a lease may end without a fault. It is generous because the machine may be busy. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EventLog log;
    private final Map<String, Long> goneNanos;
    private final CheckerTolerances tolerances;
    private final ViolationCollector violations = new ViolationCollector();
    private final LeaseBoundChecker bound;
    private int expired;
    private int revoked;
    private long latestNanos;

    private LeaseChecker(EventLog log, Map<String, Long> goneNanos, CheckerTolerances tolerances) {
        this.log = log;
        this.goneNanos = goneNanos;
        this.tolerances = tolerances;
        this.bound = new LeaseBoundChecker(tolerances, tolerances.leaseConditions(), violations);
    }

    /** @param watches watches of all leased keys; the first one to see a deletion gives the time of that deletion */
    static CheckResult check(
            List<LeaseLifetime> lifetimes, List<WatchRecord> watches, EventLog log, CheckerTolerances tolerances) {
        LeaseChecker checker = new LeaseChecker(log, firstDeletionTimes(watches), tolerances);
        lifetimes.forEach(checker::judge);
        if (checker.expired == 0) {
            checker.violations.inconclusive("no lease was left to expire");
        }
        String measured = checker.bound.finish();
        return checker.violations.result(
                NAME,
                String.format(
                        "%d leases, %d expired, %d revoked; the latest %.1f s late%s",
                        lifetimes.size(), checker.expired, checker.revoked, checker.latestNanos / 1e9, measured));
    }

    private static Map<String, Long> firstDeletionTimes(List<WatchRecord> watches) {
        Map<String, Long> first = new HashMap<>();
        for (WatchRecord watch : watches) {
            for (WatchMessage message : watch.told()) {
                if (message instanceof WatchMessage.Events events) {
                    events.events().stream()
                            .filter(seen -> seen.change().after() == null)
                            .forEach(seen -> first.merge(seen.change().key(), events.nanos(), Math::min));
                }
            }
        }
        return first;
    }

    private void judge(LeaseLifetime lifetime) {
        Long gone = lifetime.keys().stream().map(goneNanos::get).reduce(null, LeaseChecker::earlier);
        List<ChartInterval> picture = lifetime.picture(gone);
        TreeSet<Long> deletions = new TreeSet<>();
        for (String key : lifetime.keys()) {
            Optional<Long> put = revisionOf(key, false);
            Optional<Long> deleted = revisionOf(key, true);
            if (lifetime.attached() && put.isEmpty()) {
                violations.violation(picture, "%s was acknowledged, but is not in the log: %s", key, lifetime);
            } else if (put.isPresent() && deleted.isEmpty()) {
                violations.violation(picture, "%s is still there, its lease never ended: %s", key, lifetime);
            }
            deleted.ifPresent(deletions::add);
        }
        if (deletions.size() > 1) {
            violations.violation(
                    picture, "the keys of one lease were deleted at revisions %s: %s", deletions, lifetime);
        }
        if (gone != null) {
            judgeTime(lifetime, gone, deletions.isEmpty() ? Long.MAX_VALUE : deletions.first());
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

    private void judgeTime(LeaseLifetime lifetime, long gone, long revision) {
        for (LeaseLifetime.Renewal renewal : lifetime.renewals()) {
            if (renewal.alive() && renewal.sentNanos() > gone) {
                violations.violation(
                        lifetime.picture(gone),
                        "renewed %.3f s after its keys were seen to be gone: %s",
                        (renewal.sentNanos() - gone) / 1e9,
                        lifetime);
            }
        }
        Long revoke = lifetime.revokeSentNanos();
        if (revoke != null && revoke <= gone) {
            revoked++;
            return;
        }
        expired++;
        long dueNanos = Long.MIN_VALUE;
        long longestNanos = 0;
        for (LeaseLifetime.Renewal renewal : lifetime.renewals()) {
            if (renewal.alive() && renewal.sentNanos() <= gone) {
                long ttlNanos = TimeUnit.SECONDS.toNanos(renewal.ttlSeconds());
                long firstNanos = renewal.sentNanos() + tolerances.shortest(ttlNanos);
                if (gone < firstNanos - GRAIN_NANOS) {
                    violations.violation(
                            lifetime.picture(gone), "ended %.3f s early: %s", (firstNanos - gone) / 1e9, lifetime);
                }
                longestNanos = Math.max(longestNanos, tolerances.longest(ttlNanos));
                dueNanos = Math.max(dueNanos, renewal.receivedNanos() + tolerances.longest(ttlNanos));
            }
        }
        if (tolerances.faultFreeNanos(dueNanos, gone) > longestNanos + LATE_NANOS) {
            violations.violation(lifetime.picture(gone), "ended %.3f s late: %s", (gone - dueNanos) / 1e9, lifetime);
        } else {
            bound.judge(lifetime, revision, gone);
        }
        latestNanos = Math.max(latestNanos, gone - dueNanos);
    }
}
