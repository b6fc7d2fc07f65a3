package io.lockstep.proto.timeline;

import io.lockstep.proto.mark.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Functions on lists of term ids, each with its oldest entry first. The wire format calls a term id a {@link Mark}.
 *
 * <p><b>Problem.</b> A store whose disks are rolled back keeps its ids and its timeline, and reuses its lost revisions
 * for other changes.
 *
 * <p><b>Rule.</b> Each Raft term gets a random id, and a store lists the position at which each term began. A store
 * must elect a leader when it starts, so whatever it writes after a rollback has a new term id. One term has one
 * sequence of changes. So two stores that have the same term id at a position have the same changes up to there.
 */
public final class TermIdLists {
    /** What {@link #fork} returns if the lists don't disagree. */
    public static final long NO_FORK = Long.MAX_VALUE;

    private TermIdLists() {}

    /** Appends a term id. Terms in which nothing was written are dropped, and so are the oldest beyond the bound. */
    public static List<Mark> appended(List<Mark> marks, long id, long after, int most) {
        List<Mark> next = new ArrayList<>(marks);
        next.removeIf(mark -> mark.getAfter() >= after);
        next.add(Mark.newBuilder().setId(id).setAfter(after).build());
        return next.subList(Math.max(0, next.size() - most), next.size());
    }

    /** Returns the newest term id; 0 if there is none. */
    public static long newestId(List<Mark> marks) {
        return at(marks, Long.MAX_VALUE);
    }

    /** Returns the id of the term in which this position was written; 0 if the list does not reach back to it. */
    public static long at(List<Mark> marks, long position) {
        int index = marks.size() - 1;
        while (index >= 0 && marks.get(index).getAfter() >= position) {
            index--;
        }
        return index < 0 ? 0 : marks.get(index).getId();
    }

    /** Returns the first position after which the two lists have different term ids, or {@link #NO_FORK}. */
    public static long fork(List<Mark> one, List<Mark> other) {
        if (one.isEmpty() || other.isEmpty() || one.equals(other)) {
            return NO_FORK;
        }
        long start = Math.max(one.get(0).getAfter(), other.get(0).getAfter());
        return Stream.concat(one.stream(), other.stream())
                .mapToLong(Mark::getAfter)
                .filter(after -> after >= start && at(one, after + 1) != at(other, after + 1))
                .min()
                .orElse(NO_FORK);
    }
}
