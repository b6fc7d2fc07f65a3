package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.WorkerOptions;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.PassThruLockRegistry;

/** The keyspace, latches, workers and the registry of locks as beans. */
@Lockstep(nodes = 1)
@Tag("full")
final class RecipeBeansTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private ApplicationContextRunner application;
    private String prefix;

    @Configuration(proxyBeanMethods = false)
    static class Recipes {
        private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();

        @Bean
        LeaderLatch latch(Keyspace keys) {
            return keys.latch("latch");
        }

        @Bean
        QueueWorker worker(Keyspace keys) {
            return keys.queue("jobs").worker(WorkerOptions.DEFAULT, item -> handled.add(item.value()));
        }
    }

    @BeforeEach
    void configure(EmbeddedCluster cluster, TestInfo test) {
        prefix = test.getTestMethod().orElseThrow().getName() + "/";
        application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(LockstepAutoConfiguration.class, LockRegistryAutoConfiguration.class))
                .withPropertyValues(
                        "lockstep.endpoints="
                                + cluster.link("application").endpoints().get(0),
                        "lockstep.timeout=60s",
                        "lockstep.lease-ttl=60s",
                        "lockstep.prefix=" + prefix);
    }

    @Test
    void keyspace_withAPrefix_storesItsKeysBelowIt() {
        application.run(context -> {
            context.getBean(Keyspace.class).put("greeting", "hello");
            assertThat(context.getBean(KvClient.class).keys().get(prefix + "greeting"))
                    .contains("hello");
        });
    }

    @Test
    void latchAndWorker_followTheApplicationThroughStartStopAndRestart() {
        application.withUserConfiguration(Recipes.class).run(context -> {
            Keyspace keys = context.getBean(Keyspace.class);
            LeaderLatch latch = context.getBean(LeaderLatch.class);
            QueueWorker worker = context.getBean(QueueWorker.class);
            assertThat(latch.await(LONG)).isTrue();
            assertThat(worker.isRunning()).isTrue();

            context.stop();

            assertThat(latch.isRunning()).isFalse();
            assertThat(worker.isRunning()).isFalse();
            await().atMost(LONG).until(() -> keys.leader("latch").isEmpty());
            keys.queue("jobs").add("sweep");

            context.start();

            assertThat(latch.await(LONG)).isTrue();
            assertThat(context.getBean(Recipes.class).handled.poll(60, TimeUnit.SECONDS))
                    .isEqualTo("sweep");
        });
    }

    @Test
    void worker_withoutAWebServer_keepsTheJvmAliveUntilTheApplicationStops() {
        long before = keepers();
        ApplicationContextRunner worker = application.withUserConfiguration(Recipes.class);

        worker.withPropertyValues("spring.main.keep-alive=false")
                .run(context -> assertThat(keepers()).isEqualTo(before));
        application.run(context -> assertThat(keepers()).isEqualTo(before));
        worker.run(context -> assertThat(keepers()).isEqualTo(before + 1));

        await().atMost(LONG).until(() -> keepers() == before);
    }

    private static long keepers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("lockstep-keep-alive") && !thread.isDaemon())
                .count();
    }

    @Test
    void properties_inABuildAheadOfTime_needNoCluster() {
        System.setProperty(AbstractAotProcessor.AOT_PROCESSING, "true");
        try {
            new ApplicationContextRunner()
                    .withInitializer(new PropertySourceInitializer())
                    .withPropertyValues("lockstep.config.prefix=config/")
                    .run(context -> assertThat(context).hasNotFailed());
        } finally {
            System.clearProperty(AbstractAotProcessor.AOT_PROCESSING);
        }
    }

    @Test
    void latchAndWorker_clusterIsDown_applicationStartsAndTheyFollow(EmbeddedCluster cluster) {
        cluster.link("application").cut();
        application.withUserConfiguration(Recipes.class).run(context -> {
            LeaderLatch latch = context.getBean(LeaderLatch.class);
            assertThat(latch.isRunning()).isTrue();
            assertThat(latch.isLeader()).isFalse();

            cluster.heal();

            assertThat(latch.await(LONG)).isTrue();
        });
    }

    @Test
    void registry_lockOfAKey_excludesOtherInstancesAndThreadsButNotItsHolder() {
        application.run(one -> application.run(other -> {
            LockRegistry here = one.getBean(LockRegistry.class);
            LockRegistry there = other.getBean(LockRegistry.class);

            assertThat(here.obtain("orders/1").tryLock()).isTrue();

            assertThat(isFree(there.obtain("orders/1"))).isFalse();
            assertThat(CompletableFuture.supplyAsync(() -> isFree(here.obtain("orders/1"))))
                    .succeedsWithin(LONG)
                    .isEqualTo(false);
            assertThat(isFree(here.obtain("orders/1"))).isTrue();
            assertThat(isFree(there.obtain("orders"))).isTrue();
            assertThat(isFree(there.obtain("orders%2F1"))).isTrue();

            here.obtain("orders/1").unlock();

            assertThat(there.<String, RuntimeException>executeLocked("orders/1", LONG, () -> "inside"))
                    .isEqualTo("inside");
        }));
    }

    @Test
    void registry_withoutTheLibraryOrWithTheApplicationsOwn_isLeftOut() {
        application
                .withClassLoader(new FilteredClassLoader(LockRegistry.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("lockstepLockRegistry"));
        application
                .withBean(PassThruLockRegistry.class)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("lockstepLockRegistry"));
    }

    private static boolean isFree(Lock lock) {
        boolean free = lock.tryLock();
        if (free) {
            lock.unlock();
        }
        return free;
    }
}
