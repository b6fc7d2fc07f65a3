package io.lockstep.node.datadir.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.mark.Mark;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cluster of these tests has the members n1 to n5. */
final class ReplicaSelectorTest {
    private static final Set<String> THREE = Set.of("n3", "n4", "n5");
    private static final Set<String> TWO = Set.of("n4", "n5");
    private static final Set<String> FOUR = Set.of("n2", "n3", "n4", "n5");
    private static final Set<String> ALL = Set.of("n1", "n2", "n3", "n4", "n5");

    private static String url(int member) {
        return "http://n" + member + ".invalid:2380";
    }

    private static CopyReport.Builder copy(int member, long term, long index) {
        CopyReport.Builder copy = CopyReport.newBuilder()
                .setKind(Kind.MEMBER)
                .setName("n" + member)
                .setPeerUrl(url(member))
                .setClusterId(7)
                .setMemberId(member)
                .setTerm(term)
                .setIndex(index)
                .setRevision(index);
        for (int id = 1; id <= 5; id++) {
            copy.addMembers(
                    FormerMember.newBuilder().setId(id).setName("n" + id).setPeerUrl(url(id)));
        }
        return copy;
    }

    /** @param marks pairs of a mark and the revision after which it began */
    private static History history(long timeline, long revision, long... marks) {
        History.Builder history = History.newBuilder()
                .addTimelines(Timeline.newBuilder().setId(timeline).setParentRevision(1))
                .addMarks(Mark.newBuilder().setId(timeline).setAfter(1))
                .setRevision(revision);
        for (int i = 0; i < marks.length; i += 2) {
            history.addMarks(Mark.newBuilder().setId(marks[i]).setAfter(marks[i + 1]));
        }
        return history.build();
    }

    private static CopyReport.Builder member(int member, long term, History history) {
        return copy(member, term, history.getRevision()).setHistory(history);
    }

    private static CopyReport.Builder backup(String name, long term, History history) {
        return member(1, term, history)
                .setKind(Kind.BACKUP)
                .setName(name)
                .clearMemberId()
                .clearPeerUrl();
    }

    private static CopyReport.Builder empty() {
        return CopyReport.newBuilder().setName("n1").setPeerUrl(url(1));
    }

    private static List<String> story(ReplicaSelector selector) {
        return new RecoverySummary(selector).lines();
    }

    private static ReplicaSelector choose(
            ArchiveRestoreMode mode, CopyReport.Builder archive, Set<String> lost, CopyReport.Builder... copies) {
        return new ReplicaSelector(
                Stream.of(copies).map(CopyReport.Builder::build).toList(),
                new ReplicaSelector.Archived(archive.setName("the archive").build(), mode),
                lost,
                url -> false);
    }

    private static ReplicaSelector choose(Set<String> lost, CopyReport.Builder... copies) {
        return new ReplicaSelector(
                Stream.of(copies).map(CopyReport.Builder::build).toList(), null, lost, url -> false);
    }

    private static void assertRefused(String why, Set<String> lost, CopyReport.Builder... copies) {
        assertThatThrownBy(() -> choose(lost, copies)).hasMessageContaining(why);
    }

    @Test
    void best_longerLogOfAnOlderTerm_losesToTheNewerTerm() {
        assertThat(choose(THREE, copy(1, 1, 30), copy(2, 2, 12)).best().getName())
                .isEqualTo("n2");
        assertThat(choose(THREE, copy(1, 2, 30), copy(2, 2, 12)).best().getName())
                .isEqualTo("n1");
    }

    @Test
    void best_backupIsNewerThanTheDirectory_isTheBackup() {
        CopyReport.Builder backup = backup("b.db", 2, history(1, 40));

        ReplicaSelector selector = choose(THREE, member(1, 2, history(1, 30)), member(2, 2, history(1, 12)), backup);

        assertThat(selector.best().getName()).isEqualTo("b.db");
        assertThat(selector.newMembers()).hasSize(2);
    }

    @Test
    void backups_ofTwoInstallationsOrOfAForkOrWithoutTimelines_areLeftToTheOperator() {
        CopyReport.Builder june = backup("june.db", 1, history(1, 21));
        String advice =
                "For january.db (revision 4), leave out june.db. For june.db (revision 21), leave out january.db";

        assertRefused(advice, FOUR, empty(), backup("january.db", 3, history(2, 4)), june);
        assertRefused(advice, FOUR, empty(), backup("january.db", 3, history(1, 4, 9, 3)), june);
        assertRefused(
                advice, FOUR, empty(), backup("january.db", 3, history(2, 4)).clearHistory(), june);
        assertRefused("leave out june.db", FOUR, empty(), backup("unused.db", 3, history(2, 1)), june);
    }

