package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.lease.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leases that come, are renewed and go, under leaders that change, on a clock that overflows. After each step: no lease is ended within
 * its TTL, by a follower, or without a confirmation of the leader, and few are at a time. In the end none that is overdue is left.
 */
class LeaseExpirerSimulationTest {
    private static final int STEPS = 3_000;

    private final LeaseDeadlines deadlines = new LeaseDeadlines();
    private final ExpiryRateLimiter pace = new ExpiryRateLimiter();
    /** When each was last renewed: by the simplest account there is. */
    private final Map<Lease, Long> renewedNanos = new HashMap<>();

    private final Map<Long, Lease> leases = new HashMap<>();
    private List<Lease> confirming = List.of();
    private final List<Lease> inFlight = new ArrayList<>();
    private RaftLeadership leadership = new RaftLeadership(1, 1, true);
    private long nowNanos = Long.MAX_VALUE - Duration.ofMinutes(1).toNanos();
    private int ended;
    private int renewedInTime;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void randomSteps_noLeaseEndsTooEarlyOrNever(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            step(random);
        }
        assertThat(ended).isGreaterThan(50);
        assertThat(renewedInTime).as("renewed while the leader was confirmed").isPositive();
        leadership = new RaftLeadership(1, leadership.term() + 1, true);
        for (int i = 0; i < 3_000; i++) {
            pass(20);
            confirm(true);
            respond();
        }
        assertThat(leases).isEmpty();
        assertThat(deadlines.size()).isZero();
    }

    private void step(Random random) {
        switch (random.nextInt(10)) {
            case 0 -> renew(random.nextInt(200), 1 + random.nextInt(20));
            case 1 -> leases.keySet().stream().findAny().ifPresent(id -> renew(id, 0));
            case 2 -> confirming.stream().findAny().ifPresent(lease -> renew(lease.id(), 0));
            case 3 -> end(random.nextInt(200));
            case 4, 5 -> confirm(random.nextInt(4) > 0);
            case 6 -> respond();
            case 7 ->
                leadership = random.nextInt(10) == 0
                        ? new RaftLeadership(1, leadership.term() + 1, random.nextInt(4) > 0)
                        : leadership;
            default -> pass(random.nextInt(20) == 0 ? random.nextInt(5_000) : 20);
        }
    }

    private void renew(long id, long ttlSeconds) {
        Lease known = leases.get(id);
        if (known == null && ttlSeconds == 0) {
            return;
        }
        Lease lease = known == null
                ? new Lease(id, ttlSeconds, nowNanos, 0)
                : new Lease(id, known.ttlSeconds(), known.grant(), known.renewals() + 1);
        leases.put(id, lease);
        renewedNanos.put(lease, nowNanos);
        deadlines.begins(lease, nowNanos);
    }

    private void end(long id) {
        leases.remove(id);
        deadlines.ended(id);
    }

    private void pass(long millis) {
        nowNanos += Duration.ofMillis(millis).toNanos();
        List<Lease> due = deadlines.overdue(pace.allowed(leadership, nowNanos), nowNanos);
        if (!due.isEmpty()) {
            pace.confirming(due.size());
            assertThat(confirming).as("one confirmation at a time").isEmpty();
            assertThat(leadership.self()).isTrue();
            confirming = due;
        }
    }

    private void confirm(boolean leads) {
        if (confirming.isEmpty()) {
            return;
        }
        List<Lease> ending = confirming.stream()
                .filter(lease -> leads && deadlines.isOverdue(lease, nowNanos))
                .toList();
        pace.confirmed(ending.size());
        if (leads) {
            renewedInTime += confirming.size() - ending.size();
        }
        confirming = List.of();
        for (Lease lease : ending) {
            assertThat(lease).isEqualTo(leases.get(lease.id()));
            assertThat(nowNanos - renewedNanos.get(lease))
                    .isGreaterThanOrEqualTo(
                            Duration.ofSeconds(lease.ttlSeconds()).toNanos());
        }
        inFlight.addAll(ending);
        assertThat(inFlight).hasSizeLessThanOrEqualTo(100);
    }

    /** The commands are applied, unless the lease has changed since. */
    private void respond() {
        for (Lease lease : inFlight) {
            if (lease.equals(leases.get(lease.id()))) {
                end(lease.id());
                ended++;
            }
            pace.answered();
        }
        inFlight.clear();
    }
}
