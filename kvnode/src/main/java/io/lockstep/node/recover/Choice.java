package io.lockstep.node.recover;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.raft.Runs;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.text.ShellWord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the copy from which a cluster is recovered, or refuses. It has no threads, clock or I/O.
 *
 * <p><b>Rule.</b> The best log is the one whose last entry has the highest term, and among those the longest. That is
 * how Raft elects a leader. The length alone says nothing: a partitioned leader keeps appending writes that nobody
 * acknowledges, while the others elect a new leader and acknowledge fewer.
 *
 * <p><b>Why every member must be accounted for.</b> A member that nobody has looked at may have the best log, or be
 * recovered a second time on its own machine. So the operator shows its directory, or declares it lost.
 */
final class Choice {
    private static final Comparator<CopyReport> NEWER = Comparator.comparingLong(CopyReport::getTerm)
            .thenComparingLong(CopyReport::getIndex)
            .thenComparingLong(CopyReport::getRevision);

    /** Says in one line why nothing is recovered, and what to do. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String why) {
            super(why, null, false, false);
        }
    }

    private final List<CopyReport> copies;
    private final Set<String> lost;
    private final List<CopyReport> usable;
    private final CopyReport best;

    /**
     * @param copies of equally good ones, the first is chosen
     * @param lost the names of the members whose data is gone, or must not be used
     * @param answers whether something listens at a peer URL
     * @throws Refused if a recovery is not needed, or might lose more than it has to
     */
    Choice(List<CopyReport> copies, Set<String> lost, Predicate<String> answers) {
        this.copies = List.copyOf(copies);
        this.lost = Set.copyOf(lost);
        places().forEach(place -> requireStopped(place.getName(), place.getPeerUrl(), answers));
        places().forEach(this::requireReadable);
        this.usable = copies.stream()
                .filter(copy -> copy.getKind() != Kind.EMPTY && !lost.contains(copy.getName()))
                .toList();
        this.best = usable.stream()
                .reduce((first, next) -> NEWER.compare(next, first) > 0 ? next : first)
                .orElseThrow(() -> new Refused("no data is left in these directories: add a backup, or the report of a"
                        + " member that has data"));
        usable.forEach(this::requireSameHistory);
        requireDistinct();
        best.getMembersList().forEach(member -> requireStopped(member.getName(), member.getPeerUrl(), answers));
        usable.forEach(copy -> usable.forEach(witness -> requireNotSetBack(copy, witness)));
        requireNoMajority();
        requireAccounted();
    }

    CopyReport best() {
        return best;
    }

    /** The members of the recovered cluster. */
    List<CopyReport> places() {
        return copies.stream().filter(copy -> copy.getKind() != Kind.BACKUP).toList();
    }

    static void requireStopped(String name, String peerUrl, Predicate<String> answers) {
        if (!peerUrl.isEmpty() && answers.test(peerUrl)) {
            throw new Refused(name + " is running at " + peerUrl + ". If the cluster serves, it needs no recovery."
                    + " Otherwise stop every member that is left, and only then make the reports");
        }
    }

    private void requireReadable(CopyReport place) {
        if (place.getKind() == Kind.UNREADABLE && (place.getPeerUrl().isEmpty() || !lost.contains(place.getName()))) {
            throw new Refused(describe(place)
                    + ". This copy may be the best one, so correct that first. Only if you can't, "
                    + (place.getPeerUrl().isEmpty() ? "leave it out" : "add --lost " + ShellWord.of(place.getName())));
        }
        requireAddress(place);
    }

    static void requireAddress(CopyReport place) {
        if (place.getPeerUrl().isEmpty()) {
            throw new Refused(describe(place) + ", and its peer address is unknown: name the directory with"
                    + " --config-file, or with --data-dir and --initial-advertise-peer-urls");
        }
    }

    private void requireSameHistory(CopyReport copy) {
        boolean isOtherCluster = copy.getClusterId() != best.getClusterId();
        if (isOtherCluster || hasOtherHistory(copy)) {
            throw new Refused(copy.getName() + " and " + best.getName()
                    + (isOtherCluster
                            ? " are of different clusters (" + Long.toHexString(copy.getClusterId()) + " and "
                                    + Long.toHexString(best.getClusterId()) + ")"
                            : " have different histories, as after a forced start, a second restore or a removal")
                    + ", so neither is the newer one: leave out the one that you don't want, or name its member with"
                    + " --lost");
        }
    }

