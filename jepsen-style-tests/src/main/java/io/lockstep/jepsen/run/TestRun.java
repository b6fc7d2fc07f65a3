package io.lockstep.jepsen.run;

import io.grpc.StatusRuntimeException;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProcessLifetime;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.ConvergenceChecker;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.check.PromotionHistoryRewriter;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.check.shared.FinalSiteState;
import io.lockstep.jepsen.check.shared.SharedPrefixCheckers;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.SiteRestore;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultProgress;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.nemesis.FaultSchedule;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.jepsen.nemesis.WritePause;
import io.lockstep.jepsen.participant.CheckerTolerances;
import io.lockstep.jepsen.participant.EventLogRecorder;
import io.lockstep.jepsen.participant.ParticipantHistory;
import io.lockstep.jepsen.workload.Workload;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs one test, from the start of its cluster to its report. */
public final class TestRun {
    private static final Duration PROGRESS = Duration.ofSeconds(5);

    private final TestOptions options;
    private final Consumer<Cluster> alongside;
    private final Consumer<String> progress;
    private final Workload workload;
    private final HistoryJournal journal;
    private final HistoryRecorder recorder;
    /** Written by the nemesis thread, read by this one for progress. */
    private final List<FaultRecord> faults = new CopyOnWriteArrayList<>();
    /** The exceptions that killed client or nemesis threads. This thread reads them after all have ended. */
    private final List<String> crashes = new CopyOnWriteArrayList<>();

    private final StarvationMeter starvation = new StarvationMeter();
    private final LeaseServiceProber leaseProber = new LeaseServiceProber();
    private final List<CheckResult> results = new ArrayList<>();
    /** Written by both this thread and the nemesis thread. */
    private final List<String> livenessProblems = new CopyOnWriteArrayList<>();

    /** Written by the nemesis thread before it ends, read by this thread afterwards. */
    private PromotionHistoryRewriter promotions = new PromotionHistoryRewriter(List.of());

    /** Written and read like {@link #promotions}. */
    private List<SiteRestore> restores = List.of();

    /** Written and read like {@link #promotions}. */
    private List<FaultProgress> slowFaults = List.of();

    /** Written and read like {@link #promotions}. */
    private List<WritePause> writePauses = List.of();

    /** The state in which two sites that share prefixes have ended; empty in other workloads. */
    private Optional<FinalSiteState> finalState = Optional.empty();

    private TestRun(
            TestOptions options, Consumer<Cluster> alongside, Consumer<String> progress, HistoryJournal journal) {
        this.options = options;
        this.alongside = alongside;
        this.progress = line -> {
            journal.haltIfInterrupted();
            progress.accept(line);
        };
        this.journal = journal;
        this.recorder = journal.recorder();
        this.workload = WorkloadCatalog.create(
                options.workload(),
                ClientWorkerPool.THREADS,
                options.server().provesStaleness() && options.library().supportsExtensions());
    }

    /**
     * Runs a test and blocks until it has a verdict.
     *
     * @param progress receives a line for each step
     * @throws IOException if the cluster could not be built or started, or files not be written
     */
    public static RunResult run(TestOptions options, Consumer<String> progress) throws IOException {
        return run(options, cluster -> {}, progress);
    }

    /**
     * Runs a test with an extra step.
     *
     * @param alongside runs on the nemesis thread after the faults, while the clients continue. It must leave all nodes
     *     running
     */
    static RunResult run(TestOptions options, Consumer<Cluster> alongside, Consumer<String> progress)
            throws IOException {
        Path folder = RunSteps.prepare(options);
        try (HistoryJournal journal =
                new HistoryJournal(folder.resolve("history.jsonl"), options.workload(), options.faults())) {
            return new TestRun(options, alongside, progress, journal).runIn(folder);
        }
    }

