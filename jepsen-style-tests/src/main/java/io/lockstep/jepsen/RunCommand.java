package io.lockstep.jepsen;

import io.lockstep.harness.process.ProcessTree;
import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.run.ProgramOptions;
import io.lockstep.jepsen.run.ProgramRun;
import io.lockstep.jepsen.run.RunResult;
import io.lockstep.jepsen.run.TestOptions;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code kv jepsen run}. */
@Command(
        name = "run",
        customSynopsis = "kv jepsen run [OPTIONS] -- COMMAND...",
        description = {
            "Tests your own program: runs it against a throwaway cluster, and injects faults until it ends.",
            "The program finds the cluster in LOCKSTEP_ENDPOINTS and ETCDCTL_ENDPOINTS. The run is VALID if a fault took"
                    + " effect and all exit codes are 0. The manual has more, in \"Test your own program\"."
        },
        footer = {
            "",
            "Examples:",
            "  kv jepsen run -- mvn test",
            "  kv jepsen run --copies 3 --check './worker check' -- ./worker",
            "  kv jepsen run --copies 3 --duration 90 --check './service check' -- ./service"
        },
        mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {
    private static final int MAX_COPIES = 16;
    private static final int MAX_SECONDS = 3_600;

    /** The first word of a shell command, unless it is quoted or expanded, or defines a variable or a function. */
    private static final Pattern PLAIN_FIRST_WORD = Pattern.compile("\\s*([\\w./-]+)(\\s++(?!\\()|$)");

    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--copies",
            paramLabel = "N",
            description = "How many instances to run. Each has its number, from 1, in JEPSEN_COPY (default: 1).")
    int copies = 1;

    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description = "A shell command that checks the result, after the program has ended and all is healed.")
    @Nullable
    String check;

    @Option(
            names = {"-n", "--nemesis"},
            paramLabel = "FAULTS",
            description = {
                "The faults to inject, separated by commas: those of \"kv jepsen test\" that need neither root nor"
                        + " namespaces, and those below (default: " + ProgramOptions.DEFAULT_FAULTS
                        + "; also copies and compact-unseen with several copies, and kill-copy with --duration).",
                "lost-answer: a write is executed, and its response never arrives",
                "lagging-member: the member from which a copy reads falls behind",
                "no-majority: no member reaches another for 10 s",
                "kill-copy: a copy is killed just after a write, and started again",
                "copies: one copy is paused (pause-copy) or cut off (cut-copy) until its leases have expired,"
                        + " and for at most 70 s",
                "compact-unseen: a copy with a cache is cut off, the changes that it misses are compacted, and its"
                        + " watch breaks"
            })
    @Nullable
    String nemesis;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "The program fails if it runs longer, and so does the check (default: 600).")
    int seconds = 600;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = SecondsConverter.class,
            description =
                    "For a service: inject faults for this long after its first request, then stop the copies with SIGTERM."
                            + " Copies are also killed and started again. Give seconds, or a time such as 90s or 2m.")
    @Nullable
    Integer durationSeconds;

    @Option(names = "--seed", paramLabel = "N", description = "The seed for the faults (default: random, and printed).")
    @Nullable
    Long seed;

    @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes: 3 or 5 (default: 3).")
    int nodes = 3;

    @Mixin
    ServerOptions servers = new ServerOptions();

    @Parameters(paramLabel = "COMMAND", description = "The program and its arguments.")
    List<String> words = new ArrayList<>();

    RunCommand() {
        servers.results = Path.of("jepsen-results"); // not in target, which a program like "mvn clean test" removes
    }

    @Spec
    void setSpec(CommandSpec spec) {
        this.spec = spec;
        spec.parser().stopAtPositional(true); // if -- is missing, say so instead of refusing the program's options
    }

    @Override
    public Integer call() {
        CommandLine line = spec.commandLine();
        PrintWriter out = line.getOut();
        ProgramOptions options;
        try {
            options = options();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(line, e.getMessage());
        }
        try {
            RunResult runResult = ProgramRun.run(options, text -> JepsenCommand.print(out, text));
            if (runResult.verdict() == Verdict.VALID) {
                return CommandLine.ExitCode.OK;
            }
            JepsenCommand.print(out, "again: " + options.again());
        } catch (IOException | IllegalStateException e) {
            JepsenCommand.print(line.getErr(), "kv jepsen run: " + ExceptionMessages.of(e));
        }
        return CommandLine.ExitCode.SOFTWARE;
    }

    ProgramOptions options() {
        require(copies >= 1 && copies <= MAX_COPIES, "--copies must be 1 to " + MAX_COPIES + ", not " + copies);
        require(
                seconds >= 1 && seconds <= MAX_SECONDS,
                "--time must be 1 to " + MAX_SECONDS + " seconds, not " + seconds);
        require(
                durationSeconds == null || (durationSeconds >= 1 && durationSeconds <= MAX_SECONDS),
                "--duration must be 1 to " + MAX_SECONDS + " seconds, not " + durationSeconds);
        require(nodes == 3 || nodes == 5, "--nodes must be 3 or 5, not " + nodes);
        if (check != null) {
            requireRunnable(check);
        }
        TestOptions test = new TestOptions(
                "program",
                faults(),
                Duration.ofSeconds(seconds),
                TestCommandOptions.orRandom(seed),
                nodes,
                Integer.MAX_VALUE,
                ClientLibrary.STUBS,
                servers.kind(),
                false,
                servers.results,
                true);
        return new ProgramOptions(
                test, command(), copies, check, Duration.ofSeconds(durationSeconds == null ? 0 : durationSeconds));
    }

    /** Finds typing mistakes in the check without running it. */
    private static void requireRunnable(String check) {
        require(!check.isBlank(), "--check is empty: give a command, or leave it out");
        Shell.Result syntax = Shell.attempt("sh", "-n", "-c", check);
        require(
                syntax.ok(),
                "--check is not a valid command for sh: " + syntax.output().replace('\n', ' '));
        Matcher first = PLAIN_FIRST_WORD.matcher(check);
        if (first.lookingAt()) {
            String program = first.group(1);
            require(
                    program.contains("/")
                            ? ProcessTree.canStart(program)
                            : Shell.attempt("sh", "-c", "command -v -- " + program)
                                    .ok(),
                    "--check: there is no program " + program + ": name one on the PATH, or the path of an executable"
                            + " file; if the run creates it, write \"env " + program + "\"");
        }
    }

    private List<FaultKind> faults() {
        List<FaultKind> faults = nemesis != null
                ? parseFaults(nemesis)
                : ProgramOptions.defaultFaults(copies > 1, durationSeconds != null);
        List<FaultKind> refused =
                faults.stream().filter(FaultKind::needsPrivileges).toList();
        require(
                refused.isEmpty(),
                "--nemesis: " + FaultKind.format(refused) + " would need root or network namespaces, which this"
                        + " command does not use: choose others, such as -n partition,kill,pause,copies");
        TestCommandOptions.requireCompatible(faults, nodes, servers);
        return faults;
    }

    /** The parser's own message lists all faults, most of which this command refuses. */
    private static List<FaultKind> parseFaults(String names) {
        try {
            return FaultKind.parse(names);
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException(
                    "--nemesis: " + ShellQuoting.of(names) + " names an unknown fault: the usual ones are "
                            + FaultKind.format(ProgramOptions.defaultFaults(true, true))
                            + ",kill,pause,restart,compact",
                    unknown);
        }
    }

    /** Returns the words after {@code --}. */
    private List<String> command() {
        List<String> typed = spec.root().commandLine().getParseResult().originalArgs();
        List<String> command = typed.subList(typed.indexOf("--") + 1, typed.size());
        require(
                typed.contains("--") && !command.isEmpty() && words.size() == command.size(),
                "write the whole program after --, as in: kv jepsen run --check './worker check' -- ./worker");
        String program = command.get(0);
        boolean isForShell = program.contains(" ") || program.contains("=");
        require(
                ProcessTree.canStart(program),
                "there is no program " + ShellQuoting.of(program)
                        + ": name one on the PATH, or the path of an executable file"
                        + (isForShell ? "; for a shell command, write -- sh -c 'COMMAND'" : ""));
        return command;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
