package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.disk.FsyncFaultInjector.CrashPoint;
import io.lockstep.harness.disk.SlowSyncInjector;
import io.lockstep.harness.network.PacketFaultInjector.PacketFault;
import io.lockstep.harness.network.PeerPortFirewall.Policy;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All faults, one row each. A row gives the fault's group, the nodes that it hits, whether the cluster must keep
 * accepting writes meanwhile, and the code that creates the {@link Fault}. The row's name is the name on the command
 * line.
 */
public enum FaultKind {
    PARTITION_HALVES(Group.PARTITION, FaultTarget.MINORITY, true, NetworkFaults::partition),
    PARTITION_LEADER(Group.PARTITION, FaultTarget.LEADER, true, NetworkFaults::partition),
    PARTITION_ONE_WAY_IN(Group.PARTITION, FaultTarget.LEADER_OR_ONE, true, NetworkFaults::dropInbound),
    PARTITION_ONE_WAY_OUT(Group.PARTITION, FaultTarget.LEADER_OR_ONE, true, NetworkFaults::dropOutbound),
    PARTITION_BRIDGE(Group.PARTITION, FaultTarget.ALL, true, NetworkFaults::bridge),
    /** This fault needs five nodes, because in a ring of three no link is cut. */
    PARTITION_RING(Group.RING, FaultTarget.ALL, true, NetworkFaults::ring),
    LINK_FLAP(Group.LINK, FaultTarget.LEADER_OR_ONE, true, NetworkFaults::flap),

    PACKETS_DELAYED(Group.PACKETS, FaultTarget.LEADER_OR_ONE, true, NetworkFaults.packets(PacketFault.DELAY)),
    PACKETS_LOST(Group.PACKETS, FaultTarget.LEADER_OR_ONE, true, NetworkFaults.packets(PacketFault.LOSS)),
    PACKETS_DOUBLED(Group.PACKETS, FaultTarget.ALL, true, NetworkFaults.packets(PacketFault.DUPLICATION)),
    PACKETS_REORDERED(Group.PACKETS, FaultTarget.ALL, true, NetworkFaults.packets(PacketFault.REORDERING)),
    PACKETS_DAMAGED(Group.PACKETS, FaultTarget.LEADER_OR_ONE, true, NetworkFaults.packets(PacketFault.CORRUPTION)),

    KILL_LEADER(Group.KILL, FaultTarget.LEADER, true, ProcessFaults::kill),
    KILL_ONE(Group.KILL, FaultTarget.ONE, true, ProcessFaults::kill),
    KILL_MINORITY(Group.KILL, FaultTarget.MINORITY, true, ProcessFaults::kill),
    KILL_MAJORITY(Group.KILL, FaultTarget.MAJORITY, false, ProcessFaults::kill),
    KILL_ALL(Group.KILL, FaultTarget.ALL, false, ProcessFaults::kill),

    PAUSE_LEADER(Group.PAUSE, FaultTarget.LEADER, true, ProcessFaults::pause),
    PAUSE_ONE(Group.PAUSE, FaultTarget.ONE, true, ProcessFaults::pause),
    PAUSE_MINORITY(Group.PAUSE, FaultTarget.MINORITY, true, ProcessFaults::pause),
    PAUSE_MAJORITY(Group.PAUSE, FaultTarget.MAJORITY, false, ProcessFaults::pause),
    PAUSE_ALL(Group.PAUSE, FaultTarget.ALL, false, ProcessFaults::pause),

    POWER_ONE(Group.POWER, FaultTarget.ONE, true, DiskFaults::power),
    POWER_MINORITY(Group.POWER, FaultTarget.MINORITY, true, DiskFaults::power),
    POWER_ALL(Group.POWER, FaultTarget.ALL, false, DiskFaults::power),

    RESTART_ROLLING(Group.RESTART, FaultTarget.ALL, true, ProcessFaults::restart),
    CRASH_BEFORE_SYNC(Group.CRASH, FaultTarget.LEADER_OR_ONE, true, ProcessFaults.crash(CrashPoint.BEFORE_SYNC)),
    CRASH_AFTER_SYNC(Group.CRASH, FaultTarget.LEADER_OR_ONE, true, ProcessFaults.crash(CrashPoint.AFTER_SYNC)),
    CRASH_BEFORE_RENAME(Group.CRASH, FaultTarget.LEADER_OR_ONE, true, ProcessFaults.crash(CrashPoint.BEFORE_RENAME)),
    CRASH_AFTER_RENAME(Group.CRASH, FaultTarget.LEADER_OR_ONE, true, ProcessFaults.crash(CrashPoint.AFTER_RENAME)),
    CRASH_BEFORE_INSTALL(
            Group.CRASH, FaultTarget.FOLLOWER, true, ClusterFaults.crashAtInstall(CrashPoint.BEFORE_RENAME)),
    CRASH_AFTER_INSTALL(Group.CRASH, FaultTarget.FOLLOWER, true, ClusterFaults.crashAtInstall(CrashPoint.AFTER_RENAME)),

