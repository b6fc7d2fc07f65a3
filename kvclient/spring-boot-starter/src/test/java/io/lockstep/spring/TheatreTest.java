package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.ClientException;
import io.lockstep.client.Codec;
import io.lockstep.client.Compare;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkerOptions;
import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;
import org.springframework.test.context.TestPropertySource;

/** The examples of docs/use/spring.md as one application. Its own endpoints are invalid, so it starts only if the test's replace them. */
@TestPropertySource(
        properties = {
            "lockstep.endpoints=not:valid",
            "lockstep.prefix=theatre/",
            "lockstep.config.prefix=config/",
            "lockstep.timeout=60s",
            "spring.main.banner-mode=off"
        })
@Tag("full")
@SpringBootTest(properties = "lockstep.lease-ttl=2s")
@Lockstep
class TheatreTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Autowired
    Keyspace keys;

    @Autowired
    LeaderLatch latch;

    @Autowired
    Seats seats;

    @Autowired
    Sales sales;

    @Configuration
    @ImportAutoConfiguration(LockstepAutoConfiguration.class)
    @Import({Seats.class, Sales.class, Report.class})
    @EnableScheduling
    static class Theatre {
        @Bean
        QueueWorker printer(Keyspace keys) {
            return keys.queue("tickets")
                    .worker(
                            WorkerOptions.DEFAULT.attempts(5),
                            item -> item.done(Txn.of(Op.put("printed/" + item.value(), "yes"))));
        }

        @Bean
        LeaderLatch reporter(Keyspace keys) {
            return keys.latch("reporter");
        }
    }

    @Service
    record Seats(Keyspace keys) {
        static final Codec<Integer> NUMBER = Codec.ofText(String::valueOf, Integer::valueOf);

        void add(String show, int more) {
            keys.update("seats/" + show, NUMBER, free -> Optional.of(free.orElse(0) + more));
        }

        boolean book(String show, String guest) {
            String key = "seats/" + show;
            while (true) {
                KeyValue free = keys.read(key).first().orElse(null);
                if (free == null || free.value(NUMBER) == 0) {
                    return false;
                }
                Txn booking = Txn.when(Compare.modRevision(key).equalTo(free.modRevision()))
                        .then(
                                Op.put(key, String.valueOf(free.value(NUMBER) - 1)),
                                keys.queue("tickets").adding(guest));
                if (keys.commit(booking).succeeded()) {
                    return true;
                }
            }
        }
    }

    @Component
    record Report(Keyspace keys, LeaderLatch latch) {
        @Scheduled(fixedDelay = 1000)
        void write() {
            latch.term().ifPresent(term -> {
                Txn report = Txn.when(term.leads()).then(Op.put("report", "done"));
                if (!keys.commit(report).succeeded()) {
                    System.out.println("leadership lost, nothing written");
                }
            });
        }
    }

    static class Sales {
        private final List<String> changes = new CopyOnWriteArrayList<>();

        @Autowired
        Environment environment;

        boolean isOpen() {
            return environment.getProperty("sales.open", Boolean.class, false);
        }

        @EventListener
        void changed(PropertiesChangedEvent event) {
            changes.addAll(event.names());
        }
    }

    @Test
    void leaderKilled_bookingContinues(IsolatedCluster cluster) {
        seats.add("hamlet", 1);
        cluster.kill(cluster.awaitLeader());
        assertThat(seats.book("hamlet", "ada")).isTrue();
        assertThat(seats.book("hamlet", "bob")).isFalse();
        await().atMost(LONG).until(() -> keys.get("printed/ada").isPresent());
    }

    @Test
    void applicationCutOff_anotherInstanceTakesOver(IsolatedCluster cluster, String[] endpoints) {
        await().atMost(LONG).until(latch::isLeader);
        try (KvClient other = KvClient.builder().endpoints(endpoints).build();
                LeaderLatch rival =
                        other.keys().withPrefix("theatre/").latch("reporter").start()) {
            cluster.link("application").cut();
            await().atMost(LONG).until(() -> rival.isLeader() && !latch.isLeader());
            assertThatThrownBy(() -> keys.withTimeout(Duration.ofSeconds(1)).get("report"))
                    .isInstanceOf(ClientException.class);
        }
        cluster.heal();
        await().atMost(LONG).until(latch::isLeader);
    }

    @Test
    void flag_written_reachesTheApplication() {
        assertThat(sales.isOpen()).isFalse();
        keys.commitOnce(Txn.of(Op.put("config/sales.open", "true")));
        await().atMost(LONG).until(() -> sales.isOpen() && sales.changes.contains("sales.open"));
    }

    @Test
    void seats_bookedByManyAtOnce_areNotOversold() {
        seats.add("faust", 3);
        List<CompletableFuture<Boolean>> guests = IntStream.range(0, 8)
                .mapToObj(guest -> CompletableFuture.supplyAsync(
                        () -> seats.book("faust", "guest " + guest), task -> new Thread(task).start()))
                .toList();
        assertThat(guests).filteredOn(CompletableFuture::join).hasSize(3);
    }

    @Test
    void report_isWrittenByTheLeader() {
        await().atMost(LONG).until(() -> keys.get("report").isPresent());
    }
}
