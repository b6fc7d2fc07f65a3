package io.lockstep.node.datadir.recover;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.raft.bootstrap.BootHistory;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.timeline.HistoryComparison;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the copy of the data (a replica, a backup or the archive) from which a cluster is recovered, or refuses. It
 * has no threads, clock or I/O.
 *
 * <p><b>Rule.</b> The best copy is the one that contains all others, according to {@link ReplicaComparison}. If there is none,
 * only the operator can choose.
 *
 * <p><b>Why every member must be accounted for.</b> A member that was not examined may have the best log, or be
 * recovered a second time on its own machine. So the operator must supply its directory or report, or declare it lost.
 */
final class ReplicaSelector {
    static final String NO_ARCHIVE = "--archive ''";

    /** @param report the state that the archive gives, as a backup; or why it can't be read */
    record Archived(CopyReport report, ArchiveRestoreMode mode) {}

    /** Says in one line why nothing is recovered, and what to do. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String why) {
            super(why, null, false, false);
        }
    }

    private final List<CopyReport> copies;
    private final Set<String> lost;
    private final @Nullable Archived archive;
    private final List<CopyReport> usable;
    private final CopyReport best;

    /**
     * @param named the copies that the operator has named; of equally good ones, the first is chosen
     * @param lost the names of the members whose data is gone, or must not be used
     * @param isListening whether something listens at a peer URL
     * @throws Refused if a recovery is not needed, or might lose more than it has to
     */
    ReplicaSelector(
            List<CopyReport> named, @Nullable Archived archive, Set<String> lost, Predicate<String> isListening) {
        this.copies = Stream.concat(named.stream(), Stream.ofNullable(archive).map(Archived::report))
                .toList();
        this.lost = Set.copyOf(lost);
        this.archive = archive;
        newMembers().forEach(place -> requireStopped(place.getName(), place.getPeerUrl(), isListening));
        newMembers().forEach(this::requireReadable);
        this.usable = withArchive(named.stream()
                .filter(copy -> copy.getKind() != Kind.EMPTY && !isLost(copy))
                .toList());
        this.best = bestOf(usable)
                .orElseThrow(() -> new Refused("no data is left in these directories: add a backup, the report of a"
                        + " member that has data, or --archive URL --at latest. If the other members serve, add --endpoints with"
                        + " the address of one"));
        requireDistinct();
        requireAskedState();
        usable.forEach(this::requireContained);
        best.getMembersList().forEach(member -> requireStopped(member.getName(), member.getPeerUrl(), isListening));
        usable.forEach(copy -> usable.forEach(observer -> requireNotRolledBack(copy, observer)));
        requireNoMajority();
        requireNotCorrupt();
        requireAccounted();
    }

    private static Optional<CopyReport> bestOf(List<CopyReport> copies) {
        return copies.stream()
                .reduce((first, next) ->
                        ReplicaComparison.compare(next, first) == HistoryComparison.CONTAINS ? next : first);
    }

    private List<CopyReport> withArchive(List<CopyReport> named) {
        Kind kind = bestOf(named).map(CopyReport::getKind).orElse(Kind.EMPTY);
        // An etcd has never written to an archive, so the settings name a new one.
        if (archive == null
                || (archive.mode() == ArchiveRestoreMode.FOUND && (kind == Kind.BACKUP || kind == Kind.ETCD))) {
            return named;
        }
        if (archive.report().getKind() == Kind.UNREADABLE) {
            throw new Refused(archive.report().getProblem() + ". The settings name this archive, and it may be the best"
                    + " copy, so correct that first. Only if you can't, add " + NO_ARCHIVE);
        }
        List<CopyReport> all = new ArrayList<>(named);
        all.add(archive.mode() == ArchiveRestoreMode.EARLIER ? 0 : all.size(), archive.report());
        return all;
    }

    CopyReport best() {
        return best;
    }

    List<CopyReport> copies() {
        return copies;
    }

    boolean isUsable(CopyReport copy) {
        return usable.contains(copy);
    }

    boolean isLost(CopyReport copy) {
        return lost.contains(copy.getName());
    }

    boolean isArchive(CopyReport copy) {
        return archive != null && archive.report().equals(copy);
    }

    /** The members of the recovered cluster. */
    List<CopyReport> newMembers() {
        return copies.stream()
                .filter(copy -> copy.getKind() != Kind.BACKUP && !isArchive(copy))
                .toList();
    }

