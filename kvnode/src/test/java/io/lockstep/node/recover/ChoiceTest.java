package io.lockstep.node.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.RunRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cluster of these tests has the members n1 to n5. */
final class ChoiceTest {
    private static final Set<String> THREE = Set.of("n3", "n4", "n5");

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

    private static Choice choose(Set<String> lost, CopyReport.Builder... copies) {
        return new Choice(Stream.of(copies).map(CopyReport.Builder::build).toList(), lost, url -> false);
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
        CopyReport.Builder backup = copy(3, 2, 40)
                .setKind(Kind.BACKUP)
                .setName("b.db")
                .clearMemberId()
                .clearPeerUrl();

        Choice choice = choose(THREE, copy(1, 2, 30), copy(2, 2, 12), backup);

        assertThat(choice.best().getName()).isEqualTo("b.db");
        assertThat(choice.places()).hasSize(2);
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
        assertThat(choose(Set.of("n1", "n2", "n3", "n4", "n5"), copy(1, 2, 30), backup)
                        .story())
                .anyMatch(line -> line.contains(warning));
    }

    @Test
    void majority_withACopyThatWasSetBack_isRecoveredOnlyWithoutIt() {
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
                        .places())
                .hasSize(3);
        assertRefused(
                "start them", Set.of(), copy(1, 0, 0), copy(2, 0, 0), copy(3, 0, 0), copy(4, 0, 0), copy(5, 0, 0));
    }

    @Test
    void story_newerCopyIsDiscarded_namesItsRevision() {
        assertThat(choose(Set.of("n2", "n3", "n4", "n5"), copy(1, 2, 12), copy(2, 2, 30))
                        .story())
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
        Set<String> two = Set.of("n4", "n5");
        assertRefused("start them", two, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5));

        assertThat(choose(two, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5).setPeerUrl(url(9)))
                        .losesNothing())
                .isTrue();
        assertThat(choose(two, copy(1, 1, 5), copy(2, 1, 5), copy(3, 1, 5).setKind(Kind.WITHOUT_LOG))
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

        assertThatThrownBy(() -> new Choice(copies, THREE, url(4)::equals)).hasMessageContaining("n4 is running");
    }
}