    private RunResult runIn(Path folder) throws IOException {
        FaultSchedule schedule = options.schedule();
        announce(schedule);
        progress.accept("history: " + journal.file());
        Observed observed = observe(schedule, folder);
        journal.haltIfInterrupted();
        judge(observed, schedule);
        if (options.features().contains(ClusterFeature.RELAYS)) {
            results.add(new CheckResult(
                    "hosts",
                    Verdict.VALID,
                    "REDUCED: members shared the loopback, so partitions delayed bytes and dropped none",
                    List.of()));
        }
        results.add(ScenarioCoverageChecker.check(recorder.history(), faults, observed.counters()));
        RunResult runResult = new RunResult(
                options, observed.originNanos(), recorder.history(), faults, observed.states(), results, folder);
        keep(runResult, observed);
        return runResult;
    }

    /**
     * The observations that remain after the cluster is shut down.
     *
     * @param originNanos when the clients started
     * @param log the log of all changes, if it could be read
     * @param lives the lifetimes of each node's processes
     */
    private record Observed(
            long originNanos,
            Optional<EventLog> log,
            List<NodeStatePoller.Sample> states,
            ScenarioCoverageChecker.Counters counters,
            Map<Integer, List<ProcessLifetime>> lives,
            PromotionHistoryRewriter promotions) {}

    /** Runs clients and faults on a cluster, and reads what the members hold in the end. */
    private Observed observe(FaultSchedule schedule, Path folder) throws IOException {
        try (Cluster cluster = RunSteps.startCluster(options, folder)) {
            long originNanos = System.nanoTime();
            NodeStatePoller states = new NodeStatePoller(cluster);
            Optional<EventLog> log = Optional.empty();
            try (states;
                    starvation;
                    leaseProber;
                    ParticipantGroup participants = ParticipantGroup.of(options, cluster);
                    EventLogRecorder logRecorder = logRecorder(cluster)) {
                starvation.start();
                if (participants.holdLeases()) {
                    leaseProber.start(cluster);
                }
                work(cluster, schedule, originNanos);
                recover(cluster);
                new FinalReads(cluster, workload, recorder, options.seed())
                        .run()
                        .ifPresent(livenessProblems::add);
                if (cluster.shares()) {
                    readSites(cluster);
                } else if (WorkloadCatalog.losesHistory(workload.name())) {
                    participants.settle();
                    judge(participants.histories(0), CheckerRunner.NO_LOG, tolerances(cluster, states, originNanos));
                } else {
                    participants.settle();
                    leaseProber.stop();
                    log = readMembers(
                            cluster, participants, logRecorder, () -> tolerances(cluster, states, originNanos));
                }
            }
            results.add(ServerLogChecker.check(cluster.logs(), cluster.unexpectedEvents()));
            return new Observed(
                    originNanos,
                    log,
                    states.samples(),
                    ScenarioCoverageChecker.Counters.of(cluster),
                    cluster.lifetimes(),
                    promotions);
        }
    }

    /** Checks the members and the participants of one store. Returns the log of all changes, if it could be read. */
    private Optional<EventLog> readMembers(
            Cluster cluster,
            ParticipantGroup participants,
            EventLogRecorder logRecorder,
            Supplier<CheckerTolerances> tolerances)
            throws IOException {
        FinalMemberStateReader members = new FinalMemberStateReader(
                cluster, logRecorder.isEmpty() ? Optional.empty() : Optional.of(logRecorder));
        // End the watches before reading the log: a write that timed out can still take effect, and they would see it.
        List<ParticipantHistory> seen = participants.histories(
                livenessProblems.isEmpty() ? members.awaitSameRevision() : members.newestRevision());
        Optional<EventLog> log = read(members);
        if (log.isPresent()) {
            judge(seen, log.get(), tolerances.get());
        }
        return log;
    }

    private void readSites(Cluster cluster) {
        boolean clocksMoved = faults.stream().anyMatch(fault -> fault.kind().movesClocks());
        try {
            finalState = Optional.of(new FinalSiteStateReader(cluster).read(restores, clocksMoved));
        } catch (CallException | StatusRuntimeException e) {
            livenessProblems.add("the sites could not be read in the end: " + e.getMessage());
        }
    }

