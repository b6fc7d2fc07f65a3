package io.lockstep.jepsen.mutant;

import io.lockstep.harness.process.ResultFileOwnership;
import io.lockstep.harness.server.CdsArchive;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.PatchCompiler;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Quantiles;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.RunResult;
import io.lockstep.jepsen.run.TestOptions;
import io.lockstep.jepsen.run.TestRun;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the test for a planted bug.
 *
 * @param results the folder for the files of the runs
 */
public record MutantRunner(Path results) {
    private static final int RATE = 200;
    private static final int WORTH_AN_ARCHIVE = 3;
    private static final int START_ATTEMPTS = 3;

    /**
     * The results of several runs with the same bug.
     *
     * @param seconds for each run that found the bug, the time until the first response that revealed it
     * @param by the first checker that reported the bug, and its message
     */
    public record Findings(int found, int runs, List<Double> seconds, String by) {
        public Findings {
            seconds = List.copyOf(seconds);
        }

        /** Returns the median time until the bug was revealed, or 0 if no run found it. */
        public double medianSeconds() {
            return new Quantiles(seconds.stream().mapToDouble(Double::doubleValue)).at(0.5);
        }
    }

    /** @throws IOException if the bug can't be planted, or a test can't run */
    public Findings run(Mutant mutant, long firstSeed, int seeds) throws IOException {
        Path folder = ResultFileOwnership.folder(results.resolve(mutant.name()));
        if (mutant.isOfClient()) {
            return ClientMutantRunner.plant(mutant, folder).run(firstSeed, seeds);
        }
        LockstepServer server = server(mutant, Files.createTempDirectory(folder, "build"), seeds >= WORTH_AN_ARCHIVE);
        List<Double> seconds = new ArrayList<>();
        String by = "";
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            RunResult runResult = run(new TestOptions(
                    mutant.workload(),
                    FaultKind.parse(mutant.faults()),
                    Duration.ofSeconds(mutant.seconds()),
                    seed,
                    WorkloadCatalog.shares(mutant.workload()) ? 1 : 3,
                    RATE,
                    ClientLibrary.STUBS,
                    server,
                    false,
                    folder));
            Optional<CheckResult> objection = runResult.results().stream()
                    .filter(result -> result.verdict() == Verdict.INVALID
                            && mutant.checkers().matcher(result.checker()).matches())
                    .findFirst();
            if (objection.isPresent()) {
                seconds.add(secondsToDetection(objection.get(), runResult));
                by = by.isEmpty()
                        ? objection.get().checker() + ": "
                                + objection.get().problems().get(0)
                        : by;
            }
        }
        return new Findings(seconds.size(), seeds, seconds, by);
    }

    /** @param often whether there are enough runs to justify a CDS archive, which takes seconds to create */
    private static LockstepServer server(Mutant mutant, Path folder, boolean often) throws IOException {
        String plain = LockstepServer.classPath();
        String mutated = PatchCompiler.jar(mutant.patch(), folder, plain) + File.pathSeparator + plain;
        List<String> archive = often ? CdsArchive.make(mutated, folder.resolve("mutant.jsa")) : List.of();
        return LockstepServer.onClassPath(mutated, archive, List.of()).withPlantedBug(mutant.name());
    }

    /**
     * Runs a test, and retries if the cluster fails to start. A bug in voting can crash a member during the first
     * elections, which proves nothing about the checkers.
     */
    private static RunResult run(TestOptions options) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return TestRun.run(options, line -> {});
            } catch (IOException e) {
                if (attempt == START_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Returns when the bug was first revealed. A problem that names no operations counts as the whole run. */
    private static double secondsToDetection(CheckResult objection, RunResult runResult) {
        return objection.problems().stream()
                .map(Operation::namedIn)
                .filter(named -> !named.isEmpty())
                .mapToDouble(named -> lastReturn(named, runResult))
                .min()
                .orElse(runResult.options().time().toSeconds());
    }

    private static double lastReturn(Set<Integer> named, RunResult runResult) {
        return runResult.history().stream()
                .filter(operation -> named.contains(operation.index()))
                .mapToDouble(operation -> (operation.returnedNanos() - runResult.originNanos()) / 1e9)
                .max()
                .orElse(0);
    }
}