    /** One full disk raises an alarm that makes every member refuse writes. */
    DISK_FULL(Group.DISK, FaultTarget.ONE, false, DiskFaults::full),
    /** Every write to the file system waits. */
    DISK_FROZEN(Group.DISK, FaultTarget.LEADER_OR_ONE, true, DiskFaults::frozen),
    /** Writes reach the page cache, but every fsync hangs. */
    DISK_HUNG(Group.DISK, FaultTarget.LEADER, true, DiskFaults.slow(SlowSyncInjector.UNTIL_RESTORED.toMillis())),
    /** Each fsync takes longer than a client waits, but not so long that the disk seems to hang. */
    DISK_CRAWLS(Group.DISK, FaultTarget.LEADER, true, DiskFaults.slow(1_500)),
    DISK_READ_ONLY(Group.DISK, FaultTarget.LEADER_OR_ONE, true, DiskFaults::readOnly),
    DISK_SLOW(Group.DISK, FaultTarget.LEADER_OR_ONE, true, DiskFaults.slow(150)),
    DISK_SYNC_FAILS(Group.DISK, FaultTarget.LEADER_OR_ONE, true, DiskFaults::failingSyncs),

    DAMAGE_LOG(Group.DAMAGE, FaultTarget.MINORITY, true, DataCorruptionFault.flip(DataCorruptionFault.Part.LOG)),
    DAMAGE_LOG_END(Group.DAMAGE, FaultTarget.MINORITY, true, DataCorruptionFault.cut(DataCorruptionFault.Part.LOG)),
    DAMAGE_STATE(Group.DAMAGE, FaultTarget.MINORITY, true, DataCorruptionFault.flip(DataCorruptionFault.Part.STATE)),
    DAMAGE_STATE_END(Group.DAMAGE, FaultTarget.MINORITY, true, DataCorruptionFault.cut(DataCorruptionFault.Part.STATE)),
    DAMAGE_SNAPSHOT(Group.DAMAGE, FaultTarget.FOLLOWER, true, ClusterFaults.corruptSnapshot(FileCorruption.Way.FLIP)),
    DAMAGE_SNAPSHOT_END(
            Group.DAMAGE, FaultTarget.FOLLOWER, true, ClusterFaults.corruptSnapshot(FileCorruption.Way.CUT)),
    DISK_EMPTIED(Group.DAMAGE, FaultTarget.MINORITY, true, DataCorruptionFault::emptied),
    LAST_COPY_DAMAGED(Group.DAMAGE, FaultTarget.ALL, false, LastReplicaLossFault::damaged),
    LAST_COPY_EMPTIED(Group.DAMAGE, FaultTarget.ALL, false, LastReplicaLossFault::emptied),

    MEMBER_REPLACED(Group.MEMBERS, FaultTarget.ONE, true, ClusterFaults::replaceDead),
    MEMBER_REMOVED(Group.MEMBERS, FaultTarget.LEADER_OR_ONE, true, ClusterFaults::removeAlive),
    MEMBERS_HALVED(Group.MEMBERS, FaultTarget.ALL, false, ClusterFaults::halves),
    MEMBERS_AT_ONCE(Group.MEMBERS, FaultTarget.LEADER, false, ConcurrentMemberRemovalFault::new),
    LEADER_MOVES(Group.MOVES, FaultTarget.LEADER, true, ClusterFaults::moveLeader),
    COMPACTION(Group.COMPACT, FaultTarget.ALL, true, ClusterFaults::compact),
    AWAY_FOLLOWER(Group.SNAPSHOT, FaultTarget.FOLLOWER, true, ClusterFaults::laggingFollower),

