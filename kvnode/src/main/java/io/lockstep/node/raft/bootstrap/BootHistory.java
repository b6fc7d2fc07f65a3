package io.lockstep.node.raft.bootstrap;

import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import java.util.List;
import java.util.stream.Stream;

/**
 * The record of a member's latest boots (starts of its node). The record can prove that the member's disk was rolled
 * back to an earlier state, or that the disk belongs to a different history of the cluster. This class has no clock or
 * I/O.
 *
 * <p><b>Problem.</b> An older copy of a data directory is internally consistent, but it lacks votes and entries that
 * the other members rely on. Similarly, two clusters that were restored from the same file have the same ids, terms and
 * indexes, but different entries.
 *
 * <p><b>Rule.</b> At each boot, the member generates a random boot id. It stores the id together with the term and the
 * last index that it finds on disk. While the member runs, it reports its boot id, its term and its applied index to
 * its peers, and each peer stores the newest report. When two members connect, each one compares its own disk with the
 * report that the other has stored about it. The disk must contain the reported boot id. It must also have reached the
 * reported term and index by the time that boot ended.
 *
 * <p><b>Why a healthy disk always passes.</b> A member reports only what is already durable. Its term never decreases,
 * and no leader removes an applied entry, because such an entry is committed.
 *
 * <p>The term and index at the end of a boot are those that the next boot found on disk. A member therefore can't hide
 * a loss by catching up with the leader afterwards.
 *
 * <p>A member reports a boot only once it may have voted or stored an entry during that boot. Suppose that a clone of
 * the member runs at another address, where no peer reaches it. The clone never reports its boot, so the peers store no
 * boot id that the original disk lacks.
 *
 * <p>In the {@link Progress} message, a boot's sequence number is called "run", and its id is called "mark".
 *
 * @param starts the term and the index that were on disk at each of the latest boots, oldest first
 */
public record BootHistory(List<Progress> starts) {
    /**
     * The number of boots that are kept. If a peer remembers a boot that is older than all of them, its report can't be
     * checked.
     */
    static final int MAX_BOOTS = 100;

    /** Returns this history with one more boot. */
    BootHistory begin(long bootId, long term, long index) {
        Progress start = Progress.newBuilder()
                .setRun(starts.isEmpty() ? 1 : newest().getRun() + 1)
                .setMark(bootId)
                .setTerm(term)
                .setIndex(index)
                .build();
        return new BootHistory(Stream.concat(starts.stream(), Stream.of(start))
                .skip(Math.max(0, starts.size() + 1 - MAX_BOOTS))
                .toList());
    }

    Progress newest() {
        return starts.get(starts.size() - 1);
    }

    /**
     * Describes what this disk lacks, compared with the progress that a peer remembers; empty if it lacks nothing.
     *
     * @param now the progress of the current boot, which is the newest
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
     * @return empty also if the member has recorded no boots, because it ran an older release
     */
    public static String stoppedLacks(RunRecord own, long lastIndex, Progress remembered) {
        Progress now = Progress.newBuilder()
                .setTerm(Long.MAX_VALUE)
                .setIndex(lastIndex)
                .build();
        return own.getStartsCount() == 0 ? "" : new BootHistory(own.getStartsList()).lacks(remembered, now);
    }

    /** One of two members that have compared their boot histories. */
    record Side(boolean lacks, boolean hasLeader) {
        /**
         * Whether this member must stop because one of the two disks lacks something that the other member remembers. A
         * single stray member must never stop a working cluster, so if only one of the two members has a leader, the
         * member without a leader stops. Otherwise the member whose disk lacks something stops. If both disks lack
         * something, the two histories have diverged, and the members stay disconnected until one of them has a leader.
         */
        boolean yieldsTo(Side other) {
            return hasLeader == other.hasLeader ? lacks && !other.lacks : other.hasLeader && (lacks || other.lacks);
        }
    }
}