    @Test
    void backup_ofADiskThatWasRolledBackAndOnlyRestarted_losesDespiteItsTerm() {
        ReplicaSelector selector =
                choose(FOUR, empty(), backup("idle.db", 9, history(1, 4)), backup("all.db", 1, history(1, 21)));

        assertThat(selector.best().getName()).isEqualTo("all.db");
    }

    @Test
    void backup_ofARecoveredCluster_containsItsOrigin_butThatOfAStandbyDoesNot() {
        CopyReport.Builder origin = backup("old.db", 9, history(1, 20));
        History recovered = history(1, 900, 2, 800).toBuilder()
                .addTimelines(Timeline.newBuilder()
                        .setId(2)
                        .setCause(Timeline.Cause.RESTORE)
                        .setParentRevision(20))
                .build();

        assertThat(choose(FOUR, empty(), origin, backup("new.db", 1, recovered).setClusterId(8))
                        .best()
                        .getName())
                .isEqualTo("new.db");
        assertRefused(
                "different clusters",
                FOUR,
                empty(),
                origin,
                backup("b.db", 1, history(1, 30)).setClusterId(8));
    }

    @Test
    void fork_isDecidedByTheTerm_onlyIfTheOtherSideWasNeverCommitted() {
        CopyReport.Builder deposed = member(1, 1, history(1, 30));
        History later = history(1, 12, 9, 10);

        assertRefused("For n2 (revision 12), add --lost n1", THREE, deposed, member(2, 2, later));
        assertThatThrownBy(() -> choose(ArchiveRestoreMode.FOUND, backup("", 2, later), FOUR, deposed))
                .hasMessageEndingWith("add --archive ''. For the archive (revision 12), add --lost n1");

        deposed.setCommitted(history(1, 10));
        assertThat(choose(THREE, deposed, member(2, 2, later)).best().getName()).isEqualTo("n2");
        assertThat(story(choose(ArchiveRestoreMode.FOUND, backup("", 2, later), FOUR, deposed)))
                .contains("The best copy is the archive.");
    }

    @Test
    void members_ofARestoreWhoseTimelineHasNoIdYet_areOfOneHistory() {
        Timeline.Builder restore =
                Timeline.newBuilder().setCause(Timeline.Cause.RESTORE).setParentRevision(20);
        History waiting = history(1, 800).toBuilder().addTimelines(restore).build();
        History named =
                history(1, 801).toBuilder().addTimelines(restore.setId(2)).build();

        assertThat(choose(THREE, member(1, 1, waiting), member(2, 1, named))
                        .best()
                        .getName())
                .isEqualTo("n2");
    }

    @Test
    void majority_thatLacksWhatSomethingElseProves_isRecoveredWithoutAPromise() {
        History early = history(1, 10);
        CopyReport.Builder[] majority = {member(1, 2, early), member(2, 2, early), member(3, 2, early)};
        assertThatThrownBy(() -> choose(ArchiveRestoreMode.FOUND, backup("", 2, early), TWO, majority))
                .hasMessageContaining("start them, and nothing is lost");

        ReplicaSelector withArchive = choose(ArchiveRestoreMode.FOUND, backup("", 1, history(1, 20)), TWO, majority);
        assertThat(withArchive.best().getName()).isEqualTo("the archive");
        assertThat(withArchive.losesNothing()).isFalse();

        majority[0].setRuns(RunRecord.newBuilder()
                .putPeers(4, Progress.newBuilder().setIndex(20).build()));
        assertThat(choose(TWO, majority).losesNothing()).isFalse();
    }

    @Test
    void promise_withACopyThatCannotStartOrADiscardedOneThatHasMore_isNotMade() {
        CopyReport.Builder moved = member(1, 2, history(1, 10)).setPeerUrl(url(9));
        CopyReport.Builder n2 = member(2, 2, history(1, 10));
        CopyReport.Builder n3 = member(3, 2, history(1, 10));
        assertThat(choose(TWO, moved, n2, n3).losesNothing()).isTrue();

        assertThat(story(choose(TWO, moved, n2, n3, member(4, 1, history(1, 8, 9, 5)))))
                .last()
                .asString()
                .endsWith("n4, which is not used, has another history up to revision 8.");
        assertThat(choose(TWO, moved, n2, n3.setRefusesToStart(true)).losesNothing())
                .isFalse();
    }

    @Test
    void best_namedByTheAlarmCorrupt_isOnlyTakenIfNothingElseIsLeft() {
        CopyReport.Builder corrupt = copy(1, 2, 30).setCorrupt(true);

        assertRefused("CORRUPT", THREE, corrupt, copy(2, 2, 12));
        assertThat(story(choose(FOUR, corrupt))).anyMatch(line -> line.contains("its keys differed"));
    }

