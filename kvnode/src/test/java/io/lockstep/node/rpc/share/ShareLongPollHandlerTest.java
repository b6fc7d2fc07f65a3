package io.lockstep.node.rpc.share;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.state.apply.ChangingState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.PullResponse;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.SharesGrpc;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls that wait for news, over a real state. No clock ticks, so only a published view can end a wait. */
class ShareLongPollHandlerTest {
    private static final ByteString PREFIX = copyFromUtf8("carts/");
    private static final long PEER_ORIGIN = 77;

    @TempDir
    Path directory;

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final RpcCall waiting = newCall();
    private ChangingState state;
    private RpcMethodTable table;
    private long peerSequence;

    @BeforeEach
    void share() {
        state = new ChangingState(directory);
        node.views = state::view;
        table = ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());
        change(ChangeShareRequest.newBuilder()
                .setJoin(Join.newBuilder()
                        .setSite("a")
                        .addPeers(Peer.newBuilder().setSite("b").addEndpoints("b:2379"))));
    }

    @AfterEach
    void close() {
        state.close();
    }

    private static RpcCall newCall() {
        return RpcCall.begin(Long.MAX_VALUE, TimeUnit.HOURS.toNanos(1));
    }

    private void publish() {
        try (ReadView view = state.view()) {
            node.shareWaiters.onView(view.shares());
        }
    }

    private void put(String key) {
        state.put(key, "milk");
        publish();
    }

    private void change(ChangeShareRequest.Builder change) {
        state.run(Command.newBuilder().setProposerWallMillis(1_000).setChangeShare(change.setPrefix(PREFIX)));
        publish();
    }

    /** Puts the key, and merges a write of the peer that does not know of it. */
    private void conflict(String key) {
        put(key);
        Page.Builder page = Page.newBuilder()
                .setPrefix(PREFIX)
                .setSite("b")
                .setOrigin(PEER_ORIGIN)
                .setAfter(peerSequence++)
                .setUpTo(peerSequence)
                .addSequences(peerSequence);
        Row.Builder row = page.addRowsBuilder().setKey(copyFromUtf8(key));
        row.addSeenBuilder().setOrigin(PEER_ORIGIN).setNumber(peerSequence);
        row.addVersionsBuilder()
                .setOrigin(PEER_ORIGIN)
                .setNumber(peerSequence)
                .setClockMicros(1)
                .setSite("b")
                .setValue(copyFromUtf8("tea"));
        state.run(Command.newBuilder()
                .setByCluster(true)
                .setProposerWallMillis(1_000)
                .setMergePage(page));
        publish();
    }

    @SuppressWarnings("unchecked")
    private <Q extends Message, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, RpcCall call) {
        return ((UnaryRpc<Q, R>) TestCalls.unary(table, method.getFullMethodName())).handle(request, call);
    }

    /** Takes all that there is, and starts the pull that follows. */
    private CompletableFuture<PullResponse> waitingPull() {
        PullRequest.Builder pull = PullRequest.newBuilder()
                .setPrefix(PREFIX)
                .setSite("b")
                .setOrigin(PEER_ORIGIN)
                .setKnown(Peer.newBuilder().setSite("a"))
                .setRetentionMillis(TimeUnit.DAYS.toMillis(7));
        Page first =
                call(SharesGrpc.getPullMethod(), pull.build(), newCall()).join().getPage();
        pull.setWaitMillis(3_000).getKnownBuilder().setOrigin(first.getOrigin()).setPosition(first.getUpTo());
        return call(SharesGrpc.getPullMethod(), pull.build(), waiting);
    }

    @Test
    void pull_waiting_isWokenByAWriteBelowItsPrefixOnly() {
        CompletableFuture<PullResponse> response = waitingPull();
        put("stock/1");
        assertThat(response).isNotDone();

        put("carts/ada");

        assertThat(response).isCompleted();
        assertThat(response.join().getPage().getRowsList())
                .extracting(Row::getKey)
                .containsExactly(copyFromUtf8("carts/ada"));
        assertThat(node.gates).as("one barrier for each of the two pulls").hasValue(2);
    }

    @Test
    void pull_waitingWhileTheLinkIsCut_isRefused() {
        CompletableFuture<PullResponse> response = waitingPull();

        change(ChangeShareRequest.newBuilder().setLinks(SetLinks.newBuilder().setCut(true)));

        assertThatThrownBy(() -> response.getNow(null)).hasMessageContaining(KvError.SHARE_REFUSED.text());
    }

    @Test
    void pull_cancelled_stopsWaiting() {
        CompletableFuture<PullResponse> response = waitingPull();
        assertThat(node.shareWaiters.waiting(SharedPrefixWaiters.Kind.PULL)).isEqualTo(1);

        waiting.cancel();

        assertThat(response).isCompletedExceptionally();
        assertThat(node.shareWaiters.waiting(SharedPrefixWaiters.Kind.PULL)).isZero();
    }

    @Test
    void nextConflicts_wokenInVain_pausesAndThenFindsItsConflict() {
        NextConflictsRequest.Builder next = NextConflictsRequest.newBuilder().setKey(copyFromUtf8("carts/ada"));
        conflict("carts/bob");
        next.setCursor(call(SharesGrpc.getNextConflictsMethod(), next.build(), newCall())
                .join()
                .getCursor());
        CompletableFuture<NextConflictsResponse> response = call(
                SharesGrpc.getNextConflictsMethod(), next.setWaitMillis(3_000).build(), waiting);

        conflict("carts/ada");
        assertThat(response).as("the put has woken it before the merge").isNotDone();
        node.shareWaiters.onTick(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50));

        assertThat(response).isCompleted();
        assertThat(response.join().getConflicts(0).getKey()).isEqualTo(next.getKey());
    }
}
