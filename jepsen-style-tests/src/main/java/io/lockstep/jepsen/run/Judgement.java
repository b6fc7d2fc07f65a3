package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.Certificate;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Evidence;
import io.lockstep.jepsen.check.LostChecker;
import io.lockstep.jepsen.check.Promotions;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.check.shared.Ending;
import io.lockstep.jepsen.check.shared.SharedChecks;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.participant.Seen;
import io.lockstep.jepsen.workload.Workload;
import io.lockstep.jepsen.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the checkers on a history, either at the end of a run or later from the run's files. */
public final class Judgement {
    private Judgement() {}

    /**
     * Runs the workload's checkers. Also checks that every answer agrees with the log of all changes at the answer's
     * revision.
     *
     * @param changes the log of all changes, if it could be read
     * @param promotions the promotions of a standby; the writes that they lost are checked separately
     */
    static List<CheckResult> of(
            Workload workload, Evidence evidence, Optional<EventLog> changes, Promotions promotions) {
        List<CheckResult> results = new ArrayList<>(workload.check(evidence));
        changes.ifPresent(log -> results.add(Certificate.check(
                promotions.surviving(evidence.history()), log, evidence.originNanos(), workload::leavesToOthers)));
        if (changes.isPresent() && !promotions.all().isEmpty()) {
            results.add(LostChecker.check(evidence.history(), promotions, changes.get(), evidence.originNanos()));
        }
        return results;
    }

    /** Checks the history that was read from a file again, using the files next to it. */
    public static List<CheckResult> again(Path file, HistoryFile saved, Workload workload) throws IOException {
        List<Operation> history = saved.operations();
        if (history.isEmpty()) {
            return List.of(unknown("history", "operations", file + " has none"));
        }
        long originNanos =
                history.stream().mapToLong(Operation::invokedNanos).min().orElseThrow();
        Evidence evidence = new Evidence(history, originNanos, saved.lives());
        boolean clockBeyond = saved.faults().stream().anyMatch(FaultKind::breaksBounds);
        if (saved.isUnfinished()) {
            return ofUnfinished(workload, evidence, clockBeyond);
        }
        if (Workloads.shares(workload.name())) {
            Ending ending = HistoryFile.readEnding(file.resolveSibling(HistoryFile.ENDING));
            return SharedChecks.of(evidence, ending);
        }
        Path log = file.resolveSibling(HistoryFile.LOG);
        Path participants = file.resolveSibling(HistoryFile.PARTICIPANTS);
        Optional<EventLog> changes = Files.exists(log) ? Optional.of(HistoryFile.readLog(log)) : Optional.empty();
        Promotions promotions = HistoryFile.readPromotions(file.resolveSibling(HistoryFile.PROMOTIONS));
        List<CheckResult> results = of(workload, evidence, changes, promotions);
        if (changes.isEmpty()) {
            results.add(unknown("certificate", "linearizability in the order of revisions", log + " is needed"));
        }
        if (changes.isPresent() && Files.exists(participants)) {
            results.addAll(Seen.checkFile(participants, changes.get()));
        } else if (Workloads.hasParticipants(workload.name())) {
            String problem = log + " and " + participants + " are needed to judge them";
            results.add(unknown("participants", "watches, leases and locks", problem));
        }
        results.add(StalenessChecker.check(promotions.surviving(history), originNanos, clockBeyond));
        return results;
    }

    /** An unfinished history can show a violation, but not that there was none. */
    private static List<CheckResult> ofUnfinished(Workload workload, Evidence evidence, boolean clockBeyond) {
        List<CheckResult> results = new ArrayList<>();
        if (Workloads.canBeJudgedUnfinished(workload.name())) {
            results.addAll(workload.check(evidence));
            results.add(StalenessChecker.check(evidence.history(), evidence.originNanos(), clockBeyond));
        }
        results.add(unknown(
                "history",
                evidence.history().size() + " operations",
                "the test did not finish, so the members' final state was not checked"));
        return results;
    }

    private static CheckResult unknown(String checker, String subject, String problem) {
        return new CheckResult(checker, Verdict.UNKNOWN, subject, List.of(problem));
    }
}
