package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.proto.peer.Call;
import io.lockstep.proto.peer.Frame;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.Lane;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class PeerTransportTest {
    private static final int MAX_FRAME_BYTES = (2 << 20) + RaftLimits.DEFAULTS.maxEntryBytes();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private PeerMember one;
    private PeerMember two;
    private final List<PeerTransport> open = new ArrayList<>();

    @BeforeEach
    void addresses() throws IOException {
        one = new PeerMember(1, new PeerAddress("127.0.0.1", TestPortAllocator.take(), 0));
        two = new PeerMember(2, new PeerAddress("127.0.0.1", TestPortAllocator.take(), 3));
    }

    @AfterEach
    void close() {
        open.forEach(PeerTransport::close);
    }

    private PeerTransport start(PeerMember self, long clusterId, List<PeerMember> members, @Nullable PeerTls tls)
            throws RaftStartException {
        return start(self, self.address().port(), clusterId, members, tls);
    }

    private PeerTransport start(
            PeerMember self, int port, long clusterId, List<PeerMember> members, @Nullable PeerTls tls)
            throws RaftStartException {
        RaftConfig config = new RaftConfig(
                self,
                "test",
                nextVersion,
                RaftConfig.Cluster.of(clusterId, members),
                Path.of("unused"),
                new RaftConfig.Port(
                        self.address(),
                        new InetSocketAddress("127.0.0.1", port),
                        Optional.ofNullable(tls),
                        LinkFaultInjector.OPEN),
                new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofMillis(500)),
                RaftLimits.DEFAULTS);
        PeerTransport transport = PeerTransport.start(config, guest -> true, TestLoops.CLIENTS);
        open.add(transport);
        return transport;
    }

    private PeerTransport start(PeerMember self, String version) throws RaftStartException {
        nextVersion = version;
        return start(self);
    }

    private PeerTransport start(PeerMember self) throws RaftStartException {
        return start(self, 7, List.of(one, two), null);
    }

    @Test
    void requestsOfMixedSizes_arriveInOrder() throws Exception {
        ConcurrentLinkedQueue<Long> arrived = new ConcurrentLinkedQueue<>();
        PeerTransport sender = start(one);
        start(two).serve(new Recorder(arrived, true));
        await().atMost(TIMEOUT).until(() -> sender.isUsable(2));
        Random random = new Random(1);
        int count = 40;
        for (long index = 0; index < count; index++) {
            int size = random.nextBoolean() ? 10 : random.nextInt(1 << 20);
            sender.send(2, Lane.APPEND, append(index, size), new PendingRequest(20_000, Runnable::run, (a, e) -> {}));
        }
        await().atMost(TIMEOUT).until(() -> arrived.size() == count);
        assertThat(List.copyOf(arrived)).isSorted();
    }

    @Test
    void notices_toAPeerThatDoesNotRead_areDroppedInsteadOfQueued() throws Exception {
        AtomicInteger arrived = new AtomicInteger();
        int notices = 40;
        try (MeteredLink link = new MeteredLink()) {
            PeerMember behindIt = new PeerMember(2, new PeerAddress("127.0.0.1", link.port(), 3));
            List<PeerMember> members = List.of(one, behindIt);
            PeerTransport sender = start(one, 7, members, null);
            start(behindIt, link.farPort(), 7, members, null).calls().handle("k", (from, payload) -> {
                arrived.addAndGet(payload.isEmpty() ? 0 : 1);
                return CompletableFuture.completedFuture(ByteString.EMPTY);
            });
            awaitEmptyCall(sender);
            link.stop();
            ByteString large = ByteString.copyFrom(new byte[1 << 20]);
            for (int notice = 0; notice < notices; notice++) {
                sender.calls().notify(2, "k", large);
            }
            link.pass(notices * (2 << 20));
            awaitEmptyCall(sender);
            assertThat(arrived.get()).as("the notices that were queued").isLessThan(notices);
        }
    }

    private static void awaitEmptyCall(PeerTransport caller) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> caller.calls()
                        .call(2, "k", ByteString.EMPTY, TIMEOUT)
                        .join()
                        .isEmpty());
    }

    @Test
    void requestBuffer_reusedByTheCallerRightAfterSending_isNotWhatArrives() throws Exception {
        CompletableFuture<ByteString> seen = new CompletableFuture<>();
        PeerTransport sender = start(one);
        start(two).calls().handle("k", (from, payload) -> {
            seen.complete(payload);
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
        awaitCalls(sender);
        byte[] buffer = new byte[100_000];
        java.util.Arrays.fill(buffer, (byte) 'a');
        var response = sender.calls()
                .call(2, "k", com.google.protobuf.UnsafeByteOperations.unsafeWrap(buffer), Duration.ofSeconds(10));
        java.util.Arrays.fill(buffer, (byte) 'b');
        response.get(60, TimeUnit.SECONDS);
        assertThat(seen.join().toStringUtf8()).isEqualTo("a".repeat(100_000));
    }

    @Test
    void call_isAnsweredAndItsFailuresKeepTheirKind() throws Exception {
        PeerTransport caller = start(one);
        CallRouter calls = start(two).calls();
        calls.handle(
                "echo",
                (from, payload) ->
                        CompletableFuture.completedFuture(ByteString.copyFromUtf8(from + payload.toStringUtf8())));
        calls.handle("rejected", (from, payload) -> {
            throw new KvException.Rejected(KvError.NO_SPACE);
        });
        calls.handle(
                "failed", (from, payload) -> CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER)));
        calls.handle("unknown", (from, payload) -> {
            throw new IllegalStateException("a bug");
        });
        calls.handle("silent", (from, payload) -> new CompletableFuture<>());
        awaitCalls(caller);
        assertThat(call(caller, "echo").get(60, TimeUnit.SECONDS).toStringUtf8())
                .isEqualTo("1x");
        assertEnds(call(caller, "rejected"), KvException.Rejected.class, KvError.NO_SPACE);
        assertEnds(call(caller, "failed"), KvException.Failed.class, KvError.NO_LEADER);
        assertEnds(call(caller, "unknown"), KvException.Unknown.class, KvError.TIMEOUT);
        assertEnds(call(caller, "nobody handles this"), KvException.Failed.class, KvError.STOPPED);
        assertEnds(
                caller.calls().call(2, "silent", ByteString.EMPTY, Duration.ofMillis(100)),
                KvException.Unknown.class,
                KvError.TIMEOUT);
    }

    @Test
    void call_toAPeerThatIsNotThere_failsAtOnce() throws Exception {
        PeerTransport caller = start(one);
        long start = System.nanoTime();
        assertEnds(call(caller, "k"), KvException.Failed.class, KvError.TIMEOUT_CONNECTION_LOST);
        assertThat(System.nanoTime() - start).isLessThan(Duration.ofSeconds(2).toNanos());
        assertThatThrownBy(() -> caller.send(2, Lane.CONTROL, ping(), ignored()))
                .isInstanceOf(RemotingException.class);
    }

    @Test
    void connectionLostAfterSending_isUnknown_andComesBack() throws Exception {
        PeerTransport caller = start(one);
        PeerTransport called = start(two);
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        called.calls().handle("silent", (from, payload) -> {
            arrived.complete(null);
            return new CompletableFuture<>();
        });
        awaitCalls(caller);
        var response = caller.calls().call(2, "silent", ByteString.EMPTY, Duration.ofMinutes(5));
        arrived.get(60, TimeUnit.SECONDS);
        called.close();
        open.remove(called);
        assertEnds(response, KvException.Unknown.class, KvError.TIMEOUT_CONNECTION_LOST);
        ConcurrentLinkedQueue<PeerMember> ready = new ConcurrentLinkedQueue<>();
        caller.onPeerReady(ready::add);
        start(two);
        await().atMost(TIMEOUT).until(() -> caller.isUsable(2) && !ready.isEmpty());
        assertThat(ready.peek().address().incarnation()).isEqualTo(3);
    }

    /** After a crash, a member's list is as old as the last flush of its state. */
    @Test
    void member_thatReplacedOneOfAnOutdatedList_isReached_butAnEarlierOneIsNot() throws Exception {
        PeerTransport outdated = start(one);
        PeerMember earlier =
                new PeerMember(3, new PeerAddress("127.0.0.1", two.address().port(), 2));
        PeerTransport refused = start(earlier, 7, List.of(one, earlier), null);
        await().atMost(TIMEOUT)
                .until(() -> ask(refused.linkTo(one.address().hostPort()), LinkConnector::refusal) != null);
        refused.close();
        open.remove(refused);

        PeerMember later =
                new PeerMember(4, new PeerAddress("127.0.0.1", two.address().port(), 4));
        PeerTransport replacement = start(later, 7, List.of(one, later), null);

        await().atMost(TIMEOUT).until(() -> replacement.isUsable(1) && outdated.isUsable(4));
        assertThat(outdated.progress(2)).isEmpty();
    }

    /** JRaft hands its replicators over before they can be asked for anything. */
    @Test
    void peerReadyBeforeTheNodeRuns_asksNoReplicator() throws Exception {
        ConcurrentLinkedQueue<String> asked = new ConcurrentLinkedQueue<>();
        ReplicatorGroup replicators = (ReplicatorGroup) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicatorGroup.class}, (proxy, method, arguments) -> {
                    asked.add(method.getName());
                    return null;
                });
        PeerTransport caller = start(one);
        RaftRpcClient client = new RaftRpcClient();
        client.bind(caller);
        client.registerConnectEventListener(replicators);
        ConcurrentLinkedQueue<PeerMember> ready = new ConcurrentLinkedQueue<>();
        caller.onPeerReady(ready::add);
        PeerTransport early = start(two);
        await().atMost(TIMEOUT).until(() -> ready.size() == 1);
        caller.serve(new RaftRequestDispatcher("g", one, new FirstEntryAppendFilter(() -> false, () -> 0), () -> {}));
        early.close();
        open.remove(early);
        start(two);
        await().atMost(TIMEOUT).until(() -> ready.size() == 2 && !asked.isEmpty());
        assertThat(asked).containsExactly("checkReplicator");
        client.shutdown();
    }

    @Test
    void requestTooLarge_isRefusedBeforeSending_andHarmsNoOther() throws Exception {
        PeerTransport caller = start(one);
        start(two).calls().handle("k", (from, payload) -> CompletableFuture.completedFuture(payload));
        awaitCalls(caller);
        ByteString large = ByteString.copyFrom(new byte[MAX_FRAME_BYTES]);
        assertEnds(
                caller.calls().call(2, "k", large, TIMEOUT), KvException.Failed.class, KvError.TIMEOUT_CONNECTION_LOST);
        assertThat(call(caller, "k").get(60, TimeUnit.SECONDS).toStringUtf8()).isEqualTo("x");
    }

    @Test
    void busyThreadsOfClients_costTheConsensusNoConnection() throws Exception {
        CountDownLatch until = new CountDownLatch(1);
        AtomicInteger connected = new AtomicInteger();
        TestLoops.CLIENTS.hold(until);
        try {
            PeerTransport sender = start(one);
            sender.onPeerReady(peer -> connected.incrementAndGet());
            start(two);
            // Three times as long as a peer may take for a handshake.
            await().atMost(TIMEOUT).until(() -> sender.isUsable(2));
            await().during(Duration.ofSeconds(5))
                    .atMost(TIMEOUT)
                    .until(() -> sender.isUsable(2) && connected.get() <= 1);
        } finally {
            until.countDown();
        }
    }

    /** No thread is woken on the way back, and the consensus has its event loop to itself. */
    @Test
    void callOfAClient_isAnsweredOnTheEventLoopThatMadeIt() throws Exception {
        PeerTransport caller = start(one);
        start(two).calls().handle("k", (from, payload) -> CompletableFuture.completedFuture(payload));
        await().atMost(TIMEOUT)
                .until(() ->
                        caller.linkTo(two.address().hostPort()).connections().isOpen(Lane.CLIENTS));
        CompletableFuture<Boolean> there = new CompletableFuture<>();
        TestLoops.CLIENTS
                .first()
                .execute(() -> caller.clientCalls()
                        .call(2, "k", ByteString.EMPTY, TIMEOUT)
                        .whenComplete((response, error) ->
                                there.complete(error == null && TestLoops.CLIENTS.current() != null)));
        assertThat(there.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void pendingRequests_areBounded() throws Exception {
        PeerTransport caller = start(one);
        start(two).calls().handle("silent", (from, payload) -> new CompletableFuture<>());
        awaitCalls(caller);
        for (int i = 0; i < RaftLimits.DEFAULTS.maxPendingCalls(); i++) {
            caller.calls().call(2, "silent", ByteString.EMPTY, Duration.ofMinutes(1));
        }
        assertEnds(call(caller, "silent"), KvException.Failed.class, KvError.TIMEOUT_CONNECTION_LOST);
    }

    @Test
    void peerOfAnotherCluster_isRefusedWithBothIds() throws Exception {
        PeerTransport caller = start(one);
        start(two, 8, List.of(one, two), null);
        await().atMost(TIMEOUT).until(() -> refusal(caller) != null);
        assertThat(refusal(caller)).contains("cluster id 7 is not 8").doesNotContain("\n");
        assertThat(caller.isUsable(2)).isFalse();
    }

    @Test
    void peerOfAReleaseBeforeThePreviousOne_isRefusedWithTheSteps() throws Exception {
        PeerTransport old = start(one, "0.8.0");
        start(two, "0.10.0");
        await().atMost(TIMEOUT).until(() -> refusal(old) != null);
        assertThat(refusal(old)).contains("member 1 runs 0.8.0", "stop all members", "than 0.10.0");
        assertThat(old.isUsable(2)).isFalse();
    }

    @Test
    void peerOfAReleaseBeforeThePreviousOne_isNotUsedAlthoughItAccepts() throws Exception {
        PeerTransport caller = start(one, "0.10.0");
        start(two, "0.3.0-SNAPSHOT");
        await().atMost(TIMEOUT).until(() -> refusal(caller) != null);
        assertThat(refusal(caller)).contains("member 2 runs 0.3.0-SNAPSHOT", "stop all members");
        assertThat(caller.isUsable(2)).isFalse();
    }

    @Test
    void peerThatIsSomebodyElse_isRefused() throws Exception {
        PeerTransport caller = start(one);
        PeerMember other =
                new PeerMember(9, new PeerAddress("127.0.0.1", two.address().port(), 3));
        start(other, 7, List.of(one, other), null);
        await().atMost(TIMEOUT).until(() -> refusal(caller) != null);
        assertThat(refusal(caller)).contains("member 2 incarnation 3 was meant, but here is 9");
    }

    @Test
    void memberThatIsNotKnownThere_isRefused() throws Exception {
        PeerTransport caller = start(one);
        PeerMember otherOne = new PeerMember(5, one.address());
        start(two, 7, List.of(otherOne, two), null);
        await().atMost(TIMEOUT).until(() -> refusal(caller) != null);
        assertThat(refusal(caller)).contains("member 1 incarnation 0 does not belong to this cluster");
    }

    @Test
    void requestInTheNameOfAnother_isNotServed() throws Exception {
        PeerTransport caller = start(one);
        start(two)
                .serve(new RaftRequestDispatcher("g", two, new FirstEntryAppendFilter(() -> false, () -> 0), () -> {}));
        await().atMost(TIMEOUT).until(() -> caller.isUsable(2));
        CompletableFuture<Message> response = new CompletableFuture<>();
        RpcRequests.RequestVoteRequest forged = RpcRequests.RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId("127.0.0.1:1")
                .setPeerId(PeerIds.text(two.address()))
                .setTerm(99)
                .setLastLogIndex(99)
                .setLastLogTerm(99)
                .setPreVote(false)
                .build();
        caller.send(2, Lane.CONTROL, forged, new PendingRequest(5_000, Runnable::run, (a, e) -> response.complete(a)));
        assertThat(((RpcRequests.ErrorResponse) response.get(60, TimeUnit.SECONDS)).getErrorMsg())
                .contains("does not belong on this stream");
    }

    @Test
    @Tag("tls")
    void tls_withCertificatesOfOneAuthority_works_andWithoutOrWithAnotherDoesNot() throws Exception {
        PeerTls good = TestCertificates.good();
        // Trusts this cluster, but shows a certificate of somebody else: only the server can refuse it.
        PeerTls stranger = new PeerTls(
                TestCertificates.stranger().member().files().certificate(),
                TestCertificates.stranger().member().files().key(),
                good.member().files().authorities().orElseThrow());
        PeerTransport caller = start(one, 7, List.of(one, two), good);
        PeerTransport called = start(two, 7, List.of(one, two), good);
        await().atMost(TIMEOUT).until(() -> caller.isUsable(2) && called.isUsable(1));
        RefusalProbe probe = new RefusalProbe(TestLoops.CLIENTS, PortTlsContexts.ofMembers(good.member()), TIMEOUT);
        assertThat(probe.isRefused(two.address()))
                .as("a living port with TLS")
                .succeedsWithin(TIMEOUT.dividedBy(2))
                .isEqualTo(false);
        caller.close();
        open.remove(caller);
        for (PeerTls wrong : java.util.Arrays.asList(stranger, null)) {
            PeerTransport intruder = start(one, 7, List.of(one, two), wrong);
            // The other direction tries as well, and each sees that the other is not up as it should be.
            await().atMost(TIMEOUT)
                    .until(() -> ask(intruder.linkTo(two.address().hostPort()), LinkConnector::isKnownUnreachable));
            assertThat(intruder.isUsable(2)).isFalse();
            assertThat(called.isUsable(1)).isFalse();
            intruder.close();
            open.remove(intruder);
        }
    }

    private String nextVersion = "test";

    @TempDir
    Path directory;

    private PeerTls certificates(String member, TestCa ca, String... hosts) throws Exception {
        Path folder = Files.createDirectories(directory.resolve(member));
        PeerTls files = new PeerTls(folder.resolve("peer.crt"), folder.resolve("peer.key"), folder.resolve("ca.crt"));
        ca.writeTo(files.member().files().authorities().orElseThrow());
        ca.issue("member", hosts)
                .writeTo(
                        files.member().files().certificate(),
                        files.member().files().key());
        return files;
    }

    @Test
    @Tag("tls")
    void tls_whenTheCaIsReplaced_linksLiveOn_andNewOnesNeedTheNewCaOnBothSides() throws Exception {
        TestCa first = new TestCa("first");
        TestCa next = new TestCa("next");
        PeerTransport here = start(one, 7, List.of(one, two), certificates("one", first, "127.0.0.1"));
        PeerTransport there = start(two, 7, List.of(one, two), certificates("two", first, "127.0.0.1"));
        await().atMost(TIMEOUT).until(() -> here.isUsable(2) && there.isUsable(1));
        there.calls().handle("echo", (from, payload) -> CompletableFuture.completedFuture(payload));

        certificates("two", next, "127.0.0.1");
        ByteString text = ByteString.copyFromUtf8("x");
        assertThat(here.calls().call(2, "echo", text, TIMEOUT).get(60, TimeUnit.SECONDS))
                .isEqualTo(text);

        PeerLink link = here.linkTo(two.address().hostPort());
        // Files are looked at once a second at most: the first new connection may still get the old ones.
        await().atMost(TIMEOUT).until(() -> {
            if (here.isUsable(2)) {
                link.timer()
                        .submit(() -> link.drop(link.connections().all(), "test"))
                        .get();
            }
            return ask(link, LinkConnector::isKnownUnreachable);
        });
        assertThat(here.isUsable(2)).isFalse();

        certificates("one", next, "127.0.0.1");
        await().atMost(TIMEOUT).until(() -> here.isUsable(2));
        assertThat(here.calls().call(2, "echo", text, TIMEOUT).get(60, TimeUnit.SECONDS))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @Tag("tls")
    @ValueSource(strings = {"RSA", "Ed25519", "secp521r1"})
    void tls_membersWithDifferentKindsOfKey_connectInBothDirections(String kind) throws Exception {
        TestCa ca = new TestCa("ca");
        PeerTls other = certificates("two", ca, "127.0.0.1");
        ca.issueWithKey("member", kind)
                .writeTo(
                        other.member().files().certificate(),
                        other.member().files().key());

        PeerTransport here = start(one, 7, List.of(one, two), certificates("one", ca, "127.0.0.1"));
        PeerTransport there = start(two, 7, List.of(one, two), other);

        await().atMost(TIMEOUT).until(() -> here.isUsable(2) && there.isUsable(1));
    }

    @Test
    @Tag("tls")
    void tls_certificateForAnotherHost_mayConnectIfAddressesAreNotChecked_butIsNotConnectedTo() throws Exception {
        TestCa ca = new TestCa("ca");
        PeerTransport here = start(
                one, 7, List.of(one, two), certificates("one", ca, "127.0.0.1").withAddressCheck(false));
        PeerTransport there = start(
                two,
                7,
                List.of(one, two),
                certificates("two", ca, "elsewhere.example").withAddressCheck(false));

        await().atMost(TIMEOUT).until(() -> there.isUsable(1));
        await().atMost(TIMEOUT)
                .until(() -> ask(here.linkTo(two.address().hostPort()), LinkConnector::isKnownUnreachable));
        assertThat(here.isUsable(2)).isFalse();
    }

    @Test
    @Tag("tls")
    void tls_keyOfAnotherCertificate_refusesToStartWithOneLine() throws Exception {
        PeerTls files = certificates("one", new TestCa("ca"), "127.0.0.1");
        new TestCa("ca")
                .issue("x")
                .writeTo(directory.resolve("other.crt"), files.member().files().key());

        assertThatThrownBy(() -> start(one, 7, List.of(one, two), files))
                .isInstanceOf(RaftStartException.class)
                .hasMessage("the certificates of the peer port can't be used: \""
                        + files.member().files().key() + "\" is not the key of \""
                        + files.member().files().certificate() + "\"");
    }

    @Test
    void callback_ofARejectingExecutor_runsNevertheless_andMayThrow() {
        CompletableFuture<Throwable> seen = new CompletableFuture<>();
        PendingRequest pendingRequest = new PendingRequest(
                1_000,
                task -> {
                    throw new RejectedExecutionException("full");
                },
                (response, error) -> {
                    seen.complete(error);
                    throw new IllegalStateException("a closure that fails");
                });
        pendingRequest.complete(null, new RemotingException("lost"));
        assertThat(seen).isDone();
    }

    @Test
    @Tag("tls")
    void join_withTls_isAnsweredOnlyToACertificateOfTheCluster() throws Exception {
        PeerTransport transport = start(one, 7, List.of(one, two), TestCertificates.good());
        JoinRequest request = JoinRequest.newBuilder().setPeerUrl("http://x:1").build();
        JoinReply early = JoinClient.ask(one.address(), TestCertificates.good(), request, TIMEOUT);
        assertThat(early.getTryAgain()).as(early.getRefusal()).isTrue();

        ConcurrentLinkedQueue<String> asked = new ConcurrentLinkedQueue<>();
        transport.answerJoins(who -> {
            asked.add(who.getPeerUrl());
            return CompletableFuture.completedFuture(
                    JoinReply.newBuilder().setMemberId(5).build());
        });
        JoinReply welcome = JoinClient.ask(one.address(), TestCertificates.good(), request, TIMEOUT);
        assertThat(welcome.getMemberId()).isEqualTo(5);
        for (PeerTls other : Arrays.asList(TestCertificates.stranger(), null)) {
            JoinReply refused = JoinClient.ask(one.address(), other, request, TIMEOUT);
            assertThat(refused.getMemberId()).isZero();
            assertThat(refused.getRefusal()).contains("does not answer");
        }
        assertThat(asked).containsExactly("http://x:1");
    }

    /** One authority for clients and members: their certificates differ by what they are good for. */
    @Test
    @Tag("tls")
    void join_withACertificateForClientsOnly_isNotAnswered() throws Exception {
        TestCa ca = new TestCa("both");
        ca.goodFor(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth);
        PeerTls member = certificates("member", ca, "127.0.0.1");
        PeerTls client = certificates("client", ca.goodFor(KeyPurposeId.id_kp_clientAuth), "127.0.0.1");
        start(one, 7, List.of(one, two), member);
        JoinRequest request = JoinRequest.getDefaultInstance();

        assertThat(JoinClient.ask(one.address(), member, request, TIMEOUT).getTryAgain())
                .isTrue();
        assertThat(JoinClient.ask(one.address(), client, request, TIMEOUT).getRefusal())
                .contains("does not answer");
    }

    @Test
    void memberThatLeavesTheList_isCutOffAndToldSo() throws Exception {
        PeerTransport stays = start(one);
        PeerTransport leaves = start(two);
        AtomicBoolean told = new AtomicBoolean();
        leaves.onRemoved(() -> told.set(true));
        await().atMost(TIMEOUT).until(() -> leaves.isUsable(1) && stays.isUsable(2));
        stays.update(new GroupMembers(List.of(one), Set.of(2L)));
        await().atMost(TIMEOUT).until(told::get);
        assertThat(leaves.isUsable(1)).isFalse();
        assertThat(stays.isUsable(2)).isFalse();
        assertThat(stays.progress(2)).isEmpty();
    }

    @Test
    void frame_isTheProtocolsMessage_andUnknownTypesAreErrors() throws Exception {
        Call call = Call.newBuilder()
                .setKind("k")
                .setPayload(ByteString.copyFromUtf8("p"))
                .build();
        byte[] bytes = FrameCodec.encode(300, call);
        Frame frame = Frame.parseFrom(bytes);
        assertThat(frame.getId()).isEqualTo(300);
        assertThat(frame.getType()).isEqualTo(MessageType.CALL.number());
        assertThat(Call.parseFrom(frame.getBody())).isEqualTo(call);
        assertThat(FrameCodec.decode(bytes)).isEqualTo(new Inbound(300, MessageType.CALL, call));
        assertThatThrownBy(() -> FrameCodec.decode(
                        frame.toBuilder().setType(9_999).build().toByteArray()))
                .hasMessageContaining("unknown message type 9999");
        assertThatThrownBy(
                        () -> MessageType.of(com.alipay.sofa.jraft.rpc.CliRequests.AddPeerRequest.getDefaultInstance()))
                .hasMessageContaining("not a message of the peer protocol");
        assertThatThrownBy(() -> FrameCodec.SERVE.parseRequest(new ByteArrayInputStream(new byte[] {(byte) 0xff})))
                .isInstanceOf(io.grpc.StatusRuntimeException.class);
    }

    private void awaitCalls(PeerTransport caller) {
        await().atMost(TIMEOUT)
                .until(() ->
                        caller.linkTo(two.address().hostPort()).connections().isOpen(Lane.CALLS));
    }

    private static CompletableFuture<ByteString> call(PeerTransport caller, String kind) {
        return caller.calls().call(2, kind, ByteString.copyFromUtf8("x"), Duration.ofSeconds(10));
    }

    private @Nullable String refusal(PeerTransport caller) {
        return ask(caller.linkTo(two.address().hostPort()), LinkConnector::refusal);
    }

    /** Asks on the timer thread, which owns the connector. */
    static <T> T ask(PeerLink link, Function<LinkConnector, T> question) {
        return CompletableFuture.supplyAsync(() -> question.apply(link.connector()), link.timer())
                .join();
    }

    private static void assertEnds(CompletableFuture<?> response, Class<? extends KvException> kind, KvError error) {
        assertThatThrownBy(() -> response.get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        KvException.class, e -> assertThat(e.error()).isEqualTo(error))
                .isInstanceOf(kind);
    }

    private static PendingRequest ignored() {
        return new PendingRequest(1_000, Runnable::run, (response, error) -> {});
    }

    private static RpcRequests.PingRequest ping() {
        return RpcRequests.PingRequest.newBuilder().setSendTimestamp(1).build();
    }

    private static RpcRequests.AppendEntriesRequest append(long index, int size) {
        return RpcRequests.AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setPrevLogIndex(index)
                .setPrevLogTerm(1)
                .setCommittedIndex(0)
                .setData(ByteString.copyFrom(new byte[size]))
                .build();
    }

    private static final class Recorder extends RaftService {
        private final ConcurrentLinkedQueue<Long> arrived;
        private final boolean responses;

        Recorder(ConcurrentLinkedQueue<Long> arrived, boolean responses) {
            this.arrived = arrived;
            this.responses = responses;
        }

        @Override
        boolean leads() {
            return false;
        }

        @Override
        long followedId() {
            return 0;
        }

        @Override
        void serve(InboundStream stream, Inbound frame) {
            arrived.add(((RpcRequests.AppendEntriesRequest) frame.message()).getPrevLogIndex());
            if (responses) {
                stream.answer(frame.id(), RaftRequestDispatcher.error("seen"));
            }
        }

        @Override
        public void close() {}
    }
}
