package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.SharingState.PREFIX;
import static io.lockstep.node.state.apply.SharingState.RETENTION_MILLIS;
import static io.lockstep.node.state.apply.SharingState.age;
import static io.lockstep.node.state.apply.SharingState.merging;
import static io.lockstep.node.state.apply.SharingState.settle;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.ShareLimits;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes below a shared prefix, and the conflicts that they cause. */
class SharedWritesTest extends SharingSites {
    @BeforeEach
    void share() {
        connect(a, b);
    }

    private static Command.Builder resolution(Conflict conflict, String value) {
        ResolveRequest.Builder request =
                ResolveRequest.newBuilder().setKey(conflict.getKey()).setValue(bytes(value));
        conflict.getVersionsList()
                .forEach(version -> request.addReplacesBuilder()
                        .setOrigin(version.getOrigin())
                        .setNumber(version.getNumber()));
        return Command.newBuilder().setResolve(request);
    }

    @Test
    void writes_oneAfterTheOther_areNoConflictEvenWithAClockBehind() {
        b.nowMillis -= 30_000;
        a.put("c/k", "1");
        settle(a, b);
        b.put("c/k", "2");
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/k=2");
        assertThat(a.conflicts()).isEmpty();
    }

    @Test
    void concurrentWrites_differ_showTheNewestAndListBoth() {
        writeAtBoth("c/k", "milk", "tea");
        writeAtBoth("c/same", "x", "x");
        long revisionOfB = b.revision();
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/k=tea", "c/same=x");
        assertThat(a.conflicts()).containsExactly("c/k: b=tea a=milk");
        assertThat(a.share().getConflicts()).isEqualTo(1);
        assertThat(b.revision()).as("no visible key has changed at b").isEqualTo(revisionOfB);
    }

    @Test
    void write_onAConflict_isVisibleAndLeavesTheHiddenVersion() {
        b.nowMillis += 30_000;
        writeAtBoth("c/k", "milk", "tea");
        settle(a, b);
        a.delete("c/k");
        settle(a, b);

        assertThat(b.keys()).isEmpty();
        assertThat(b.conflicts()).containsExactly("c/k: a=- a=milk");
    }

    @Test
    void write_onEqualVersions_replacesThemAll() {
        writeAtBoth("c/k", "x", "x");
        settle(a, b);
        a.put("c/k", "y");
        settle(a, b);

        assertThat(b.conflicts()).isEmpty();
    }

    @Test
    void resolve_versionsHaveChanged_changesNothing() {
        writeAtBoth("c/k", "milk", "tea");
        settle(a, b);
        Conflict seen = a.openConflicts().get(0);
        a.put("c/k", "juice");

        assertThat(a.run(resolution(seen, "both")).response()).isEqualTo(ResolveResponse.getDefaultInstance());
        assertThat(a.conflicts()).containsExactly("c/k: a=juice a=milk");
    }

    @Test
    void resolve_atBothSitesToTheSameValue_leavesNoConflict() {
        writeAtBoth("c/k", "milk", "tea");
        settle(a, b);
        Conflict seen = a.openConflicts().get(0);
        a.accept(resolution(seen, "both"));
        b.accept(resolution(seen, "both"));
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/k=both");
        assertThat(a.share().getConflicts() + b.share().getConflicts()).isZero();
    }

