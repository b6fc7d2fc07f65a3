package io.lockstep.bench.slow;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.crowd.CrowdCluster;
import io.lockstep.bench.crowd.CrowdFailover;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.UserNamespace;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs situations on one system. It keeps the cluster for the next situation where that is safe. */
public final class SituationRunner implements AutoCloseable {
    private final MeasuredServer server;
    private final @Nullable SystemUnderTest older;
    private final RunSize size;
    private final Path logs;
    private @Nullable SlowCluster cluster;

    /**
     * @param older the release that the routine operations upgrade from, or null. It does not apply to etcd
     * @throws IllegalArgumentException if the system is neither Lockstep nor etcd
     */
    public SituationRunner(SystemUnderTest system, @Nullable SystemUnderTest older, RunSize size, Path logs) {
        this.server = new MeasuredServer(system, List.of());
        this.older = server.isEtcd() ? null : older;
        this.size = size;
        this.logs = logs;
    }

    /** @throws LoadFailedException if root or a program is missing */
    public static void requireMachine() {
        if (!UserNamespace.isRoot()) {
            throw new LoadFailedException("--situations needs root, to give each member its own network: use sudo");
        }
        try {
            Cluster.requireTools(SlowCluster.FEATURES);
        } catch (IOException e) {
            throw new LoadFailedException(String.valueOf(e.getMessage()));
        }
    }

    public String label() {
        return server.name();
    }

    /** Measures a situation. A failure becomes its outcome, and the next situation gets a new cluster. */
    public Outcome run(Situation situation, Consumer<String> progress) throws InterruptedException {
        try {
            if (situation.takesAnyCluster()) {
                close();
                return runOnLoopback(situation, progress);
            }
            if (!situation.needsSlowCluster()) {
                close();
                CrowdFailover.Result result =
                        CrowdFailover.measure(server.system(), size.clients(), newLogFolder(situation), progress);
                return Outcome.of(result.met(), "%s", result.text()).withValue(result.worstSeconds());
            }
            Outcome outcome = situation.measure(healthyCluster(situation), size);
            Objects.requireNonNull(cluster).requireNoCrash();
            return outcome;
        } catch (IOException | RuntimeException e) {
            close();
            return Outcome.failed(ExceptionMessages.of(e) + "; the members' logs are in " + logs);
        } finally {
            if (situation.needsOwnCluster()) {
                close();
            }
        }
    }

    private Outcome runOnLoopback(Situation situation, Consumer<String> progress)
            throws IOException, InterruptedException {
        Path folder = newLogFolder(situation);
        SystemUnderTest first = situation == Situation.ROUTINE && older != null ? older : server.system();
        try (CrowdCluster own = size.tls()
                ? CrowdCluster.withTls(first, size.members(), folder)
                : CrowdCluster.plain(first, size.members(), folder)) {
            try {
                try (GrpcConnections warmUp = own.connect(own.members().endpoints())) {
                    ClientImpact.of(warmUp.channel(0), () -> TimeUnit.SECONDS.sleep(size.seconds()));
                }
                return situation != Situation.ROUTINE
                        ? LeaderLoss.lose(own, situation == Situation.FREEZE, size.rounds(), progress)
                        : new RoutineOperations(own, progress).measure(size, older == null ? null : server.system());
            } finally {
                own.copyLogsTo(folder);
            }
        }
    }

    private SlowCluster healthyCluster(Situation situation) throws IOException {
        if (cluster == null || situation.needsOwnCluster()) {
            close();
            cluster = new SlowCluster(
                    situation == Situation.CATCHUP_FAR_SNAPSHOT
                            ? server.with(server.snapshots().flags())
                            : server,
                    newLogFolder(situation),
                    situation.isShortOfCpu() ? SlowCluster.CPU_FEATURES : SlowCluster.FEATURES);
        }
        cluster.heal();
        return cluster;
    }

    private Path newLogFolder(Situation situation) throws IOException {
        String name = label().replaceAll("\\W", "-") + "-" + situation.label() + "-";
        return Files.createTempDirectory(Files.createDirectories(logs), name);
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }
}
