package io.lockstep.node.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Crosses the ways to ask for a cluster with JUnit's life cycles and places of injection. All cases run in parallel mode. */
@Tag("full")
@Timeout(300)
class LifeCyclesTest {
    /** How many tests are using each cluster. */
    private static final Map<EmbeddedCluster, AtomicInteger> USERS = new ConcurrentHashMap<>();

    @ParameterizedTest
    @CsvSource({
        "Shared, per_method, 1",
        "Shared, per_class, 1",
        "PerMethod, per_method, 3",
        "PerMethod, per_class, 3",
        "StaticField, per_method, 1",
        "StaticField, per_class, 1",
        "InstanceField, per_method, 3",
        "InstanceField, per_class, 1",
        "Nesting, per_method, 5",
        "Nesting, per_class, 5",
        "Constructors, per_method, 3",
        "Sources, per_method, 1",
        "Sources, per_class, 1",
        "ClassSource, per_method, 1"
    })
    void tests_inParallel_haveTheNearestClusterToThemselves(String name, String lifeCycle, int clusters)
            throws Exception {
        assertThat(failures(Class.forName(Cases.class.getName() + "$" + name), lifeCycle))
                .isEmpty();

        assertThat(USERS.keySet())
                .hasSize(clusters)
                .allSatisfy(cluster -> assertThat(cluster.directory()).doesNotExist());
    }

    @ParameterizedTest
    @CsvSource({"per_method, prepare", "per_class, TooEarly"})
    void parameter_outsideAMethodWithItsOwnCluster_isRefusedWithAdvice(String lifeCycle, String place) {
        assertThat(failures(Cases.TooEarly.class, lifeCycle))
                .singleElement()
                .asString()
                .contains(place + " runs outside the test method", "EmbeddedCluster to a @BeforeEach method");
    }