    @Test
    void transactionsAndRanges_overlapThePrefix_shareOnlyItsKeys() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Stream.of("b", "c/1", "c/2", "c/3", "d")
                .forEach(key -> txn.addSuccessBuilder()
                        .setRequestPut(StateHarness.put(key, "v").getPut()));
        a.accept(StateHarness.txn(txn));
        a.accept(deleteRange("a", "c/2"));
        a.accept(Command.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(bytes("c/3")).setIgnoreValue(true)));

        assertThat(b.fetch(a).getRowsList())
                .extracting(row -> row.getKey().toStringUtf8())
                .containsExactly("c/2", "c/1", "c/3");
        settle(a, b);
        assertThat(b.keys()).containsExactly("c/2=v", "c/3=v");
        assertThat(b.share().getDeletions()).isEqualTo(1);
    }

    @Test
    void rejectedTransaction_inABatch_leavesNoRowAndUsesNoNumber() {
        a.accept(Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestPut(StateHarness.put("c/first", "v").getPut());
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("c/lock")).setLease(7);

        assertThat(a.runTogether(StateHarness.put("c/1", "v"), StateHarness.txn(txn), StateHarness.put("c/2", "v")))
                .containsExactly(null, KvError.SHARED_WRITE_REFUSED, null);
        a.restart();
        settle(a, b);
        assertThat(a.share().getSequence()).isEqualTo(2);
        assertThat(b.keys()).containsExactly("c/1=v", "c/2=v");
    }

    @Test
    void largeDeletion_hasSharedKeysInItsRange_isRejected() {
        DeletionBounds bounds =
                DeletionBounds.newBuilder().setMaxKeys(10).setMaxBytes(1_000).build();
        a.put("b", "v");
        a.put("c/5", "v");
        a.put("d", "v");

        assertThat(a.refusal(deleteRange("a", "\0").setDeletionBounds(bounds))).endsWith("delete smaller ranges");
        a.accept(deleteRange("a", "c/5").setDeletionBounds(bounds));
        a.accept(deleteRange("c/6", "\0").setDeletionBounds(bounds));
        assertThat(a.keys()).containsExactly("c/5=v");
    }

    @Test
    void hash_withRows_equalsThatOfASiteWithout() {
        SharingState plain = site("plain");
        for (SharingState site : List.of(a, plain)) {
            site.put("c/1", "v");
            site.put("c/2", "v");
            site.delete("c/1");
        }

        assertThat(a.<ReadView.HashResult>view(view -> view.hashKv(0))).isEqualTo(plain.view(view -> view.hashKv(0)));
    }

    @Test
    void noSpace_blocksPagesWithValuesButNotDeletions() {
        a.put("c/k", "v");
        settle(a, b);
        b.accept(Command.newBuilder()
                .setAlarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)));
        a.delete("c/k");
        b.pull(a);
        a.put("c/k", "again");

        assertThat(b.keys()).isEmpty();
        assertThat(b.refusal(merging(b.fetch(a)))).isEqualTo(KvError.NO_SPACE.text());
    }

    @Test
    void deletion_isForgottenOnlyWhenConfirmedAndOld() {
        a.put("c/k", "v");
        settle(a, b);
        a.delete("c/k");
        a.nowMillis += RETENTION_MILLIS + 10;
        assertThat(a.tend()).as("before the confirmation").isFalse();

        settle(a, b);
        assertThat(a.share().getDeletions()).isZero();
        assertThat(b.share().getDeletions()).as("b has only just learned of it").isEqualTo(1);
    }

    @Test
    void write_afterOneSiteForgotTheDeletion_isNoConflict() {
        b.put("c/k", "v");
        b.delete("c/k");
        settle(a, b);
        a.nowMillis = b.nowMillis + RETENTION_MILLIS + 100;
        assertThat(a.tend()).isTrue();
        a.put("c/k", "new");
        settle(a, b);

        assertThat(b.keys()).containsExactly("c/k=new");
        assertThat(b.conflicts()).isEmpty();
    }

    @Test
    void conflict_afterTheRetention_isDroppedOnlyUnderNewest() {
        writeAtBoth("c/k", "milk", "tea");
        age(a, b);
        assertThat(a.conflicts()).hasSize(1);

        a = site("x");
        b = site("y");
        a.rule = b.rule = ConflictRule.NEWEST;
        connect(a, b);
        writeAtBoth("c/k", "milk", "tea");
        a.nowMillis = b.nowMillis += 2 * RETENTION_MILLIS;
        settle(a, b);
        assertThat(a.conflicts()).as("the retention counts from the listing").hasSize(1);
        age(a, b);
        assertThat(a.conflicts()).isEmpty();
        assertThat(a.keys()).containsExactly("c/k=tea");
    }

    @Test
    void hiddenVersions_tooMany_areDroppedAlikeAndCounted() {
        for (int i = 0; i < 20; i++) {
            writeAtBoth("c/k", "a" + i, "b" + i);
            settle(a, b);
        }

        assertThat(a.openConflicts().get(0).getVersionsList()).hasSize(17);
        assertThat(a.share().getDroppedVersions()).isEqualTo(4);
    }

    @Test
    @Tag("full")
    void row_ofTheLargestValues_stillFitsAPage() {
        int largest = (4 << 20) - "c/k".length();
        assertThat(a.refusal(StateHarness.put("c/k", "v".repeat(largest + 1)))).endsWith("split the value");
        for (int i = 0; i < 3; i++) {
            writeAtBoth("c/k", Integer.toString(i).repeat(largest), "b".repeat(largest));
            a.pull(b);
        }
        Page page = b.fetch(a);

        assertThat(page.getRows(0).getVersionsCount()).isEqualTo(3);
        assertThat(page.getSerializedSize()).isLessThan(ShareLimits.MAX_ROW_BYTES);
        b.accept(merging(page));
    }

    @Test
    void conflicts_inARangeWithALimit_sayWhetherThereAreMore() {
        Stream.of("c/1", "c/2", "c/3").forEach(key -> writeAtBoth(key, "x", "y"));
        settle(a, b);
        ConflictsRequest.Builder request =
                ConflictsRequest.newBuilder().setKey(bytes("c/2")).setLimit(1).setWithoutValues(true);

        ConflictsResponse single = a.read(reader -> reader.conflicts(request.build()));
        ConflictsResponse rest = a.read(
                reader -> reader.conflicts(request.setRangeEnd(bytes("\0")).build()));

        assertThat(single.getMore()).isFalse();
        assertThat(rest.getMore()).isTrue();
        assertThat(rest.getConflictsList())
                .isEqualTo(single.getConflictsList())
                .extracting(Conflict::getKey)
                .containsExactly(bytes("c/2"));
        assertThat(rest.getConflicts(0).getVersionsList())
                .allMatch(version -> version.getValue().isEmpty());
    }

    @Test
    void nextConflicts_returnsEachChangeOnce_evenAcrossFullResponses() {
        putMany(a, "c/", 1_001);
        putMany(b, "c/", 1_001);
        settle(a, b);
        NextConflictsRequest.Builder request =
                NextConflictsRequest.newBuilder().setKey(PREFIX).setRangeEnd(bytes("c0"));
        IntSupplier next = () -> {
            NextConflictsResponse response = a.read(reader -> reader.nextConflicts(request.build()));
            request.setCursor(response.getCursor());
            return response.getConflictsCount();
        };

        assertThat(List.of(next.getAsInt(), next.getAsInt(), next.getAsInt())).containsExactly(1_000, 1, 0);
        a.put("c/10007", "changed");
        assertThat(next.getAsInt()).isEqualTo(1);
    }
}
