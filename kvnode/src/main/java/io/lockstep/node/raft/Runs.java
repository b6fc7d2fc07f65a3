package io.lockstep.node.raft;

import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * Proves that a member's disk was set back, or belongs to another history. Pure.
 *
 * <p><b>Problem.</b> An older copy of a data directory is sound in itself, but has forgotten votes and entries that
 * the others rely on. And two restores of one file have the same ids, terms and indexes, but other entries.
 *
 * <p><b>Rule.</b> Each start of a member begins a run. The member draws a random mark for it, and stores the mark with
 * the term and the end of the log that it finds. While it runs, it reports its mark, its term and its applied index to
 * the others, which store the newest report. When two members connect, each checks what the other one remembers of it.
 * Its disk must know that mark, and must have had that term and that entry when the run was over.
 *
 * <p><b>Why no sound disk fails.</b> A member reports only what is durable. Its term never falls, and an applied entry
 * is committed, so no leader removes it. The check uses what the next start found, so catching up hides no loss. A
 * run is reported only once it can have voted or stored an entry. So a clone that runs at another address, where no
 * member reaches it, leaves no mark that the original lacks.
 *
 * @param starts what the disk held at the start of the newest runs, oldest first
 */
public record Runs(List<Progress> starts) {
    /** A peer that has missed more starts than this proves nothing. */
    static final int MAX_RUNS = 100;

    /** Returns these runs and a new one. */
    Runs begin(long mark, long term, long index) {
        Progress start = Progress.newBuilder()
                .setRun(starts.isEmpty() ? 1 : newest().getRun() + 1)
                .setMark(mark)
                .setTerm(term)
                .setIndex(index)
                .build();
        return new Runs(Stream.concat(starts.stream(), Stream.of(start))
                .skip(Math.max(0, starts.size() + 1 - MAX_RUNS))
                .toList());
    }

    Progress newest() {
        return starts.get(starts.size() - 1);
    }

    /**
     * Says what this disk lacks of the progress that a peer remembers; empty if nothing.
     *
     * @param now the progress of the current run, which is the newest
     */
    String lacks(Progress remembered, Progress now) {
        long position = remembered.getRun() - starts.get(0).getRun();
        if (position < 0) {
            return "";
        }
        if (position >= starts.size() || starts.get((int) position).getMark() != remembered.getMark()) {
            return "the member's start number " + remembered.getRun();
        }
        Progress end = position + 1 < starts.size() ? starts.get((int) position + 1) : now;
        if (end.getIndex() < remembered.getIndex()) {
            return "entries " + (end.getIndex() + 1) + " to " + remembered.getIndex();
        }
        return end.getTerm() < remembered.getTerm() ? "term " + remembered.getTerm() : "";
    }

    /**
     * Like {@link #lacks}, for a stopped member whose log ends at this index. Its newest term is not checked.
     *
     * @return empty also if the member has no runs, because it ran an older release
     */
    public static String stoppedLacks(RunRecord own, long lastIndex, Progress remembered) {
        Progress now = Progress.newBuilder()
                .setTerm(Long.MAX_VALUE)
                .setIndex(lastIndex)
                .build();
        return own.getStartsCount() == 0 ? "" : new Runs(own.getStartsList()).lacks(remembered, now);
    }

    /** One of two members that have compared their runs. */
    record Side(boolean lacks, boolean hasLeader) {
        /**
         * Whether this member must stop. One stray member must never stop a working cluster, so if only one of the two
         * has a leader, the other one stops. Otherwise the one stops that lacks something. If both do, they have two
         * histories, and keep apart until one of them has a leader.
         */
        boolean yieldsTo(Side other) {
            return hasLeader == other.hasLeader ? lacks && !other.lacks : other.hasLeader && (lacks || other.lacks);
        }
    }
}
