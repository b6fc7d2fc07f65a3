package io.lockstep.jepsen.mutant;

import io.lockstep.harness.process.ChildJvmCommand;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.PatchCompiler;
import io.lockstep.jepsen.JepsenCommand;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Tests a Java client with a planted bug. Each test runs in its own JVM, because this one has already loaded the
 * correct client.
 *
 * @param classPath the test's class path, with the patched classes first
 */
record ClientMutantRunner(Mutant mutant, Path folder, String classPath) {
    /** Matches a failed checker and its first problem in a report. */
    private static final Pattern OBJECTION = Pattern.compile("(?m)^(\\S.*?) +INVALID .*\\R  - (.*)$");

    /** @throws IOException if the bug can't be planted */
    static ClientMutantRunner plant(Mutant mutant, Path folder) throws IOException {
        String plain = LockstepServer.classPath();
        Path jar = PatchCompiler.jar(mutant.patch(), Files.createTempDirectory(folder, "build"), plain);
        return new ClientMutantRunner(mutant, folder, jar.toAbsolutePath() + File.pathSeparator + plain);
    }

    /**
     * Runs the test for each seed. The report does not say when the bug was revealed, so each run's whole duration
     * counts as the time to find it.
     */
    MutantRunner.Findings run(long firstSeed, int seeds) throws IOException {
        List<Double> seconds = new ArrayList<>();
        String by = "";
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            Optional<String> objection = objection(report(seed));
            if (objection.isPresent()) {
                seconds.add((double) mutant.seconds());
                by = by.isEmpty() ? objection.get() : by;
            }
        }
        return new MutantRunner.Findings(seconds.size(), seeds, seconds, by);
    }

    private Optional<String> objection(String report) {
        return OBJECTION
                .matcher(report)
                .results()
                .filter(found -> mutant.checkers().matcher(found.group(1)).matches())
                .map(found -> found.group(1) + ": " + found.group(2))
                .findFirst();
    }

    private String report(long seed) throws IOException {
        List<String> command = ChildJvmCommand.command(
                "-XX:TieredStopAtLevel=1",
                "-D" + LockstepServer.CLASS_PATH_PROPERTY + "=" + LockstepServer.classPath(),
                "-cp",
                classPath,
                JepsenCommand.class.getName(),
                "test",
                "--workload=" + mutant.workload(),
                "--nemesis=" + mutant.faults(),
                "--time=" + mutant.seconds(),
                "--seed=" + seed,
                "--results=" + folder);
        Process test = new ProcessBuilder(command).redirectErrorStream(true).start();
        test.getOutputStream().close();
        String report = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!report.contains("verdict: ")) {
            throw new IOException("the test did not run: " + report.strip());
        }
        return report;
    }
}