    STOP_AT_STEPS(Group.STOPS, FaultTarget.ALL, false, ProcessFaults::stops),
    CLOCK_SLOW(Group.CLOCK, FaultTarget.FOLLOWER, true, ProcessFaults.clockRate(0.82)),
    CLOCK_FAST(Group.CLOCK, FaultTarget.FOLLOWER, true, ProcessFaults.clockRate(1.2)),
    /** The leader's clock matters because it decides when leases expire. */
    CLOCK_SLOW_LEADER(Group.CLOCK, FaultTarget.LEADER, true, ProcessFaults.clockRateWhileConnected(0.82)),
    CLOCK_FAST_LEADER(Group.CLOCK, FaultTarget.LEADER, true, ProcessFaults.clockRateWhileConnected(1.2)),
    CLOCK_AHEAD(Group.WALL, FaultTarget.LEADER, true, ProcessFaults.wall(Duration.ofMinutes(1))),
    CLOCK_BEHIND(Group.WALL, FaultTarget.MINORITY, true, ProcessFaults.wall(Duration.ofHours(-1))),
    /** A follower's clock is slower than {@code --max-clock-drift} allows. */
    CLOCK_BEYOND(Group.CLOCK_TOO_SLOW, FaultTarget.FOLLOWER, true, ProcessFaults.clockRate(0.5)),
    /**
     * A leader with a slow clock notices late that it has lost its followers. Linearizability must not depend on that.
     */
    CLOCK_BEYOND_LEADER(Group.CLOCK_TOO_SLOW, FaultTarget.LEADER, true, ProcessFaults.clockRate(0.5)),
    /** The leader's clock is too slow while two members are removed at once. */
    CLOCK_BEYOND_REMOVALS(
            Group.CLOCK_TOO_SLOW,
            FaultTarget.LEADER,
            false,
            CombinedFault.onSame(ProcessFaults.clockRateWhileConnected(0.5), ConcurrentMemberRemovalFault::new)),

    KILL_IN_PARTITION(Group.MIXED, FaultTarget.ALL, false, CombinedFault.of(PARTITION_LEADER, KILL_ONE)),
    PAUSE_IN_LOSS(Group.MIXED, FaultTarget.ALL, false, CombinedFault.of(PACKETS_LOST, PAUSE_ONE)),
    MOVES_IN_DELAY(Group.MIXED, FaultTarget.ALL, true, CombinedFault.of(PACKETS_DELAYED, LEADER_MOVES)),
    RESTART_IN_DISORDER(Group.MIXED, FaultTarget.ALL, true, CombinedFault.of(PACKETS_REORDERED, RESTART_ROLLING)),
    ANY_IN_TROUBLE(
            Group.MIXED,
            FaultTarget.ALL,
            false,
            CombinedFault.anyOf(
                    List.of(PACKETS_DELAYED, PACKETS_LOST, PACKETS_DOUBLED, PACKETS_REORDERED),
                    List.of(
                            KILL_LEADER,
                            KILL_MINORITY,
                            PAUSE_LEADER,
                            PAUSE_MINORITY,
                            RESTART_ROLLING,
                            LEADER_MOVES,
                            PARTITION_LEADER,
                            PARTITION_ONE_WAY_IN,
                            PARTITION_ONE_WAY_OUT))),

    SLOW_SYNC_FOLLOWER(Group.SLOW, FaultTarget.FOLLOWER, true, DiskFaults.slow(900)),
    SLOW_SYNC_LEADER(Group.SLOW, FaultTarget.LEADER, true, DiskFaults.slow(300)),
    SLOW_SYNC_ELECTION(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults.withLeaderLoss(DiskFaults.slow(300))),
    SLOW_SYNC_SURVIVORS(Group.SLOW, FaultTarget.ALL_FOLLOWERS, true, SlowFaults.withLeaderLoss(DiskFaults.slow(300))),
    FROZEN_ONE(Group.SLOW, FaultTarget.LEADER_OR_ONE, true, DiskFaults::frozen),
    FROZEN_ALL(Group.SLOW, FaultTarget.ALL, false, DiskFaults::frozen),
    FROZEN_ELECTION(Group.SLOW, FaultTarget.FOLLOWER, false, SlowFaults.withLeaderLoss(DiskFaults::frozen)),
    FAR_ONE(Group.SLOW, FaultTarget.LEADER_OR_ONE, true, SlowFaults::far),
    FAR_ELECTION(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults.withLeaderLoss(SlowFaults::far)),
    THIN_FOLLOWER(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults::thin),
    THIN_ELECTION(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults.withLeaderLoss(SlowFaults::thin)),
    DROPPED_CONNECTION(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults::dropped),
    DROPPED_ELECTION(Group.SLOW, FaultTarget.FOLLOWER, true, SlowFaults::droppedWithLeaderLoss),

