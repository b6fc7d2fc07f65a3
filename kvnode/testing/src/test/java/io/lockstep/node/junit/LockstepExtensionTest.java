package io.lockstep.node.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.testkit.engine.EventConditions.finishedWithFailure;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.message;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.LockstepExtensionTest.Cases.Careless;
import io.lockstep.node.junit.LockstepExtensionTest.Cases.NoSuchSize;
import io.lockstep.node.junit.LockstepExtensionTest.Cases.OneInstance;
import io.lockstep.node.junit.LockstepExtensionTest.Cases.Registered;
import io.lockstep.node.junit.LockstepExtensionTest.Cases.SharedByClass;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** The extension as JUnit runs it, on small classes that are no tests by themselves. */
class LockstepExtensionTest {
    private static final List<EmbeddedCluster> SEEN = new ArrayList<>();

    static final class Cases {
        @Lockstep(nodes = 1)
        @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
        static class SharedByClass {
            @Test
            @Order(1)
            void kills(EmbeddedCluster cluster, List<String> endpoints, Channel channel) {
                SEEN.add(cluster);
                assertThat(endpoints).isEqualTo(cluster.endpoints());
                put(channel);
                cluster.kill(0);
            }

            @Test
            @Order(2)
            void findsItRestarted(EmbeddedCluster cluster, Channel channel) {
                SEEN.add(cluster);
                put(channel);
            }

            @Test
            @Order(3)
            @Lockstep(nodes = 1)
            void hasItsOwn(EmbeddedCluster cluster) {
                SEEN.add(cluster);
            }
        }

        @Lockstep(nodes = 1)
        @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
        static class Careless {
            @Test
            @Order(1)
            @Timeout(1)
            void timesOut(EmbeddedCluster cluster) {
                cluster.kill(0);
                cluster.awaitLeader();
            }

            @Test
            @Order(2)
            void closes(EmbeddedCluster cluster, Channel channel) {
                put(channel);
                cluster.close();
            }

            @Test
            @Order(3)
            void findsItRunning(EmbeddedCluster cluster, Channel channel) {
                SEEN.add(cluster);
                put(channel);
            }
        }

        static class Registered {
            @RegisterExtension
            final LockstepExtension lockstep = LockstepExtension.ofOne();

            @Test
            void one() {
                SEEN.add(lockstep.cluster());
            }

            @Test
            void another() {
                SEEN.add(lockstep.cluster());
            }
        }

        @ExtendWith(LastCall.class)
        @Lockstep(nodes = 1)
        @TestInstance(TestInstance.Lifecycle.PER_CLASS)
        static class OneInstance {
            OneInstance(EmbeddedCluster cluster) {
                SEEN.add(cluster);
            }

            @Test
            void hasWhatItsConstructorGot(EmbeddedCluster cluster) {
                SEEN.add(cluster);
            }
        }

        /** Registered first, so its callback is the last one. */
        static class LastCall implements AfterAllCallback {
            @Override
            public void afterAll(ExtensionContext context) {
                put(LockstepExtension.sharedBy(context.getRequiredTestClass())
                        .orElseThrow()
                        .channel(0));
            }
        }

        @Lockstep(nodes = 2)
        static class NoSuchSize {
            @Test
            void never() {}
        }
    }

    private static void put(Channel channel) {
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build());
    }

    private static Events run(Class<?> tests) {
        SEEN.clear();
        return EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(tests))
                .execute()
                .allEvents();
    }

    @Test
    void class_withKilledNode_nextMethodFindsTheSameClusterWhole() {
        run(SharedByClass.class).assertStatistics(stats -> stats.failed(0));
        assertThat(SEEN).hasSize(3);
        assertThat(SEEN.get(0)).isSameAs(SEEN.get(1)).isNotSameAs(SEEN.get(2));
        assertThat(SEEN).allSatisfy(cluster -> assertThat(cluster.directory()).doesNotExist());
    }

    @Test
    void class_whoseMethodsTimeOutOrCloseTheCluster_stillRunsTheNextMethod() {
        assertThat(run(Careless.class).executions().failed().list())
                .singleElement()
                .extracting(failed -> failed.getTerminationInfo()
                        .getExecutionResult()
                        .getThrowable()
                        .orElseThrow())
                .satisfies(timeout -> assertThat(timeout.getSuppressed())
                        .extracting(Throwable::getMessage)
                        .containsExactly("the thread was interrupted while waiting for a leader"));
        assertThat(SEEN.get(0).directory()).doesNotExist();
    }

    @Test
    void cluster_ofASharedInstance_isThereFromItsConstructorToTheLastCallback() {
        run(OneInstance.class).assertStatistics(stats -> stats.failed(0));
        assertThat(SEEN).hasSize(2);
        assertThat(SEEN.get(0)).isSameAs(SEEN.get(1));
        assertThat(SEEN.get(0).directory()).doesNotExist();
        assertThat(LockstepExtension.sharedBy(OneInstance.class)).isEmpty();
    }

    @Test
    void field_thatIsNotStatic_givesEachMethodItsOwn() {
        run(Registered.class).assertStatistics(stats -> stats.failed(0));
        assertThat(SEEN).hasSize(2).doesNotHaveDuplicates();
        assertThat(SEEN).allSatisfy(cluster -> assertThat(cluster.directory()).doesNotExist());
    }

    @Test
    void nodes_two_failsWithOneClearLine() {
        run(NoSuchSize.class)
                .assertThatEvents()
                .haveExactly(
                        1,
                        finishedWithFailure(
                                message("no cluster for LockstepExtensionTest$Cases$NoSuchSize: a cluster of 2 nodes:"
                                        + " it must be 1, 3 or 5")));
    }
}
