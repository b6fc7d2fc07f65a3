package io.lockstep.jepsen;

import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.TestOptions;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of {@code kv jepsen test}, and the rules for combining them. */
final class TestCommandOptions {
    @Option(
            names = {"-w", "--workload"},
            paramLabel = "NAME",
            description = {
                "What the clients do, and what is checked (default: register).",
                "register: reads, writes and swaps are linearizable",
                "set: no acknowledged write is lost",
                "append: transactions on lists are strictly serializable",
                "bank: every read shows the same total while money moves between accounts",
                "counter: no increment is lost",
                "staleness: no read is staler than the server claims",
                "session: sessions read their own writes and never go back in time, on any member",
                "ack: writes with ack=accepted, quorum and all keep their guarantees",
                "watch: watches get each event once, in order and in whole revisions",
                "lease: leases expire, but never early, and their keys are deleted together",
                "lock: no client gets a lock too early, and holders write in order",
                "recipes: the Java client's locks, semaphores, barriers, counters and queues are correct",
                "managed: the Java client's mutex, latch, worker and update are correct on a bad network",
                "once: the Java client's writes happen exactly once and in order, and their outcomes are known",
                "compaction: compacted revisions can't be read, and all others can",
                "mix: all kinds of reads and writes on the same keys, with watches, leases and locks",
                "sites: a cluster and its standby behave like one store",
                "shared: two sites that both write converge, and neither lose nor revive a write",
                "timelines: revisions, fencing tokens and Java watches stay correct when history is lost"
            })
    String workload = "register";

    @Option(
            names = {"-n", "--nemesis"},
            paramLabel = "FAULTS",
            description = {
                "The faults to inject, separated by commas: none, all, single faults such as kill-leader, or these"
                        + " groups (default: partition,kill).",
                "partition, link, packets: the network splits, flaps, or delays and loses packets",
                "reset: connections between living nodes are reset, or also refused",
                "kill, pause, restart: processes get SIGKILL or SIGSTOP, or restart one by one",
                "power, disk, damage: disks lose power, fill up, hang or corrupt files",
                "slow: slow or frozen disks, far or thin links, a dropped connection; about 20 s each",
                "mtu: the leader's links drop large packets; about 20 s",
                "firewall: nobody can dial a member's peer port, but its own connections work; about 20 s each",
                "names: members know each other by host names, which lead to the wrong member for a while",
                "cpu: members get a quarter of a core each, or restart with it; 20 to 40 s each",
                "members, moves, compact: members are replaced, leadership moves, history is compacted",
                "crash: a process dies at the call that synchronises or renames a file",
                "stops: members pause between the steps of a read",
                "snapshot: a follower is partitioned until it needs a snapshot",
                "wall: wall clocks jump",
                "clock: a clock runs fast or slow, within --max-clock-drift=25",
                "clock-too-slow: a clock runs at half speed; staleness bounds are then not checked",
                "ring: each node reaches only its two neighbours (needs --nodes 5)",
                "sites: the standby or the link to it fails, or the sites switch roles (needs -w sites)",
                "promotion: the first site is lost, and the standby is promoted (needs -w sites)",
                "operator: an operator restores the cluster, wipes disks or changes settings",
                "operator-sites: an operator restores or wipes a site, or aborts a switch (needs -w sites)",
                "shared: the link between two writing sites fails, or a site fails or is restored (needs -w shared)",
                "timelines: a restore, a wipe, a drill and a promotion, with default options (needs -w timelines)",
                "mixed: two faults at the same time"
            })
    String nemesis = "partition,kill";

