package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.UserNamespace;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.nemesis.FaultSchedule;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.jepsen.run.ProgramExit.Phase;
import io.lockstep.jepsen.timeline.Observation.Compaction;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a test whose clients are copies of the user's program. The cluster and the nemesis are those of {@link TestRun},
 * but there is no history of operations: exit codes decide.
 */
public final class ProgramRun {
    /** The copies and the check share this many lines of the report, besides those around faults. */
    private static final int MAX_REPORT_LINES = 4_000;

    /** The schedule outlasts every time limit, even if most of the time does not count against it. */
    private static final Duration SCHEDULE = Duration.ofHours(12);

    /** How long a service runs after the last fault, so that it can react to that one too. */
    private static final Duration AFTER_LAST_FAULT = Duration.ofSeconds(5);

    private static final String LOCKED_OUT =
            "the program turned on authentication, so the test could not check the nodes: run it without that step";

    private static final Duration USUAL_START = Duration.ofSeconds(20);
    private static final Duration LAST_FAULT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 20;

    private final ProgramOptions options;
    private final TestOptions test;
    private final Cluster cluster;
    private final FaultSchedule schedule;
    private final Path folder;
    private final Consumer<String> progress;
    private final long originNanos = System.nanoTime();
    private final ProgramClock clock = new ProgramClock(originNanos);
    private final StoreRecorder recorder;
    private final List<RunningProgram> copies = new ArrayList<>();
    private final List<ProgramExit> exits = new ArrayList<>();
    private final List<CheckResult> results = new ArrayList<>();

    /** This list and the next are written by the nemesis thread, and by this one after that has ended. */
    private final List<FaultRecord> faults = new CopyOnWriteArrayList<>();

    private final List<String> clusterProblems = new CopyOnWriteArrayList<>();

    private long expiredLeases;

    private ProgramRun(ProgramOptions options, Cluster cluster, Path folder, Consumer<String> progress) {
        this.options = options;
        this.test = options.test();
        this.cluster = cluster;
        this.recorder = new StoreRecorder(
                cluster.endpoints().stream()
                        .map(node -> new NodeProbe(node.host(), node.port()))
                        .toList(),
                originNanos);
        cluster.programs().onMessage(recorder::record);
        this.schedule = FaultSchedule.of(test.seed(), test.faults(), SCHEDULE);
        this.folder = folder;
        this.progress = progress;
    }

    /**
     * Runs a test and blocks until it has a verdict.
     *
     * @param progress receives the program's first lines, a line for each fault and the conclusion, on several threads
     * @throws IOException if the cluster or the program could not be started, or files not be written
     */
    public static RunResult run(ProgramOptions options, Consumer<String> progress) throws IOException {
        UserNamespace.requireLinux();
        TestOptions test = options.test();
        Path folder = RunSteps.prepare(test);
        progress.accept(String.format(
                "%s, %d nodes, seed %d, faults %s",
                test.server().name(), test.nodes(), test.seed(), FaultKind.format(test.faults())));
        progress.accept("logs: " + folder);
        ProgramRun run;
        RunResult runResult;
        try (InterruptGuard guard = new InterruptGuard("the output so far is in " + folder);
                Cluster cluster = RunSteps.startCluster(test, folder)) {
            ProblemList missing = cluster.awaitService(Nemesis.RECOVERY);
            if (!missing.isEmpty()) {
                throw new IOException("the cluster did not start, " + missing.describe() + "; logs are in " + folder);
            }
            run = new ProgramRun(options, cluster, folder, line -> {
                guard.haltIfInterrupted();
                progress.accept(line);
            });
            runResult = run.observe();
        }
        ProgramCoverage coverage = new ProgramCoverage(options, runResult.faults(), run.expiredLeases);
        ProgramTimeline timeline = new ProgramTimeline(runResult, run.exits, run.recorder.observations());
        String conclusion = timeline.excerptAsText() + TextReport.conclusion(runResult, coverage.lines());
        Files.writeString(folder.resolve("report.txt"), conclusion);
        Files.writeString(folder.resolve("report.html"), ProgramReport.of(coverage, runResult, run.exits, timeline));
        progress.accept(conclusion);
        return runResult;
    }

    private RunResult observe() throws IOException {
        NodeStatePoller states = new NodeStatePoller(cluster);
        try (states;
                recorder) {
            runCopies();
            List<String> unhealed = RunSteps.heal(cluster, clusterProblems.isEmpty());
            clusterProblems.addAll(unhealed);
            if (!unhealed.isEmpty()) {
                results.replaceAll(ProgramChecker::excused);
            } else if (options.check() != null && exits.stream().noneMatch(ProgramExit::couldNotStart)) {
                runCheck(options.check());
            }
        }
        cluster.compactions()
                .forEach(compaction -> recorder.add(
                        new Compaction((compaction.sentNanos() - originNanos) / 1e9, compaction.revision())));
        clusterProblems.addAll(AvailabilityChecker.check(faults).problems());
        clusterProblems.addAll(ServerLogChecker.check(cluster.logs(), cluster.unexpectedEvents())
                .problems());
        results.add(ProgramChecker.cluster(cluster.health().isLockedOut() ? List.of(LOCKED_OUT) : clusterProblems));
        return new RunResult(test, originNanos, List.of(), faults, states.samples(), results, folder);
    }