    private boolean hasOtherHistory(CopyReport copy) {
        boolean hasOtherDisks = copy.getFoundingNoncesMap().entrySet().stream()
                .anyMatch(disk -> best.getFoundingNoncesOrDefault(disk.getKey(), disk.getValue()) != disk.getValue());
        // Within one term, a log is a prefix of every longer one.
        boolean isNoPrefix = copy.getTerm() == best.getTerm()
                && copy.getTerm() > 0
                && (copy.getRevision() > best.getRevision()
                        || (copy.getIndex() == best.getIndex() && copy.getRevision() != best.getRevision()));
        return !copy.equals(best) && (hasOtherDisks || isNoPrefix || !knows(best, copy) || !knows(copy, best));
    }

    private static boolean knows(CopyReport one, CopyReport other) {
        return other.getMemberId() == 0
                || one.getMembersList().stream().anyMatch(member -> member.getId() == other.getMemberId());
    }

    /** Such a copy has forgotten writes that it acknowledged, so it does not count towards a majority. */
    private static void requireNotSetBack(CopyReport copy, CopyReport witness) {
        Progress remembered = witness.getRuns().getPeersOrDefault(copy.getMemberId(), Progress.getDefaultInstance());
        String lacks = Runs.stoppedLacks(copy.getRuns(), copy.getIndex(), remembered);
        if (copy.getKind() == Kind.MEMBER && !lacks.isEmpty()) {
            throw new Refused(copy.getName() + " lacks " + lacks + ", which " + witness.getName() + " remembers. If its"
                    + " report is outdated, make a new one. If its disk was set back, add --lost "
                    + ShellWord.of(copy.getName()));
        }
    }

    private void requireDistinct() {
        Set<Object> seen = new HashSet<>();
        for (CopyReport place : places()) {
            boolean hasId = usable.contains(place) && place.getMemberId() != 0;
            if (!seen.add(address(place.getPeerUrl())) || (hasId && !seen.add(place.getMemberId()))) {
                throw new Refused("there are two different copies of " + place.getName() + " at " + place.getPeerUrl()
                        + ": one is an outdated report or an older directory, so leave that out");
            }
        }
    }

    private void requireNoMajority() {
        long able = voters(copy ->
                copy.getKind() == Kind.MEMBER && !copy.getSetAside() && !copy.getRefusesToStart() && !hasMoved(copy));
        // A cluster that has had no term yet, as just after a restore, bootstraps only with all of its members.
        if (best.getTerm() == 0 ? able > 0 && able == voters() : able > voters() / 2) {
            throw new Refused(
                    voters() == 1
                            ? "the only member has its data: start it, and nothing is lost. To discard its data,"
                                    + " as after a start with an empty disk, name it with --lost"
                            : able + " of the " + voters() + " voting members have their data, which is a majority:"
                                    + " start them, and nothing is lost. To discard the data of some,"
                                    + " as after a start with empty disks, name them with --lost");
        }
    }

    private boolean hasMoved(CopyReport copy) {
        return best.getMembersList().stream()
                .noneMatch(member -> member.getId() == copy.getMemberId() && isAt(member, copy));
    }

    private void requireAccounted() {
        String unseen = best.getMembersList().stream()
                .filter(member -> !isShown(member) && !lost.contains(member.getName()))
                .map(FormerMember::getName)
                .collect(Collectors.joining(","));
        if (!unseen.isEmpty()) {
            throw new Refused(
                    foreignBackup().map(text -> text + "; if it is, then ").orElse("") + "nothing is known about "
                            + unseen + ", whose data may be newer: add the file that \"kv"
                            + " recover --report FILE\" writes on each of their machines. If they are gone for good, add --lost "
                            + ShellWord.of(unseen));
        }
        Set<String> unknown = new HashSet<>(lost);
        best.getMembersList().forEach(member -> unknown.remove(member.getName()));
        places().forEach(place -> unknown.remove(place.getName()));
        if (!unknown.isEmpty()) {
            throw new Refused("--lost names " + String.join(",", unknown) + ", but the cluster has no such member");
        }
    }

