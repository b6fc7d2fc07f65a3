package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.log.ExpireLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three members suffer a fault every few seconds, on a clock that overflows. No lease ends whose holder keeps trying to
 * renew it. A dead holder's lease ends after its TTL, and within its TTL plus the outages plus 2 s. A renewal that meets
 * an outage is lost, which is the worst case for its holder.
 */
class LeaseOutageSimulationTest {
    private static final int TICK_MILLIS = 20;
    private static final int HEARTBEAT_MILLIS = 100;
    private static final int RETRY_MILLIS = 500;

    private enum Condition {
        WORKING,
        DISKS_STOPPED,
        /** Heartbeats and notices reach the followers, but entries do not. */
        ENTRIES_LOST,
        /** The members can't reach each other, and have not noticed yet. */
        SILENT,
        LEADERLESS,
        PAUSED
    }

    private final Random random = new Random();
    private final Map<Long, Holder> holders = new TreeMap<>();
    private final List<Member> members = new ArrayList<>();
    private long nowMillis;
    private long workingMillis;
    private Condition condition = Condition.WORKING;
    private int leader;
    private int isolated = -1;
    private long term = 1;
    private long index;
    private boolean writeHangs;
    private int ended;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("leases.seeds", Seeds.scaled(20)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomFaults_onlyDeadHoldersLoseTheirLeasesAndInTime(long seed) {
        random.setSeed(seed);
        for (int id = 0; id < 3; id++) {
            members.add(new Member(id));
        }
        for (int round = 0; round < 60; round++) {
            pass(Condition.WORKING, random.nextInt(2_000, 5_000));
            Lease lease = new Lease(round, random.nextBoolean() ? 2 : random.nextInt(3, 60), round, 0);
            holders.put(lease.id(), new Holder(lease));
            fault();
        }
        assertThat(ended).isGreaterThan(30);
    }

    private void fault() {
        int old = leader;
        switch (random.nextInt(7)) {
            case 0 -> elect(0, random.nextInt(100)); // a handover
            case 1 -> pass(Condition.DISKS_STOPPED, 7_000);
            case 2 -> pass(Condition.PAUSED, random.nextInt(20_000));
            case 3 -> { // the majority is away, and any member may lead afterwards
                elect(1_500, random.nextInt(70_000));
                leader = random.nextInt(3);
            }
            case 4 -> {
                pass(Condition.ENTRIES_LOST, random.nextInt(2_000, 8_000));
                elect(1_000, random.nextInt(1_000));
            }
            default -> { // the leader is partitioned or killed, and returns later
                elect(1_000, random.nextInt(1_000));
                isolated = old;
                pass(Condition.WORKING, random.nextInt(8_000));
                isolated = -1;
                if (random.nextBoolean()) {
                    members.set(old, new Member(old));
                }
                members.get(old)
                        .clock
                        .loaded(holders.values().stream()
                                .map(holder -> holder.lease)
                                .toList());
            }
        }
    }

    private void elect(int silentMillis, int leaderlessMillis) {
        pass(Condition.SILENT, silentMillis);
        pass(Condition.LEADERLESS, leaderlessMillis);
        leader = (leader + random.nextInt(1, 3)) % 3;
        term++;
        index++;
    }

    private void pass(Condition next, int millis) {
        condition = next;
        writeHangs = false;
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            nowMillis += TICK_MILLIS;
            workingMillis += condition == Condition.WORKING ? TICK_MILLIS : 0;
            holders.values().forEach(Holder::tick);
            if (condition != Condition.PAUSED) {
                members.forEach(Member::tick);
            }
        }
    }