    BARE_MAJORITY_PAUSED(Group.SLOW, FaultTarget.FOLLOWER, true, BareMajorityFault.with(BareMajorityFault::pauses)),
    BARE_MAJORITY_SLOW(Group.SLOW, FaultTarget.FOLLOWER, true, BareMajorityFault.with(DiskFaults.slow(300))),
    BARE_MAJORITY_FAR(Group.SLOW, FaultTarget.FOLLOWER, true, BareMajorityFault.with(SlowFaults::far)),
    CPU_ONE(Group.CPU, FaultTarget.LEADER_OR_ONE, true, CpuFaults::warm),
    CPU_ALL(Group.CPU, FaultTarget.ALL, true, CpuFaults::warm),
    CPU_ONE_YOUNG(Group.CPU, FaultTarget.ONE, true, CpuFaults::young),
    CPU_ALL_YOUNG(Group.CPU, FaultTarget.ALL, true, CpuFaults::young),
    CPU_ELECTION(Group.CPU, FaultTarget.ALL, true, CpuFaults::withLeaderLoss),

    CABLE_CUT(Group.SITES, FaultTarget.NONE, true, StandbyFaults::cut),
    CABLE_SLOW(Group.SITES, FaultTarget.NONE, true, StandbyFaults::slow),
    STANDBY_KILL_LEADER(Group.SITES, FaultTarget.NONE, true, StandbyFaults.atStandby(KILL_LEADER)),
    STANDBY_KILL_ALL(Group.SITES, FaultTarget.NONE, true, StandbyFaults.atStandby(KILL_ALL)),
    STANDBY_PARTITION_LEADER(Group.SITES, FaultTarget.NONE, true, StandbyFaults.atStandby(PARTITION_LEADER)),
    STANDBY_AWAY(Group.SITES, FaultTarget.NONE, true, StandbyFaults::away),
    /** During this fault and the following site faults, the first site accepts no writes. */
    SITE_SWITCH(Group.SITES, FaultTarget.NONE, false, StandbyFaults::switched),
    SWITCH_IN_KILL(Group.SITES, FaultTarget.NONE, false, CombinedFault.of(KILL_LEADER, SITE_SWITCH)),
    SWITCH_IN_STANDBY_KILL(Group.SITES, FaultTarget.NONE, false, CombinedFault.of(STANDBY_KILL_LEADER, SITE_SWITCH)),
    SITE_DEAD(Group.PROMOTION, FaultTarget.NONE, false, SiteFailoverFault::dead),
    SITE_UNREACHABLE(Group.PROMOTION, FaultTarget.NONE, false, SiteFailoverFault::unreachable),

    CLUSTER_RESTORED(Group.OPERATOR, FaultTarget.ALL, false, OperatorFaults::restored),
    LEADER_WIPED(Group.OPERATOR, FaultTarget.LEADER, true, OperatorFaults::wiped),
    MINORITY_WIPED(Group.OPERATOR, FaultTarget.MINORITY, true, OperatorFaults::wiped),
    SETTINGS_OF_ONE(Group.OPERATOR, FaultTarget.LEADER_OR_ONE, true, OperatorFaults::changedSettings),
    SETTINGS_OF_ALL(Group.OPERATOR, FaultTarget.ALL, false, OperatorFaults::changedSettings),

    STANDBY_RESTORED(Group.OPERATOR_SITES, FaultTarget.NONE, true, SiteOperatorFaults::standbyRestored),
    STANDBY_SEEDED(Group.OPERATOR_SITES, FaultTarget.ONE, true, SiteOperatorFaults::standbySeeded),
    STANDBY_FORCED(Group.OPERATOR_SITES, FaultTarget.NONE, true, OperatorFaults::standbyForced),
    STANDBY_WIPED(Group.OPERATOR_SITES, FaultTarget.NONE, true, SiteOperatorFaults::standbyWiped),
    SOURCE_WIPED(Group.OPERATOR_SITES, FaultTarget.ALL, false, WipedSourceFault::new),
    SWITCH_ABORTED(Group.OPERATOR_SITES, FaultTarget.NONE, false, SiteOperatorFaults::switchAborted),
    PROMOTIONS_IN_A_ROW(Group.OPERATOR_SITES, FaultTarget.NONE, false, SiteFailoverFault::inARow),

