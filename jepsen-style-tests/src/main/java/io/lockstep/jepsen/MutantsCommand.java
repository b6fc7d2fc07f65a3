package io.lockstep.jepsen;

import io.lockstep.jepsen.mutant.Mutant;
import io.lockstep.jepsen.mutant.MutantRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code kv jepsen mutants}, which checks that the fault tests find planted bugs. */
@Command(
        name = "mutants",
        description = "Plants bugs in the server or the Java client, one at a time, and shows which tests find them"
                + " (needs root and the sources).",
        mixinStandardHelpOptions = true)
final class MutantsCommand implements Callable<Integer> {
    private static final String PATCHES = "jepsen-style-tests/mutants";

    @Spec
    @Nullable
    CommandSpec spec;

    @Parameters(paramLabel = "WORD", description = "Plants only the bugs whose name contains one of these words.")
    List<String> words = new ArrayList<>();

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "How many runs to make for each bug, each with another seed (default: ${DEFAULT-VALUE}).")
    int seeds = 1;

    @Option(
            names = "--first-seed",
            paramLabel = "N",
            description = "The seed of the first run (default: ${DEFAULT-VALUE}).")
    long firstSeed = 1;

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description = "The folder for reports, histories and logs (default: target/mutants).")
    Path results = Path.of("target", "mutants");

    @Override
    public Integer call() throws IOException {
        CommandLine commandLine = Objects.requireNonNull(spec).commandLine();
        PrintWriter out = commandLine.getOut();
        Path project = project()
                .orElseThrow(() -> new ParameterException(
                        commandLine, "no folder " + PATCHES + " here or above: run it in the project's sources"));
        List<Mutant> mutants = Mutant.all(project.resolve(PATCHES)).stream()
                .filter(mutant -> words.isEmpty()
                        || words.stream().anyMatch(word -> mutant.name().contains(word)))
                .toList();
        if (mutants.isEmpty() || seeds < 1) {
            throw new ParameterException(
                    commandLine, seeds < 1 ? "--seeds must be at least 1" : "no mutant's name contains " + words);
        }
        JepsenCommand.print(out, "| planted bug | workload | faults | found | median s | by |");
        JepsenCommand.print(out, "| --- | --- | --- | --: | --: | --- |");
        int missed = 0;
        for (Mutant mutant : mutants) {
            MutantRunner.Findings findings = findings(new MutantRunner(results), mutant);
            missed += findings.found() < findings.runs() ? 1 : 0;
            JepsenCommand.print(
                    out,
                    String.format(
                            "| %s: %s | %s | %s | %d of %d | %.1f | %s |",
                            mutant.name(),
                            mutant.description(),
                            mutant.workload(),
                            mutant.faults(),
                            findings.found(),
                            findings.runs(),
                            findings.medianSeconds(),
                            brief(findings.by())));
        }
        return missed == 0 ? 0 : 1;
    }

    /** A bug that keeps the cluster from starting counts as not found, because no checker has seen it. */
    private MutantRunner.Findings findings(MutantRunner runner, Mutant mutant) {
        try {
            return runner.run(mutant, firstSeed, seeds);
        } catch (IOException e) {
            return new MutantRunner.Findings(0, seeds, List.of(), "BROKEN: " + e.getMessage());
        }
    }

    private static String brief(String words) {
        String line = words.lines().findFirst().orElse("").replace("|", "/");
        return line.length() > 100 ? line.substring(0, 100) + " ..." : line;
    }

    /** Finds the project's root by searching upwards from the working directory, and then from this class's jar. */
    private static Optional<Path> project() {
        return Stream.of(Path.of("").toAbsolutePath(), classes())
                .flatMap(start -> Stream.iterate(start, path -> path != null, Path::getParent))
                .filter(path -> Files.isDirectory(path.resolve(PATCHES)))
                .findFirst();
    }

    private static Path classes() {
        try {
            return Path.of(MutantsCommand.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
