package io.lockstep.jepsen.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class StoreHistoryTest {
    private final Transcript run = new Transcript();

    @Test
    void deletion_ofAnotherCopysLeasedKey_namesBothAndTheExpiryBefore() {
        run.putWithLease(2, "lock", 7).vanish("lock").putWithLease(1, "lock", 8).delete(2, "lock");

        assertThat(run.last().text()).isEqualTo("copy 2 deleted `lock`, which copy 1 held");
        assertThat(run.last().related())
                .map(Entry::text)
                .containsExactly(
                        "copy 1 put `lock` with a lease",
                        run.entries().get(1).text(),
                        "copy 2 put `lock` with a lease");
    }

    @Test
    void deletion_ofAnOwnLockOrOfAQueuesItem_isRoutine() {
        run.putWithLease(1, "lock", 7).delete(1, "lock").put(1, "item", "x").delete(2, "item");

        assertThat(run.entries()).hasSize(4).noneMatch(Entry::isUnusual);
    }

    @Test
    void expiry_afterWhichTheCopyNeverRegisters_saysSoUntilItDoes() {
        run.putWithLease(1, "services/1", 7).renew(7).vanish("services/1").putWithLease(1, "window", 9);
        assertThat(run.entries().get(1).text())
                .isEqualTo(
                        "the lease of copy 1 expired, which deleted `services/1`; copy 1 ran for another 98 s, but never put such a key with a lease again");

        run.putWithLease(1, "services/1", 8);
        assertThat(run.entries().get(1).text()).isEqualTo("the lease of copy 1 expired, which deleted `services/1`");
    }

    @Test
    void deletion_afterARevocationOrAnUnansweredCall_isNotCalledAnExpiry() {
        assertThat(run.putWithLease(1, "a", 7).revoke(1, 7).vanish("a").last().text())
                .isEqualTo("copy 1 revoked its lease, which deleted `a`");
        assertThat(run.putWithLease(1, "b", 8)
                        .sendDeletion(2, "b")
                        .vanish("b")
                        .last()
                        .text())
                .isEqualTo("`b` of copy 1 was deleted, either by a call or by an expiry");
    }

    @Test
    void put_overAChangeThatTheCopyHasNotRead_isUnusualUnlessItReadsAgain() {
        run.put(2, "counter", "6").read(1, "counter").put(2, "counter", "9").put(1, "counter", "7");
        assertThat(run.last().text())
                .isEqualTo(
                        "copy 1 put `counter` = `7`, which overwrote `9`, put by copy 2 after copy 1 had last read the key");

        run.read(1, "counter").put(2, "counter", "8").read(1, "counter").put(1, "counter", "9");
        assertThat(run.last().isUnusual()).isFalse();
    }

    @Test
    void put_overAChangeThatAWatchHasDelivered_isRoutine() {
        run.read(1, "counter").put(2, "counter", "1").deliver(1, "counter", 2).put(1, "counter", "2");

        assertThat(run.last().isUnusual()).isFalse();
    }

    @Test
    void put_thatRepeatsAnother_isUnusualOnlyAfterALostResponse() {
        run.putAndLoseResponse(1, "paid", "10").put(1, "paid", "10").put(1, "paid", "10");

        assertThat(run.entries())
                .map(Entry::text)
                .containsExactly(
                        "copy 1 put `paid` = `10`; it took effect, but the copy got no response",
                        "copy 1 put `paid` = `10` again, although its unanswered put had taken effect",
                        "copy 1 put `paid` = `10`");
    }

    @Test
    void changes_thatTheWatchSeesLate_getTheTimeOfAResponseAndKeepTheirOrder() {
        Bytes key = Transcript.bytes("k");
        List<Observation> observations = List.of(
                new WriteAnswered(1, new Call(1, 0), List.of(3L), true),
                new Change(5, 2, key, key, 0, false),
                new Change(5, 3, key, key, 0, true),
                new Change(5, 4, key, key, 0, false));

        assertThat(StoreHistory.of(observations, Map.of()).entries())
                .map(Entry::seconds)
                .containsExactly(1.0, 1.0, 5.0);
    }

    @Test
    void read_ofALaggingMember_namesTheChangeThatItMissed() {
        run.put(1, "seats", "2").put(1, "seats", "1").readStale(1, "seats", 2);

        assertThat(run.last().text())
                .isEqualTo("copy 1 read `seats` = `2`; this serializable read missed a change made 1.0 s earlier");
    }

    @Test
    void watch_thatResumesAtTheCompaction_countsTheChangesThatItMissed() {
        behindACompaction().watch(1, "route/", 6);

        assertThat(run.last().text())
                .isEqualTo(
                        "copy 1 resumed its watch on the prefix `route/` at revision 6, without reading the keys again; it had seen revision 2, so it missed 2 changes of `route/b`, `route/c`");
        assertThat(run.last().related())
                .singleElement()
                .matches(row -> row.text().endsWith("revision 6 is compacted"));
    }

    @Test
    void watch_afterAReload_hasNoGap() {
        assertThat(behindACompaction()
                        .read(1, "route/")
                        .watch(1, "route/", 6)
                        .last()
                        .isUnusual())
                .isFalse();
    }

    @Test
    void watch_beforeAReload_hasNoGap() {
        behindACompaction().watch(1, "route/", 6).read(1, "route/");

        assertThat(run.entries()).noneMatch(row -> row.text().contains("missed"));
    }

    @Test
    void watch_afterAResponseThatWasNotDecoded_claimsNoGap() {
        assertThat(behindACompaction()
                        .deliver(1, "route/", 0)
                        .watch(1, "route/", 6)
                        .last()
                        .isUnusual())
                .isFalse();
    }

    @Test
    void bytes_thatAreBinaryHugeOrControlCodes_areShownAsOneShortLine() {
        assertThat(Bytes.of(ByteString.fromHex("00ff41")).quoted()).isEqualTo("`\\x00\\xffA`");
        assertThat(Transcript.bytes("é\033[2J\n").quoted()).isEqualTo("`é\\x1b[2J\\x0a`");
        assertThat(Transcript.bytes("€".repeat(500_000)).quoted())
                .isEqualTo("`" + "€".repeat(48) + "…` (1,500,000 bytes)");
        assertThat(Transcript.bytes("x".repeat(999) + "a")).isNotEqualTo(Transcript.bytes("x".repeat(999) + "b"));
    }

    @Test
    void add_afterAnOutdatedRead_isRoutine() {
        run.read(1, "n").put(2, "n", "1");
        run.call(1, batch("add {key: 'n'}"), results("revision: 3 add {added: true}"), "n", "2");

        assertThat(run.last().text()).isEqualTo("copy 1 put `n` = `2`");
    }

    @Test
    void put_inATransaction_isALostUpdateOnlyIfAnotherKeyIsCompared() {
        String put = " success {request_put {key: 'n'}}}";
        String done = " txn {succeeded: true responses {response_put {}}}";
        run.read(1, "n").put(2, "n", "1");
        run.call(1, batch("txn {compare {key: 'n'}" + put), results("revision: 3" + done), "n", "2");
        assertThat(run.last().text()).isEqualTo("copy 1 put `n` = `2` (condition: version(`n`) = 0)");

        run.read(1, "n").put(2, "n", "3");
        run.call(1, batch("txn {compare {key: 'lock'}" + put), results("revision: 5" + done), "n", "4");
        assertThat(run.last().text()).contains("overwrote `3`");
    }

    @Test
    void read_inATransaction_seesOnlyTheWritesBeforeIt() {
        Message pop = Transcript.message(
                TxnRequest.newBuilder(),
                "success {request_range {key: 'job'}} success {request_delete_range {key: 'job'}}");
        Message popped = Transcript.message(
                TxnResponse.newBuilder(),
                "header {revision: 3} succeeded: true responses {response_range {}} responses {response_delete_range {deleted: 1}}");
        run.put(1, "job", "work").call(1, pop, popped, "job", "");
        assertThat(run.last().text()).isEqualTo("copy 1 read `job` = `work`, before the same transaction changed it");

        run.call(
                1,
                batch("txn {success {request_put {key: 'job'}} success {request_range {key: 'job'}}}"),
                results("revision: 4 txn {succeeded: true responses {response_put {}} responses {response_range {}}}"),
                "job",
                "new");
        assertThat(run.last().text()).isEqualTo("copy 1 read `job` = `new`");
    }

    @Test
    void lease_ofAKeyThatAnotherCopyUpdates_staysWithItsHolder() {
        run.putWithLease(1, "k", 7).putWithLease(2, "k", 7);
        assertThat(run.last().text()).isEqualTo("copy 2 put `k` with the lease of copy 1");

        assertThat(run.vanish("k").last().text()).startsWith("the lease of copy 1 expired");
    }

    @Test
    void expiry_afterARefusedRevocationOfLeaseZero_isAnExpiry() {
        run.putWithLease(1, "k", 7)
                .send(2, LeaseRevokeRequest.getDefaultInstance())
                .vanish("k");

        assertThat(run.last().text()).startsWith("the lease of copy 1 expired");
    }

    @Test
    void expiry_ofALeaseWhoseIdWasUsedBefore_isAnExpiryOfItsNewHolder() {
        run.grant(7).putWithLease(1, "k", 7).revoke(1, 7).vanish("k");
        run.grant(7).putWithLease(2, "k", 7).vanish("k");

        assertThat(run.entries().get(1).text()).startsWith("copy 1 revoked its lease");
        assertThat(run.last().text()).startsWith("the lease of copy 2 expired");
    }

    @Test
    void put_withoutALeaseOverALeasedKey_isUnusual() {
        run.putWithLease(1, "k", 7).put(1, "k", "x");

        assertThat(run.last().text()).endsWith("this put had no lease, so the key no longer expires");
        assertThat(run.last().isUnusual()).isTrue();
    }

    @Test
    void firstWatch_thatStartsLaterThanTheRead_missesOnlyTheChangesOfOthers() {
        run.put(1, "lock", "1").read(2, "lock").delete(1, "lock").watch(2, "lock", 4);
        assertThat(run.last().text())
                .isEqualTo(
                        "copy 2 began to watch `lock` at revision 4; it had read at revision 2, so it missed 1 change of `lock`");
        assertThat(run.last().related()).map(Entry::text).containsExactly("copy 2 read `lock` = `1`");

        assertThat(run.read(1, "own")
                        .put(1, "own", "x")
                        .watch(1, "own", 5)
                        .last()
                        .isUnusual())
                .isFalse();
        assertThat(run.read(1, "k").put(2, "k", "x").watch(1, "k", 5).last().isUnusual())
                .isFalse();
    }

    @Test
    void expiry_ofAKeyThatIsMostlyLeftToExpire_isRoutine() {
        run.putWithLease(1, "window", 5)
                .delete(1, "window")
                .putWithLease(1, "window", 6)
                .vanish("window");
        run.putWithLease(1, "window", 7).vanish("window").put(1, "balance", "5");

        assertThat(run.entries()).hasSize(7).noneMatch(Entry::isUnusual);
    }

    @Test
    void put_afterTheCopyLostItsLock_saysSoUntilItHasTheLockAgain() {
        run.putWithLease(1, "lock/7", 7).renew(7).vanish("lock/7").put(1, "order", "x");
        assertThat(run.last().text()).isEqualTo("copy 1 put `order` = `x`; its lease on `lock/7` had expired");

        run.putWithLease(1, "lock/8", 8).put(1, "order", "y");
        assertThat(run.last().text()).isEqualTo("copy 1 put `order` = `y`");
    }

    @Test
    void put_afterAnOldLeaseExpiredNextToANewOne_isRoutine() {
        run.putWithLease(1, "lock/7", 7).renew(7).putWithLease(1, "lock/8", 8).vanish("lock/7");

        assertThat(run.put(1, "order", "x").last().text()).isEqualTo("copy 1 put `order` = `x`");
    }

    @Test
    void transaction_thatIsRefused_showsItsWritesItsConditionAndTheComparedKey() {
        String txn =
                "compare {key: 'owner' target: VALUE value: 'me'} success {request_put {key: 'invoice' value: '5'}}"
                        + " success {request_delete_range {key: 'draft'}}";
        String row = "copy 1 sent a transaction to put `invoice` = `5` and delete `draft`, which was refused"
                + " (condition: value(`owner`) = `me`); `owner` = `other` was put at revision 2";
        run.put(2, "owner", "other");
        run.call(1, txn(txn), txnResponse("header {revision: 2}"));
        run.call(1, batch("txn {" + txn + "}"), results("revision: 2 txn {}"));
        run.call(
                1,
                txn("success {request_txn {" + txn + "}}"),
                txnResponse("header {revision: 2} succeeded: true responses {response_txn {}}"));

        assertThat(run.entries()).map(Entry::text).containsExactly("copy 2 put `owner` = `other`", row, row, row);
        assertThat(run.last().keys()).map(Bytes::text).containsExactly("invoice", "draft", "owner");
    }

    @Test
    void transaction_whoseResponseWasNotDecoded_isNotCalledRefused() {
        run.call(1, txn("compare {key: 'k'} success {request_put {key: 'k'}}"), TxnResponse.getDefaultInstance());

        assertThat(run.entries()).isEmpty();
    }

    @Test
    void transaction_thatIsLargeAndRefused_hasABoundedRow() {
        String step = "compare {key: 'k' target: MOD result: LESS mod_revision: 9} success {request_put {key: 'k'}} ";
        run.call(1, txn(step.repeat(100)), txnResponse("header {revision: 1}"));

        assertThat(run.last().text()).hasSizeLessThan(200).endsWith("mod(`k`) < 9 and more)");
    }

    @Test
    void write_thatFailsWithoutAChange_hasARowUnlessItTookEffect() {
        run.send(1, Transcript.message(PutRequest.newBuilder(), "key: 'invoice'"));
        run.sendDeletion(2, "draft").vanish("draft");

        assertThat(run.entries())
                .map(Entry::text)
                .containsExactly(
                        "copy 1 tried to change `invoice`; the call got an error or no response, and no such change was recorded",
                        "copy 2 deleted `draft`; it took effect, but the copy got no response");
    }

    @Test
    void read_ofAPrefixAtALaggingMember_namesTheChangeThatItMissed() {
        run.put(1, "guest/1", "1").put(1, "guest/2", "2").readStale(1, "guest/", 2);

        assertThat(run.last().text()).endsWith("`guest/`; this serializable read missed a change made 1.0 s earlier");
    }

    @Test
    void read_ofAChangeThatTheWatchSeesLate_hasItsValue() {
        Bytes key = Transcript.bytes("k");
        List<Observation> observations =
                List.of(new Read(1, 1, Transcript.keys("k"), 2, false, false), new Change(5, 2, key, key, 0, false));

        assertThat(StoreHistory.of(observations, Map.of()).entries().getLast().text())
                .isEqualTo("copy 1 read `k` = `k`");
    }

    private static Message txn(String text) {
        return Transcript.message(TxnRequest.newBuilder(), text);
    }

    private static Message txnResponse(String text) {
        return Transcript.message(TxnResponse.newBuilder(), text);
    }

    private static Message batch(String write) {
        return Transcript.message(BatchRequest.newBuilder(), "writes {" + write + "}");
    }

    private static Message results(String result) {
        return Transcript.message(BatchResponse.newBuilder(), "results {" + result + "}");
    }

    private Transcript behindACompaction() {
        return run.watch(1, "route/", 2)
                .put(2, "route/a", "up")
                .deliver(1, "route/", 2)
                .put(2, "route/b", "up")
                .put(2, "other", "up")
                .put(2, "route/c", "up")
                .cancelAsCompacted(1, "route/", 6);
    }
}
