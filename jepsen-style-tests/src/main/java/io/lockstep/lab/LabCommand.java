package io.lockstep.lab;

import io.grpc.StatusRuntimeException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kv lab}. Exits with 1 if the run fails, is incomplete or finds a broken guarantee, and with 2 on a usage error. */
@Command(
        name = "lab",
        description = "Run a cluster under faults, and chart what each consistency level costs and guarantees.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Takes about 40 seconds longer than --seconds. As root with iproute2 and nftables, each member is a process"
                    + " in its own network namespace; otherwise all members run in one process.",
            "",
            "Exits with 1 if the cluster broke a guarantee, or if a part could not be measured.",
            "",
            "Examples:",
            "  kv lab      a minute of faults; the page is target/lab/lab.html",
            "  kv lab --out report.html --seconds 30 --seed 7"
        })
public final class LabCommand implements Callable<Integer> {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    private static final int MIN_SECONDS = 10;
    private static final int MAX_SECONDS = 600;
    private static final int STOCK_OF_EACH = 50;
    private static final String PAGE = "lab.html";

    @Spec
    @Nullable
    CommandSpec spec;

    @Option(
            names = "--out",
            paramLabel = "DIR|FILE",
            description = "Folder for the page, or the page's file if the name ends in .html. Default: target/lab.")
    Path out = Path.of("target", "lab");

    @Option(names = "--seconds", paramLabel = "N", description = "Duration of the workload, 10 to 600. Default: 60.")
    int seconds = 60;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed for the random choices. Default: a random seed, which the page shows.")
    @Nullable
    Long seed;

    @Option(names = "--in-process", description = "Run all three members in one process, even as root.")
    boolean inProcess;

    @Override
    public Integer call() throws InterruptedException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
            throw new ParameterException(
                    line, "--seconds must be " + MIN_SECONDS + " to " + MAX_SECONDS + ", not " + seconds);
        }
        long chosen = seed != null ? seed : new SplittableRandom().nextInt(1_000_000);
        try {
            return run(chosen, line);
        } catch (IOException | IllegalStateException | StatusRuntimeException e) {
            line.getErr().println("kv lab: " + ExceptionMessages.of(e).replace('\n', ' '));
            return FAILED;
        }
    }

    private int run(long chosen, CommandLine line) throws IOException, InterruptedException {
        Path page = out.toString().endsWith(".html") ? out : out.resolve(PAGE);
        String command = "kv lab --seconds " + seconds + " --seed " + chosen + (inProcess ? " --in-process" : "");
        boolean terminal = Boolean.getBoolean("kv.terminal") && System.getenv("NO_COLOR") == null;
        LabResults results;
        Duration expected = Duration.ofSeconds(seconds).plus(LabRunner.OVERHEAD);
        try (ProgressDisplay progress = new ProgressDisplay(System.err, terminal, expected)) {
            results = LabRunner.run(
                    new LabRunner.Options(seconds, chosen, page, inProcess, STOCK_OF_EACH, command), progress);
        }
        PrintWriter table = line.getOut();
        if (results.circumstances().inProcess() && !inProcess) {
            table.println("The members ran in one process. \"kv jepsen probe\" says what network namespaces need.");
            table.println();
        }
        table.println(TerminalResultTable.of(results, terminal && System.console() != null));
        table.println();
        table.println("page: " + page);
        table.flush();
        return RunVerdict.of(results).passed() ? DONE : FAILED;
    }
}