    private CheckerTolerances tolerances(Cluster cluster, NodeStatePoller states, long originNanos) {
        Interval run = new Interval(originNanos, System.nanoTime());
        return new CheckerTolerances(
                cluster.compactions(),
                cluster.kind().sendsPrevKvFromStart(),
                options.clockDrift(),
                OutageIntervals.of(faults, recorder.history()),
                new LeaseConditionFinder(run, leaseProber.probes(), states.samples(), cluster.hasStandby())
                        .find(starvation.starved(), !(cluster.kind() instanceof EtcdServer)));
    }

    private void announce(FaultSchedule schedule) {
        progress.accept(String.format(
                "%s, workload %s, %d nodes, seed %d, %d faults planned",
                options.server().name(),
                workload.name(),
                options.nodes(),
                options.seed(),
                schedule.steps().size()));
        schedule.steps()
                .forEach(step -> progress.accept(String.format(
                        "  plan: at %.1f s for %.1f s %s",
                        step.atMillis() / 1e3,
                        step.lastingMillis() / 1e3,
                        step.kind().label())));
        List<FaultKind> leftOut = options.faults().stream()
                .filter(fault -> schedule.steps().stream().noneMatch(step -> step.kind() == fault))
                .toList();
        if (!leftOut.isEmpty()) {
            progress.accept("no time for these faults, unless you raise --time:\n" + FaultKind.listByGroup(leftOut));
        }
    }