    PEERS_APART(Group.SHARED, FaultTarget.NONE, true, StandbyFaults::cut),
    PEERS_ONE_WAY(Group.SHARED, FaultTarget.NONE, true, SharedPrefixFaults::oneWay),
    PEERS_SLOW(Group.SHARED, FaultTarget.NONE, true, StandbyFaults::slow),
    PEER_KILL_LEADER(Group.SHARED, FaultTarget.NONE, false, SharedPrefixFaults.atOneSite(KILL_LEADER)),
    PEER_KILL_ONE(Group.SHARED, FaultTarget.NONE, false, SharedPrefixFaults.atOneSite(KILL_ONE)),
    PEER_PAUSE_LEADER(Group.SHARED, FaultTarget.NONE, false, SharedPrefixFaults.atOneSite(PAUSE_LEADER)),
    PEER_AWAY(Group.SHARED, FaultTarget.NONE, false, SharedPrefixFaults.atOneSite(KILL_ALL)),
    PEER_COMPACTED(
            Group.SHARED,
            FaultTarget.NONE,
            true,
            CombinedFault.of(PEERS_APART, SharedPrefixFaults.atOneSite(COMPACTION))),
    PEER_CLOCKS_APART(
            Group.SHARED, FaultTarget.NONE, true, CombinedFault.of(PEERS_APART, SharedPrefixFaults::clocksApart)),
    PEER_CLOCKS_FAR_APART(Group.SHARED, FaultTarget.NONE, true, SharedPrefixFaults::clocksFarApart),
    PEER_RESTORED(Group.SHARED, FaultTarget.NONE, false, SiteRestoreFault::new),

    RESET_LEADER(Group.RESET, FaultTarget.LEADER, true, NetworkFaults::reset),
    RESET_ALL(Group.RESET, FaultTarget.ALL, true, NetworkFaults::reset),
    /** The followers take the leader for dead and elect another, while it still believes that it leads. */
    REFUSE_LEADER(Group.RESET, FaultTarget.LEADER, true, NetworkFaults::refuse),
    REFUSE_FOLLOWER(Group.RESET, FaultTarget.FOLLOWER, true, NetworkFaults::refuse),

    MTU_LEADER(Group.MTU, FaultTarget.LEADER, true, SlowFaults::wrongMtu),

    FIREWALL_DROP_LEADER(Group.FIREWALL, FaultTarget.LEADER, true, DialFaults.firewall(Policy.DROP)),
    FIREWALL_REJECT_LEADER(Group.FIREWALL, FaultTarget.LEADER, true, DialFaults.firewall(Policy.REJECT)),
    FIREWALL_FOLLOWER(Group.FIREWALL, FaultTarget.FOLLOWER, true, DialFaults::eitherFirewall),

    /** Of three members, only one can be dialled meanwhile. */
    NAMES_SWAPPED(Group.NAMES, FaultTarget.TWO, false, DialFaults::swappedNames),
    NAME_MISDIRECTED(Group.NAMES, FaultTarget.LEADER_OR_ONE, true, DialFaults::misdirectedName),

    BACKUP_RESTORED(Group.TIMELINES, FaultTarget.ALL, false, TimelineFaults::restored),
    SITES_WIPED(Group.TIMELINES, FaultTarget.ALL, false, TimelineFaults::wiped),
    DRILL(Group.TIMELINES, FaultTarget.ALL, false, TimelineFaults::drill),
    FAILOVER(Group.TIMELINES, FaultTarget.NONE, false, SiteFailoverFault::dead),
    PAUSE_COPY(Group.COPIES, FaultTarget.NONE, true, CopyFault::pause),
    CUT_COPY(Group.COPIES, FaultTarget.NONE, true, CopyFault::cut),

    /** These last at most 15 s, so none is prolonged until a majority accepts writes. */
    LOST_ANSWER(Group.PROGRAM, FaultTarget.NONE, false, AfterWriteFault::loseResponse),
    LAGGING_MEMBER(Group.PROGRAM, FaultTarget.READ_BY_COPY, false, LongPartitionFault::new),
    NO_MAJORITY(Group.PROGRAM, FaultTarget.ALL, false, LongPartitionFault::new),
    KILL_COPY(Group.PROGRAM, FaultTarget.NONE, false, AfterWriteFault::killCopy),

    /** This fault happens only at the end of {@link #CUT_COPY}, which a schedule adds for it. */
    COMPACT_UNSEEN(Group.COMPACT_UNSEEN, FaultTarget.NONE, false, UnseenCompactionFault::ofCutCopy);

