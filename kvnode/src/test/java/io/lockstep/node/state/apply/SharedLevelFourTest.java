package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.SharingState.RETENTION_MILLIS;
import static io.lockstep.node.state.apply.SharingState.age;
import static io.lockstep.node.state.apply.SharingState.change;
import static io.lockstep.node.state.apply.SharingState.merging;
import static io.lockstep.node.state.apply.SharingState.settle;
import static io.lockstep.proto.share.Join.Keys.MERGE;
import static io.lockstep.proto.share.Join.Keys.OWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Leave;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Terms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What feature level 4 changes for shared prefixes: adopted keys, moves and changes of the terms. */
class SharedLevelFourTest extends SharingSites {
    @BeforeEach
    void useLevelFour() {
        a.level = 4;
        b.level = 4;
    }

    private static Command.Builder terms(ConflictRule rule, long retentionMillis) {
        return change(ChangeShareRequest.newBuilder()
                .setTerms(Terms.newBuilder().setRule(rule).setRetentionMillis(retentionMillis)));
    }

    @Test
    void merge_afterAForcedLeave_hidesNoLaterWrite_andNewestKeepsTheAdoptedValues() {
        a.rule = ConflictRule.NEWEST;
        b.rule = ConflictRule.NEWEST;
        connect(a, b);
        a.put("c/k", "old");
        a.put("c/gone", "old");
        settle(a, b);
        a.accept(change(
                ChangeShareRequest.newBuilder().setLeave(Leave.newBuilder().setForce(true))));
        b.expel(a);
        b.put("c/k", "new");
        b.delete("c/gone");
        a.nowMillis += 1_000;

        b.join(OWN, a);
        a.join(MERGE, b);
        age(a, b);

        assertThat(b.keys()).containsExactly("c/k=new");
        assertThat(b.conflicts()).containsExactly("c/gone: b=- a=old", "c/k: b=new a=old");
    }

    @Test
    void adoptedKey_ofASiteThatJoinsLast_losesToAnEarlierWriteOfItsPeer() {
        a.put("c/k", "old");
        b.join(OWN, a);
        b.put("c/k", "new");
        a.nowMillis += 1_000;

        a.join(OWN, b);
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/k=new");
    }

    @Test
    void terms_changedToNewest_stopTheLinkUntilBothAgree_andListOldConflictsForAWholeRetention() {
        connect(a, b);
        writeAtBoth("c/k", "1", "2");
        age(a, b);

        a.accept(terms(ConflictRule.NEWEST, RETENTION_MILLIS));
        assertThatThrownBy(() -> b.fetch(a))
                .hasMessageContaining("kv site share c/ --conflicts newest --retention 10s");
        b.accept(terms(ConflictRule.NEWEST, RETENTION_MILLIS));
        settle(a, b);
        assertThat(a.conflicts()).hasSize(1);

        age(a, b);
        assertThat(a.conflicts()).isEmpty();
        assertThat(a.refusal(terms(ConflictRule.KEEP, 0))).contains("the retention must be positive");
    }

    @Test
    void move_isAnnouncedOnlyByASuccessor_thatHasTheSecret() throws IOException {
        connect(a, b);
        PullRequest original =
                b.request(a).toBuilder().setClusterId(a.peer(b).getClusterId()).build();
        assertThat(PeerRelocationRules.isAnnounced(original, a.peer(b))).isFalse();

        b.restore(b.backup());
        b.tend();

        PullRequest moved = b.request(a);
        assertThat(PeerRelocationRules.isAnnounced(moved, a.peer(b))).isTrue();
        for (ByteString guess : new ByteString[] {ByteString.EMPTY, a.peer(b).getPassHash()}) {
            assertThat(PeerRelocationRules.isAnnounced(
                            moved.toBuilder().setPass(guess).build(), a.peer(b)))
                    .isFalse();
        }
    }

    @Test
    void page_belowLevelFour_storesNothingNew_untilTheLevelRises() {
        a.level = 3;
        connect(a, b);
        b.put("c/k", "1");
        Page found = a.fetch(b).toBuilder().addFoundAt("elsewhere:2379").build();

        a.accept(merging(found));
        assertThat(a.peer(b).getEndpointsList()).containsExactly("b:2379");
        assertThat(a.peer(b).hasHead()).isFalse();
        assertThat(a.share().getSecret().isEmpty()).isTrue();

        a.level = 4;
        a.put("other", "1");
        settle(a, b);
        a.accept(merging(a.fetch(b).toBuilder().addFoundAt("elsewhere:2379").build()));
        assertThat(a.peer(b).getEndpointsList()).containsExactly("elsewhere:2379");
        assertThat(a.peer(b).getEarlierEndpointsList()).containsExactly("b:2379");
        assertThat(b.peer(a).getPassHash().isEmpty()).isFalse();
    }

    @Test
    void rolledBackSite_mergesAfterItWasExpelled_keepsBothWritesOfAReusedNumber() throws IOException {
        connect(a, b);
        Path disk = b.copyOfDisk();
        b.put("c/k", "before");
        settle(a, b);
        a.expel(b);
        b.setBack(disk);
        b.put("c/k", "after");

        a.join(OWN, b);
        b.join(MERGE, a);
        settle(a, b);

        assertThat(a.conflicts()).containsExactly("c/k: b=before b=after");
    }

    @Test
    void rolledBackSite_peerJoinsAgainBeforeItNotices_isRefused() throws IOException {
        connect(a, b);
        Path disk = b.copyOfDisk();
        b.put("c/k", "before");
        settle(a, b);
        b.setBack(disk);
        b.put("c/k", "after");

        a.join(MERGE, b);
        b.join(OWN, a);

        assertThatThrownBy(() -> a.fetch(b)).hasMessageContaining("as if its disks were rolled back");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void rolledBackSite_writesAndIsRestoredBeforeItNotices_isRefusedUntilItMerges(int lostWrites) throws IOException {
        connect(a, b);
        Path disk = b.copyOfDisk();
        IntStream.range(0, lostWrites).forEach(i -> b.put("c/k", "before"));
        settle(a, b);
        b.setBack(disk);
        b.put("c/k", "after");
        b.put("c/new", "v");
        b.restore(b.backup());

        assertThatThrownBy(() -> a.fetch(b)).hasMessageContaining("as if its disks were rolled back");

        b.join(MERGE, a);
        settle(a, b);
        assertThat(a.conflicts()).containsExactly("c/k: b=before b=after");
    }
}