    private void keep(RunResult runResult, Observed observed) throws IOException {
        Path folder = runResult.folder();
        for (Map.Entry<String, String> file : workload.edn(runResult.history()).entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        if (observed.log().isPresent()) {
            HistoryFile.writeLog(folder.resolve(HistoryFile.LOG), observed.log().get());
        }
        if (!observed.promotions().all().isEmpty()) {
            HistoryFile.writePromotions(folder.resolve(HistoryFile.PROMOTIONS), observed.promotions());
        }
        if (finalState.isPresent()) {
            HistoryFile.writeEnding(folder.resolve(HistoryFile.ENDING), finalState.get());
        }
        HistoryFile.write(journal.file(), workload.name(), runResult.history(), faults, observed.lives());
        Files.writeString(folder.resolve("report.txt"), TextReport.of(runResult));
        Files.writeString(folder.resolve("report.html"), HtmlReport.of(runResult));
    }

    /**
     * Starts recording all changes if the members will compact their history or copy another site. Otherwise returns a
     * recorder without watches.
     */
    private EventLogRecorder logRecorder(Cluster cluster) {
        if (cluster.shares() || WorkloadCatalog.losesHistory(workload.name())) {
            return new EventLogRecorder(List.of(), cluster.clientPort());
        }
        if (cluster.hasStandby()) {
            return new EventLogRecorder(cluster.hosts(), cluster.size(), cluster.clientPort(), () -> promotions);
        }
        boolean forgets = options.faults().contains(FaultKind.COMPACTION) || workload.needsEventLogRecorder();
        return new EventLogRecorder(forgets ? cluster.hosts() : List.of(), cluster.clientPort());
    }

    /** Saves the participants' records, so that {@code kv jepsen check} can use them, and checks them. */
    private void judge(List<ParticipantHistory> seen, EventLog log, CheckerTolerances tolerances) throws IOException {
        if (!seen.isEmpty()) {
            ParticipantHistory.write(journal.file().resolveSibling(HistoryFile.PARTICIPANTS), seen, tolerances);
            seen.forEach(each -> results.addAll(each.check(log, tolerances)));
        }
    }

    private void work(Cluster cluster, FaultSchedule schedule, long originNanos) {
        ClientStopCondition stopCondition = new ClientStopCondition(
                recorder, workload::needsMoreTime, originNanos + options.time().toNanos());
        BooleanSupplier keepGoing = () -> stopCondition.continuesAt(System.nanoTime());
        Nemesis nemesis = new Nemesis(
                cluster,
                schedule,
                this::faultDone,
                since -> OperationStatsChecker.writesBetween(recorder.history(), since, System.nanoTime()));
        Runnable faulting = () -> {
            try {
                nemesis.run(originNanos);
                alongside.accept(cluster);
            } finally {
                promotions = new PromotionHistoryRewriter(nemesis.promotions());
                restores = nemesis.restores();
                slowFaults = nemesis.progress();
                writePauses = nemesis.writePauses();
                stopCondition.faultsEnded(System.nanoTime());
            }
        };
        try (ClientWorkerPool clients = new ClientWorkerPool(options, cluster, workload, recorder, keepGoing)) {
            List<Thread> threads = new ArrayList<>(clients.threads());
            threads.add(new Thread(faulting, "nemesis"));
            threads.forEach(thread ->
                    thread.setUncaughtExceptionHandler((who, e) -> crashes.add(who.getName() + " died: " + e)));
            threads.forEach(Thread::start);
            awaitEnd(threads, originNanos);
        }
    }

    private void awaitEnd(List<Thread> threads, long originNanos) {
        try {
            for (Thread thread : threads) {
                thread.join(PROGRESS.toMillis());
                while (thread.isAlive()) {
                    progress.accept(state(originNanos));
                    thread.join(PROGRESS.toMillis());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            threads.forEach(Thread::interrupt);
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void faultDone(FaultRecord fault) {
        faults.add(fault);
        journal.add(fault);
        progress.accept(TextReport.progress(fault));
        if (fault.recoveryMillis() < 0) {
            livenessProblems.add("no recovery from " + fault.kind().label() + ", " + fault.detail());
        }
    }

    private String state(long originNanos) {
        int[] counts = new int[Outcome.values().length];
        recorder.history().forEach(operation -> counts[operation.outcome().ordinal()]++);
        return String.format(
                "%4.0f s: %d ok, %d failed, %d unknown, %d faults",
                (System.nanoTime() - originNanos) / 1e9, counts[0], counts[1], counts[2], faults.size());
    }

    private void recover(Cluster cluster) throws IOException {
        long began = System.nanoTime();
        livenessProblems.addAll(RunSteps.heal(cluster, livenessProblems.isEmpty()));
        progress.accept(String.format("recovered in %.1f s", (System.nanoTime() - began) / 1e9));
    }

    /** Reads and compares the members' final states. Returns the log of all changes, if it could be read. */
    private Optional<EventLog> read(FinalMemberStateReader states) {
        states.read(livenessProblems.isEmpty());
        livenessProblems.addAll(states.problems());
        results.add(ConvergenceChecker.check(states.byNode()));
        return states.byNode().values().stream()
                .map(ConvergenceChecker.MemberState::log)
                .findFirst();
    }

    private void judge(Observed observed, FaultSchedule schedule) {
        List<Operation> history = recorder.history();
        CheckerInput input = new CheckerInput(history, observed.originNanos(), observed.lives());
        results.addAll(CheckerRunner.of(workload, input, observed.log(), observed.promotions()));
        finalState.ifPresent(sites -> results.addAll(SharedPrefixCheckers.of(input, sites)));
        if (!options.staleAsLinearizable()
                && !WorkloadCatalog.shares(workload.name())
                && !WorkloadCatalog.losesHistory(workload.name())) {
            results.add(StalenessChecker.check(
                    observed.promotions().surviving(history),
                    observed.originNanos(),
                    faults.stream().anyMatch(fault -> fault.kind().breaksBounds())));
        }
        results.add(new CheckResult(
                "liveness",
                livenessProblems.isEmpty() ? Verdict.VALID : Verdict.INVALID,
                "writes through every node within " + Nemesis.RECOVERY.toSeconds() + " s, plus the time for a start",
                livenessProblems));
        results.add(AvailabilityChecker.check(faults));
        if (!slowFaults.isEmpty()) {
            results.add(ProgressChecker.check(slowFaults, starvation.starved(), observed.originNanos()));
        }
        if (!writePauses.isEmpty()) {
            results.add(WritePauseChecker.check(writePauses, starvation.starved(), observed.originNanos()));
        }
        results.add(
                OperationStatsChecker.check(history, faults, schedule.steps().size()));
        if (!crashes.isEmpty()) {
            results.add(new CheckResult("harness", Verdict.UNKNOWN, "the test's own threads", crashes));
        }
    }
}
