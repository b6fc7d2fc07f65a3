package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.SharingState.age;
import static io.lockstep.node.state.apply.SharingState.merging;
import static io.lockstep.node.state.apply.SharingState.settle;
import static io.lockstep.proto.share.Join.Keys.COPY;
import static io.lockstep.proto.share.Join.Keys.MERGE;
import static io.lockstep.proto.share.Join.Keys.OWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.share.Share;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Sites that return after they were expelled or restored. What was deleted last must stay deleted (S9). */
class SharedRejoinTest extends SharingSites {
    private static final String MISSED = "site b has missed deletions that site a has forgotten";

    /** Returns a backup of b that has the key c/old, after all sites have deleted and forgotten that key. */
    private Path backupWithForgottenKey(SharingState... sites) {
        connect(sites);
        a.put("c/old", "v");
        a.put("c/stays", "v");
        settle(sites);
        Path backup = b.backup();
        a.delete("c/old");
        age(sites);
        return backup;
    }

    private void assertRefusedBothWays() {
        b.tend();
        assertThatThrownBy(() -> b.fetch(a))
                .hasMessageContaining(MISSED + ": at site b, run kv site share c/ --with a:2379 --copy");
        assertThat(a.refusal(merging(a.fetch(b)))).contains(MISSED);
    }

    @Test
    void restore_recentBackup_isANewOriginAndGetsItsLaterWritesBack() throws IOException {
        connect(a, b);
        a.put("c/gone", "v");
        a.delete("c/gone");
        age(a, b);
        b.put("c/k", "1");
        Path backup = b.backup();
        b.put("c/k", "2");
        b.put("c/later", "v");
        settle(a, b);
        long origin = b.share().getOrigin();

        b.restore(backup);
        b.put("c/new", "v");
        settle(a, b);

        assertThat(b.share().getOrigin()).isNotIn(0L, origin);
        assertThat(b.keys()).containsExactly("c/k=2", "c/later=v", "c/new=v");
        assertThat(b.conflicts()).isEmpty();
    }

    @Test
    void restore_untilTheLinksAreHealed_exchangesNothing() throws IOException {
        connect(a, b);
        b.restoreAsSpare(b.backup());

        assertThat(b.peer(a).getCut()).isTrue();
        assertThatThrownBy(() -> a.fetch(b)).hasMessageContainingAll("site b was restored", "run kv site heal a");
    }

    @Test
    void restore_beforeAForgottenDeletion_isRefusedUntilItCopies() throws IOException {
        b.restore(backupWithForgottenKey(a, b));
        assertRefusedBothWays();

        b.join(COPY, a);
        settle(a, b);
        assertThat(b.keys()).containsExactly("c/stays=v");
    }

    @Test
    void refusedSite_merges_bringsTheKeyBackEverywhere() throws IOException {
        b.restore(backupWithForgottenKey(a, b));
        b.join(MERGE, a);
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/old=v", "c/stays=v");
        assertThat(a.conflicts()).isEmpty();
    }

    /** Site b notices that it was set back, and then uses the numbers of its lost writes again. */
    private void setBackAndWrite() throws IOException {
        connect(a, b);
        Path disk = b.copyOfDisk();
        b.put("c/k", "before");
        b.put("c/lost", "v");
        settle(a, b);
        b.setBack(disk);
        b.run(merging(b.fetch(a)));
        b.put("c/k", "after");
        b.put("c/new", "v");
    }

    @Test
    void rolledBackSite_hasReachedItsOldNumbers_isRefusedUntilItCopies() throws IOException {
        setBackAndWrite();

        assertThatThrownBy(() -> a.fetch(b)).hasMessageContaining("as if its disks were rolled back");
        assertThat(b.refusal(merging(b.fetch(a)))).contains("as if its disks were rolled back");

        b.join(COPY, a);
        settle(a, b);
        assertThat(b.keys()).containsExactly("c/k=before", "c/lost=v");
    }

    @Test
    void rolledBackSite_merges_keepsBothWritesOfAReusedNumber() throws IOException {
        setBackAndWrite();

        b.join(MERGE, a);
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/k=before", "c/lost=v", "c/new=v");
        assertThat(a.conflicts()).containsExactly("c/k: b=before b=after");
    }

