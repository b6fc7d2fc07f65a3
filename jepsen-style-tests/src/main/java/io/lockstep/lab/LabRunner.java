package io.lockstep.lab;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.ResultFileOwnership;
import io.lockstep.harness.server.LockstepServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One run of the lab: starts a cluster, experiments on it, and writes the page. Uses the caller's thread. */
final class LabRunner {
    /** The expected time outside the workload: the start, the warm-up, reading back the writes, and the shop. */
    static final Duration OVERHEAD = Duration.ofSeconds(25);

    private static final String LOGS = "logs";
    private static final String SAMPLES = "samples.csv";

    private final Options options;
    private final ProgressDisplay progress;

    /**
     * @param stockOfEach the initial stock of each item in the shop
     * @param page the HTML file; logs and samples are written next to it
     */
    record Options(int seconds, long seed, Path page, boolean inProcess, int stockOfEach, String command) {}

    private LabRunner(Options options, ProgressDisplay progress) {
        this.options = options;
        this.progress = progress;
    }

    /**
     * Blocks until the run is over and the cluster is removed.
     *
     * @throws IOException if the cluster does not start, or the results cannot be written
     */
    static LabResults run(Options options, ProgressDisplay progress) throws IOException, InterruptedException {
        return new LabRunner(options, progress).run();
    }

    private LabResults run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        Path folder = Optional.ofNullable(options.page().toAbsolutePath().getParent())
                .orElse(Path.of("").toAbsolutePath());
        ResultFileOwnership.folder(folder);
        for (Path made : List.of(options.page(), folder.resolve(SAMPLES), folder.resolve(LOGS))) {
            ResultFileOwnership.chownAtExit(made.toAbsolutePath());
        }
        Optional<String> noHosts = options.inProcess() ? Optional.of("--in-process") : noHosts();
        progress.phase("starting three members"
                + noHosts.map(why -> " in one process (" + why + ")").orElse(" on hosts of their own"));
        Observations observed;
        LabResults.ShopFigures shop = LabResults.ShopFigures.NONE;
        RunMetadataCollector metadata = new RunMetadataCollector(options, noHosts.isPresent());
        try (LabCluster labCluster = noHosts.isPresent()
                ? InProcessLabCluster.start(folder.resolve(LOGS))
                : NamespaceLabCluster.start(folder.resolve(LOGS))) {
            Experiment experiment = new Experiment(labCluster, options, progress, metadata);
            experiment.awaitReady();
            metadata.ready(labCluster, began);
            observed = experiment.run();
            try {
                shop = ShopOversellExperiment.run(labCluster, progress, options.stockOfEach());
            } catch (RuntimeException e) {
                metadata.missing("the shop", e);
            }
        }
        LabResults results = SampleAnalyzer.of(observed, metadata.of(observed, began), shop);
        Files.writeString(options.page(), LabPage.of(results));
        observed.writeCsv(folder.resolve(SAMPLES));
        return results;
    }

    /** Returns why the members cannot run in network namespaces, or empty if they can. */
    private static Optional<String> noHosts() {
        if (!LockstepServer.isPresent()) {
            return Optional.of("the server is not on the class path");
        }
        return MachineCapability.probe().stream()
                .filter(each -> each.name().equals(MachineCapability.HOSTS) && !each.present())
                .map(each -> "no network namespaces: "
                        + each.detail().lines().findFirst().orElse("not root"))
                .findFirst();
    }
}
