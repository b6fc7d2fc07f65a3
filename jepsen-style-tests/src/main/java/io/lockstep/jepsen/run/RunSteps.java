package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.ResultFileOwnership;
import io.lockstep.jepsen.nemesis.Nemesis;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/** The steps before and after the faults. They are the same for the built-in clients and for a user's program. */
final class RunSteps {
    /** The timeout for the start. It allows for three JVMs that start at once on a busy machine with two cores. */
    private static final Duration START = Duration.ofMinutes(3);

    private static final Duration LAST_CHANCE = Duration.ofSeconds(3);
    private static final DateTimeFormatter FOLDER_TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

    private RunSteps() {}

    /** Checks that the tools are installed, and creates a folder for the results that no other run has. */
    static Path prepare(TestOptions options) throws IOException {
        Cluster.requireTools(options.features());
        Path parent = ResultFileOwnership.folder(options.results());
        String name = options.title() + "-" + LocalDateTime.now().format(FOLDER_TIME);
        for (int number = 1; ; number++) {
            try {
                Path folder = Files.createDirectory(parent.resolve(number == 1 ? name : name + "-" + number));
                ResultFileOwnership.chownAtExit(folder);
                return folder;
            } catch (FileAlreadyExistsException taken) {
                // A run with the same seed has started in the same second.
            }
        }
    }

    /** Starts the cluster, and waits until it has a leader. */
    static Cluster startCluster(TestOptions options, Path folder) throws IOException {
        Cluster cluster =
                Cluster.start(new Cluster.Spec(options.serverWithFlags(), options.nodes(), folder, options.features()));
        try {
            ProblemList missing = cluster.awaitStart(START);
            if (!missing.isEmpty()) {
                throw new IOException("the cluster did not start, " + missing.describe() + "; logs are in " + folder);
            }
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Undoes all faults, and waits until every node accepts writes. Returns the problems. */
    static List<String> heal(Cluster cluster, boolean recoveredSoFar) throws IOException {
        List<String> problems = new ArrayList<>(Nemesis.undoEverything(cluster));
        // Wait only briefly if the cluster already failed to recover from a fault: it will not recover now either.
        Duration timeout = recoveredSoFar ? Nemesis.RECOVERY : LAST_CHANCE;
        problems.addAll(cluster.awaitService(timeout).messages());
        return problems;
    }
}
