package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.Member;
import io.lockstep.api.MemberPromoteRequest;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.base.tls.LogLines;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that come and go, on real nodes. */
class MemberChangeTest {
    private EmbeddedCluster cluster;
    private JoiningNodes joiningNodes;

    /** For a test that waits for elections. */
    private void start() {
        start(Duration.ofSeconds(1));
    }

    private void startWithStableLeader() {
        start(Elections.LONG_TIMEOUT);
    }

    private void start(Duration electionTimeout) {
        cluster = EmbeddedCluster.builder(3)
                .timing(Duration.ofMillis(100), electionTimeout)
                .start();
        joiningNodes = new JoiningNodes(cluster);
        JoiningNodes.awaitAllStarted(channel());
    }

    @AfterEach
    void stop() {
        joiningNodes.close();
        cluster.close();
    }

    private Channel channel() {
        return cluster.channel(cluster.awaitLeader());
    }

    private static int after(int node) {
        return (node + 1) % 3;
    }

    @Test
    @Tag("full")
    void deadMember_isReplacedByANewOneThatCountsForTheMajority() {
        start();
        Calls.put(cluster.channel(0), "before", "1");
        int dead = cluster.awaitLeader();
        long deadId = cluster.node(dead).memberId();
        cluster.kill(dead);
        int leader = cluster.awaitLeader();
        Channel channel = cluster.channel(leader);
        JoiningNodes.remove(channel, deadId);
        assertThat(JoiningNodes.list(channel)).hasSize(2).noneMatch(member -> member.getID() == deadId);

        String url = joiningNodes.newPeerUrl("n4");
        Member added = JoiningNodes.add(channel, url, false);
        assertThat(added.getName()).isEmpty();
        assertThat(added.getPeerURLsList()).containsExactly(url);
        assertThat(added.getIsLearner()).isFalse();
        // Not there yet: the majority is still that of the two.
        Calls.put(channel, "while", "2");
        KvNode joined = joiningNodes.start("n4");
        assertThat(joined.memberId()).isEqualTo(added.getID());
        joiningNodes.awaitSettled(leader);
        await().atMost(JoiningNodes.TIMEOUT)
                .until(() ->
                        !JoiningNodes.find(channel, added.getID()).getName().isEmpty());
        assertThat(Calls.get(joined.channel(), "before")).isEqualTo("1");
        assertThat(Calls.get(joined.channel(), "while")).isEqualTo("2");

        cluster.kill(leader);
        int last = 3 - dead - leader;
        await().atMost(JoiningNodes.TIMEOUT).ignoreExceptions().until(() -> {
            Calls.put(joined.channel(), "after", "3");
            return Calls.get(cluster.channel(last), "after").equals("3");
        });
        assertThat(Calls.get(joined.channel(), "before")).isEqualTo("1");

        KvNode wanderer;
        try (LogLines lines = new LogLines("io.lockstep.node.raft.transport.PeerServer")) {
            wanderer = joiningNodes.restartFounder(dead);
            await().atMost(JoiningNodes.TIMEOUT).until(() -> !joiningNodes.fatals.isEmpty());
            assertThat(lines.warnings()).noneMatch(line -> line.contains("was removed"));
        }
        assertThat(joiningNodes.fatals)
                .singleElement()
                .asString()
                .startsWith("member " + StoredClusterPorts.name(dead) + " (" + Long.toHexString(wanderer.memberId())
                        + ") was removed from the cluster " + clusterId(cluster.channel(last)))
                .contains("kv member add", "may hold writes that the cluster lacks");
    }

    private static String clusterId(Channel channel) {
        return Long.toHexString(JoiningNodes.members(channel)
                .memberList(io.lockstep.api.MemberListRequest.getDefaultInstance())
                .getHeader()
                .getClusterId());
    }