    private void runCheck(String command) throws IOException {
        boolean connected = cluster.programs().haveConnected();
        RunningProgram check = start("check", List.of("sh", "-c", command), 0);
        Wait.until(test.time(), POLL_MILLIS, this::allHaveEnded);
        ProgramExit exit = RunningProgram.endAll(List.of(check)).get(0);
        exits.add(exit);
        CheckResult result = ProgramChecker.check(exit);
        results.add(connected ? result : ProgramChecker.excused(result));
    }

    private void runCopies() throws IOException {
        for (int number = 1; number <= options.copies(); number++) {
            copies.add(start("copy " + number, options.command(), number));
        }
        BackgroundThreadGroup nemesis = new BackgroundThreadGroup();
        nemesis.start("nemesis", () -> injectFaults(() -> !nemesis.isWorking()));
        try {
            if (options.isService()) {
                runService(nemesis);
            } else {
                Wait.until(
                        SCHEDULE,
                        POLL_MILLIS,
                        () -> allHaveEnded() || clock.elapsed(System.nanoTime()).compareTo(test.time()) >= 0);
            }
            exits.addAll(RunningProgram.endAll(copies));
        } finally {
            if (!nemesis.join(System.nanoTime() + LAST_FAULT.toNanos())) {
                clusterProblems.add("the last fault did not end");
            }
        }
        clusterProblems.addAll(nemesis.uncaughtExceptions());
        expiredLeases = ExpiredLeaseCounter.count(recorder);
        double endSeconds =
                exits.stream().mapToDouble(ProgramExit::seconds).max().orElseThrow();
        faults.removeIf(fault -> (fault.beganNanos() - originNanos) / 1e9 > endSeconds);
        if (exits.stream().noneMatch(ProgramExit::failed)) {
            faults.replaceAll(fault -> ProgramChecker.discountIfIdle(fault, cluster.programs()::haveSentSince));
        }
        results.add(ProgramChecker.faults(
                faults, cluster.programs().haveConnected(), !test.faults().isEmpty()));
        results.add(ProgramChecker.copies(exits));
    }

    /** The last fault ends before SIGTERM, because a paused or partitioned copy could not shut down cleanly. */
    private void runService(BackgroundThreadGroup nemesis) {
        if (Wait.until(
                test.time(),
                POLL_MILLIS,
                () -> allHaveEnded() || cluster.programs().haveConnected())) {
            Wait.until(options.duration(), POLL_MILLIS, this::allHaveEnded);
        }
        nemesis.join(System.nanoTime() + LAST_FAULT.toNanos());
        Wait.until(AFTER_LAST_FAULT, POLL_MILLIS, this::allHaveEnded);
        RunningProgram.stopAll(copies, options.check() == null ? Phase.STOPPING : Phase.STOPPING_FOR_CHECK);
    }

    private boolean allHaveEnded() {
        return cluster.programs().running().isEmpty();
    }

    private RunningProgram start(String name, List<String> command, int number) throws IOException {
        ProgramCopy copy = cluster.programs().start(command, number, options.copies());
        PrintWriter log =
                new PrintWriter(folder.resolve(name.replace(' ', '-') + ".log").toFile(), StandardCharsets.UTF_8);
        int keptAtEachEnd = MAX_REPORT_LINES / (options.copies() + 1) / 2;
        return new RunningProgram(name, copy, new ProgramOutput(name, keptAtEachEnd, log, progress), originNanos);
    }

    /** The schedule starts at the program's first request, so a seed means the same however long a build takes. */
    private void injectFaults(BooleanSupplier ended) {
        BooleanSupplier ready = () -> ended.getAsBoolean() || cluster.programs().haveConnected();
        if (!Wait.until(USUAL_START, POLL_MILLIS, ready)) {
            progress.accept("no faults yet: they begin when the program connects to $LOCKSTEP_ENDPOINTS");
            Wait.until(SCHEDULE, POLL_MILLIS, ready);
        }
        new Nemesis(cluster, schedule, this::faultDone, since -> true).run(System.nanoTime(), ended, this::faultEdge);
    }

    private void faultEdge(FaultKind kind, long nanos) {
        clock.setRunning(kind.group() != FaultKind.Group.PROGRAM, nanos);
        copies.forEach(copy -> copy.keepLinesAround(nanos));
    }

    private void faultDone(FaultRecord fault) {
        clock.setRunning(true, System.nanoTime());
        faults.add(fault);
        progress.accept(TextReport.progress(fault));
        if (fault.recoveryMillis() < 0) {
            clusterProblems.add("no recovery from " + fault.kind().label() + ", " + fault.detail());
        }
    }
}
