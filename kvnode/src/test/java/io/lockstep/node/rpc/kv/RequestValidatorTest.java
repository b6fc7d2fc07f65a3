package io.lockstep.node.rpc.kv;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.Ack;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Each refusal with its exact text; what etcd 3.5.30 says was asked of a running one. */
class RequestValidatorTest {
    private static final String NO_KEY = "etcdserver: key is not provided";
    private static final String DUPLICATE = "etcdserver: duplicate key given in txn request";
    private static final String TOO_MANY = "etcdserver: too many operations in txn request";

    private final RequestValidator validator = new RequestValidator(TestLimits.DEFAULTS);

    @Test
    void range_emptyKey_refused() {
        refused(NO_KEY, () -> validator.range(RangeRequest.getDefaultInstance()));
    }

    @Test
    void put_wrongCombinations_refusedInEtcdsOrder() {
        PutRequest.Builder all = PutRequest.newBuilder()
                .setIgnoreValue(true)
                .setValue(bytes("v"))
                .setIgnoreLease(true)
                .setLease(1);

        refused(NO_KEY, () -> validator.put(all.build()));
        all.setKey(bytes("k"));
        refused("etcdserver: value is provided", () -> validator.put(all.build()));
        all.clearValue();
        refused("etcdserver: lease is provided", () -> validator.put(all.build()));
        all.clearLease();
        validator.put(all.build());
    }

    @Test
    void deleteRange_emptyKey_refused() {
        refused(NO_KEY, () -> validator.deleteRange(DeleteRangeRequest.getDefaultInstance()));
    }

    @Test
    void write_largerThanTheLimit_refused() {
        int limit = TestLimits.DEFAULTS.requests().maxBytes();
        int overhead = putRequest("k", "").getSerializedSize() + 5;
        PutRequest fits = putRequest("k", ByteString.copyFrom(new byte[limit - overhead]));
        validator.size(fits);

        PutRequest tooLarge = putRequest("k", ByteString.copyFrom(new byte[limit]));
        refused("etcdserver: request is too large", () -> validator.size(tooLarge));
    }

    @Test
    void ack_requestsFieldGoesBeforeMetadata() {
        ConsistencyHeaders all = new ConsistencyHeaders(OptionalLong.empty(), 0, Ack.ACK_ALL, true, "");
        assertThat(validator.ack(Ack.ACK_UNSET, true, ConsistencyHeaders.NONE)).isEqualTo(Ack.ACK_UNSET);
        assertThat(validator.ack(Ack.ACK_UNSET, true, all)).isEqualTo(Ack.ACK_ALL);
        assertThat(validator.ack(Ack.ACK_ACCEPTED, false, all)).isEqualTo(Ack.ACK_ACCEPTED);
    }

    @Test
    void ack_acceptedThatCannotBeKept_refused() {
        ConsistencyHeaders accepted = new ConsistencyHeaders(OptionalLong.empty(), 0, Ack.ACK_ACCEPTED, true, "");
        ConsistencyHeaders session = new ConsistencyHeaders(OptionalLong.empty(), 5, Ack.ACK_UNSET, true, "");
        refused(
                KvError.ACCEPTED_HAS_NO_ANSWER.text(),
                () -> validator.ack(Ack.ACK_ACCEPTED, true, ConsistencyHeaders.NONE));
        refused(KvError.ACCEPTED_IN_SESSION.text(), () -> validator.ack(Ack.ACK_ACCEPTED, false, session));
        refused(KvError.ACK_UNKNOWN.text(), () -> validator.ack(Ack.UNRECOGNIZED, false, ConsistencyHeaders.NONE));
        assertThat(validator.ack(Ack.ACK_UNSET, true, accepted))
                .as("set for all of a client's writes alike: more is promised where less can't be")
                .isEqualTo(Ack.ACK_QUORUM);
    }

    @Test
    void txn_tooDeepInEachOther_refused() {
        TxnRequest txn = TxnRequest.newBuilder().addSuccess(range("k")).build();
        for (int level = 0; level < 100; level++) {
            txn = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                    .build();
        }
        validator.txn(txn);
        TxnRequest deeper = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                .build();
        refused(TOO_MANY, () -> validator.txn(deeper));
    }

    @Test
    void txn_moreOpsThanAllowed_refusedPerList() {
        TxnRequest full = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(
                        128, Compare.newBuilder().setKey(bytes("k")).build()))
                .addAllSuccess(Collections.nCopies(128, range("k")))
                .addAllFailure(Collections.nCopies(128, range("k")))
                .build();
        validator.txn(full);

