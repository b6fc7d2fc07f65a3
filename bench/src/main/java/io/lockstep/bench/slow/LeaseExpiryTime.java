package io.lockstep.bench.slow;

import io.grpc.StatusRuntimeException;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.harness.process.Pacer;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Measures when leases end that nobody renews, while the leader is partitioned every few seconds. The time without a
 * working leader is the time in which no member acknowledges puts.
 */
final class LeaseExpiryTime {
    private static final int SLACK_SECONDS = 2;
    static final String REQUIREMENT = "from TTL to TTL + outages + " + SLACK_SECONDS + " s";

    private static final List<Integer> TTL_SECONDS = List.of(5, 10, 15, 20);
    private static final Duration BETWEEN_ELECTIONS = Duration.ofSeconds(1);
    /** A lease that is this late is not watched any longer. In etcd each election restarts the TTL. */
    private static final int GIVE_UP_SECONDS = 2 * SLACK_SECONDS;

    private static final int ELECTION_TIMEOUT_SECONDS = 30;
    private static final int MAX_ELECTIONS = 30;
    private static final int POLLS_PER_SECOND = 10;

    /** A lease when it ended, or when it was last seen. Both times count from the request that granted it. */
    record Life(int ttlSeconds, double seconds, double outageSeconds, boolean ended) {
        double lateSeconds() {
            return seconds - ttlSeconds - outageSeconds;
        }

        boolean isDecided() {
            return ended || lateSeconds() > GIVE_UP_SECONDS;
        }
    }

    private LeaseExpiryTime() {}

    static Outcome measure(SlowCluster cluster) {
        try (GrpcConnections members = cluster.connect(SlowCluster.ALL, 1);
                ProbeLoad writer = ProbeLoad.start(members.channels(), ProbeLoad.Spec.STEADY_PUTS)) {
            List<WatchedLease> leases = TTL_SECONDS.stream()
                    .map(ttl -> new WatchedLease(members, writer, ttl))
                    .toList();
            try (Pacer poller = new Pacer(
                    "bench-expiries", POLLS_PER_SECOND, (tick, dueNanos) -> leases.forEach(WatchedLease::poll))) {
                poller.start();
                int elections = electUntil(cluster, () -> leases.stream().allMatch(lease -> lease.life.isDecided()));
                return judge(leases.stream().map(lease -> lease.life).toList(), elections);
            }
        }
    }

    private static int electUntil(SlowCluster cluster, BooleanSupplier done) {
        int elections = 0;
        while (elections < MAX_ELECTIONS && !Wait.until(BETWEEN_ELECTIONS, SlowCluster.POLL_MILLIS, done)) {
            int leader = cluster.leader();
            cluster.isolate(leader);
            if (Double.isInfinite(cluster.secondsUntilSuccessor(leader, System.nanoTime(), ELECTION_TIMEOUT_SECONDS))) {
                throw new LoadFailedException("no leader was elected within " + ELECTION_TIMEOUT_SECONDS + " s");
            }
            cluster.heal();
            elections++;
        }
        return elections;
    }

    static Outcome judge(List<Life> lives, int elections) {
        long ended = lives.stream().filter(Life::ended).count();
        long early = lives.stream()
                .filter(life -> life.ended() && life.seconds() < life.ttlSeconds())
                .count();
        double late = lives.stream().mapToDouble(Life::lateSeconds).max().orElseThrow();
        boolean all = ended == lives.size();
        return Outcome.of(
                all && early == 0 && late <= SLACK_SECONDS,
                "%d of %d ended by TTL + outages %+.1f s, %d early; %d elections",
                ended,
                lives.size(),
                late,
                early,
                elections);
    }

    private static final class WatchedLease {
        private final GrpcConnections members;
        private final ProbeLoad writer;
        private final long beginNanos = System.nanoTime();
        private final long earlierOutageNanos;
        private final AbandonedLease lease;
        /** Written by the poller, read by the command's thread. */
        private volatile Life life;

        WatchedLease(GrpcConnections members, ProbeLoad writer, int ttlSeconds) {
            this.members = members;
            this.writer = writer;
            this.earlierOutageNanos = writer.outageNanos(beginNanos);
            this.lease = new AbandonedLease(members.channel(0), ttlSeconds);
            this.life = new Life(ttlSeconds, 0, 0, false);
        }

        void poll() {
            Life before = life;
            if (!before.isDecided()) {
                boolean ended = SlowCluster.ALL.stream().anyMatch(this::hasEndedAt);
                long nowNanos = System.nanoTime();
                long outageNanos = writer.outageNanos(nowNanos) - earlierOutageNanos;
                life = new Life(before.ttlSeconds(), (nowNanos - beginNanos) / 1e9, outageNanos / 1e9, ended);
            }
        }

        private boolean hasEndedAt(int node) {
            try {
                return lease.hasEndedAt(members.channel(node - 1));
            } catch (StatusRuntimeException e) {
                return false; // the other members, or the next poll, will show it
            }
        }
    }
}
