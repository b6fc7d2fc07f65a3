package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.base.position.TimeToLogPosition;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Plans point-in-time recovery: what an archive can restore, and from which objects. Each plan leads to the state that
 * the cluster really had. In doubt, the planner refuses and lists the choices.
 */
public final class RestorePlanner {
    private static final int MAX_FALLS = 10;

    private final DistinctBranches branches;
    private final ArchiveContents contents;
    private final long nowMillis;

    /** @param nowMillis the reader's clock */
    public RestorePlanner(Catalog catalog, ArchiveContents contents, long nowMillis) throws IOException {
        this.branches = DistinctBranches.of(catalog, contents);
        this.contents = contents;
        this.nowMillis = nowMillis;
    }

    /**
     * Chooses the log position for a target.
     *
     * @param run the id of a run of the history to use, or empty
     * @param notes receives what the operator should know about the choice
     * @throws PlanRefusedException if no position matches, or several do
     */
    public RestorePlan plan(RestoreTarget target, String run, Consumer<String> notes) throws IOException {
        requireBase();
        return switch (target.kind()) {
            case TIME -> new TimeRestorePlanner(branches, contents, nowMillis).plan(target, run, notes);
            case REVISION -> new RevisionRestorePlanner(branches, contents).plan(target, run);
            case LATEST -> new LatestRestorePlanner(branches, contents, nowMillis).plan(run);
        };
    }

    private void requireBase() throws PlanRefusedException {
        if (branches.all().stream().allMatch(branch -> branch.bases().isEmpty())) {
            throw new PlanRefusedException(
                    PlanRefusedException.Why.MISSING_OBJECT,
                    "it has no complete base: wait until the leader has written one, and see \"kv status\" if it fails to");
        }
    }

    /** Returns what can be restored, oldest first. */
    public List<RestorableRange> restorableRanges() throws PlanRefusedException {
        requireBase();
        return branches.restorableRanges();
    }

    public RestoreCoverage coverage(RestoreTarget since) {
        return new RestoreCoverage(branches, since, nowMillis);
    }

    public LogCoverage logCoverage() {
        return new LogCoverage(branches, contents);
    }

    /** Returns the entries of all histories between two targets, both included. They need no base. */
    public List<LogExcerpt> excerpts(RestoreTarget since, RestoreTarget until, Consumer<String> notes)
            throws IOException {
        return new LogExcerpt.Finder(branches, contents, nowMillis, notes).between(since, until);
    }

    /** Returns the refusal of a plan whose bases have all turned out to be too new. */
    public PlanRefusedException lacksBaseFor(RestoreTarget target) {
        return branches.notRestorable(target, PlanRefusedException.Why.MISSING_OBJECT);
    }

    /** Names the last state that can be restored without an object. */
    public String lastGoodBefore(ObjectName name) {
        return branches.lastGoodBefore(name);
    }

    /**
     * Describes the times at which a restore may fail although they are in the archive: no base precedes them, or a
     * clock was wrong.
     */
    public List<String> warnings() {
        Set<String> lines = new LinkedHashSet<>();
        for (LogBranch branch : branches.all()) {
            ObjectName previous = branch.first();
            if (!branch.bases().isEmpty() && branch.bases().get(0).number() > previous.number()) {
                lines.add("its log from " + previous.inWords() + " to "
                        + branch.bases().get(0).inWords() + " has no base, and can't be restored");
            }
            for (ObjectName segment : branch.segments()) {
                if (segment.millis() < previous.millis() - TimeToLogPosition.USUAL_DIFFERENCE_MILLIS
                        && lines.size() < MAX_FALLS) {
                    lines.add("a leader's clock was wrong: the time falls from " + previous.inWords() + " to "
                            + segment.inWords() + ", so a restore near there may ask for a revision");
                }
                previous = segment;
            }
            if (TimeToLogPosition.isFuture(previous.millis(), nowMillis)) {
                lines.add("its time " + previous.inWords()
                        + " is in the future: set the leader's clock, or this machine's");
            }
        }
        return List.copyOf(lines);
    }
}