    /** The value of {@code --max-clock-drift} for clock faults. A clock that runs at a rate of 0.82 is off by 22 %. */
    public static final int DRIFT_PERCENT = 25;

    /**
     * The name for all faults, except the groups that need a special setup: clock rates, the ring, two sites, the
     * operator's actions, CPU limits, and a program of the user.
     */
    private static final String ALL = "all";

    /**
     * Groups of faults, with the cluster features that each group needs. The command line accepts a group's name for
     * all its faults.
     */
    public enum Group {
        PARTITION,
        RING,
        LINK,
        PACKETS(ClusterFeature.LINKS),
        KILL,
        PAUSE,
        POWER(ClusterFeature.DISKS),
        RESTART,
        CRASH(ClusterFeature.SYNCS),
        DISK(ClusterFeature.DISKS, ClusterFeature.SYNCS, ClusterFeature.SLOW_SYNCS),
        DAMAGE,
        MEMBERS,
        MOVES,
        COMPACT,
        SNAPSHOT,
        STOPS(ClusterFeature.STEP_STOPS),
        WALL(ClusterFeature.CLOCKS),
        CLOCK(ClusterFeature.CLOCKS),
        CLOCK_TOO_SLOW(ClusterFeature.CLOCKS),
        /** Two faults at the same time. */
        MIXED(ClusterFeature.LINKS),
        /** Faults of a standby, and of the link between the standby and its source. */
        SITES(ClusterFeature.STANDBY),
        /** The first site is lost, and the standby is promoted. */
        PROMOTION(ClusterFeature.STANDBY),
        /** An operator's emergency actions, such as restoring a cluster. */
        OPERATOR,
        /** An operator's emergency actions on one of two sites. */
        OPERATOR_SITES(ClusterFeature.STANDBY),
        /** Faults of two sites that both write, and of the link between them. */
        SHARED(ClusterFeature.STANDBY, ClusterFeature.SHARING, ClusterFeature.CLOCKS),
        /** Disks and links are slow, but not dead. A {@link ProgressMeter} counts what that costs. */
        SLOW(ClusterFeature.DISKS, ClusterFeature.SLOW_SYNCS, ClusterFeature.SLOW_LINKS),
        /** Members have little CPU time. A {@link ProgressMeter} counts what that costs. */
        CPU(ClusterFeature.CPU_LIMITS),
        /** Connections between living members are reset. */
        RESET,
        /** Links drop large packets. A {@link ProgressMeter} counts what that costs. */
        MTU(ClusterFeature.SLOW_LINKS),
        /** A member's peer port is blocked. A {@link ProgressMeter} and a {@link WritePauseMeter} count the cost. */
        FIREWALL(ClusterFeature.FIREWALLS),
        /** Host names lead to the wrong member. A {@link WritePauseMeter} counts what that costs. */
        NAMES(ClusterFeature.NAMES),
        /** A restore, a wipe, a drill and a promotion, under Java clients that list both sites. */
        TIMELINES(ClusterFeature.STANDBY),
        /** Faults of one copy of the user's program, in {@code kv jepsen run}. */
        COPIES,
        /** Faults that no client library can hide from the user's program. */
        PROGRAM,
        /** A compaction of changes that a cache in the user's program has missed. */
        COMPACT_UNSEEN;

        private final List<ClusterFeature> features;

        Group(ClusterFeature... features) {
            this.features = List.of(features);
        }

        /** Returns the name on the command line. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns the groups that need no program of the user. */
        public static List<Group> ofServers() {
            return Arrays.stream(values())
                    .filter(group -> !group.needsProgram())
                    .toList();
        }

        private boolean needsProgram() {
            return this == COPIES || this == PROGRAM || this == COMPACT_UNSEEN;
        }

        /** @throws IllegalArgumentException if no group has this name; the message lists the groups */
        public static Group parse(String label) {
            return ofServers().stream()
                    .filter(group -> group.label().equals(label))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("\"" + label
                            + "\" is not a group of faults: choose from "
                            + ofServers().stream().map(Group::label).collect(Collectors.joining(", "))));
        }

        /** Returns whether this group needs two sites. */
        public boolean isOfSites() {
            return features.contains(ClusterFeature.STANDBY);
        }

