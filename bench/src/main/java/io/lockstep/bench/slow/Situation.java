package io.lockstep.bench.slow;

import io.lockstep.bench.crowd.CrowdFailover;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The rows of the table, in the order in which they run. The first word of a name is the situation's group. */
public enum Situation {
    ELECTION_ONE_SLOW(
            "the leader is lost, and one survivor syncs in 300 ms",
            ElectionTime.REQUIREMENT,
            PerformanceAim.PEERS_TIME),
    ELECTION_BOTH_SLOW(
            "the leader is lost, and both survivors sync in 300 ms",
            ElectionTime.REQUIREMENT,
            PerformanceAim.PEERS_TIME),
    LEASES_SLOW_FOLLOWER(
            "holders renew at a follower that syncs in 900 ms", RenewedLeases.REQUIREMENT, PerformanceAim.NONE),
    LEASES_STOPPED_DISKS("all disks stop for 7 s, with a TTL of 5 s", RenewedLeases.REQUIREMENT, PerformanceAim.NONE),
    LEASES_NO_MAJORITY(
            "both followers are down for longer than the TTL", RenewedLeases.REQUIREMENT, PerformanceAim.NONE),
    LEASES_DEAD_HOLDER(
            "nobody renews, and the leader is lost every few seconds",
            LeaseExpiryTime.REQUIREMENT,
            PerformanceAim.NONE),
    FAR_LEADER_READS(
            "round trips of 150 ms, eight linearizable readers at the leader",
            WanPerformance.REQUIREMENT,
            WanPerformance.READ_AIM),
    FAR_FOLLOWER_READS(
            "round trips of 150 ms, eight linearizable readers at a follower",
            WanPerformance.REQUIREMENT,
            WanPerformance.READ_AIM),
    FAR_PUTS(
            "round trips of 150 ms, 16 clients put 100 KiB each",
            WanPerformance.REQUIREMENT,
            PerformanceAim.PEERS_RATE),
    CATCHUP_FAR_SNAPSHOT(
            "a follower needs a snapshot, at a round trip of 150 ms", CatchUp.REQUIREMENT, PerformanceAim.PEERS_RATE),
    CATCHUP_THIN_LINK(
            "a follower behind 10 Mbit/s has missed writes",
            CatchUp.REQUIREMENT,
            PerformanceAim.atMost(1.2, "times the bytes")),
    HANDOVER_SLOW_LEADER("the leader syncs in 300 ms", Handover.REQUIREMENT, Handover.AIM),
    HANDOVER_FAR_LEADER(
            "the leader has a round trip of 150 ms to two members that are close together",
            Handover.REQUIREMENT,
            Handover.AIM),
    STEADY_ALL_SLOW("all members sync in 300 ms", LeaderStability.REQUIREMENT, PerformanceAim.NONE),
    STEADY_FULL_LOAD("64 clients put as fast as they can", LeaderStability.REQUIREMENT, PerformanceAim.NONE),
    CPU_ONE_YOUNG("a follower restarts under a CPU limit", ThrottledService.REQUIREMENT, ThrottledService.AIM),
    CPU_ALL_YOUNG("all members restart under a CPU limit", ThrottledService.REQUIREMENT, ThrottledService.AIM),
    CPU_ONE_WARM("the leader gets a CPU limit after a warm-up", ThrottledService.REQUIREMENT, ThrottledService.AIM),
    CPU_ALL_WARM("all members get a CPU limit after a warm-up", ThrottledService.REQUIREMENT, ThrottledService.AIM),
    CPU_OVERLOAD(
            "members with a CPU limit get five times what they can serve, and then a light load",
            OverloadRecovery.REQUIREMENT,
            OverloadRecovery.AIM),
    BURST_LEADER("50,000 puts at once on one connection to a new leader", PutBurst.REQUIREMENT, PutBurst.AIM),
    BURST_FOLLOWER("50,000 puts at once on one connection to a new follower", PutBurst.REQUIREMENT, PutBurst.AIM),
    LINK_RESET("all connections between members are reset", LeaderLoss.LINK_REQUIREMENT, PerformanceAim.NONE),
    LINK_REFUSED("a follower's connections are reset and refused", LeaderLoss.LINK_REQUIREMENT, PerformanceAim.NONE),
    LINK_CUT("a follower is partitioned, and returns", LeaderLoss.LINK_REQUIREMENT, PerformanceAim.NONE),
    KILL(
            "the leader is killed while a client calls the others",
            LeaderLoss.KILL_REQUIREMENT,
            new PerformanceAim("an eighth of the peer's median", (own, peer) -> peer / 8 - own)),
    FREEZE(
            "the leader stops responding while a client calls the others",
            RoutineOperations.REQUIREMENT,
            PerformanceAim.PEERS_TIME),
    ROUTINE(
            "routine operations under a client that never retries",
            RoutineOperations.REQUIREMENT,
            RoutineOperations.AIM),
    CROWD(
            "clients with TLS, a log-in, a watch and a lease; the leader is killed, then each member restarts",
            CrowdFailover.REQUIREMENT,
            PerformanceAim.PEERS_LONGEST);

