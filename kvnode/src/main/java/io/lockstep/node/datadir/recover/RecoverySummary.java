package io.lockstep.node.datadir.recover;

import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.timeline.HistoryComparison;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Summarises for the operator which copies have survived, which is best, and what is lost. */
record RecoverySummary(ReplicaSelector selector) {
    List<String> lines() {
        CopyReport best = selector.best();
        List<String> lines = new ArrayList<>();
        selector.copies().forEach(copy -> lines.add(describe(copy) + whyUnused(copy)));
        selector.unseen().forEach(member -> lines.add(member.getName() + " is lost"));
        selector.foreignBackup().ifPresent(text -> lines.add("Warning: " + text + "."));
        lines.add("The best copy is " + best.getName() + ".");
        if (best.getCorrupt()) {
            lines.add("Warning: its keys differed from those of the other members. Prefer a backup, if you have one.");
        }
        selector.copies().stream()
                .filter(copy -> selector.isUsable(copy) && hasReplacedEntries(copy))
                .forEach(copy -> lines.add(copy.getName() + " has more entries, but of an older term: a later leader"
                        + " has replaced them, so they are left out."));
        lines.add(
                selector.losesNothing()
                        ? "No acknowledged write is lost."
                        : "All writes up to its revision " + best.getRevision() + " are kept. Any later ones are lost; "
                                + leftOut().orElse("nobody can tell how many there were."));
        return lines;
    }

    private String whyUnused(CopyReport copy) {
        if (selector.isLost(copy)) {
            return "; it is not used (--lost)";
        }
        return selector.isArchive(copy) && !selector.isUsable(copy) && copy.getKind() == Kind.BACKUP
                ? "; it is not used, since you have named a backup. To use it, give --at latest in place of the backup"
                : "";
    }

    private boolean hasReplacedEntries(CopyReport copy) {
        CopyReport best = selector.best();
        return (copy.getIndex() > best.getIndex() || copy.getRevision() > best.getRevision())
                && copy.getTerm() < best.getTerm()
                && HistoryComparison.of(best.getHistory(), copy.getHistory()) != HistoryComparison.CONTAINS;
    }

    private Optional<String> leftOut() {
        CopyReport best = selector.best();
        return selector.copies().stream()
                .filter(copy -> !selector.isUsable(copy))
                .filter(copy -> (isContainedIn(copy) && copy.getRevision() > best.getRevision())
                        || ReplicaComparison.lacksCommitted(best, copy))
                .max(Comparator.comparingLong(CopyReport::getRevision))
                .map(copy -> copy.getName() + ", which is not used, has "
                        + (isContainedIn(copy) ? "them" : "another history") + " up to revision " + copy.getRevision()
                        + ".");
    }

    private boolean isContainedIn(CopyReport copy) {
        return ReplicaComparison.compare(selector.best(), copy) == HistoryComparison.IS_CONTAINED;
    }

    static String describe(CopyReport copy) {
        String end = "revision " + copy.getRevision() + " (term " + copy.getTerm() + ", index " + copy.getIndex() + ")";
        return copy.getName()
                + switch (copy.getKind()) {
                    case EMPTY -> " has no data";
                    case MEMBER -> " has a log up to " + end + whyStopped(copy);
                    case WITHOUT_LOG -> " has lost its log, and has a state at " + end;
                    case ETCD -> " has a log of etcd up to " + end;
                    case BACKUP -> " is a backup at revision " + copy.getRevision();
                    case UNREADABLE, UNRECOGNIZED -> " can't be read: " + copy.getProblem();
                };
    }

    private static String whyStopped(CopyReport copy) {
        return !copy.getRefusesToStart()
                ? ""
                : ", but can't start with it" + (copy.getProblem().isEmpty() ? "" : ": " + copy.getProblem());
    }
}