    static void requireStopped(String name, String peerUrl, Predicate<String> isListening) {
        if (!peerUrl.isEmpty() && isListening.test(peerUrl)) {
            throw new Refused(
                    name + " is running at " + peerUrl + ". If the cluster serves, it needs no recovery;"
                            + " to replace a member that has lost its disk, add --endpoints. Otherwise stop every member that is left, and only then make the reports");
        }
    }

    private void requireReadable(CopyReport place) {
        if (place.getKind() == Kind.UNREADABLE && (place.getPeerUrl().isEmpty() || !isLost(place))) {
            throw new Refused(RecoverySummary.describe(place)
                    + ". This copy may be the best one, so correct that first. Only if you can't, "
                    + (place.getPeerUrl().isEmpty()
                            ? "leave it out"
                            : "add --lost " + ShellQuoting.of(place.getName())));
        }
        requireAddress(place);
    }

    static void requireAddress(CopyReport place) {
        if (place.getPeerUrl().isEmpty()) {
            throw new Refused(
                    RecoverySummary.describe(place) + ", and its peer address is unknown: name the directory with"
                            + " --config-file, or with --data-dir and --initial-advertise-peer-urls");
        }
    }

    private void requireAskedState() {
        if (archive != null && archive.mode() == ArchiveRestoreMode.EARLIER && !isArchive(best)) {
            throw new Refused("--at asks for revision " + archive.report().getRevision() + ", but " + best.getName()
                    + " has later changes, up to revision " + best.getRevision() + ". To go back and lose them, "
                    + toTake(archive.report()) + ". To keep them, give --at latest");
        }
    }

    private void requireContained(CopyReport copy) {
        HistoryComparison comparison = ReplicaComparison.compare(best, copy);
        if (comparison.hasAll()) {
            return;
        }
        String why = copy.getClusterId() != best.getClusterId()
                ? " are of different clusters (" + Long.toHexString(copy.getClusterId()) + " and "
                        + Long.toHexString(best.getClusterId()) + "), so neither is the newer one"
                : comparison == HistoryComparison.UNKNOWN
                        ? " may have different histories: data of etcd and of older releases does not show that"
                        : " have different histories, as after a new installation, a disk that was rolled back, a forced"
                                + " start or a removal, so neither is the newer one";
        throw new Refused(copy.getName() + " and " + best.getName() + why + ". " + advice(best) + ". " + advice(copy));
    }

    private String advice(CopyReport copy) {
        return "For " + copy.getName() + " (revision " + copy.getRevision() + "), " + toTake(copy);
    }

    /** Says how to exclude each copy that the wanted one does not contain. */
    private String toTake(CopyReport wanted) {
        List<String> members = new ArrayList<>();
        List<String> steps = new ArrayList<>();
        for (CopyReport other : usable) {
            if (ReplicaComparison.compare(wanted, other).hasAll()) {
                continue;
            }
            if (isArchive(other)) {
                boolean isFound = archive != null && archive.mode() == ArchiveRestoreMode.FOUND;
                steps.add(isFound ? "add " + NO_ARCHIVE : "give " + NO_ARCHIVE + " in place of the archive's options");
            } else if (other.getKind() == Kind.BACKUP) {
                steps.add("leave out " + ShellQuoting.of(other.getName()));
            } else {
                members.add(other.getName());
            }
        }
        if (!members.isEmpty()) {
            steps.add(0, "add --lost " + ShellQuoting.of(String.join(",", members)));
        }
        return String.join(" and ", steps);
    }

    /** A rolled-back copy has lost writes that it acknowledged, so it does not count towards a majority. */
    private static void requireNotRolledBack(CopyReport copy, CopyReport observer) {
        String lacks = lacks(copy, observer);
        if (copy.getKind() == Kind.MEMBER && !lacks.isEmpty()) {
            throw new Refused(
                    copy.getName() + " lacks " + lacks + ", which " + observer.getName() + " remembers. If its"
                            + " report is outdated, make a new one. If its disk was rolled back, add --lost "
                            + ShellQuoting.of(copy.getName()));
        }
    }

