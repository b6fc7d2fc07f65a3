package io.lockstep.jepsen.run;

import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.UserNamespace;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultSchedule;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of one test.
 *
 * @param time how long clients and faults run, without the start and the final reads. A slow recovery extends it
 * @param operationsPerSecond the limit for all clients together
 * @param library the library through which clients reach their nodes
 * @param seed decides the plan of faults and each client's choices
 * @param staleAsLinearizable whether to send stale reads but check them as linearizable ones, which must fail
 * @param results the parent of this run's folder
 * @param relays whether members talk through relays even if network namespaces are available
 */
public record TestOptions(
        String workload,
        List<FaultKind> faults,
        Duration time,
        long seed,
        int nodes,
        int operationsPerSecond,
        ClientLibrary library,
        ServerKind server,
        boolean staleAsLinearizable,
        Path results,
        boolean relays) {
    public TestOptions {
        faults = List.copyOf(faults);
        if (operationsPerSecond < 1) {
            throw new IllegalArgumentException("rate must be at least 1, not " + operationsPerSecond);
        }
    }

    /** Creates settings that use network namespaces where they are available. */
    public TestOptions(
            String workload,
            List<FaultKind> faults,
            Duration time,
            long seed,
            int nodes,
            int operationsPerSecond,
            ClientLibrary library,
            ServerKind server,
            boolean staleAsLinearizable,
            Path results) {
        this(
                workload,
                faults,
                time,
                seed,
                nodes,
                operationsPerSecond,
                library,
                server,
                staleAsLinearizable,
                results,
                false);
    }

    /** The server, with the flags that the faults need. */
    ServerKind serverWithFlags() {
        List<String> flags = faults.stream()
                .flatMap(fault -> fault.flagsFor(server).stream())
                .distinct()
                .toList();
        return server.with(flags);
    }

    /** Returns the cluster features that the faults, the workload and this machine require. */
    Set<ClusterFeature> features() {
        Stream<ClusterFeature> ofFaults = faults.stream().flatMap(fault -> fault.features().stream());
        Stream<ClusterFeature> ofWorkload = WorkloadCatalog.hasSites(workload)
                ? Stream.of(ClusterFeature.STANDBY)
                : WorkloadCatalog.shares(workload) ? FaultKind.PEERS_APART.features().stream() : Stream.empty();
        Stream<ClusterFeature> ofMachine =
                UserNamespace.canBuildHosts() && !relays ? Stream.empty() : Stream.of(ClusterFeature.RELAYS);
        return Stream.of(ofFaults, ofWorkload, ofMachine).flatMap(each -> each).collect(Collectors.toSet());
    }

    /** Returns the fraction by which a member's clock may run fast or slow. */
    double clockDrift() {
        boolean drifts = faults.stream().anyMatch(fault -> fault.group() == FaultKind.Group.CLOCK);
        return drifts ? FaultKind.DRIFT_PERCENT / 100.0 : 0;
    }

    /** Returns the faults that fit into the time, as the seed chooses them. */
    public FaultSchedule schedule() {
        return FaultSchedule.of(seed, faults, time);
    }

    /** The command that repeats the test. */
    public String command() {
        if (!server.plantedBug().isEmpty()) {
            return "kv jepsen mutants " + server.plantedBug() + " --first-seed " + seed;
        }
        StringBuilder again = new StringBuilder("kv jepsen test");
        again.append(" -w ").append(workload);
        again.append(" -n ").append(FaultKind.format(faults));
        again.append(" --time ").append(time.toSeconds()).append(" --seed ").append(seed);
        again.append(" --nodes ").append(nodes).append(" --rate ").append(operationsPerSecond);
        again.append(" --server ").append(server.name());
        server.file().ifPresent(file -> again.append(" --server-path ").append(file));
        again.append(library == ClientLibrary.STUBS ? "" : " --driver " + library.label());
        again.append(relays ? " --relays" : "");
        server.extraFlags().forEach(flag -> again.append(" --server-flag ").append(flag));
        return again.append(staleAsLinearizable ? " --stale-as-linearizable" : "")
                .toString();
    }

    /** The name of the folder: server, workload, faults and seed. */
    String title() {
        String kinds = faults.isEmpty()
                ? "none"
                : String.join(
                        "+",
                        faults.stream()
                                .map(kind -> kind.group().label())
                                .distinct()
                                .toList());
        return server.name() + "-" + workload + "-" + kinds + "-seed" + seed;
    }
}
