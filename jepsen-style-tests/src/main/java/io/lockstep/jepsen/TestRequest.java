package io.lockstep.jepsen;

import io.lockstep.jepsen.client.Driver;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.TestOptions;
import io.lockstep.jepsen.workload.Workloads;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of {@code kv jepsen test} alone. */
final class TestRequest {
    @Option(
            names = {"-w", "--workload"},
            paramLabel = "NAME",
            description = {
                "What the clients do (default: register).",
                "register: reads, writes and swaps are linearizable",
                "set: nothing acknowledged is lost",
                "append: transactions on lists are strictly serializable",
                "bank: transfers keep the sum, in every state that is read",
                "counter: nothing that was added is missing",
                "staleness: no answer is staler than it says",
                "session: kvclient and jetcd, on any member, read what they wrote and never less than before",
                "ack: what accepted, quorum and all promise",
                "watch: each event once, in order, whole, over every fault",
                "lease: none ends early, all end, and their keys at once",
                "lock: nobody gets it too early; what it protects is written by one after the other",
                "recipes: the Java client's locks, semaphores, barriers, counters and queues keep their promises",
                "managed: the Java client's mutex, latch, worker and update keep theirs, also while it is cut off",
                "compaction: what was forgotten can't be read, what was not can",
                "mix: all of the API on the same keys, beside watches, leases and locks",
                "sites: two clusters, of which one follows the other, are as one store"
            })
    String workload = "register";

    @Option(
            names = {"-n", "--nemesis"},
            paramLabel = "FAULTS",
            description = {
                "none, all, groups, or single ones as kill-leader; with commas (default: partition,kill).",
                "From outside: partition, link, packets, kill, pause, restart, power, disk, damage",
                "By operators: members, moves, compact",
                "crash: a process dies at the call that synchronises or renames a file",
                "stops: members stop themselves between the steps of a read",
                "snapshot: a follower is away until it needs a snapshot",
                "wall: clocks on the wall jump",
                "clock: a clock is off, by less than --max-clock-drift=25 allows",
                "clock-too-slow: by more; bounds and leases are void then",
                "ring: each node hears two others only; with 5 nodes",
                "sites: to the standby, and between two sites; promotion: the first site is lost; with -w sites",
                "operator: restores, forced clusters, wiped disks, changed settings",
                "operator-sites: the same to a whole site, aborted switches, promotions in a row; with -w sites",
                "mixed: two at one time"
            })
    String nemesis = "partition,kill";

    @Option(names = "--time", paramLabel = "SECONDS", description = "How long clients and faults work (default: 60).")
    int seconds = 60;

    @Option(names = "--seed", paramLabel = "N", description = "Decides faults and choices (default: random, shown).")
    @Nullable
    Long seed;

    @Option(names = "--nodes", paramLabel = "N", description = "3 or 5 (default: 3).")
    int nodes = 3;

    @Option(names = "--rate", paramLabel = "N", description = "Operations per second, at most (default: 200).")
    int rate = 200;

    @Option(
            names = "--driver",
            paramLabel = "CLIENT",
            description = "By what clients reach their nodes: stubs, kvclient or jetcd (default: stubs).")
    String driver = Driver.STUBS.label();

    @Option(
            names = "--stale-as-linearizable",
            description = "A control: sends stale reads, in a session without its token, and judges them as what they"
                    + " stand for. Must be found INVALID.")
    boolean staleAsLinearizable;

    @Option(
            names = "--relays",
            description = "Nodes share the loopback and talk through relays, even if hosts can be built here.")
    boolean relays;

    TestOptions options(ServerOptions servers) {
        if (!Workloads.NAMES.contains(workload)) {
            throw new IllegalArgumentException("--workload: no " + workload + ": choose from " + Workloads.NAMES);
        }
        if (Workloads.needsDial(workload) && servers.server.equals("etcd")) {
            throw new IllegalArgumentException("--workload: " + workload + " needs what only lockstep has");
        }
        Driver client = Driver.parse(driver);
        if (!Workloads.canBeDoneBy(workload, client)) {
            throw new IllegalArgumentException("--driver: " + workload + " can't be done by " + driver);
        }
        if (nodes != 3 && nodes != 5) {
            throw new IllegalArgumentException("--nodes must be 3 or 5, not " + nodes);
        }
        List<FaultKind> faults = FaultKind.parse(nemesis);
        if (servers.server.equals("etcd")) {
            faults.stream().filter(fault -> !fault.isForAnyServer()).findFirst().ifPresent(fault -> {
                throw new IllegalArgumentException("--nemesis: " + fault.label() + " can only be done to lockstep");
            });
        }
        if (Workloads.isAboutTime(workload) && faults.stream().anyMatch(FaultKind::breaksBounds)) {
            throw new IllegalArgumentException("--nemesis: with a clock that is off by more than is allowed for"
                    + " nothing could be said of " + workload + ": leases and bounds on staleness hang on it");
        }
        if (workload.equals("compaction") && faults.contains(FaultKind.COMPACTION)) {
            throw new IllegalArgumentException(
                    "--nemesis: the workload compaction compacts by itself: leave compact out");
        }
        if (!Workloads.hasSites(workload)
                && faults.stream().anyMatch(fault -> fault.group().isOfSites())) {
            throw new IllegalArgumentException("--nemesis: faults of two sites need the workload sites");
        }
        if (workload.equals("session") && faults.contains(FaultKind.CLUSTER_RESTORED)) {
            throw new IllegalArgumentException(
                    "--nemesis: a restored cluster refuses the sessions of the old one: leave cluster-restored out");
        }
        if (faults.stream().anyMatch(FaultKind::replacesLostMembers)
                && faults.stream().anyMatch(fault -> fault.group() == FaultKind.Group.DAMAGE)) {
            throw new IllegalArgumentException("--nemesis: leader-wiped and minority-wiped make the cluster replace"
                    + " lost members, which the group damage expects it to refuse: run them separately");
        }
        if (nodes == 3 && faults.contains(FaultKind.PARTITION_RING)) {
            throw new IllegalArgumentException("--nemesis: of three nodes on a ring each hears both others: --nodes 5");
        }
        if (seconds < 5 || seconds > 3_600) {
            throw new IllegalArgumentException("--time must be 5 to 3600 seconds, not " + seconds);
        }
        long chosen = seed != null ? seed : new SplittableRandom().nextInt(1_000_000);
        return new TestOptions(
                workload,
                faults,
                Duration.ofSeconds(seconds),
                chosen,
                nodes,
                rate,
                client,
                servers.kind(),
                staleAsLinearizable,
                servers.results,
                relays);
    }
}
