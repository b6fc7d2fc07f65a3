package io.lockstep.lab;

import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.process.KeptFiles;
import io.lockstep.harness.server.LockstepServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One run of the lab: starts a cluster, experiments on it, and writes the page. Uses the caller's thread. */
final class Lab {
    /** The expected time outside the workload: the start, the warm-up, reading back the writes, and the shop. */
    static final Duration BESIDE = Duration.ofSeconds(25);

    private static final String LOGS = "logs";
    private static final String SAMPLES = "samples.csv";

    private final Options options;
    private final Progress progress;

    /**
     * @param stockOfEach the initial stock of each item in the shop
     * @param page the HTML file; logs and samples are written next to it
     */
    record Options(int seconds, long seed, Path page, boolean inProcess, int stockOfEach, String command) {}

    private Lab(Options options, Progress progress) {
        this.options = options;
        this.progress = progress;
    }

    /**
     * Blocks until the run is over and the cluster is removed.
     *
     * @throws IOException if the cluster does not start, or the results cannot be written
     */
    static LabRun run(Options options, Progress progress) throws IOException, InterruptedException {
        return new Lab(options, progress).run();
    }

    private LabRun run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        Path folder = Optional.ofNullable(options.page().toAbsolutePath().getParent())
                .orElse(Path.of("").toAbsolutePath());
        KeptFiles.folder(folder);
        for (Path made : List.of(options.page(), folder.resolve(SAMPLES), folder.resolve(LOGS))) {
            KeptFiles.handOver(made.toAbsolutePath());
        }
        Optional<String> noHosts = options.inProcess() ? Optional.of("--in-process") : noHosts();
        progress.phase("starting three members"
                + noHosts.map(why -> " in one process (" + why + ")").orElse(" on hosts of their own"));
        Observations observed;
        LabRun.ShopFigures shop = LabRun.ShopFigures.NONE;
        Circumstances circumstances = new Circumstances(options, noHosts.isPresent());
        try (Stage stage = noHosts.isPresent()
                ? EmbeddedStage.start(folder.resolve(LOGS))
                : NamespaceStage.start(folder.resolve(LOGS))) {
            Experiment experiment = new Experiment(stage, options, progress, circumstances);
            experiment.awaitReady();
            circumstances.ready(stage, began);
            observed = experiment.run();
            try {
                shop = Shopping.run(stage, progress, options.stockOfEach());
            } catch (RuntimeException e) {
                circumstances.missing("the shop", e);
            }
        }
        LabRun run = Analysis.of(observed, circumstances.of(observed, began), shop);
        Files.writeString(options.page(), LabPage.of(run));
        observed.writeCsv(folder.resolve(SAMPLES));
        return run;
    }

    /** Returns why the members cannot run in network namespaces, or empty if they can. */
    private static Optional<String> noHosts() {
        if (!LockstepServer.isPresent()) {
            return Optional.of("the server is not on the class path");
        }
        return Capability.probe().stream()
                .filter(each -> each.name().equals(Capability.HOSTS) && !each.present())
                .map(each -> "no network namespaces: "
                        + each.detail().lines().findFirst().orElse("not root"))
                .findFirst();
    }
}