    @Test
    void archiveOfTheSettings_nextToANamedBackup_isOnlyPointedOut() {
        CopyReport.Builder file = backup("b.db", 1, history(1, 10));
        CopyReport.Builder archive = backup("", 1, history(1, 20));

        assertThat(String.join("\n", story(choose(ArchiveRestoreMode.FOUND, archive, FOUR, empty(), file))))
                .contains("give --at latest", "The best copy is b.db", "has them up to revision 20");
        assertThat(story(choose(ArchiveRestoreMode.LATEST, archive, FOUR, empty(), file)))
                .contains("The best copy is the archive.");
    }

    @Test
    void backup_ofAnotherClusterThanTheDiscardedMember_isPointedOut() {
        CopyReport.Builder backup = copy(3, 2, 40)
                .setKind(Kind.BACKUP)
                .setName("b.db")
                .setClusterId(8)
                .clearMemberId();
        String warning = "b.db is a backup of the cluster 8, but n1 belongs to 7";

        assertRefused(warning, Set.of("n1"), copy(1, 2, 30), backup);
        assertThat(story(choose(ALL, copy(1, 2, 30), backup))).anyMatch(line -> line.contains(warning));
    }

    @Test
    void majority_withACopyThatWasRolledBack_isRecoveredOnlyWithoutIt() {
        Progress.Builder run = Progress.newBuilder().setRun(1).setMark(77).setTerm(2);
        CopyReport.Builder old = copy(1, 2, 12).setRuns(RunRecord.newBuilder().addStarts(run));
        CopyReport.Builder witness = copy(2, 2, 30)
                .setRuns(RunRecord.newBuilder().putPeers(1, run.setIndex(20).build()));

        assertRefused("n1 lacks entries 13 to 20, which n2 remembers", Set.of(), old, witness, copy(3, 2, 30));
        assertThat(choose(Set.of("n1", "n4", "n5"), old, witness, copy(3, 2, 30))
                        .losesNothing())
                .isFalse();
        assertRefused("which is a majority", Set.of(), old.setIndex(20), witness, copy(3, 2, 30));
    }

    @Test
    void majority_ofAClusterThatHasNeverStarted_isRecovered() {
        assertThat(choose(Set.of("n4", "n5"), copy(1, 0, 0), copy(2, 0, 0), copy(3, 0, 0))
                        .newMembers())
                .hasSize(3);
        assertRefused(
                "start them", Set.of(), copy(1, 0, 0), copy(2, 0, 0), copy(3, 0, 0), copy(4, 0, 0), copy(5, 0, 0));
    }

    @Test
    void story_newerCopyIsDiscarded_namesItsRevision() {
        assertThat(story(choose(FOUR, copy(1, 2, 12), copy(2, 2, 30))))
                .last()
                .asString()
                .endsWith("are lost; n2, which is not used, has them up to revision 30.");
    }

    @Test
    void copies_ofDifferentClustersOrHistories_areRefused() {
        assertRefused("different clusters", THREE, copy(1, 1, 5), copy(2, 1, 9).setClusterId(8));
        assertRefused("different histories", THREE, copy(1, 1, 5), copy(2, 1, 5).setRevision(4));
        assertRefused("different histories", THREE, copy(1, 1, 5), copy(2, 2, 9).setMemberId(99));
        assertRefused("different histories", THREE, copy(1, 3, 5), copy(2, 2, 9).removeMembers(0));
        assertRefused(
                "different histories",
                THREE,
                copy(1, 1, 5).putFoundingNonces(1, 10),
                copy(2, 2, 9).putFoundingNonces(1, 11));
    }

    @Test
    void copies_twoOfOneMember_areRefused() {
        assertRefused("outdated report", THREE, copy(1, 1, 5), copy(2, 1, 5), copy(2, 1, 9));
    }

    @Test
    void majority_hasItsLogsAndAddresses_isRefused() {
        assertRefused("start them", TWO, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5));

        assertThat(choose(TWO, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5).setPeerUrl(url(9)))
                        .losesNothing())
                .isTrue();
        assertThat(choose(TWO, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5).setKind(Kind.WITHOUT_LOG))
                        .losesNothing())
                .isFalse();
    }

    @Test
    void member_neitherShownNorLost_isRefused() {
        assertRefused("add --lost n2", THREE, copy(1, 1, 5));
        assertRefused("no such member", Set.of("n3", "n4", "n5", "n6"), copy(1, 1, 5), copy(2, 1, 5));
    }

    @Test
    void member_declaredLostButRunning_isRefused() {
        List<CopyReport> copies = List.of(copy(1, 1, 5).build(), copy(2, 1, 5).build());

        assertThatThrownBy(() -> new ReplicaSelector(copies, null, THREE, url(4)::equals))
                .hasMessageContaining("n4 is running");
    }
}