    @Test
    void learner_getsTheDataAndServesStaleReadsAloneUntilItIsPromoted() {
        startWithStableLeader();
        Calls.put(cluster.channel(0), "k", "1");
        int leader = cluster.awaitLeader();
        Channel channel = cluster.channel(leader);
        String url = joiningNodes.newPeerUrl("n4");
        Member added = JoiningNodes.add(channel, url, true);
        assertThat(added.getIsLearner()).isTrue();
        MemberPromoteRequest promote =
                MemberPromoteRequest.newBuilder().setID(added.getID()).build();
        assertRefused(
                () -> JoiningNodes.members(channel).memberPromote(promote),
                "FAILED_PRECONDITION: etcdserver: can only promote a learner member which is in sync with leader");
        assertRefused(
                () -> JoiningNodes.add(channel, joiningNodes.newPeerUrl("n5"), true),
                "FAILED_PRECONDITION: etcdserver: too many learner members in cluster");

        KvNode learner = joiningNodes.start("n4");
        await().atMost(JoiningNodes.TIMEOUT)
                .until(() -> Calls.staleGet(learner.channel(), "k").equals("1"));
        String refused = "UNAVAILABLE: etcdserver: rpc not supported for learner";
        assertRefused(() -> Calls.get(learner.channel(), "k"), refused);
        assertRefused(() -> Calls.put(learner.channel(), "k", "2"), refused);
        assertThat(Calls.value(Calls.kv(learner.channel())
                        .range(Calls.range("k").setMaxStalenessMillis(60_000).build())))
                .isEqualTo("1");
        assertRefused(
                () -> io.lockstep.api.MaintenanceGrpc.newBlockingStub(channel)
                        .moveLeader(io.lockstep.api.MoveLeaderRequest.newBuilder()
                                .setTargetID(added.getID())
                                .build()),
                "FAILED_PRECONDITION: etcdserver: bad leader transferee");

        int follower = after(leader);
        await().atMost(JoiningNodes.TIMEOUT).ignoreExceptions().until(() -> {
            JoiningNodes.members(cluster.channel(follower)).memberPromote(promote);
            return true;
        });
        joiningNodes.awaitSettled(leader);
        assertThat(JoiningNodes.find(channel, added.getID()).getIsLearner()).isFalse();
        await().atMost(JoiningNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Calls.get(learner.channel(), "k").equals("1"));
        Calls.put(learner.channel(), "k", "2");
        assertRefused(
                () -> JoiningNodes.members(channel).memberPromote(promote),
                "FAILED_PRECONDITION: etcdserver: can only promote a learner member");
    }

    @Test
    void leader_removedByItself_handsOverAndStops() {
        startWithStableLeader();
        int leader = cluster.awaitLeader();
        long id = cluster.node(leader).memberId();
        long term = cluster.node(after(leader)).term();
        JoiningNodes.remove(cluster.channel(leader), id);
        int other = after(leader);
        await().atMost(JoiningNodes.TIMEOUT).ignoreExceptions().until(() -> {
            Calls.put(cluster.channel(other), "k", "1");
            return JoiningNodes.list(cluster.channel(other)).size() == 2;
        });
        joiningNodes.awaitSettled(other);
        assertThat(cluster.node(other).term()).isLessThanOrEqualTo(term + 1);
        assertThat(cluster.node(other).leaderId()).isNotEqualTo(id);
        // Told by the others, it closes its ports.
        await().atMost(JoiningNodes.TIMEOUT)
                .until(() -> JoiningNodes.page(cluster.endpoint(leader)).isEmpty());
        assertThat(cluster.node(other).term()).isLessThanOrEqualTo(term + 1);
    }

