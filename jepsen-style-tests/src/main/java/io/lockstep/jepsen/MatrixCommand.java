package io.lockstep.jepsen;

import io.lockstep.harness.process.UserNamespace;
import io.lockstep.jepsen.matrix.CellResult;
import io.lockstep.jepsen.matrix.FaultMatrix;
import io.lockstep.jepsen.matrix.MatrixCell;
import io.lockstep.jepsen.matrix.MatrixRunner;
import io.lockstep.jepsen.matrix.ResultSummary;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.proto.time.GoDuration;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code kv jepsen matrix}, which runs a series of tests. */
@Command(
        name = "matrix",
        description = "Runs a series of tests with different workloads and faults, and sums up the results.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The first 32 tests of a soak have every workload and every group of faults at least once.",
            "A soak continues after the results already in --results, so you can run it in pieces:",
            "  kv jepsen matrix --soak 45m --results soak",
            "  kv jepsen matrix --soak 45m --results soak",
            "  kv jepsen matrix --sum --results soak"
        })
final class MatrixCommand implements Callable<Integer> {
    @Spec
    @Nullable
    CommandSpec spec;

    @ArgGroup
    @Nullable
    Mode what;

    @Option(
            names = "--groups",
            paramLabel = "GROUPS",
            description = "Limits --soak to these groups of faults, separated by commas, such as disk,power"
                    + " (default: every group). \"kv jepsen test --help\" lists them.")
    @Nullable
    String groupNames;

    @Mixin
    ServerOptions servers = new ServerOptions();

    /** The modes of the command, of which exactly one is required. */
    static final class Mode {
        @Option(names = "--smoke", description = "Runs most workloads and fault groups once, in under five minutes.")
        boolean smoke;

        @Option(
                names = "--soak",
                paramLabel = "TIME",
                description = "Runs every workload under every fault group, repeatedly, for this long: 45m or 8h.")
        @Nullable
        String soak;

        @Option(names = "--sum", description = "Sums up the results in --results, without running a test.")
        boolean sum;
    }

    @Override
    public Integer call() throws IOException {
        if (spec == null) {
            throw new IllegalStateException("run through picocli");
        }
        PrintWriter out = spec.commandLine().getOut();
        if (groupNames != null && (what == null || what.soak == null)) {
            throw new ParameterException(spec.commandLine(), "--groups works only with --soak");
        }
        if (what == null) {
            throw new ParameterException(spec.commandLine(), "say what to run: --smoke, --soak TIME or --sum");
        }
        Set<Group> groups;
        try {
            groups = groups();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--groups: " + e.getMessage());
        }
        if (what.sum) {
            List<CellResult> results = CellResult.read(MatrixRunner.fileIn(servers.results));
            if (results.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(), servers.results + " has no results: name a soak's folder with --results");
            }
            JepsenCommand.print(out, ResultSummary.of(results));
            return 0;
        }
        OptionalInt inside = UserNamespace.runAgain();
        if (inside.isPresent()) {
            return inside.getAsInt();
        }
        MatrixRunner runner;
        try {
            runner = new MatrixRunner(servers.kind(), servers.results, line -> JepsenCommand.print(out, line));
            return what.soak == null
                    ? runAll(runner, FaultMatrix.SMOKE, out)
                    : soak(runner, duration(what.soak), groups, out);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
        }
    }

    /** Returns the groups that {@code --groups} names, or all of them if the flag is absent. */
    Set<Group> groups() {
        if (groupNames == null) {
            return EnumSet.copyOf(Group.ofServers());
        }
        Set<Group> groups = EnumSet.noneOf(Group.class);
        for (String name : groupNames.split(",", -1)) {
            groups.add(Group.parse(name.strip()));
        }
        return groups;
    }

    private static Duration duration(String text) {
        return GoDuration.parseWithDays(text)
                .filter(time -> !time.isZero() && time.compareTo(GoDuration.LONGEST) < 0)
                .orElseThrow(
                        () -> new IllegalArgumentException("--soak must be a duration such as 45m or 8h, not " + text));
    }

    /** Runs the tests, and returns 0 if each had the expected result. */
    static int runAll(MatrixRunner runner, List<MatrixCell> cells, PrintWriter out) throws IOException {
        List<CellResult> results = new ArrayList<>();
        int wrong = 0;
        for (MatrixCell cell : cells) {
            MatrixRunner.Ran ran = runner.run(cell);
            results.add(ran.result());
            wrong += ran.asExpected() ? 0 : 1;
        }
        int operations = results.stream().mapToInt(CellResult::operations).sum();
        int faults = results.stream().mapToInt(CellResult::faults).sum();
        JepsenCommand.print(
                out,
                String.format(
                        "%d tests, %d operations, %d faults with effect; %d tests with an unexpected result",
                        results.size(), operations, faults, wrong));
        return wrong == 0 ? 0 : 1;
    }

    private int soak(MatrixRunner runner, Duration time, Set<Group> groups, PrintWriter out) throws IOException {
        long endNanos = System.nanoTime() + time.toNanos();
        boolean allValid = true;
        JepsenCommand.print(
                out, "Most tests take 30 to 60 s, and each prints a line when it ends. Results: " + runner.results());
        while (System.nanoTime() - endNanos < 0) {
            allValid &= runner.run(
                            FaultMatrix.nextAfter(CellResult.read(MatrixRunner.fileIn(runner.results())), groups))
                    .asExpected();
        }
        JepsenCommand.print(out, ResultSummary.of(CellResult.read(MatrixRunner.fileIn(runner.results()))));
        return allValid ? 0 : 1;
    }
}