    private long nowNanos() {
        return Long.MAX_VALUE - TimeUnit.MINUTES.toNanos(1) + TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    private List<Member> connected() {
        return members.stream().filter(member -> member.id != isolated).toList();
    }

    private <T> CompletableFuture<T> timeout() {
        return CompletableFuture.failedFuture(new KvException.Unknown(KvError.TIMEOUT));
    }

    /** An expiry is judged when it is proposed, because stopped disks would commit it later. */
    private void expire(ExpireLease command) {
        Holder holder = holders.remove(command.getLease());
        assertThat(nowMillis).as("the holder of %s is dead", holder.lease).isGreaterThanOrEqualTo(holder.diesMillis);
        assertThat(nowMillis - holder.renewedMillis).isGreaterThanOrEqualTo(holder.ttlMillis());
        connected().forEach(member -> member.clock.ended(command.getLease()));
        ended++;
    }

    private final class Holder {
        private final long diesMillis = nowMillis + random.nextInt(60_000);
        private final boolean renewsLate = random.nextBoolean();
        private Lease lease;
        private long renewedMillis;
        private long renewedWorkingMillis;
        private long dueMillis;

        Holder(Lease lease) {
            this.lease = lease;
            renew();
        }

        long ttlMillis() {
            return lease.ttlSeconds() * 1_000;
        }

        void tick() {
            if (workingMillis - renewedWorkingMillis > ttlMillis() + 2_000) {
                throw new AssertionError(lease + " is late at " + nowMillis + " ms");
            }
            if (nowMillis < dueMillis || nowMillis >= diesMillis) {
                return;
            }
            if (condition == Condition.WORKING) {
                renew();
            } else {
                writeHangs = condition == Condition.DISKS_STOPPED;
                dueMillis = nowMillis + RETRY_MILLIS;
            }
        }

        private void renew() {
            lease = new Lease(lease.id(), lease.ttlSeconds(), lease.grant(), lease.renewals() + 1);
            index++;
            connected().forEach(member -> member.clock.begins(lease));
            renewedMillis = nowMillis;
            renewedWorkingMillis = workingMillis;
            dueMillis = nowMillis + (renewsLate ? ttlMillis() - 1_000 : ttlMillis() / 3);
        }
    }

    private final class Member {
        private final int id;
        private final List<ExpireLease> proposed = new ArrayList<>();
        private final FakeLeaseCluster view = new FakeLeaseCluster();
        private final LeaseClock clock = new LeaseClock(() -> nowNanos());
        private final LeaseAgeSync ages =
                new LeaseAgeSync(clock, view, Duration.ofMillis(HEARTBEAT_MILLIS), nowNanos());
        private final LeaseExpirer expirer = new LeaseExpirer(
                clock,
                () -> view.leadership,
                deadline -> condition == Condition.SILENT ? timeout() : view.catchUp(deadline),
                (command, deadline) -> {
                    proposed.add(command.getExpireLease());
                    return timeout();
                });

        Member(int id) {
            this.id = id;
            view.sentNotices = (kind, payload) -> connected().stream()
                    .filter(peer -> peer.id != id && condition != Condition.SILENT)
                    .forEach(peer -> peer.view.receivers.get(kind).accept(payload, nowNanos()));
            view.peers = (member, request) -> condition == Condition.SILENT
                    ? timeout()
                    : members.get(leader).ages.answer(nowNanos());
        }

        void tick() {
            if (id == isolated || condition == Condition.LEADERLESS) {
                view.leadership = RaftLeadership.NONE;
            } else {
                view.leadership = new RaftLeadership(leader + 1L, term, id == leader);
                view.appliedIndex = index;
                view.hasUnappliedEntries = writeHangs || (condition == Condition.ENTRIES_LOST && id == leader);
                if (condition != Condition.SILENT && nowMillis % HEARTBEAT_MILLIS == 0) {
                    view.heardNanos = nowNanos();
                }
            }
            ages.onTick(nowNanos());
            expirer.onTick(nowNanos());
            // Not in the expirer's callback, whose future would swallow a failed assertion.
            proposed.forEach(command -> expire(command));
            proposed.clear();
        }
    }
}