    @Test
    @Tag("full")
    void changes_thatWouldHurt_areRefusedInEtcdsWords() {
        start();
        Channel channel = channel();
        List<Member> members = JoiningNodes.list(channel);
        assertRefused(
                () -> JoiningNodes.add(channel, "127.0.0.1:2380", false),
                "INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
        assertRefused(
                () -> JoiningNodes.add(channel, members.get(0).getPeerURLs(0), false),
                "FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
        assertRefused(
                () -> JoiningNodes.add(channel, members.get(0).getPeerURLs(0).replace("http:", "https:"), false),
                "FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
        assertRefused(() -> JoiningNodes.remove(channel, 77), "NOT_FOUND: etcdserver: member not found");
        assertRefused(
                () -> JoiningNodes.members(channel)
                        .memberPromote(
                                MemberPromoteRequest.newBuilder().setID(77).build()),
                "NOT_FOUND: etcdserver: member not found");
        MemberUpdateRequest.Builder update =
                MemberUpdateRequest.newBuilder().setID(members.get(0).getID());
        assertRefused(
                () -> JoiningNodes.members(channel)
                        .memberUpdate(update.addPeerURLs(members.get(1).getPeerURLs(0))
                                .build()),
                "FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
        JoiningNodes.members(channel)
                .memberUpdate(update.clearPeerURLs()
                        .addPeerURLs(members.get(0).getPeerURLs(0))
                        .build());

        Member first = JoiningNodes.add(channel, joiningNodes.newPeerUrl("n4"), false);
        assertRefused(
                () -> JoiningNodes.add(channel, joiningNodes.newPeerUrl("n5"), false),
                "UNAVAILABLE: lockstep: voters change one at a time, and one is still joining or leaving:"
                        + " wait until it has caught up, or remove the one that joins");
        JoiningNodes.remove(channel, first.getID());
        assertThat(JoiningNodes.list(channel)).hasSize(3);

        int leader = cluster.awaitLeader();
        cluster.kill(after(leader));
        await().atMost(JoiningNodes.TIMEOUT)
                .untilAsserted(() -> assertRefused(
                        () -> JoiningNodes.add(cluster.channel(leader), joiningNodes.newPeerUrl("n5"), false),
                        "UNAVAILABLE: etcdserver: unhealthy cluster"));
        assertRefused(
                () -> JoiningNodes.remove(
                        cluster.channel(leader), cluster.node(leader).memberId()),
                "UNAVAILABLE: etcdserver: unhealthy cluster");
    }

    @Test
    @Tag("full")
    void stranger_orOneWhoseDiskWasWiped_isNotLetIn() {
        startWithStableLeader();
        Channel channel = channel();
        String url = joiningNodes.newPeerUrl("n4");
        assertThatThrownBy(() -> joiningNodes.start("n4"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("no member was added under " + url);
        JoiningNodes.add(channel, url, false);
        joiningNodes.start("n4").close();
        EmbeddedCluster.delete(joiningNodes.directory("n4"));
        assertThatThrownBy(() -> joiningNodes.start("n4"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("the member has started before with another data directory");
    }

    /**
     * etcd #19557: the promotion of a learner was lost, and removed members returned. Here there is one member list, in
     * the replicated state, and Raft's configuration follows it.
     */
    @Test
    @Tag("full")
    void leaderLostRightAfterAChange_nextOneFinishesIt() {
        start();
        Member added = JoiningNodes.add(channel(), joiningNodes.newPeerUrl("n4"), true);
        KvNode joined = joiningNodes.start("n4");
        crashTheLeader();
        retry(channel -> JoiningNodes.members(channel)
                .memberPromote(
                        MemberPromoteRequest.newBuilder().setID(added.getID()).build()));
        crashTheLeader();
        joiningNodes.awaitSettled(0);
        retry(channel -> assertThat(JoiningNodes.find(channel, added.getID()).getIsLearner())
                .isFalse());
        // After a crash the others may not have heard of it yet, and it may be the one that leads them.
        retry(channel -> JoiningNodes.remove(channel, added.getID()));
        crashTheLeader();
        retry(channel -> assertThat(JoiningNodes.list(channel)).hasSize(3));
        joiningNodes.awaitSettled(0);
        await().atMost(JoiningNodes.TIMEOUT).until(() -> !joiningNodes.fatals.isEmpty());
        assertThat(joiningNodes.fatals.peek()).contains("was removed from the cluster");
        assertThat(joined.memberId()).isEqualTo(added.getID());
    }

    /** On any of the founders, and again if nobody led. */
    private void retry(Consumer<Channel> call) {
        await().atMost(JoiningNodes.TIMEOUT).untilAsserted(() -> {
            try {
                call.accept(cluster.channel(0));
            } catch (StatusRuntimeException e) {
                // It was done by a try that was told nothing.
                String text = String.valueOf(e.getMessage());
                if (!text.endsWith("can only promote a learner member") && !text.endsWith("member not found")) {
                    throw new AssertionError(e);
                }
            }
        });
    }

    /** If a founder leads. */
    private void crashTheLeader() {
        for (int node = 0; node < 3; node++) {
            if (cluster.node(node).isLeader()) {
                cluster.kill(node);
                cluster.restart(node);
                return;
            }
        }
    }

    @Test
    @Tag("full")
    void clusterShrunkToOne_growsAgainWithoutAPause() {
        start();
        Channel channel = cluster.channel(0);
        Calls.put(channel, "k", "1");
        JoiningNodes.remove(channel, cluster.node(1).memberId());
        joiningNodes.awaitSettled(0);
        // The one that leaves is needed for the majority of its own removal.
        JoiningNodes.remove(channel, cluster.node(2).memberId());
        joiningNodes.awaitSettled(0);
        assertThat(JoiningNodes.list(channel)).hasSize(1);
        assertRefused(
                () -> JoiningNodes.remove(channel, cluster.node(0).memberId()),
                "UNKNOWN: etcdserver: re-configuration failed due to not enough started members");
        JoiningNodes.add(channel, joiningNodes.newPeerUrl("n4"), false);
        Calls.put(channel, "k", "2");
        KvNode joined = joiningNodes.start("n4");
        joiningNodes.awaitSettled(0);
        await().atMost(JoiningNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Calls.get(joined.channel(), "k").equals("2"));
        Calls.put(joined.channel(), "k", "3");
        assertThat(Calls.get(channel, "k")).isEqualTo("3");
    }

    @Test
    @Tag("full")
    void removedWhileCutOff_returnsStopsAndDisturbsNobody() {
        startWithStableLeader();
        int leader = cluster.awaitLeader();
        int away = after(leader);
        int other = after(away);
        cluster.isolate(away);
        await().atMost(JoiningNodes.TIMEOUT).until(() -> cluster.node(away).leaderId() == 0);
        JoiningNodes.remove(cluster.channel(leader), cluster.node(away).memberId());
        joiningNodes.awaitSettled(leader);
        long term = cluster.node(leader).term();
        cluster.heal();
        await().atMost(JoiningNodes.TIMEOUT)
                .until(() -> JoiningNodes.page(cluster.endpoint(away)).isEmpty());
        assertThat(cluster.node(leader).isLeader()).isTrue();
        assertThat(cluster.node(leader).term()).isEqualTo(term);
        assertThat(cluster.node(other).term()).isEqualTo(term);
        Calls.put(cluster.channel(other), "k", "1");
    }

    @Test
    @Tag("full")
    void learnerThatRestartedAndWasPromoted_standsForElection() {
        start();
        int leader = cluster.awaitLeader();
        int behind = after(leader);
        Channel channel = cluster.channel(leader);
        JoiningNodes.remove(channel, cluster.node(after(behind)).memberId());
        joiningNodes.awaitSettled(leader);
        Member added = JoiningNodes.add(channel, joiningNodes.newPeerUrl("n4"), true);
        KvNode learner = joiningNodes.start("n4");
        joiningNodes.awaitSettled(leader);
        Calls.put(channel, "learnt", "1");
        await().atMost(JoiningNodes.TIMEOUT)
                .until(() -> Calls.staleGet(learner.channel(), "learnt").equals("1"));
        learner.close();
        KvNode promoted = joiningNodes.start("n4");
        await().atMost(JoiningNodes.TIMEOUT).ignoreExceptions().until(() -> {
            JoiningNodes.members(channel)
                    .memberPromote(MemberPromoteRequest.newBuilder()
                            .setID(added.getID())
                            .build());
            return true;
        });
        joiningNodes.awaitSettled(leader);
        // Only it and the leader have this: nobody else can be elected.
        cluster.isolate(behind);
        Calls.put(channel, "k", "1");
        cluster.kill(leader);
        cluster.heal();
        await().atMost(JoiningNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Calls.get(cluster.channel(behind), "k").equals("1"));
        assertThat(promoted.isLeader()).isTrue();
    }

    @Test
    @Tag("full")
    void founderOfItsOwn_whoseDiskWasWipedAfterOthersJoined_isStopped() {
        start();
        try (EmbeddedCluster alone = EmbeddedCluster.builder(1)
                        .timing(Duration.ofMillis(100), Duration.ofMillis(1_000))
                        .start();
                JoiningNodes later = new JoiningNodes(alone)) {
            Calls.put(alone.channel(0), "k", "1");
            JoiningNodes.awaitAllStarted(alone.channel(0));
            JoiningNodes.add(alone.channel(0), later.newPeerUrl("n4"), false);
            KvNode joined = later.start("n4");
            later.awaitSettled(0);
            alone.kill(0);
            EmbeddedCluster.delete(later.directory(StoredClusterPorts.name(0)));

            KvNode anew = later.startAsFounder(0);

            await().atMost(JoiningNodes.TIMEOUT).until(() -> !later.fatals.isEmpty());
            assertThat(later.fatals.peek())
                    .contains("bootstrapped", "a second time", Long.toHexString(joined.memberId()));
            assertThat(anew.isLeader()).isFalse();
            assertThat(joined.term()).as("it was not asked for a vote").isLessThan(10);
        }
    }

    private static void assertRefused(Runnable call, String status) {
        assertThatThrownBy(call::run).isInstanceOf(StatusRuntimeException.class).hasMessage(status);
    }
}
