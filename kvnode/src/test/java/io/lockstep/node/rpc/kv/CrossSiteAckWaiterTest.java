package io.lockstep.node.rpc.kv;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.AckLevelWriter.AckedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Writes with {@code ack=sites}. The test publishes the records that the peers' pages would cause. */
class CrossSiteAckWaiterTest {
    private static final Share NOTES = share("notes/", 3, peer("c", 3));

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final CrossSiteAckWaiter acks = new CrossSiteAckWaiter(node.services());
    private final RpcCall call = RpcCall.begin(Long.MAX_VALUE, TimeUnit.SECONDS.toNanos(7));
    private final CompletableFuture<AckedWrite> applied = new CompletableFuture<>();
    private boolean proposed;

    private static Peer peer(String site, long confirmed) {
        return Peer.newBuilder()
                .setSite(site)
                .setClusterId(site.charAt(0))
                .setConfirmed(confirmed)
                .build();
    }

    private static Share share(String prefix, long sequence, Peer... peers) {
        return Share.newBuilder()
                .setPrefix(copyFromUtf8(prefix))
                .setOrigin(1)
                .setSequence(sequence)
                .addAllPeers(List.of(peers))
                .build();
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(copyFromUtf8(key));
    }

    private void publish(Share... shares) {
        node.shareWaiters.onView(List.of(shares));
    }

    private CompletableFuture<ResponseHeader> submit(Command.Builder command) {
        return acks.submit(command, call, () -> {
                    proposed = true;
                    return applied;
                })
                .thenApply(AckedWrite::header);
    }

    private void apply(Share... shares) {
        publish(shares);
        applied.complete(new AckedWrite(ResponseHeader.getDefaultInstance(), null));
    }

    /** Puts a cart, which gets the sequence number 8. The sites b and c have confirmed all before it. */
    private CompletableFuture<ResponseHeader> putCart() {
        publish(share("carts/", 7, peer("b", 7), peer("c", 7)));
        CompletableFuture<ResponseHeader> response = submit(Command.newBuilder().setPut(put("carts/ada")));
        apply(share("carts/", 8, peer("b", 7), peer("c", 7)));
        return response;
    }

    private static List<String> missing(CompletableFuture<ResponseHeader> response) {
        assertThat(response).isCompleted();
        return response.join().getAckMissingSitesList();
    }

    @Test
    void put_waitsForEveryPeerButNotForLaterWrites() {
        CompletableFuture<ResponseHeader> response = putCart();

        publish(share("carts/", 9, peer("b", 9), peer("c", 7)));
        assertThat(response).isNotDone();
        publish(share("carts/", 9, peer("b", 9), peer("c", 8)));

        assertThat(missing(response)).isEmpty();
    }

    @Test
    void put_deadlinePasses_namesThePeerThatHasNotConfirmed() {
        CompletableFuture<ResponseHeader> response = putCart();
        publish(share("carts/", 8, peer("b", 8), peer("c", 7)));

        node.shareWaiters.onTick(call.deadlineNanos());

        assertThat(missing(response)).containsExactly("c");
        assertThat(response.join().getAckMissingList()).containsExactly((long) 'c');
    }

    @Test
    void put_onePeerCutAndOneExpelled_namesBothWithoutWaiting() {
        CompletableFuture<ResponseHeader> response = putCart();

        publish(share("carts/", 8, peer("b", 7).toBuilder().setCut(true).build()));

        assertThat(missing(response)).containsExactly("b", "c");
    }

    @Test
    void put_prefixGetsAnotherOrigin_ignoresItsConfirmations() {
        CompletableFuture<ResponseHeader> response = putCart();

        publish(share("carts/", 9, peer("b", 9), peer("c", 9)).toBuilder()
                .setOrigin(2)
                .build());

        assertThat(missing(response)).containsExactly("b", "c");
    }

    @Test
    void put_sharingEndsBeforeItIsApplied_namesThePeersThatItHad() {
        publish(NOTES);
        CompletableFuture<ResponseHeader> response = submit(Command.newBuilder().setPut(put("notes/1")));

        apply();

        assertThat(missing(response)).containsExactly("c");
    }

    @Test
    void put_ofAnOrdinaryKeyOrWithoutPeers_isRejectedAfterCatchingUpAndNotProposed() {
        publish(share("alone/", 1), NOTES);

        for (String key : List.of("stock/1", "alone/1")) {
            assertThatThrownBy(
                            () -> submit(Command.newBuilder().setPut(put(key))).getNow(null))
                    .hasMessageContaining(KvError.ACK_WITHOUT_SITES.text());
        }
        assertThat(node.gates).hasValue(2);
        assertThat(proposed).isFalse();
    }

    @Test
    void txn_withANestedDeletion_waitsForThePrefixesThatItNamesOnly() {
        Share other = share("other/", 5, peer("d", 0));
        publish(share("carts/", 7, peer("b", 7)), NOTES, other);
        DeleteRangeRequest.Builder notes =
                DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("m")).setRangeEnd(copyFromUtf8("o"));
        TxnRequest.Builder nested =
                TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestDeleteRange(notes));
        CompletableFuture<ResponseHeader> response = submit(Command.newBuilder()
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put("carts/ada")))
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))));
        apply(share("carts/", 8, peer("b", 7)), share("notes/", 4, peer("c", 3)), other);

        node.shareWaiters.onTick(call.deadlineNanos());

        assertThat(missing(response)).containsExactly("b", "c");
    }
}
