package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.group.PeerFirewall.Action;
import io.lockstep.node.raft.group.PeerFirewall.Connection;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.proto.peer.Lane;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Three members, some of whose connections fail while those in the opposite direction work. */
@Tag("full")
class OneWayFaultTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final String KIND = "test";
    private static final ByteString LARGE = ByteString.copyFrom(new byte[20_000]);

    /** Who opens the failing connections, and to whom. The roles are those at the start of the fault. */
    enum Direction {
        FOLLOWERS_TO_LEADER,
        ONE_FOLLOWER_TO_LEADER,
        LEADER_TO_FOLLOWERS,
        LEADER_TO_ONE_FOLLOWER,
        FOLLOWER_TO_FOLLOWER
    }

    private TestCluster cluster;
    private PeerFirewall firewall;
    private Member leader;
    private Member follower;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory, 3, 0x1a7);
        firewall = new PeerFirewall(cluster);
        for (Member member : cluster.startAll().nodes) {
            member.group
                    .messenger()
                    .handle(KIND, (from, payload) -> CompletableFuture.completedFuture(ByteString.EMPTY));
        }
        await().atMost(TIMEOUT).until(() -> serving(ByteString.EMPTY).size() == 3 && isFullyConnected());
        leader = cluster.leader();
        follower = cluster.follower();
    }

    @AfterEach
    void stop() {
        cluster.nodes.forEach(member -> member.group.abandon());
        firewall.close();
    }

    @Test
    void leader_whosePortDropsPackets_handsOver() {
        firewall.block(Action.DROP, connection -> connection.to() == leader.id());

        awaitServingMajority();
        assertThat(cluster.leader()).isNotSameAs(leader);
    }

    @Test
    void calls_whoseOwnConnectionIsRefused_useAnother() {
        firewall.block(Action.REFUSE, connection -> connection.lane() == Lane.CLIENTS);

        await().atMost(TIMEOUT).until(() -> serving(ByteString.EMPTY).size() == 3);
    }

    @Test
    void leader_withAWrongMtu_handsOverThoughLargeWritesEnterOnlyThroughOneFollower() {
        firewall.block(
                Action.DROP_LARGE, connection -> connection.from() == leader.id() || connection.to() == leader.id());

        await().atMost(TIMEOUT).until(() -> {
            follower.group.messengerOfSender().call(leader.id(), KIND, LARGE, CALL_TIMEOUT);
            return cluster.leader() != leader;
        });
        await().atMost(TIMEOUT).until(() -> serving(LARGE).size() >= 2);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @MethodSource("faults")
    void majority_whileOneKindOfConnectionFails_serves(Direction direction, Lane lane, Action action) {
        long term = leader.leaderTerm;
        firewall.block(action, connection -> connection.lane() == lane && goes(connection, direction));

        // The second wait outlasts every timeout of a connection, which could end the service again.
        awaitServingMajority();
        await().pollDelay(Duration.ofSeconds(5))
                .atMost(TIMEOUT)
                .until(() -> serving(ByteString.EMPTY).size() >= 2);
        System.out.printf(
                "%s, %s, %s: %d members serve, %d terms later%n",
                direction, lane, action, serving(ByteString.EMPTY).size(), cluster.leader().leaderTerm - term);
    }

    static Stream<Arguments> faults() {
        return Stream.of(Direction.values())
                .flatMap(direction -> Stream.of(Lane.CONTROL, Lane.APPEND, Lane.CLIENTS)
                        .flatMap(lane -> Stream.of(Action.DROP, Action.REFUSE)
                                .map(action -> Arguments.of(direction, lane, action))));
    }

    private boolean goes(Connection connection, Direction direction) {
        return switch (direction) {
            case FOLLOWERS_TO_LEADER -> connection.to() == leader.id();
            case ONE_FOLLOWER_TO_LEADER -> connection.from() == follower.id() && connection.to() == leader.id();
            case LEADER_TO_FOLLOWERS -> connection.from() == leader.id();
            case LEADER_TO_ONE_FOLLOWER -> connection.from() == leader.id() && connection.to() == follower.id();
            case FOLLOWER_TO_FOLLOWER -> connection.from() != leader.id() && connection.to() != leader.id();
        };
    }

    private boolean isFullyConnected() {
        return cluster.nodes.stream()
                .allMatch(one -> cluster.nodes.stream()
                        .allMatch(other -> one == other || one.group.transport.isComplete(other.id())));
    }

    private void awaitServingMajority() {
        await().atMost(TIMEOUT).until(() -> serving(ByteString.EMPTY).size() >= 2);
    }

    /** Returns the members at which a client could write and read. */
    private List<Member> serving(ByteString write) {
        Member current = cluster.leader();
        String value = "at " + System.nanoTime();
        if (!succeeds(current.propose(value)) || !succeeds(current.readIndex())) {
            return List.of();
        }
        return cluster.nodes.stream()
                .filter(member -> member == current || (calls(member, current, write) && applies(member, value)))
                .toList();
    }

    /** A follower forwards writes on one connection, and asks for the read index on another. */
    private static boolean calls(Member from, Member to, ByteString write) {
        return succeeds(from.group.messengerOfSender().call(to.id(), KIND, write, CALL_TIMEOUT))
                && succeeds(from.group.messenger().call(to.id(), KIND, ByteString.EMPTY, CALL_TIMEOUT));
    }

    private static boolean applies(Member member, String value) {
        try {
            await().pollDelay(Duration.ZERO)
                    .atMost(CALL_TIMEOUT)
                    .until(() -> member.state.values().contains(value));
            return true;
        } catch (ConditionTimeoutException late) {
            return false;
        }
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure == null)
                .completeOnTimeout(false, CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
