package io.lockstep.jepsen;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.UserNamespace;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.matrix.FaultMatrix;
import io.lockstep.jepsen.matrix.MatrixRunner;
import io.lockstep.jepsen.run.BulkLoadRun;
import io.lockstep.jepsen.run.CheckerRunner;
import io.lockstep.jepsen.run.HistoryFile;
import io.lockstep.jepsen.run.RunResult;
import io.lockstep.jepsen.run.TestOptions;
import io.lockstep.jepsen.run.TestRun;
import io.lockstep.jepsen.run.TextReport;
import io.lockstep.jepsen.workload.Workload;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code kv jepsen}. It exits with 0 if the result is valid, with 2 for wrong usage, and otherwise with 1.
 */
@Command(
        name = "jepsen",
        description = "Injects faults into a real cluster, and checks the responses that its clients got.",
        mixinStandardHelpOptions = true,
        subcommands = {RunCommand.class, MatrixCommand.class, MutantsCommand.class},
        synopsisSubcommandLabel = "COMMAND")
public final class JepsenCommand implements Runnable {
    private static final int DONE = 0;
    private static final int FAILED = 1;

    private static final String LOG_LEVEL = "lockstep.log.level";

    @Spec
    @Nullable
    CommandSpec spec;

    /** Turns down logging by default: the history records every failed call anyway. */
    public JepsenCommand() {
        if (System.getProperty(LOG_LEVEL) == null) {
            System.setProperty(LOG_LEVEL, "ERROR");
        }
    }

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new JepsenCommand()).execute(arguments));
    }

    @Override
    public void run() {
        if (spec != null) {
            throw new ParameterException(
                    spec.commandLine(), "name a command: test, run, matrix, control, mutants, bulk, probe or check");
        }
    }

    @Command(
            name = "test",
            description =
                    "Runs one test: starts a cluster, runs clients while it injects faults, and checks the results.",
            mixinStandardHelpOptions = true)
    int test(@Mixin TestCommandOptions commandOptions, @Mixin ServerOptions servers) {
        CommandLine test = subcommand("test");
        PrintWriter out = test.getOut();
        TestOptions options;
        try {
            options = commandOptions.options(servers);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(test, e.getMessage());
        }
        if (!options.faults().isEmpty() && options.schedule().steps().isEmpty()) {
            throw new ParameterException(
                    test,
                    "--time " + options.time().toSeconds() + " is too short for a fault: raise it, or use -n none");
        }
        try {
            OptionalInt inside = UserNamespace.runAgain();
            if (inside.isPresent()) {
                return inside.getAsInt();
            }
            RunResult runResult = TestRun.run(options, line -> print(out, line));
            print(out, TextReport.of(runResult));
            if (runResult.verdict() != Verdict.VALID) {
                print(out, "again: " + options.command());
            }
            return runResult.verdict() == Verdict.VALID ? DONE : FAILED;
        } catch (IOException | IllegalStateException e) {
            print(test.getErr(), "kv jepsen test: " + ExceptionMessages.of(e));
            return FAILED;
        }
    }

    @Command(
            name = "bulk",
            description =
                    "Loads many keys, kills all nodes at once, and reads every key back from each node (needs root).",
            mixinStandardHelpOptions = true)
    int bulk(
            @Option(
                            names = "--keys",
                            defaultValue = "1000000",
                            paramLabel = "N",
                            description = "How many keys to write (default: ${DEFAULT-VALUE}).")
                    int keys,
            @Option(
                            names = "--value-bytes",
                            defaultValue = "256",
                            paramLabel = "N",
                            description = "The size of each value (default: ${DEFAULT-VALUE}).")
                    int valueBytes,
            @Option(
                            names = "--away",
                            description = "Partitions one node for half of the load, so that it needs a snapshot.")
                    boolean away,
            @Mixin ServerOptions servers) {
        CommandLine bulk = subcommand("bulk");
        PrintWriter out = bulk.getOut();
        try {
            BulkLoadRun.Options options =
                    new BulkLoadRun.Options(servers.kind(), keys, valueBytes, away, servers.results);
            List<String> problems = BulkLoadRun.run(options, line -> print(out, line));
            problems.forEach(problem -> print(out, problem));
            print(out, problems.isEmpty() ? "VALID: no acknowledged write is lost" : "INVALID");
            return problems.isEmpty() ? DONE : FAILED;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(bulk, e.getMessage());
        } catch (IOException | IllegalStateException e) {
            print(bulk.getErr(), "kv jepsen bulk: " + ExceptionMessages.of(e));
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        }
    }

    @Command(
            name = "control",
            description = {
                "Tests the fault tests themselves against a real etcd (needs root).",
                "Normal runs must pass. Two runs must fail: one passes stale reads off as linearizable, and one cuts"
                        + " the power of an etcd that runs without fsync."
            },
            mixinStandardHelpOptions = true)
    int control(
            @Option(
                            names = "--etcd",
                            paramLabel = "FILE",
                            description = "The etcd binary (default: $ETCD_BIN, or etcd on the PATH).")
                    @Nullable
                    Path binary,
            @Option(
                            names = "--results",
                            paramLabel = "DIR",
                            description = "The folder for reports, histories and logs (default: target/jepsen).")
                    @Nullable
                    Path results)
            throws IOException {
        CommandLine control = subcommand("control");
        PrintWriter out = control.getOut();
        Path etcd = Optional.ofNullable(binary)
                .or(EtcdServer::find)
                .orElseThrow(() -> new ParameterException(
                        control, "no etcd found: give its path with --etcd or ETCD_BIN, or put it on the PATH"));
        Path folder = results != null ? results : Path.of("target", "jepsen");
        int plain = MatrixCommand.runAll(
                new MatrixRunner(new EtcdServer(etcd, List.of()), folder, line -> print(out, line)),
                FaultMatrix.CONTROLS,
                out);
        int unsafe = MatrixCommand.runAll(
                new MatrixRunner(new EtcdServer(etcd, List.of("--unsafe-no-fsync")), folder, line -> print(out, line)),
                List.of(FaultMatrix.WITHOUT_FSYNC),
                out);
        return Math.max(plain, unsafe);
    }

    @Command(
            name = "probe",
            description = "Shows which faults this machine can inject, and which packages are missing.",
            mixinStandardHelpOptions = true)
    int probe() {
        PrintWriter out = commandLine().getOut();
        try {
            OptionalInt inside = UserNamespace.runAgain();
            if (inside.isPresent()) {
                return inside.getAsInt();
            }
        } catch (IOException noNamespace) {
            print(out, String.valueOf(noNamespace.getMessage()));
        }
        List<MachineCapability> found = MachineCapability.probe();
        found.forEach(each ->
                print(out, String.format("%-14s %-4s %s", each.name(), each.present() ? "yes" : "NO", each.detail())));
        print(
                out,
                String.format(
                        "%-14s %s",
                        "etcd", EtcdServer.find().map(Path::toString).orElse("none (ETCD_BIN, PATH)")));
        return found.stream().allMatch(MachineCapability::present) ? DONE : FAILED;
    }

    @Command(
            name = "check",
            description =
                    "Checks the saved history of a run again. It also reads the files next to the history: the log"
                            + " of all changes, and the records of watches, leases and locks.",
            mixinStandardHelpOptions = true)
    int check(
            @Parameters(paramLabel = "FILE", description = "The file history.jsonl of a run.") Path file,
            @Option(
                            names = {"-w", "--workload"},
                            paramLabel = "NAME",
                            description = "The workload of the run, if the file does not name it.")
                    @Nullable
                    String named) {
        CommandLine check = subcommand("check");
        try {
            HistoryFile saved = HistoryFile.read(file);
            String name = saved.workload()
                    .or(() -> Optional.ofNullable(named))
                    .orElseThrow(() -> new IllegalArgumentException(
                            file + " does not name its workload: give it with --workload"));
            if (named != null && !named.equals(name)) {
                throw new IllegalArgumentException(
                        file + " is a history of " + name + ", not of " + named + ": leave --workload out");
            }
            Workload workload = WorkloadCatalog.create(name, 1, false);
            List<CheckResult> results = CheckerRunner.recheck(file, saved, workload);
            print(check.getOut(), TextReport.verdicts(results));
            return results.stream().allMatch(result -> result.verdict() == Verdict.VALID) ? DONE : FAILED;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(check, e.getMessage());
        } catch (IOException e) {
            String reason = Files.isRegularFile(file)
                    ? ExceptionMessages.of(e)
                    : "no file " + file + ": name a run's history.jsonl";
            print(check.getErr(), "kv jepsen check: " + reason);
            return FAILED;
        }
    }

    private CommandLine subcommand(String name) {
        return Objects.requireNonNull(commandLine().getSubcommands().get(name));
    }

    private CommandLine commandLine() {
        if (spec == null) {
            throw new IllegalStateException("run through picocli");
        }
        return spec.commandLine();
    }

    static void print(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }
}
