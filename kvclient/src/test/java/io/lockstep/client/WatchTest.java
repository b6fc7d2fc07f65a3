package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of the client on three real nodes. */
class WatchTest extends OnThreeNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    WatchTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private static final class Heard implements WatchListener {
        final List<Event> events = new CopyOnWriteArrayList<>();
        final List<WatchResponse> compacted = new CopyOnWriteArrayList<>();
        final List<String> refused = new CopyOnWriteArrayList<>();
        volatile CountDownLatch open = new CountDownLatch(0);
        final AtomicInteger waiting = new AtomicInteger();

        @Override
        public void onAnswer(WatchResponse response) {
            waiting.incrementAndGet();
            try {
                open.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            events.addAll(response.getEventsList());
        }

        @Override
        public void onCompacted(WatchResponse response) {
            compacted.add(response);
        }

        @Override
        public void onRefused(String reason) {
            refused.add(reason);
        }

        List<String> values() {
            return events.stream()
                    .map(event -> event.getKv().getValue().toStringUtf8())
                    .toList();
        }
    }

    private long put(String key, String value) {
        return client.withTimeout(TIMEOUT).keys().put(key, value).revision().orElseThrow();
    }

    private static WatchCreateRequest key(String key, long from) {
        return WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setStartRevision(from)
                .build();
    }

    @Test
    void watch_whoseMemberDies_continuesElsewhereWithoutGapOrDouble() {
        long first = put("resumed", "0");
        Heard heard = new Heard();
        try (Watch watch = client.raw().watch(key("resumed", first), heard)) {
            for (int i = 1; i <= 10; i++) {
                put("resumed", Integer.toString(i));
            }
            await().atMost(TIMEOUT).until(() -> heard.events.size() == 11);
            // Whichever member the watch is at, it is one of these two or moves when they come back.
            for (int member = 0; member < 3; member++) {
                cluster.kill(member);
                // A read is always retried, so after it the client has left the dead member.
                client.withTimeout(TIMEOUT).keys().read("resumed");
                for (int i = 0; i < 5; i++) {
                    put("resumed", Integer.toString(11 + member * 5 + i));
                }
                cluster.restart(member);
                cluster.awaitReady(TIMEOUT);
            }
            await().atMost(TIMEOUT).until(() -> heard.events.size() >= 26);
        }
        assertThat(heard.values())
                .containsExactlyElementsOf(java.util.stream.IntStream.rangeClosed(0, 25)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    @Test
    @Tag("full")
    void watch_ofACompactedRevision_isToldSo() {
        put("compacted", "1");
        long kept = put("compacted", "2");
        client.maintenance().compact(kept, false).join();
        Heard heard = new Heard();
        try (Watch watch = client.raw().watch(key("compacted", 1), heard)) {
            await().atMost(TIMEOUT).until(() -> !heard.compacted.isEmpty());
        }
        assertThat(heard.compacted.get(0).getCompactRevision()).isGreaterThanOrEqualTo(kept);
    }

    @Test
    @Tag("full")
    void watch_ofARangeWithoutKeys_isRefused() {
        Heard heard = new Heard();
        WatchCreateRequest empty = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("b"))
                .setRangeEnd(ByteString.copyFromUtf8("a"))
                .build();
        assertThatThrownBy(() -> client.raw().watch(empty, heard)).hasMessage("mvcc: watcher range is empty");
        await().atMost(TIMEOUT).until(() -> !heard.refused.isEmpty());
        assertThat(heard.refused).containsExactly("mvcc: watcher range is empty");
    }

    @Test
    @Tag("full")
    void listeners_thatBlock_holdUpNoFuture() throws Exception {
        long from = put("blocked", "0");
        Heard blocked = new Heard();
        blocked.open = new CountDownLatch(1);
        List<Watch> watches = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                watches.add(client.raw().watch(key("blocked", from), blocked));
            }
            await().atMost(TIMEOUT).until(() -> blocked.waiting.get() == 8);
            ByteString value = ByteString.copyFromUtf8("1");
            assertThat(client.keys()
                            .async()
                            .put("free", value, PutOptions.DEFAULT)
                            .get(20, TimeUnit.SECONDS))
                    .isNotNull();
        } finally {
            blocked.open.countDown();
            watches.forEach(Watch::close);
        }
    }

    @Test
    @Tag("full")
    void listener_thatBlocks_holdsUpOnlyItsOwnWatch() {
        long from = put("slow", "0");
        Heard slow = new Heard();
        slow.open = new CountDownLatch(1);
        Heard quick = new Heard();
        try (Watch one = client.raw().watch(key("slow", from), slow);
                Watch other = client.raw().watch(key("slow", from), quick)) {
            for (int i = 1; i <= 20; i++) {
                put("slow", Integer.toString(i));
            }
            await().atMost(TIMEOUT).until(() -> quick.events.size() == 21);
            assertThat(slow.events).isEmpty();
            slow.open.countDown();
            await().atMost(TIMEOUT).until(() -> slow.events.size() == 21);
        }
        assertThat(slow.values()).isEqualTo(quick.values());
    }
}
