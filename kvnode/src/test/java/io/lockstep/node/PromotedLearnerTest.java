package io.lockstep.node;

import static io.lockstep.node.NamedNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import io.lockstep.api.MemberPromoteRequest;
import io.lockstep.node.config.Recovery;
import io.lockstep.proto.log.MemberRecord;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The promotion of a learner in a cluster to which nobody writes. */
@Tag("full")
class PromotedLearnerTest {
    private NamedNodes nodes;
    private NodeImpl leader;

    @BeforeEach
    void start(@TempDir Path folder) {
        nodes = new NamedNodes(folder);
        nodes.found(Recovery.NONE, "a");
        nodes.add("a", "b", true);
        nodes.start(nodes.settings("b", "a", "b").joining());
        nodes.awaitMembers("a", "a", "b");
        leader = (NodeImpl) NodeManager.getInstance().getAllNodes().stream()
                .filter(node -> nodes.url("a")
                        .endsWith(":" + node.getNodeId().getPeerId().getPort()))
                .findAny()
                .orElseThrow();
        nodes.put("a", "last");
        nodes.awaitStale("b", "last");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    /** JRaft #1282. */
    @Test
    void promotion_whoseFirstResponseTheLeaderMisses_givesTheVote() throws Exception {
        beforeWaitCaughtUp(() -> {
            Thread.sleep(200);
            return true;
        });

        promote();

        assertThat(leader.listPeers()).hasSize(2);
        assertThat(nodes.node("a").inner().members())
                .extracting(MemberRecord::getStage)
                .containsOnly(MemberRecord.Stage.SETTLED);
    }

    @Test
    void promotion_thatIsNotCompleteInTime_doesNotReportSuccess() throws Exception {
        beforeWaitCaughtUp(() -> false);

        assertThatThrownBy(() -> promote())
                .hasMessageStartingWith("UNAVAILABLE: etcdserver: request timed out: the change is committed");
        assertThat(leader.listPeers()).hasSize(1);
    }

    /** Repeats the call only while the leader has not heard that the learner has the log. */
    private void promote() {
        MemberPromoteRequest request = MemberPromoteRequest.newBuilder()
                .setID(nodes.node("b").memberId())
                .build();
        await().atMost(TIMEOUT)
                .ignoreExceptionsMatching(
                        failure -> String.valueOf(failure.getMessage()).contains("in sync with leader"))
                .until(() -> nodes.cluster("a").memberPromote(request), _ -> true);
    }

    /** Runs the action when JRaft has probed the new voter, but does not wait for it yet. False fails that attempt. */
    private void beforeWaitCaughtUp(Callable<Boolean> action) throws ReflectiveOperationException {
        Field field = NodeImpl.class.getDeclaredField("replicatorGroup");
        field.setAccessible(true);
        Object replicators = field.get(leader);
        field.set(
                leader,
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ReplicatorGroup.class},
                        (_, method, arguments) -> method.getName().equals("waitCaughtUp") && !action.call()
                                ? false
                                : method.invoke(replicators, arguments)));
    }
}