    @Test
    void bothRestored_fromRecentBackups_continue() throws IOException {
        backupWithForgottenKey(a, b);
        writeAtBoth("c/k", "1", "2");
        a.restore(a.backup());
        b.restore(b.backup());
        settle(a, b);

        assertThat(a.conflicts()).containsExactly("c/k: b=2 a=1");
    }

    @Test
    void bothRestored_oneFromAnOldBackup_thatOneIsRefused() throws IOException {
        b.restore(backupWithForgottenKey(a, b));
        a.restore(a.backup());
        a.tend();

        assertRefusedBothWays();
    }

    @Test
    void oldBackup_meetsASiteThatHasJoinedSince_isRefused() throws IOException {
        Path backup = backupWithForgottenKey(a, b);
        a.join(COPY, b);
        settle(a, b);
        b.restore(backup);

        assertRefusedBothWays();
    }

    @Test
    void refusedSite_doesNotServeAJoiningOne() throws IOException {
        SharingState c = site("c");
        b.restore(backupWithForgottenKey(a, b, c));
        b.tend();
        c.join(COPY, a, b);

        assertThatThrownBy(() -> c.fetch(b)).hasMessageContaining("only after site a has accepted it");
        b.join(COPY, a, c);
        settle(a, b, c);
        assertThat(c.keys()).containsExactly("c/stays=v");
    }

    @Test
    void expelledPeer_hasMissedNothingForgotten_continuesAfterAJoin() {
        connect(a, b);
        writeAtBoth("c/k", "v", "v");
        settle(a, b);
        a.expel(b);
        a.delete("c/k");
        assertThatThrownBy(() -> b.fetch(a)).hasMessageContaining("does not share c/ with a site named b");

        a.join(OWN, b);
        b.pull(a);
        assertThat(b.keys()).isEmpty();
        settle(a, b);
    }

    @Test
    void expelledPeer_hasMissedAForgottenDeletion_isRefused() {
        connect(a, b);
        a.put("c/k", "v");
        settle(a, b);
        a.expel(b);
        a.delete("c/k");
        age(a);
        a.join(OWN, b);

        assertRefusedBothWays();
    }

    @Test
    void peersThatExpelledEachOther_areRefused() {
        connect(a, b);
        a.put("c/k", "v");
        settle(a, b);
        a.expel(b);
        b.expel(a);
        a.delete("c/k");
        age(a);
        a.join(OWN, b);
        b.join(OWN, a);

        assertRefusedBothWays();
    }

    @Test
    void newSite_afterDeletionsWereForgotten_joins() {
        backupWithForgottenKey(a, b);
        SharingState c = site("c");
        c.nowMillis = a.nowMillis;
        connect(a, b, c);

        assertThat(c.keys()).containsExactly("c/stays=v");
    }

    @Test
    void restoredCopy_nextToItsOriginal_onlyTheOneThatThePeerAsksContinues() throws IOException {
        connect(a, b);
        SharingState twin = site("b");
        twin.nowMillis = b.nowMillis;
        twin.restore(b.backup());
        twin.tend();
        twin.pull(a);
        b.put("c/k", "v");
        a.pull(b);
        assertThat(twin.refusal(merging(twin.fetch(a))))
                .contains("two clusters claim to be site b", "other one, at b:2379");

        settle(a, twin);
        assertThatThrownBy(() -> b.fetch(a)).hasMessageContaining("two clusters claim to be site b");
        assertThat(a.refusal(merging(a.fetch(b)))).contains("two clusters claim to be site b");
    }

    @Test
    void restore_toFollow_keepsOnlyTheVisibleKeys() throws IOException {
        connect(a, b);
        a.put("c/k", "v");
        a.restore(a.backup(), "s:2379");

        assertThat(a.shares()).isEmpty();
        assertThat(a.keys()).containsExactly("c/k=v");
    }

    @Test
    void memberAlone_forced_isANewOrigin_butNotIfOnlyMoved() throws IOException {
        connect(a, b);
        Share before = a.share();
        MemberRecord member = StateHarness.founders().get(0);

        a.restore(a.backup(), StateRestorer.Changes.alone(StateHarness.CLUSTER, member, StateRestorer.Cause.MOVED));
        assertThat(a.share()).isEqualTo(before);

        a.restore(a.backup(), StateRestorer.Changes.alone(StateHarness.CLUSTER, member, StateRestorer.Cause.FORCED));
        settle(a, b);
        assertThat(b.peer(a).getOrigin()).isEqualTo(a.share().getOrigin()).isNotEqualTo(before.getOrigin());
    }
}
