package io.lockstep.node.embedded;

import static io.lockstep.node.embedded.SiteCalls.TIMEOUT;
import static io.lockstep.node.embedded.SiteCalls.follow;
import static io.lockstep.node.embedded.SiteCalls.lead;
import static io.lockstep.node.embedded.SiteCalls.yieldTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.mvcc.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A planned switch between two clusters, while clients write and watch. */
@Tag("full")
class SiteSwitchTest {
    private static EmbeddedCluster a;
    private static EmbeddedCluster b;

    @BeforeAll
    static void start() {
        a = EmbeddedCluster.start(3);
        b = EmbeddedCluster.start(3);
        follow(b, a.endpoints(), false);
    }

    @AfterAll
    static void close() {
        a.close();
        b.close();
    }

    private static void awaitMoreWrites(SiteWriters writers) {
        int before = writers.acknowledged().size();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> writers.acknowledged().size() > before + 200);
    }

    private static void switchOver(EmbeddedCluster from, EmbeddedCluster to) {
        long begunNanos = System.nanoTime();
        yieldTo(from, to);
        lead(to);
        System.out.println("switched in "
                + Duration.ofNanos(System.nanoTime() - begunNanos).toMillis() + " ms");
    }

    @Test
    void switchUnderLoad_thereAndBack_losesNoWriteAndNoEvent() {
        try (RecordedWatch atA = new RecordedWatch(a.channel(1));
                RecordedWatch atB = new RecordedWatch(b.channel(1))) {
            SiteWriters writers = new SiteWriters(List.of(a, b));
            try (writers) {
                awaitMoreWrites(writers);
                switchOver(a, b);
                awaitMoreWrites(writers);
                switchOver(b, a);
                awaitMoreWrites(writers);
            }
            System.out.println("at most " + writers.longestGapMillis() + " ms without a write");
            long last =
                    writers.acknowledged().keySet().stream().max(Long::compare).orElseThrow();
            for (RecordedWatch watch : List.of(atA, atB)) {
                await().atMost(TIMEOUT)
                        .until(() -> watch.revision() >= last || !watch.end().isEmpty());
                assertThat(watch.end()).isEmpty();
                assertComplete(watch.events(), writers.acknowledged());
            }
        }
    }

    private static void assertComplete(List<Event> events, Map<Long, String> acknowledged) {
        long next = 2;
        int found = 0;
        for (Event event : events) {
            long revision = event.getKv().getModRevision();
            assertThat(revision).as("the next revision").isEqualTo(next++);
            String value = acknowledged.get(revision);
            if (value != null) {
                assertThat(event.getKv().getValue().toStringUtf8()).isEqualTo(value);
                found++;
            }
        }
        assertThat(found).isEqualTo(acknowledged.size());
    }
}
