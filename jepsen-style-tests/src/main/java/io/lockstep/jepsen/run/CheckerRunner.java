package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.PromotionHistoryRewriter;
import io.lockstep.jepsen.check.PromotionLossChecker;
import io.lockstep.jepsen.check.RevisionOrderChecker;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.check.shared.FinalSiteState;
import io.lockstep.jepsen.check.shared.SharedPrefixCheckers;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.participant.ParticipantHistory;
import io.lockstep.jepsen.workload.Workload;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the checkers on a history, either at the end of a run or later from the run's files. */
public final class CheckerRunner {
    /** Stands for the log of a workload whose faults discard history. */
    static final EventLog NO_LOG = new EventLog(List.of(), 0);

    private CheckerRunner() {}

    /**
     * Runs the workload's checkers. Also checks that every response agrees with the log of all changes at the response's
     * revision.
     *
     * @param changes the log of all changes, if it could be read
     * @param promotions the promotions of a standby; the writes that they lost are checked separately
     */
    static List<CheckResult> of(
            Workload workload, CheckerInput input, Optional<EventLog> changes, PromotionHistoryRewriter promotions) {
        List<CheckResult> results = new ArrayList<>(workload.check(input));
        changes.ifPresent(log -> results.add(RevisionOrderChecker.check(
                promotions.surviving(input.history()), log, input.originNanos(), workload::isParticipantKey)));
        if (changes.isPresent() && !promotions.all().isEmpty()) {
            results.add(PromotionLossChecker.check(input.history(), promotions, changes.get(), input.originNanos()));
        }
        return results;
    }

    /** Checks the history that was read from a file again, using the files next to it. */
    public static List<CheckResult> recheck(Path file, HistoryFile saved, Workload workload) throws IOException {
        List<Operation> history = saved.operations();
        if (history.isEmpty()) {
            return List.of(unknown("history", "operations", file + " has none"));
        }
        long originNanos =
                history.stream().mapToLong(Operation::invokedNanos).min().orElseThrow();
        CheckerInput input = new CheckerInput(history, originNanos, saved.lives());
        boolean clockBeyond = saved.faults().stream().anyMatch(FaultKind::breaksBounds);
        if (saved.isUnfinished()) {
            return ofUnfinished(workload, input, clockBeyond);
        }
        if (WorkloadCatalog.shares(workload.name())) {
            FinalSiteState finalState = HistoryFile.readFinalState(file.resolveSibling(HistoryFile.ENDING));
            return SharedPrefixCheckers.of(input, finalState);
        }
        Path log = file.resolveSibling(HistoryFile.LOG);
        Path participants = file.resolveSibling(HistoryFile.PARTICIPANTS);
        if (WorkloadCatalog.losesHistory(workload.name())) {
            return ParticipantHistory.checkFile(participants, NO_LOG);
        }
        Optional<EventLog> changes = Files.exists(log) ? Optional.of(HistoryFile.readLog(log)) : Optional.empty();
        PromotionHistoryRewriter promotions = HistoryFile.readPromotions(file.resolveSibling(HistoryFile.PROMOTIONS));
        List<CheckResult> results = of(workload, input, changes, promotions);
        if (changes.isEmpty()) {
            results.add(unknown("certificate", "linearizability in the order of revisions", log + " is needed"));
        }
        if (changes.isPresent() && Files.exists(participants)) {
            results.addAll(ParticipantHistory.checkFile(participants, changes.get()));
        } else if (WorkloadCatalog.hasParticipants(workload.name())) {
            String problem = log + " and " + participants + " are needed to judge them";
            results.add(unknown("participants", "watches, leases and locks", problem));
        }
        results.add(StalenessChecker.check(promotions.surviving(history), originNanos, clockBeyond));
        return results;
    }

    /** Checks an unfinished history, which can reveal a violation but can't prove that there was none. */
    private static List<CheckResult> ofUnfinished(Workload workload, CheckerInput input, boolean clockBeyond) {
        List<CheckResult> results = new ArrayList<>();
        if (WorkloadCatalog.canBeJudgedUnfinished(workload.name())) {
            results.addAll(workload.check(input));
            results.add(StalenessChecker.check(input.history(), input.originNanos(), clockBeyond));
        }
        results.add(unknown(
                "history",
                input.history().size() + " operations",
                "the test did not finish, so the members' final state was not checked"));
        return results;
    }

    private static CheckResult unknown(String checker, String subject, String problem) {
        return new CheckResult(checker, Verdict.UNKNOWN, subject, List.of(problem));
    }
}