    private static String lacks(CopyReport copy, CopyReport observer) {
        Progress remembered = observer.getRuns().getPeersOrDefault(copy.getMemberId(), Progress.getDefaultInstance());
        return BootHistory.stoppedLacks(copy.getRuns(), copy.getIndex(), remembered);
    }

    private void requireDistinct() {
        Set<Object> seen = new HashSet<>();
        for (CopyReport place : newMembers()) {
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
        boolean canStart = best.getTerm() == 0 ? able > 0 && able == voters() : able > voters() / 2;
        if (canStart && !haveAllLostEntries()) {
            throw new Refused(
                    voters() == 1
                            ? "the only member has its data: start it, and nothing is lost. To discard its data,"
                                    + " as after a start with an empty disk, name it with --lost"
                            : able + " of the " + voters() + " voting members have their data, which is a majority:"
                                    + " start them, and nothing is lost. To discard the data of some,"
                                    + " as after a start with empty disks, name them with --lost");
        }
    }

    /** Whether there is proof of entries that none of the directories has. Then even a majority has lost writes. */
    private boolean haveAllLostEntries() {
        return best.getKind() == Kind.BACKUP
                || usable.stream()
                        .flatMap(copy -> copy.getRuns().getPeersMap().values().stream())
                        .anyMatch(peer -> peer.getIndex() > best.getIndex());
    }

    private void requireNotCorrupt() {
        if (best.getCorrupt() && usable.stream().anyMatch(copy -> !copy.getCorrupt())) {
            throw new Refused(best.getName() + " has the newest log, but the alarm CORRUPT says that its keys differ"
                    + " from the majority's: add --lost " + ShellQuoting.of(best.getName()));
        }
    }

    private boolean hasMoved(CopyReport copy) {
        return best.getMembersList().stream()
                .noneMatch(member -> member.getId() == copy.getMemberId() && isAt(member, copy));
    }

    private void requireAccounted() {
        String unseen = unseen().stream()
                .filter(member -> !lost.contains(member.getName()))
                .map(FormerMember::getName)
                .collect(Collectors.joining(","));
        if (!unseen.isEmpty()) {
            throw new Refused(
                    foreignBackup().map(text -> text + "; if it is, then ").orElse("") + "nothing is known about "
                            + unseen + ", whose data may be newer: add the file that \"kv"
                            + " recover --report FILE\" writes on each of their machines. If they are gone for good, add --lost "
                            + ShellQuoting.of(unseen));
        }
        Set<String> unknown = new HashSet<>(lost);
        best.getMembersList().forEach(member -> unknown.remove(member.getName()));
        newMembers().forEach(place -> unknown.remove(place.getName()));
        if (!unknown.isEmpty()) {
            throw new Refused("--lost names " + String.join(",", unknown) + ", but the cluster has no such member");
        }
    }

    /** The members for which the operator has supplied neither a directory nor a report. */
    List<FormerMember> unseen() {
        return best.getMembersList().stream().filter(member -> !isShown(member)).toList();
    }

    private boolean isShown(FormerMember member) {
        return newMembers().stream()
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

    /**
     * Whether the best copy provably has every acknowledged write. That holds if every majority includes a member whose
     * whole log was examined, and no copy, used or not, shows a write that the best one lacks.
     */
    boolean losesNothing() {
        long whole = voters(this::isWhole);
        return whole > 0
                && voters() - whole <= voters() / 2
                && !best.getCorrupt()
                && !haveAllLostEntries()
                && copies.stream().noneMatch(copy -> ReplicaComparison.lacksCommitted(best, copy));
    }

    private boolean isWhole(CopyReport copy) {
        return (copy.getKind() == Kind.MEMBER || copy.getKind() == Kind.ETCD)
                && !copy.getRefusesToStart()
                && copies.stream().allMatch(observer -> lacks(copy, observer).isEmpty());
    }

    /** A cluster gets a new id with each recovery, so its own older backup may have another id too. */
    Optional<String> foreignBackup() {
        return newMembers().stream()
                .filter(place -> best.getKind() == Kind.BACKUP && place.getClusterId() != 0)
                .filter(place -> place.getClusterId() != best.getClusterId())
                .findFirst()
                .map(place -> best.getName() + " is a backup of the cluster " + Long.toHexString(best.getClusterId())
                        + ", but " + place.getName() + " belongs to " + Long.toHexString(place.getClusterId())
                        + ": make sure that it is the right file");
    }
}
