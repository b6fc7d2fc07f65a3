package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.leadership.Observation.Role;
import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs a {@link SimulatedCluster} until its faults have long stopped changing, and checks the invariants ten times a second. */
final class LeadershipRun {
    /** A split vote and a second election fit into it. */
    private static final long RECOVERY_MILLIS = 5_000;

    private static final long STEP_DOWN_MILLIS = 1_600;
    private static final long LOSS_MEMORY_MILLIS = 6_000;
    private static final long REST_MILLIS = 3_000;

    final SimulatedCluster cluster;
    /** The longest time without a write although a healthy, connected majority existed. */
    long outageMillis;
    /** The longest time for which a member led without a majority. */
    long lonelyMillis;
    /** The longest time for which a transfer blocked writes. */
    long transferMillis;

    private final long seed;
    private final long graceMillis;
    private final List<Integer> majorities;
    private final long[] supportedAt;
    private final long[] notTransferringAt;
    private long unableAt;
    private boolean mayLoseTerm;

    LeadershipRun(int voters, List<SimulatedFault> faults, long seed) {
        this.cluster = new SimulatedCluster(voters, faults, seed);
        this.seed = seed;
        this.graceMillis = graceMillis(faults);
        this.majorities = IntStream.range(0, 1 << voters)
                .filter(set -> Integer.bitCount(set) == voters / 2 + 1)
                .boxed()
                .toList();
        this.supportedAt = new long[voters + 2];
        this.notTransferringAt = new long[voters + 2];
    }

    /** A member counts a stall in its own ticks, and so notices it five times later while it is short of CPU. */
    private static long graceMillis(List<SimulatedFault> faults) {
        long seconds = 0;
        for (SimulatedFault fault : faults) {
            boolean isSlowed = fault.kind().disables
                    && faults.stream()
                            .anyMatch(other -> other.kind() == Kind.SHORT_OF_CPU && other.member() == fault.member());
            seconds += (isSlowed ? 5L : 1L) * fault.kind().graceSeconds;
        }
        return 1_000 * seconds;
    }

    /** @throws AssertionError with the faults and the history, if an invariant is violated */
    LeadershipRun check() {
        long lastChange = cluster.faults.stream()
                .mapToLong(
                        fault -> fault.untilMillis() == SimulatedFault.NEVER ? fault.fromMillis() : fault.untilMillis())
                .max()
                .orElseThrow();
        long restsAt = lastChange + RECOVERY_MILLIS + graceMillis;
        long restingTerm = 0;
        while (cluster.now < restsAt + REST_MILLIS) {
            cluster.runUntil(cluster.now + 100);
            boolean isAble = majorities.stream().anyMatch(this::isHealthyAndConnected);
            checkWrites(isAble);
            checkFirstLeader();
            cluster.members.forEach(this::checkMember);
            restingTerm = cluster.now <= restsAt ? term() : restingTerm;
            require(!isAble || term() == restingTerm, "leadership does not come to rest");
        }
        return this;
    }

    long term() {
        return cluster.members.stream()
                .mapToLong(member -> member.raft.term)
                .max()
                .orElseThrow();
    }

    private void checkWrites(boolean isAble) {
        unableAt = isAble ? unableAt : cluster.now;
        long millis = cluster.now - Math.max(unableAt, cluster.committedAt);
        outageMillis = Math.max(outageMillis, millis);
        require(millis <= RECOVERY_MILLIS + graceMillis, "a healthy majority accepts no write");
    }

    private void checkFirstLeader() {
        mayLoseTerm |= majorities.stream()
                        .noneMatch(set -> (set & 1) == 1 && isHealthyAndConnected(set) && !hasRecentLoss(set))
                || cluster.faults.stream()
                        .anyMatch(fault -> fault.member() == 1
                                && fault.kind().movesLeadership()
                                && cluster.now >= fault.fromMillis());
        require(mayLoseTerm || (term() == 1 && cluster.member(1).raft.leads()), "a healthy leader loses its term");
    }

    /** A leader can't see that a link has stopped losing packets, so {@link PacketLossRule} remembers each loss. */
    private boolean hasRecentLoss(int set) {
        return cluster.faults.stream()
                .anyMatch(fault -> fault.kind() == Kind.WRONG_MTU
                        && (set >> (fault.member() - 1) & 1) == 1
                        && cluster.now >= fault.fromMillis()
                        && cluster.now - LOSS_MEMORY_MILLIS <= fault.untilMillis());
    }

    private void checkMember(SimulatedMember member) {
        long reached = IntStream.of(member.otherVoterIds)
                .filter(voter -> isRunning(voter) && !cluster.isCut(member.id, voter, cluster.now))
                .count();
        if (!member.raft.leads() || !isRunning(member.id) || 2 * (reached + 1) > cluster.voters) {
            supportedAt[member.id] = cluster.now;
        }
        if (member.raft.role() != Role.TRANSFERS || !isRunning(member.id)) {
            notTransferringAt[member.id] = cluster.now;
        }
        lonelyMillis = Math.max(lonelyMillis, cluster.now - supportedAt[member.id]);
        transferMillis = Math.max(
                transferMillis, cluster.now - Math.max(notTransferringAt[member.id], member.raft.transferBeganAt));
        require(
                lonelyMillis <= STEP_DOWN_MILLIS + (slowsVoters() ? 3_500 : 0),
                "a leader without a majority keeps its role");
        require(transferMillis <= STEP_DOWN_MILLIS, "a transfer blocks writes for too long");
        require(!member.driver.choseStalledTarget, "a transfer goes to a stalled member");
    }

    /** Whether some fault may extend a leader's timeout. Congestion does so only until its data has stopped for 3 s. */
    private boolean slowsVoters() {
        return cluster.faults.stream()
                .anyMatch(fault -> fault.kind() == Kind.PAUSE
                        || fault.kind() == Kind.SHORT_OF_CPU
                        || (fault.kind() == Kind.THIN_LINK
                                && Math.max(fault.member(), fault.other()) <= cluster.voters));
    }

    private boolean isRunning(int id) {
        return !cluster.member(id).isDown && !cluster.has(Kind.PAUSE, id);
    }

    /** @param set has one bit for each voter */
    private boolean isHealthyAndConnected(int set) {
        List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= cluster.voters; id++) {
            if ((set >> (id - 1) & 1) == 1) {
                if (!isHealthy(id) || isCutFromAny(id, ids)) {
                    return false;
                }
                ids.add(id);
            }
        }
        return true;
    }

    private boolean isCutFromAny(int id, List<Integer> others) {
        return others.stream()
                .anyMatch(other -> cluster.isCut(id, other, cluster.now)
                        || cluster.isBlocked(id, other, cluster.now)
                        || cluster.isBlocked(other, id, cluster.now));
    }

    private boolean isHealthy(int id) {
        for (SimulatedFault fault : cluster.faults) {
            if (fault.member() == id && fault.kind().disables && fault.isOn(cluster.now)) {
                return false;
            }
        }
        return !cluster.member(id).isDown;
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError("%s at %d ms; seed %d, %d voters, %s%n%s"
                    .formatted(
                            violation,
                            cluster.now,
                            seed,
                            cluster.voters,
                            cluster.faults,
                            String.join("\n", cluster.history)));
        }
    }
}
