package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.base.position.TimeToPosition;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Plans point-in-time recovery: what an archive can restore, and from which objects. Each plan leads to the state that
 * the cluster really had. In doubt, the planner refuses and lists the choices.
 */
public final class Planner {
    private static final int MAX_FALLS = 10;

    private final Branches branches;
    private final Contents contents;
    private final long nowMillis;

    /** @param nowMillis the reader's clock */
    public Planner(Catalog catalog, Contents contents, long nowMillis) throws IOException {
        this.branches = Branches.of(catalog, contents);
        this.contents = contents;
        this.nowMillis = nowMillis;
    }

    /**
     * Chooses a position.
     *
     * @param run the id of a run of the history to use, or empty
     * @param notes takes what a person should know about the choice
     * @throws PlanRefusedException if there is none, or several
     */
    public Plan plan(Moment moment, String run, Consumer<String> notes) throws IOException {
        requireBase();
        return switch (moment.kind()) {
            case TIME -> new ByTime(branches, contents, nowMillis).plan(moment, run, notes);
            case REVISION -> new ByRevision(branches, contents).plan(moment, run);
            case LATEST -> new LatestEnd(branches, contents, nowMillis).plan(run);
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
    public List<Stretch> stretches() throws PlanRefusedException {
        requireBase();
        return branches.stretches();
    }

    public Coverage coverage(Moment since) {
        return new Coverage(branches, since, nowMillis);
    }

    /** Returns the entries between two moments, both included, of all histories. They need no base. */
    public List<Excerpt> excerpts(Moment since, Moment until, Consumer<String> notes) throws IOException {
        return new Excerpt.Finder(branches, contents, nowMillis, notes).between(since, until);
    }

    /** Returns the refusal of a plan whose bases have all turned out to be too new. */
    public PlanRefusedException lacksBaseFor(Moment moment) {
        return branches.lacks(moment, PlanRefusedException.Why.MISSING_OBJECT);
    }

    /** Names the last state that can be restored without an object. */
    public String lastGoodBefore(Name name) {
        return branches.lastGoodBefore(name);
    }

    /**
     * Describes the times at which a restore may fail although they are in the archive: no base precedes them, or a
     * clock was wrong.
     */
    public List<String> warnings() {
        Set<String> lines = new LinkedHashSet<>();
        for (Branch branch : branches.all()) {
            Name previous = branch.first();
            if (!branch.bases().isEmpty() && branch.bases().get(0).number() > previous.number()) {
                lines.add("its log from " + previous.inWords() + " to "
                        + branch.bases().get(0).inWords() + " has no base, and can't be restored");
            }
            for (Name segment : branch.segments()) {
                if (segment.millis() < previous.millis() - TimeToPosition.USUAL_DIFFERENCE_MILLIS
                        && lines.size() < MAX_FALLS) {
                    lines.add("a leader's clock was wrong: the time falls from " + previous.inWords() + " to "
                            + segment.inWords() + ", so a restore near there may ask for a revision");
                }
                previous = segment;
            }
            if (TimeToPosition.isFuture(previous.millis(), nowMillis)) {
                lines.add("its time " + previous.inWords()
                        + " is in the future: set the leader's clock, or this machine's");
            }
        }
        return List.copyOf(lines);
    }
}