        private boolean isSpecial() {
            return this == CLOCK
                    || this == CLOCK_TOO_SLOW
                    || this == RING
                    || this == OPERATOR
                    || this == CPU
                    || needsProgram()
                    || isOfSites();
        }
    }

    /** Creates the fault for one step of a schedule. */
    interface Factory {
        Fault on(Cluster cluster, List<Integer> nodes);
    }

    /** Creates a fault that makes random choices of its own. */
    interface RandomizedFactory {
        /** @param pick the step's random number */
        Fault on(Cluster cluster, List<Integer> nodes, int pick);
    }

    private final Group group;
    private final FaultTarget target;
    private final boolean leavesQuorum;
    private final RandomizedFactory maker;

    FaultKind(Group group, FaultTarget target, boolean leavesQuorum, Factory factory) {
        this(group, target, leavesQuorum, (cluster, nodes, pick) -> factory.on(cluster, nodes));
    }

    FaultKind(Group group, FaultTarget target, boolean leavesQuorum, RandomizedFactory maker) {
        this.group = group;
        this.target = target;
        this.leavesQuorum = leavesQuorum;
        this.maker = maker;
    }

    public Group group() {
        return group;
    }

    /** @param pick a random number that decides the nodes and the fault's other choices */
    Fault on(Cluster cluster, int pick) {
        return on(cluster, target.nodes(cluster, pick), pick);
    }

    Fault on(Cluster cluster, List<Integer> nodes, int pick) {
        Fault fault = maker.on(cluster, nodes, pick);
        if (blocksPeerPort() || group == Group.NAMES) {
            fault = new WritePauseMeter(cluster, this, nodes, fault);
        }
        return isSlow() ? new ProgressMeter(cluster, this, nodes, fault) : fault;
    }

    FaultTarget target() {
        return target;
    }

    /** Returns whether the cluster must keep accepting writes during this fault, perhaps after an election. */
    public boolean leavesQuorum() {
        return leavesQuorum;
    }

    /**
     * Returns whether a clock drifts beyond {@code --max-clock-drift}, which voids all guarantees that depend on time.
     */
    public boolean breaksBounds() {
        return group == Group.CLOCK_TOO_SLOW;
    }

    /** Returns whether this fault shifts wall clocks, or changes the rate of clocks. */
    public boolean movesClocks() {
        return group == Group.SHARED
                ? this == PEER_CLOCKS_APART || this == PEER_CLOCKS_FAR_APART
                : features().contains(ClusterFeature.CLOCKS);
    }

    /** Returns whether a site is promoted, which loses acknowledged writes. */
    public boolean losesWrites() {
        return group == Group.PROMOTION || this == PROMOTIONS_IN_A_ROW;
    }

    /** Returns whether this fault needs all members to run with {@code --replace-lost-members}. */
    public boolean replacesLostMembers() {
        return this == LEADER_WIPED || this == MINORITY_WIPED;
    }

    /** Returns whether this fault pauses, cuts off or kills a copy of the user's program. */
    public boolean hitsCopy() {
        return group == Group.COPIES || this == KILL_COPY;
    }

    /** Returns whether the record of this fault names a copy of the user's program, instead of nodes. */
    public boolean namesCopy() {
        return hitsCopy() || this == LOST_ANSWER || this == COMPACT_UNSEEN;
    }

    /** Returns whether only {@code kv jepsen run} can inject this fault. */
    public boolean needsProgram() {
        return group.needsProgram();
    }

    /** Returns whether this fault needs root or network namespaces. */
    public boolean needsPrivileges() {
        return Stream.of(
                        ClusterFeature.DISKS,
                        ClusterFeature.LINKS,
                        ClusterFeature.SLOW_LINKS,
                        ClusterFeature.FIREWALLS,
                        ClusterFeature.NAMES,
                        ClusterFeature.STANDBY)
                .anyMatch(features()::contains);
    }

    private boolean isSlow() {
        return group == Group.SLOW || group == Group.MTU || blocksPeerPort() || limitsCpu();
    }

    boolean blocksPeerPort() {
        return group == Group.FIREWALL;
    }

    boolean countsBytes() {
        return features().contains(ClusterFeature.SLOW_LINKS);
    }

    /** Returns whether this slow fault leaves a majority that needs no more than an election to serve again. */
    public boolean allowsQuickFailover() {
        return leavesQuorum && !limitsCpu() && this != THIN_ELECTION;
    }

    public boolean limitsCpu() {
        return group == Group.CPU;
    }

    boolean restartsUnderLimit() {
        return this == CPU_ONE_YOUNG || this == CPU_ALL_YOUNG;
    }

    boolean stopsDisks() {
        return this == FROZEN_ONE || this == FROZEN_ALL || this == FROZEN_ELECTION;
    }

    /** Returns how long a write may take to count as service. During a slow fault, the majority itself may be slow. */
    Duration writeTimeout() {
        return Duration.ofSeconds(isSlow() ? 5 : 1);
    }

    /** Returns how much longer than usual this fault lasts. A slow one must outlast a server's guards and a lease. */
    long extraMillis() {
        return isSlow() ? FaultProgress.TTL.plusSeconds(3).toMillis() : 0;
    }

    /** Returns the time that a schedule reserves for an operator's repairs, or for a start under a CPU limit. */
    int repairMillis() {
        return switch (group) {
            case CPU -> restartsUnderLimit() ? 15_000 : 0;
            case OPERATOR, TIMELINES -> 8_000;
            case OPERATOR_SITES -> 14_000;
            case SHARED -> this == PEER_RESTORED ? 8_000 : 0;
            default -> 0;
        };
    }

    public List<ClusterFeature> features() {
        return group.features;
    }

    /** Returns whether this fault also works with etcd. */
    public boolean isForAnyServer() {
        return switch (group) {
            case CRASH,
                    DAMAGE,
                    STOPS,
                    WALL,
                    CLOCK,
                    CLOCK_TOO_SLOW,
                    SITES,
                    PROMOTION,
                    OPERATOR,
                    OPERATOR_SITES,
                    SHARED,
                    TIMELINES,
                    NAMES -> false;
            case DISK -> this != DISK_SYNC_FAILS;
            // etcd does not reject the second of two concurrent removals.
            case MEMBERS -> this != MEMBERS_AT_ONCE;
            default -> true;
        };
    }

    /** Returns the flags that a server needs for this fault. */
    public List<String> flagsFor(ServerKind server) {
        return switch (group) {
            case SNAPSHOT, CRASH, DAMAGE -> server.snapshots().flags();
            case CLOCK, CLOCK_TOO_SLOW -> List.of("--max-clock-drift=" + DRIFT_PERCENT);
            // Otherwise the backlogs for thin links fill the small disks in a long run.
            case SLOW -> server instanceof LockstepServer ? List.of("--snapshot-log-bytes=" + (128 << 20)) : List.of();
            case OPERATOR -> replacesLostMembers() ? List.of("--replace-lost-members=true") : List.of();
            default -> List.of();
        };
    }

    /** Returns the name on the command line, such as {@code kill-leader}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses a comma-separated list of the names of faults and groups. */
    public static List<FaultKind> parse(String names) {
        List<FaultKind> kinds = new ArrayList<>();
        for (String name : names.split(",")) {
            String wanted = name.strip();
            List<FaultKind> found = Arrays.stream(values())
                    .filter(kind -> kind.isMeantBy(wanted))
                    .toList();
            if (found.isEmpty() && !wanted.equals("none")) {
                throw new IllegalArgumentException("no fault " + wanted + ": choose from none, " + ALL
                        + ", or these groups and their single faults:\n" + listByGroup(List.of(values())));
            }
            found.stream().filter(kind -> !kinds.contains(kind)).forEach(kinds::add);
        }
        return kinds;
    }

    /** Returns the names of these faults for a person: one indented line for each group. */
    public static String listByGroup(List<FaultKind> kinds) {
        Map<Group, String> lines = new EnumMap<>(Group.class);
        kinds.forEach(kind -> lines.merge(kind.group, kind.label(), (before, next) -> before + ", " + next));
        return lines.entrySet().stream()
                .map(line -> "  " + line.getKey().label() + ": " + line.getValue())
                .collect(Collectors.joining("\n"));
    }

    /**
     * Returns a short text that {@link #parse} turns into exactly this list. It names a group only where the list has
     * all its faults in their usual order, because the order decides which schedule a seed gives.
     */
    public static String format(List<FaultKind> kinds) {
        List<String> names = new ArrayList<>();
        int done = 0;
        while (done < kinds.size()) {
            List<FaultKind> rest = kinds.subList(done, kinds.size());
            FaultKind next = rest.get(0);
            String name = Stream.of(ALL, next.group.label())
                    .filter(many -> Collections.indexOfSubList(rest, parse(many)) == 0)
                    .findFirst()
                    .orElse(next.label());
            names.add(name);
            done += parse(name).size();
        }
        return names.isEmpty() ? "none" : String.join(",", names);
    }

    private boolean isMeantBy(String name) {
        return name.equals(label()) || name.equals(group.label()) || (name.equals(ALL) && !group.isSpecial());
    }
}
