package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.proto.peer.Lane;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 1 reaches member 2 through a relay that can slow or stop a connection. */
@Tag("full")
class SlowLinkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The timeout of requests and of a silent connection. */
    private static final long SILENCE_MILLIS = 2_000;
    /** Steps of 100 ms that outlast that timeout. */
    private static final int STEPS = 32;

    private static final Message RESPONSE = RpcRequests.AppendEntriesResponse.newBuilder()
            .setTerm(1)
            .setSuccess(true)
            .build();

    private static final Message PRE_VOTE = RpcRequests.RequestVoteRequest.newBuilder()
            .setGroupId("g")
            .setServerId("a")
            .setPeerId("b")
            .setTerm(2)
            .setLastLogTerm(1)
            .setLastLogIndex(1)
            .setPreVote(true)
            .build();

    private final Queue<Runnable> heldResponses = new ConcurrentLinkedQueue<>();
    private volatile boolean holdsResponses;
    private volatile boolean leads = true;
    private volatile Message response = RESPONSE;
    private final EventLoops clientLoops = EventLoops.forClients();
    private List<PeerMember> members;
    private MeteredLink relay;
    private PeerTransport near;
    private PeerTransport far;
    private PeerLink link;
    private final RaftRpcClient client = new RaftRpcClient();

    @BeforeEach
    void connect() throws Exception {
        relay = new MeteredLink();
        int port = TestPortAllocator.take();
        members = List.of(
                new PeerMember(1, new PeerAddress("127.0.0.1", port, 0)),
                new PeerMember(2, new PeerAddress("127.0.0.1", relay.port(), 0)));
        far = start(members.get(1), relay.farPort(), members);
        near = start(members.get(0), port, members);
        far.calls().handle("k", (from, payload) -> CompletableFuture.completedFuture(ByteString.EMPTY));
        far.serve(new Responder(1));
        client.bind(near);
        near.setOtherVoters(List.of(2L));
        far.setOtherVoters(List.of(1L));
        link = near.linkTo(members.get(1).address().hostPort());
        await().atMost(TIMEOUT).until(() -> link.isComplete() && far.isUsable(1));
    }

    @AfterEach
    void close() throws Exception {
        near.close();
        far.close();
        relay.close();
        clientLoops.close();
    }

    @Test
    void entries_thatTrickleForLongerThanTheirTimeout_arrive_andNoHeartbeatWaitsForThem() throws Exception {
        stopEntries();
        CompletableFuture<Object> large = send(entries(2 << 20));
        CompletableFuture<Object> behindIt = send(entries(1));
        long sentNanos = link.progress().lastActivityNanos();
        for (int step = 0; step < STEPS; step++) {
            assertThat(send(heartbeat().build()).join()).isEqualTo(RESPONSE);
            relay.pass(32 << 10);
            Thread.sleep(100);
        }
        assertThat(large).isNotDone();
        assertThat(link.progress().lastActivityNanos() - sentNanos)
                .as("activity for the watchdog")
                .isPositive();
        relay.pass(2 << 20);
        assertThat(List.of(large.join(), behindIt.join())).containsOnly(RESPONSE);
    }

    @Test
    void entries_thatArriveWithoutHeartbeats_extendTheTimeoutsAtBothEnds_untilTheyStop() throws Exception {
        send(heartbeat().build()).join();

        await().atMost(TIMEOUT).until(() -> {
            send(entries(4_000)).join();
            return isCongested(near, 2) && isCongested(far, 1);
        });

        assertThat(new RaftNodeOptions(near).getLeaderLeaseTimeoutMs()).isEqualTo(15_900);
        assertThat(new RaftNodeOptions(far).getElectionTimeoutMs()).isEqualTo(16_000);
        await().atMost(TIMEOUT).until(() -> !isCongested(near, 2) && !isCongested(far, 1));
    }

    @Test
    void entries_onACongestedLink_continueWhileTheConnectionOfHeartbeatsIsReplaced() throws Exception {
        send(heartbeat().build()).join();
        forward(10_000).join();
        relay.stopBusiest();
        OutboundStream control = link.stream(Lane.CONTROL);
        send(heartbeat().build());

        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
            assertThat(client.checkConnection(PeerIds.of(link.peer().address()).getEndpoint()))
                    .isTrue();
            assertThat(send(entries(4_000)).join()).isEqualTo(RESPONSE);
            return control.isEnded() && link.isComplete();
        });
    }

    @Test
    void forwardedWrite_thatDelaysHeartbeats_extendsTheTimeoutsAtBothEnds_unlessTheLeaderIsStalled() throws Exception {
        var unanswered = congestByAForwardedWrite();

        assertThat(near.transferNanos()).isPositive();
        far.stallFilter().set(true, true);

        trickleUntil(() -> !isCongested(near, 2) && !isCongested(far, 1));
        assertThat(unanswered).isNotDone();
    }

    @Test
    void forwardedWrite_toAMemberThatHasSteppedDown_isNoCongestion() throws Exception {
        congestByAForwardedWrite();

        leads = false;

        trickleUntil(() -> !isCongested(near, 2));
        assertThat(near.transferNanos()).isPositive();
    }

    /** A request for a vote shows that the peer does not lead, even if its acknowledgements have not said so. */
    @Test
    void forwardedWrite_toAMemberThatAsksForVotes_isNoCongestion() throws Exception {
        congestByAForwardedWrite();
        holdsResponses = false;

        sendFromFar(PRE_VOTE).join();

        assertThat(isCongested(near, 2)).isFalse();
    }

    /** Returns the leader's heartbeat that stays unanswered. */
    private CompletableFuture<Object> congestByAForwardedWrite() throws Exception {
        near.serve(new Responder(2));
        forward(10_000).join();
        relay.stopBusiest();
        forward(16 << 20);
        sendFromFar(heartbeat().build()).join();
        holdsResponses = true;
        var unanswered = sendFromFar(heartbeat().build());
        trickleUntil(() -> isCongested(near, 2) && isCongested(far, 1));
        return unanswered;
    }

    @Test
    void entries_whoseResponseIsLost_timeOut_althoughLaterOnesAreAnswered() throws Exception {
        holdsResponses = true;
        CompletableFuture<Object> lost = send(entries(1));
        await().atMost(TIMEOUT).until(() -> !heldResponses.isEmpty());
        holdsResponses = false;
        await().atMost(TIMEOUT).until(() -> send(entries(1)).join().equals(RESPONSE) && lost.isDone());
        assertThat(lost.join()).isInstanceOf(InvokeTimeoutException.class);
    }

    @Test
    void entries_ofAnEndedTerm_leaveTheLink() throws Exception {
        stopEntries();
        CompletableFuture<Object> waiting = send(entries(16 << 20));
        response = RpcRequests.AppendEntriesResponse.newBuilder()
                .setTerm(2)
                .setSuccess(false)
                .build();
        send(heartbeat().build()).join();
        relay.pass(32 << 20);
        assertThat(waiting.join().toString()).contains("the term has ended");
    }

    @Test
    void oneDroppedConnection_isReplaced_whileTheOthersAnswerAndStay() throws Exception {
        near.clientCalls()
                .call(2, "k", ByteString.copyFrom(new byte[10_000]), TIMEOUT)
                .join();
        relay.stopBusiest();
        OutboundStream control = link.stream(Lane.CONTROL);
        // After 20 s, the server's keep-alive would end the connection.
        await().atMost(Duration.ofSeconds(15)).ignoreExceptions().until(() -> {
            send(heartbeat().build()).join();
            return near.clientCalls()
                    .call(2, "k", ByteString.EMPTY, Duration.ofMillis(500))
                    .join()
                    .isEmpty();
        });
        assertThat(link.stream(Lane.CONTROL)).isSameAs(control);
        assertThat(near.pollLostLargePackets(2)).as("blames the MTU").isFalse();
    }

    @Test
    void largePackets_thatAreLost_areNoticed() {
        relay.loseLargerThan(1_400);

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            send(entries(4_000)).join();
            return near.pollLostLargePackets(2);
        });
    }

    @Test
    void largePackets_thatAreRareAndLost_areNoticedTheSecondTime() {
        relay.loseLargerThan(1_400);

        for (boolean isNoticed : new boolean[] {false, true}) {
            await().atMost(TIMEOUT).until(() -> link.connectedNanos() > SILENCE_MILLIS * 1_000_000);
            OutboundStream aged = link.stream(Lane.APPEND);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
                send(entries(4_000)).join();
                return aged.isEnded();
            });
            assertThat(near.pollLostLargePackets(2)).isEqualTo(isNoticed);
            await().atMost(TIMEOUT).until(() -> link.stream(Lane.APPEND) != aged);
        }
    }

    @Test
    void connectionOfEntries_whileItIsReplaced_leavesTheLinkUsableForHeartbeats() throws Exception {
        OutboundStream before = link.stream(Lane.APPEND);

        link.timer().submit(link::replaceEntriesConnection).get();

        assertThat(link.isUsable()).isTrue();
        await().atMost(TIMEOUT).until(() -> before.isEnded() && link.isComplete());
        assertThat(PeerTransportTest.ask(link, LinkConnector::isKnownUnreachable))
                .isFalse();
        assertThat(send(entries(1)).join()).isEqualTo(RESPONSE);
    }

    @Test
    void connection_whoseOwnEventLoopIsBusy_stays() throws Exception {
        OutboundStream before = link.stream(Lane.CLIENTS);
        CountDownLatch busy = new CountDownLatch(1);
        clientLoops.hold(busy);
        CompletableFuture<ByteString> call = near.clientCalls().call(2, "k", ByteString.EMPTY, TIMEOUT);
        Thread.sleep(STEPS * 100);
        busy.countDown();
        assertThat(call).succeedsWithin(TIMEOUT);
        assertThat(link.stream(Lane.CLIENTS)).isSameAs(before);
    }

    @Test
    void vote_thatWaitsSecondsForTheDisk_isAnswered() throws Exception {
        holdsResponses = true;
        CompletableFuture<Object> vote = send(RpcRequests.RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setLastLogIndex(1)
                .setLastLogTerm(1)
                .setPreVote(false)
                .build());
        Thread.sleep(STEPS * 100);
        heldResponses.remove().run();
        assertThat(vote.join()).isEqualTo(RESPONSE);
    }

    @Test
    void snapshot_timesOutOnlyOnceThePeerAsksForNoMoreChunks() throws Exception {
        holdsResponses = true;
        CompletableFuture<Object> install = send(RpcRequests.InstallSnapshotRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setUri("u")
                .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(1).setLastIncludedTerm(1))
                .build());
        Message chunk = RpcRequests.GetFileRequest.newBuilder()
                .setReaderId(1)
                .setFilename("f")
                .setOffset(0)
                .setCount(1)
                .build();
        for (int step = 0; step < STEPS; step++) {
            far.send(1, Lane.APPEND, chunk, new PendingRequest(SILENCE_MILLIS, Runnable::run, (data, error) -> {}));
            Thread.sleep(100);
        }
        assertThat(install).isNotDone();
        assertThat(install).succeedsWithin(TIMEOUT).isInstanceOf(InvokeTimeoutException.class);
    }

    private CompletableFuture<ByteString> forward(int bytes) {
        return near.calls().call(2, "k", ByteString.copyFrom(new byte[bytes]), TIMEOUT);
    }

    /** Gives up before a congestion would end by itself. */
    private void trickleUntil(BooleanSupplier condition) {
        await().atMost(Duration.ofSeconds(12)).until(() -> {
            relay.pass(32 << 10);
            return condition.getAsBoolean();
        });
    }

    private CompletableFuture<Object> sendFromFar(Message request) throws RemotingException {
        RaftRpcClient leader = new RaftRpcClient();
        leader.bind(far);
        return send(leader, members.get(0), request, TIMEOUT.toMillis());
    }

    private static boolean isCongested(PeerTransport at, long peerId) {
        return at.timeouts().leaderSilenceNanos(peerId) > TIMEOUT.toNanos() / 2
                || at.timeouts().majoritySilenceNanos() > TIMEOUT.toNanos() / 2;
    }

    private void stopEntries() throws RemotingException {
        send(entries(10_000)).join();
        relay.stopBusiest();
    }

    /** Sends a request as JRaft does, and returns the response or the error. */
    private CompletableFuture<Object> send(Message request) throws RemotingException {
        return send(client, link.peer(), request, SILENCE_MILLIS);
    }

    private static CompletableFuture<Object> send(
            RaftRpcClient from, PeerMember to, Message request, long timeoutMillis) throws RemotingException {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        from.invokeAsync(
                PeerIds.of(to.address()).getEndpoint(),
                request,
                null,
                (received, error) -> outcome.complete(error == null ? received : error),
                timeoutMillis);
        return outcome;
    }

    private static Message entries(int bytes) {
        return heartbeat()
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static RpcRequests.AppendEntriesRequest.Builder heartbeat() {
        return RpcRequests.AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setPrevLogIndex(1)
                .setPrevLogTerm(1)
                .setCommittedIndex(0);
    }

    private PeerTransport start(PeerMember self, int port, List<PeerMember> members) throws Exception {
        RaftConfig config = new RaftConfig(
                self,
                "test",
                "test",
                RaftConfig.Cluster.of(7, members),
                Path.of("unused"),
                new RaftConfig.Port(
                        self.address(),
                        new InetSocketAddress("127.0.0.1", port),
                        Optional.empty(),
                        LinkFaultInjector.OPEN),
                new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofMillis(SILENCE_MILLIS / 2)),
                RaftLimits.DEFAULTS);
        return PeerTransport.start(config, guest -> true, clientLoops);
    }

    private final class Responder extends RaftService {
        private final long peer;

        Responder(long peer) {
            this.peer = peer;
        }

        @Override
        boolean leads() {
            return leads;
        }

        @Override
        long followedId() {
            return peer;
        }

        @Override
        void serve(InboundStream stream, Inbound frame) {
            if (holdsResponses) {
                heldResponses.add(() -> stream.answer(frame.id(), response));
            } else {
                stream.answer(frame.id(), response);
            }
        }

        @Override
        public void close() {}
    }
}