    static final int SLOW_SYNC_MILLIS = 300;
    static final int FAR_ROUND_TRIP_MILLIS = 150;

    private final String description;
    final String requirement;

    @SuppressWarnings("ImmutableEnumChecker") // its function has no state
    final PerformanceAim aim;

    Situation(String description, String requirement, PerformanceAim aim) {
        this.description = description;
        this.requirement = requirement;
        this.aim = aim;
    }

    Outcome measure(SlowCluster cluster, RunSize size) throws IOException, InterruptedException {
        return switch (this) {
            case ELECTION_ONE_SLOW -> ElectionTime.measure(cluster, 1, size.rounds());
            case ELECTION_BOTH_SLOW -> ElectionTime.measure(cluster, 2, size.rounds());
            case LEASES_SLOW_FOLLOWER -> RenewedLeases.atSlowFollower(cluster);
            case LEASES_STOPPED_DISKS -> RenewedLeases.withStoppedDisks(cluster);
            case LEASES_NO_MAJORITY -> RenewedLeases.withoutMajority(cluster);
            case LEASES_DEAD_HOLDER -> LeaseExpiryTime.measure(cluster);
            case FAR_LEADER_READS -> WanPerformance.reads(cluster, cluster.leader(), size.seconds());
            case FAR_FOLLOWER_READS -> WanPerformance.reads(cluster, cluster.follower(), size.seconds());
            case FAR_PUTS -> WanPerformance.puts(cluster, size.seconds());
            case CATCHUP_FAR_SNAPSHOT -> CatchUp.byFarSnapshot(cluster, size.backlogMiB());
            case CATCHUP_THIN_LINK -> CatchUp.overThinLink(cluster, size.backlogMiB());
            case HANDOVER_SLOW_LEADER ->
                Handover.measure(cluster, node -> cluster.slowSyncs(node, SLOW_SYNC_MILLIS), size.seconds());
            case HANDOVER_FAR_LEADER ->
                Handover.measure(cluster, node -> cluster.delayLinks(node, FAR_ROUND_TRIP_MILLIS), size.seconds());
            case STEADY_ALL_SLOW -> LeaderStability.withSlowDisks(cluster, size.steadySeconds());
            case STEADY_FULL_LOAD -> LeaderStability.underFullLoad(cluster, size.steadySeconds());
            case CPU_ONE_YOUNG -> ThrottledService.young(cluster, List.of(cluster.follower()), size);
            case CPU_ALL_YOUNG -> ThrottledService.young(cluster, SlowCluster.ALL, size);
            case CPU_ONE_WARM -> ThrottledService.warm(cluster, List.of(cluster.leader()), size);
            case CPU_ALL_WARM -> ThrottledService.warm(cluster, SlowCluster.ALL, size);
            case CPU_OVERLOAD -> OverloadRecovery.measure(cluster, size);
            case BURST_LEADER -> PutBurst.measure(cluster, cluster.leader());
            case BURST_FOLLOWER -> PutBurst.measure(cluster, cluster.follower());
            case LINK_RESET -> LeaderLoss.breakLinks(cluster, size.rounds(), cluster::resetConnections);
            case LINK_REFUSED ->
                LeaderLoss.breakLinks(cluster, size.rounds(), () -> cluster.refuseConnections(cluster.follower()));
            case LINK_CUT -> LeaderLoss.breakLinks(cluster, size.rounds(), () -> cluster.isolate(cluster.follower()));
            case KILL, FREEZE, ROUTINE, CROWD -> throw new IllegalStateException(label() + " starts its own cluster");
        };
    }

    /** Whether each member has its own network, which needs root. */
    public boolean needsSlowCluster() {
        return this != CROWD && !takesAnyCluster();
    }

    /** Whether the user chooses the number of members, and TLS. */
    public boolean takesAnyCluster() {
        return this == KILL || this == FREEZE || this == ROUTINE;
    }

    /** Earlier data would add to a member's backlog, and an earlier handover would prevent the next for minutes. */
    boolean needsOwnCluster() {
        return Stream.of("catchup", "handover", "steady").anyMatch(this::matches) || isShortOfCpu();
    }

    /** Such a situation depends on the age of the members' processes. */
    boolean isShortOfCpu() {
        return matches("cpu") || matches("burst");
    }

    public String description() {
        return description;
    }

    /** The name on command lines and in the table. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static List<String> labels() {
        return Stream.of(values()).map(Situation::label).toList();
    }

    /** @throws IllegalArgumentException if a word is neither a label, a group nor "all" */
    public static List<Situation> named(List<String> words) {
        for (String word : words) {
            if (Stream.of(values()).noneMatch(each -> each.matches(word))) {
                throw new IllegalArgumentException(
                        "unknown situation " + word + ": choose from all, " + String.join(", ", labels()));
            }
        }
        return Stream.of(values())
                .filter(each -> words.stream().anyMatch(each::matches))
                .toList();
    }

    private boolean matches(String word) {
        return word.equals("all") || word.equals(label()) || label().startsWith(word + "-");
    }
}