    private static List<Throwable> failures(Class<?> tests, String lifeCycle) {
        USERS.clear();
        return EngineTestKit.engine("junit-jupiter")
                .configurationParameters(Map.of(
                        "junit.jupiter.testinstance.lifecycle.default", lifeCycle,
                        "junit.jupiter.execution.parallel.enabled", "true",
                        "junit.jupiter.execution.parallel.config.strategy", "fixed",
                        "junit.jupiter.execution.parallel.config.fixed.parallelism", "3"))
                .selectors(selectClass(tests))
                .execute()
                .allEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class)
                        .getThrowable()
                        .orElseThrow())
                .toList();
    }

    private static void useAlone(EmbeddedCluster cluster) {
        AtomicInteger users = USERS.computeIfAbsent(cluster, _ -> new AtomicInteger());
        assertThat(users.incrementAndGet()).as("tests that use the cluster").isOne();
        cluster.awaitReady(Duration.ofSeconds(60));
        users.decrementAndGet();
    }

    static final class Cases {
        @Execution(ExecutionMode.CONCURRENT)
        abstract static class ThreeTests {
            private final Set<EmbeddedCluster> prepared = ConcurrentHashMap.newKeySet();

            @BeforeEach
            void before(EmbeddedCluster cluster) {
                assertThat(cluster.size()).isOne();
                assertThat(prepared.add(cluster)).isTrue();
            }

            @RepeatedTest(2)
            void leavesAFault(EmbeddedCluster cluster) {
                useAlone(cluster);
                cluster.pause(0);
            }

            @AfterEach
            void after(EmbeddedCluster cluster) {
                assertThat(prepared.remove(cluster)).isTrue();
            }

            @Nested
            class Inherited {
                @TestFactory
                Stream<DynamicTest> dynamic(EmbeddedCluster cluster) {
                    return Stream.of(DynamicTest.dynamicTest("uses it", () -> useAlone(cluster)));
                }
            }
        }

        @Lockstep(nodes = 1)
        static class Shared extends ThreeTests {
            @Nested
            class Prepared {
                @BeforeAll
                @AfterAll
                static void around(EmbeddedCluster cluster) {
                    useAlone(cluster);
                }

                @Test
                void isKnownToOtherExtensions(EmbeddedCluster cluster) {
                    assertThat(LockstepExtension.sharedBy(Prepared.class)).containsSame(cluster);
                }
            }
        }

        @Lockstep(nodes = 1, perMethod = true)
        static class PerMethod extends ThreeTests {}

        static class StaticField extends ThreeTests {
            @RegisterExtension
            static final LockstepExtension LOCKSTEP = LockstepExtension.ofOne();

            @AfterEach
            void fieldAgrees(EmbeddedCluster cluster) {
                assertThat(LOCKSTEP.cluster()).isSameAs(cluster);
            }
        }

        static class InstanceField extends ThreeTests {
            @RegisterExtension
            final LockstepExtension lockstep = LockstepExtension.ofOne();

            @AfterEach
            void fieldAgrees(EmbeddedCluster cluster) {
                assertThat(lockstep.cluster()).isSameAs(cluster);
            }
        }

        @Lockstep(nodes = 1)
        @Execution(ExecutionMode.CONCURRENT)
        static class Nesting {
            Nesting(EmbeddedCluster unused) {}

            @AfterEach
            void after(EmbeddedCluster cluster) {
                useAlone(cluster);
            }

            @Test
            void outer() {}

            @Nested
            @Lockstep(nodes = 3)
            class Three {
                @Nested
                class Deeper {
                    @Test
                    void size(EmbeddedCluster cluster) {
                        assertThat(cluster.size()).isEqualTo(3);
                    }
                }
            }

            @Nested
            @Lockstep(nodes = 1, perMethod = true)
            class Fresh {
                @RepeatedTest(2)
                void sharesNone() {
                    assertThat(LockstepExtension.sharedBy(Fresh.class)).isEmpty();
                }
            }

            @Nested
            class WithField {
                @RegisterExtension
                static final LockstepExtension LOCKSTEP = LockstepExtension.ofOne();

                @Test
                void fieldIsNearer(EmbeddedCluster cluster) {
                    assertThat(LOCKSTEP.cluster()).isSameAs(cluster);
                }
            }
        }

        @Lockstep(nodes = 1)
        @Execution(ExecutionMode.CONCURRENT)
        static class Constructors {
            private final EmbeddedCluster constructed;

            Constructors(EmbeddedCluster cluster) {
                constructed = cluster;
                useAlone(cluster);
            }

            @AfterEach
            void after(EmbeddedCluster cluster) {
                assertThat(cluster).isSameAs(constructed);
            }

            @RepeatedTest(2)
            void shared() {}

            @Test
            @Lockstep(nodes = 1)
            void own() {}

            @Nested
            @Lockstep(nodes = 1, perMethod = true)
            class Fresh {
                Fresh(List<String> endpoints) {
                    assertThat(endpoints).isEqualTo(constructed.endpoints());
                }

                @Test
                void own() {}
            }
        }

        @Lockstep(nodes = 1)
        @Execution(ExecutionMode.CONCURRENT)
        static class Sources {
            static Stream<Arguments> carts(EmbeddedCluster cluster) {
                return Stream.of(Arguments.of(cluster, List.of("tea"), new String[] {"tea"}));
            }

            @ParameterizedTest
            @MethodSource("carts")
            void ownArgumentsFirst(EmbeddedCluster cluster, List<String> list, String[] array, List<String> endpoints) {
                assertThat(list).containsExactly("tea").containsExactly(array);
                assertThat(endpoints).isEqualTo(cluster.endpoints());
                useAlone(cluster);
            }
        }

        @Lockstep(nodes = 1)
        @Execution(ExecutionMode.CONCURRENT)
        @ParameterizedClass
        @MethodSource("carts")
        record ClassSource(List<String> items, EmbeddedCluster cluster) {
            static List<List<String>> carts() {
                return List.of(List.of("tea"), List.of("tea", "milk"));
            }

            @Test
            void hasBoth(List<String> endpoints) {
                assertThat(items).contains("tea");
                assertThat(endpoints).isEqualTo(cluster.endpoints());
                useAlone(cluster);
            }
        }

        @Lockstep(perMethod = true)
        static class TooEarly {
            TooEarly(EmbeddedCluster cluster) {
                useAlone(cluster);
            }

            @BeforeAll
            static void prepare(EmbeddedCluster cluster) {}

            @Test
            void never() {}
        }
    }
}
