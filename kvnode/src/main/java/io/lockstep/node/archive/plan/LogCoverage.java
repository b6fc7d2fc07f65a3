package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.UnreadableObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Which requests an archive's log lacks. Bases don't count here: they hold a state, and not who asked for it. */
public final class LogCoverage {
    private final List<LogBranch> branches;
    private final ArchiveContents contents;

    LogCoverage(DistinctBranches branches, ArchiveContents contents) {
        this.branches = branches.all().stream()
                .filter(branch -> !branch.segments().isEmpty())
                .toList();
        this.contents = contents;
    }

    /** Describes each gap between two parts of the log that overlaps the span. */
    public List<String> gaps(RestoreTarget since, RestoreTarget until) throws IOException {
        List<String> gaps = new ArrayList<>();
        for (int i = 1; i < branches.size(); i++) {
            List<LogBranch> earlier = branches.subList(0, i);
            ObjectName last = newest(earlier);
            ObjectName next = branches.get(i).first();
            // After a wrong clock or a restore, the later segment may have the lower time or revision.
            boolean overlaps =
                    !(since.isAfter(last) && since.isAfter(next)) && (until.isAfter(last) || until.isAfter(next));
            if (overlaps && earlier.stream().noneMatch(branch -> branch.has(next)) && !isSeamless(last, next)) {
                gaps.add("its log has a gap from " + last.inWords() + " to " + next.inWords()
                        + ", so any requests of that time are missing");
            }
        }
        return gaps;
    }

    private boolean isSeamless(ObjectName last, ObjectName next) throws IOException {
        if (last.run().clusterId() != next.run().clusterId()) {
            return next.millis() <= last.millis();
        }
        try {
            return contents.hasEndOf(next, last);
        } catch (DamagedObjectException | UnreadableObjectException unknown) {
            return false;
        }
    }

    /** Whether the log ends before this time or revision. */
    public boolean endsBefore(RestoreTarget target) {
        return target.kind() != RestoreTarget.Kind.LATEST
                && branches.stream().map(LogBranch::tip).allMatch(target::isAfter);
    }

    /** Says where the log begins and ends. */
    public String extent() {
        return branches.isEmpty()
                ? "it has no log"
                : "its log reaches from " + branches.get(0).first().inWords() + " to "
                        + newest(branches).inWords();
    }

    private static ObjectName newest(List<LogBranch> branches) {
        return branches.stream()
                .map(LogBranch::tip)
                .max(Comparator.comparingLong(ObjectName::millis))
                .orElseThrow();
    }
}