    private boolean isShown(FormerMember member) {
        return places().stream()
                .anyMatch(place -> (usable.contains(place) && place.getMemberId() != 0)
                        ? place.getMemberId() == member.getId()
                        : place.getName().equals(member.getName()) || isAt(member, place));
    }

    private static boolean isAt(FormerMember member, CopyReport place) {
        return !member.getPeerUrl().isEmpty() && address(member.getPeerUrl()).equals(address(place.getPeerUrl()));
    }

    private static String address(String peerUrl) {
        return HostPort.parse("peer-urls", peerUrl).authority();
    }

    private long voters() {
        return best.getMembersList().stream().filter(m -> !m.getLearner()).count();
    }

    /** Counts the voters that have a usable copy of this sort. */
    private long voters(Predicate<CopyReport> sort) {
        return best.getMembersList().stream()
                .filter(member -> !member.getLearner())
                .filter(member -> usable.stream().anyMatch(c -> c.getMemberId() == member.getId() && sort.test(c)))
                .count();
    }

    /** Whether every majority has a member whose log is here, so that every acknowledged write is in the best one. */
    boolean losesNothing() {
        long whole = voters(copy -> copy.getKind() == Kind.MEMBER || copy.getKind() == Kind.ETCD);
        return whole > 0 && voters() - whole <= voters() / 2;
    }

    /** Says what is left, which copy is best, and what is lost. */
    List<String> story() {
        List<String> lines = new ArrayList<>();
        copies.forEach(
                copy -> lines.add(describe(copy) + (lost.contains(copy.getName()) ? "; it is not used (--lost)" : "")));
        best.getMembersList().stream()
                .filter(member -> !isShown(member))
                .forEach(member -> lines.add(member.getName() + " is lost"));
        foreignBackup().ifPresent(text -> lines.add("Warning: " + text + "."));
        lines.add("The best copy is " + best.getName() + ".");
        usable.stream()
                .filter(copy -> copy.getIndex() > best.getIndex() || copy.getRevision() > best.getRevision())
                .forEach(copy -> lines.add(copy.getName() + " has more entries, but of an older term: a later leader"
                        + " has replaced them, so they are left out."));
        lines.add(
                losesNothing()
                        ? "No acknowledged write is lost."
                        : "All writes up to its revision " + best.getRevision() + " are kept. Any later ones are lost;"
                                + lostCount());
        return lines;
    }

    /** A cluster gets a new id with each recovery, so its own older backup may have another id too. */
    private Optional<String> foreignBackup() {
        return places().stream()
                .filter(place -> best.getKind() == Kind.BACKUP && place.getClusterId() != 0)
                .filter(place -> place.getClusterId() != best.getClusterId())
                .findFirst()
                .map(place -> best.getName() + " is a backup of the cluster " + Long.toHexString(best.getClusterId())
                        + ", but " + place.getName() + " belongs to " + Long.toHexString(place.getClusterId())
                        + ": make sure that it is the right file");
    }

    private String lostCount() {
        return copies.stream()
                .filter(copy -> copy.getClusterId() == best.getClusterId() && NEWER.compare(copy, best) > 0)
                .max(NEWER)
                .filter(newer -> newer.getRevision() > best.getRevision())
                .map(newer -> " " + newer.getName() + ", which is not used, has them up to revision "
                        + newer.getRevision() + ".")
                .orElse(" nobody can tell how many there were.");
    }

    static String describe(CopyReport copy) {
        String end = "revision " + copy.getRevision() + " (term " + copy.getTerm() + ", index " + copy.getIndex() + ")";
        return copy.getName()
                + switch (copy.getKind()) {
                    case EMPTY -> " has no data";
                    case MEMBER ->
                        " has a log up to " + end + (copy.getRefusesToStart() ? ", but can't start with it" : "");
                    case WITHOUT_LOG -> " has lost its log, and has a state at " + end;
                    case ETCD -> " has a log of etcd up to " + end;
                    case BACKUP -> " is a backup at revision " + copy.getRevision();
                    case UNREADABLE, UNRECOGNIZED -> " can't be read: " + copy.getProblem();
                };
    }
}