        refused(
                TOO_MANY,
                () -> validator.txn(full.toBuilder().addSuccess(range("k")).build()));
        refused(
                TOO_MANY,
                () -> validator.txn(full.toBuilder().addFailure(range("k")).build()));
        refused(
                TOO_MANY,
                () -> validator.txn(full.toBuilder()
                        .addCompare(Compare.getDefaultInstance())
                        .build()));
    }

    @Test
    void txn_nested_getsWhatItsParentLeaves() {
        TxnRequest child = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(100, range("k")))
                .build();
        List<RequestOp> others = Collections.nCopies(27, range("k"));
        validator.txn(TxnRequest.newBuilder()
                .addAllSuccess(others)
                .addSuccess(nested(child))
                .build());

        refused(
                TOO_MANY,
                () -> validator.txn(TxnRequest.newBuilder()
                        .addAllSuccess(others)
                        .addSuccess(nested(child))
                        .addSuccess(range("k"))
                        .build()));
    }

    @Test
    void txn_emptyStep_refusedAsKeyNotFound() {
        refused("etcdserver: key not found", () -> validator.txn(branch(RequestOp.getDefaultInstance())));
        refused(
                "etcdserver: key not found",
                () -> validator.txn(branch(nested(branch(RequestOp.getDefaultInstance())))));
    }

    @Test
    void txn_faultInTheBranchNotTaken_refusedToo() {
        refused(
                NO_KEY,
                () -> validator.txn(
                        TxnRequest.newBuilder().addFailure(putOp("", "v")).build()));
        refused(
                NO_KEY,
                () -> validator.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.getDefaultInstance())
                        .build()));
    }

    @Test
    void txn_emptyKeyNextToDuplicate_theShapeIsCheckedFirst() {
        refused(
                NO_KEY,
                () -> validator.txn(branch(
                        putOp("b", "1"),
                        putOp("b", "2"),
                        RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.getDefaultInstance())
                                .build())));
    }

    @Test
    void txn_boundOnWrite_refused() {
        TxnRequest.Builder bounded = branch(nested(branch(putOp("b", "1")))).toBuilder();
        refused(
                "lockstep: max_staleness_millis and min_revision are for reads: this transaction may write",
                () -> validator.txn(bounded.setMinRevision(3).build()));
        validator.txn(branch(range("b")).toBuilder().setMaxStalenessMillis(0).build());
    }

    @Test
    void txn_keyChangedTwice_refused() {
        duplicate(branch(putOp("b", "1"), putOp("b", "2")));
        duplicate(branch(del("a", "c"), putOp("b", "1")));
        duplicate(branch(putOp("b", "1"), del("a", "c")));
        duplicate(branch(del("b", ""), putOp("b", "1")));
        duplicate(branch(nested(branch(putOp("b", "1"))), putOp("b", "2")));
        duplicate(branch(nested(branch(putOp("b", "1"))), nested(branch(putOp("b", "1")))));
        duplicate(branch(nested(branch(putOp("b", "1"))), del("b", "")));
        duplicate(branch(putOp("b", "1"), nested(branch(del("b", "")))));
        duplicate(branch(nested(branch(del("b", ""))), nested(branch(putOp("b", "1")))));
        duplicate(branch(nested(TxnRequest.newBuilder().addFailure(del("b", "")).build()), putOp("b", "1")));
        duplicate(TxnRequest.newBuilder()
                .addFailure(putOp("b", "1"))
                .addFailure(putOp("b", "1"))
                .build());
        // Overlapping deletions are one to the keys in them.
        duplicate(branch(del("a", "c"), del("b", "f"), del("d", ""), putOp("e", "1")));
        duplicate(branch(del("e", "h"), del("a", "c"), del("b", "f"), putOp("g", "1")));
    }

    /** These etcd 3.5.30 lets pass: whether a key really changes twice is found when they are executed. */
    @Test
    void txn_keyThatMayChangeTwiceUnseenByEtcd_passes() {
        validator.txn(branch(del("a", "\0"), putOp("b", "1")));
        validator.txn(branch(putOp("b", "1"), del("a", "\0")));
        validator.txn(branch(nested(branch(putOp("b", "1"))), nested(branch(del("b", "")))));
    }

    @Test
    void txn_differentKeysOrBranches_allowed() {
        validator.txn(branch(del("a", "c"), del("b", "d"), del("b", "")));
        validator.txn(branch(del("a", "b"), putOp("b", "1")));
        validator.txn(branch(del("c", "a"), putOp("b", "1")));
        validator.txn(branch(range("b"), putOp("b", "1"), range("b")));
        validator.txn(TxnRequest.newBuilder()
                .addSuccess(putOp("b", "1"))
                .addFailure(del("b", ""))
                .build());
        validator.txn(branch(nested(TxnRequest.newBuilder()
                .addSuccess(putOp("b", "1"))
                .addFailure(putOp("b", "2"))
                .build())));
        validator.txn(branch(nested(TxnRequest.newBuilder()
                .addSuccess(putOp("b", "1"))
                .addFailure(del("b", ""))
                .build())));
        validator.txn(branch(del("b\0", "\0"), putOp("b", "1")));
    }

    private void duplicate(TxnRequest request) {
        refused(DUPLICATE, () -> validator.txn(request));
    }

    private static void refused(String text, Runnable check) {
        assertThatThrownBy(check::run)
                .isInstanceOfSatisfying(
                        KvException.Rejected.class,
                        refusal -> assertThat(refusal.error().text()).isEqualTo(text));
    }

    private static TxnRequest branch(RequestOp... ops) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(ops)).build();
    }

    private static RequestOp nested(TxnRequest txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    private static RequestOp range(String key) {
        return RequestOp.newBuilder().setRequestRange(getRequest(key)).build();
    }

    private static RequestOp putOp(String key, String value) {
        return RequestOp.newBuilder().setRequestPut(putRequest(key, value)).build();
    }

    private static RequestOp del(String key, String end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
                .build();
    }
}