    @Option(names = "--time", paramLabel = "SECONDS", description = "How long to run clients and faults (default: 60).")
    int seconds = 60;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The seed for the faults and the clients' choices (default: random, and printed).")
    @Nullable
    Long seed;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "The number of nodes: 3 or 5, or 1 at each site with -w shared -n shared (default: 3).")
    int nodes = 3;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "The limit of operations per second, for all clients together (default: 200).")
    int rate = 200;

    @Option(
            names = "--driver",
            paramLabel = "CLIENT",
            description = "The client library to use: stubs (plain gRPC), kvclient or jetcd (default: stubs).")
    String driver = ClientLibrary.STUBS.label();

    @Option(
            names = "--stale-as-linearizable",
            description = "Tests the checkers: sends stale reads, but checks them as linearizable or session reads."
                    + " The result must be INVALID.")
    boolean staleAsLinearizable;

    @Option(
            names = "--relays",
            description = "Connects the nodes through TCP relays on the loopback, instead of network namespaces.")
    boolean relays;

    TestOptions options(ServerOptions servers) {
        if (!WorkloadCatalog.NAMES.contains(workload)) {
            throw new IllegalArgumentException(
                    "--workload: " + workload + " is unknown: choose from " + String.join(", ", WorkloadCatalog.NAMES));
        }
        if (WorkloadCatalog.needsExtensions(workload) && servers.server.equals("etcd")) {
            throw new IllegalArgumentException("--workload: " + workload + " needs features that etcd lacks");
        }
        ClientLibrary client = ClientLibrary.parse(driver);
        if (!WorkloadCatalog.worksWith(workload, client)) {
            throw new IllegalArgumentException("--driver: " + workload + " does not work with " + driver);
        }
        List<FaultKind> faults = FaultKind.parse(nemesis);
        boolean needsNoMajority = WorkloadCatalog.shares(workload)
                && faults.stream().allMatch(fault -> fault.group() == FaultKind.Group.SHARED);
        if (nodes != 3 && nodes != 5 && !(nodes == 1 && needsNoMajority)) {
            throw new IllegalArgumentException("--nodes must be 3 or 5, not " + nodes);
        }
        if (!WorkloadCatalog.shares(workload)
                && faults.stream().anyMatch(fault -> fault.group() == FaultKind.Group.SHARED)) {
            throw new IllegalArgumentException(
                    "--nemesis: faults of two sites that both write need the workload shared");
        }
        List<FaultKind> ofProgram =
                faults.stream().filter(FaultKind::needsProgram).toList();
        if (!ofProgram.isEmpty()) {
            throw new IllegalArgumentException(
                    "--nemesis: " + FaultKind.format(ofProgram) + " would hit your own program: use \"kv jepsen run\"");
        }
        requireCompatible(faults, nodes, servers);
        if (WorkloadCatalog.dependsOnTime(workload) && faults.stream().anyMatch(FaultKind::breaksBounds)) {
            throw new IllegalArgumentException(
                    "--nemesis: clock-too-slow exceeds --max-clock-drift, so the leases and staleness bounds"
                            + " that the workload " + workload + " checks do not hold: leave it out");
        }
        if (workload.equals("compaction") && faults.contains(FaultKind.COMPACTION)) {
            throw new IllegalArgumentException(
                    "--nemesis: the workload compaction compacts by itself: leave compact out");
        }
        for (FaultKind fault : faults) {
            FaultKind.Group group = fault.group();
            String needed = group == FaultKind.Group.TIMELINES ? group.label() : "sites";
            if (group.isOfSites() && group != FaultKind.Group.SHARED && !workload.equals(needed)) {
                throw new IllegalArgumentException("--nemesis: " + fault.label() + " needs the workload " + needed);
            }
        }
        if (workload.equals("session") && faults.contains(FaultKind.CLUSTER_RESTORED)) {
            throw new IllegalArgumentException(
                    "--nemesis: a restored cluster refuses the sessions of the old one: leave cluster-restored out");
        }
        if (seconds < 5 || seconds > 3_600) {
            throw new IllegalArgumentException("--time must be 5 to 3600 seconds, not " + seconds);
        }
        return new TestOptions(
                workload,
                faults,
                Duration.ofSeconds(seconds),
                orRandom(seed),
                nodes,
                rate,
                client,
                servers.kind(),
                staleAsLinearizable,
                servers.results,
                relays);
    }

    static long orRandom(@Nullable Long seed) {
        return seed != null ? seed : new SplittableRandom().nextInt(1_000_000);
    }

    /** Checks the rules that hold for every workload. */
    static void requireCompatible(List<FaultKind> faults, int nodes, ServerOptions servers) {
        if (servers.server.equals("etcd")) {
            faults.stream().filter(fault -> !fault.isForAnyServer()).findFirst().ifPresent(fault -> {
                throw new IllegalArgumentException(
                        "--nemesis: " + fault.label() + " works only with --server lockstep");
            });
        }
        if (faults.stream().anyMatch(FaultKind::replacesLostMembers)
                && faults.stream().anyMatch(fault -> fault.group() == FaultKind.Group.DAMAGE)) {
            throw new IllegalArgumentException(
                    "--nemesis: with leader-wiped and minority-wiped the cluster replaces lost members, but"
                            + " the group damage checks that it refuses them: run them separately");
        }
        if (nodes == 3 && faults.contains(FaultKind.PARTITION_RING)) {
            throw new IllegalArgumentException(
                    "--nemesis: a ring partition needs five nodes to cut any link: add --nodes 5");
        }
    }
}
