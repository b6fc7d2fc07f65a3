package io.lockstep.node;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches on a whole node. */
class WatchOverGrpcTest {
    @TempDir
    Path directory;

    private KvNode node;

    @BeforeEach
    void start() {
        node = KvNode.start(NodeConfig.embedded(directory.resolve("data")).build());
        awaitLeader();
    }

    private void awaitLeader() {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> kv().range(getRequest("a")).getHeader().getRevision() == 1);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void historyAndWhatFollows_areToldInOrder() {
        put("a", "1");
        put("b", "2");
        put("a", "3");
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("a").setStartRevision(2).setPrevKv(true));
        await().until(() -> watch.events().size() == 2);
        delete("a");
        put("a", "4");

        await().until(() -> watch.events().size() == 4);
        List<Event> events = watch.events();
        assertThat(events).extracting(event -> event.getKv().getModRevision()).containsExactly(2L, 4L, 5L, 6L);
        assertThat(events.get(0).hasPrevKv()).isFalse();
        assertThat(events.get(1).getPrevKv().getValue()).isEqualTo(bytes("1"));
        assertThat(events.get(2).getType()).isEqualTo(Event.EventType.DELETE);
        assertThat(events.get(2).getKv().getVersion()).isZero();
        assertThat(events.get(2).getPrevKv().getValue()).isEqualTo(bytes("3"));
        assertThat(events.get(3).getKv().getCreateRevision()).isEqualTo(6);
        assertThat(events.get(3).hasPrevKv()).isFalse();
    }

    @Test
    @Tag("full")
    void clientThatReadsNothing_missesNothingWhenItDoes() {
        byte[] value = new byte[100_000];
        Watch watch = new Watch(node.channel());
        watch.request(1);
        watch.create(key("a"));
        await().until(() -> watch.responses.size() == 1);
        for (int i = 0; i < 100; i++) {
            put("a", ByteString.copyFrom(value));
        }
        // 10 MB were written and the client took none of it; others are told all the same.
        Watch other = new Watch(node.channel());
        other.request(10);
        other.create(key("b"));
        await().until(() -> other.responses.size() == 1);
        put("b", "x");
        await().until(() -> other.events().size() == 1);

        watch.request(1000);

        await().until(() -> watch.events().size() == 100);
        for (int i = 0; i < 100; i++) {
            assertThat(watch.events().get(i).getKv().getModRevision()).isEqualTo(2 + i);
        }
    }

    @Test
    @Tag("full")
    void historyUnderWrites_joinsWhatHappensWithoutGapOrDouble() throws Exception {
        for (int i = 0; i < 300; i++) {
            put("k/" + i % 7, "old");
        }
        Thread writer = new Thread(() -> {
            for (int i = 0; i < 500; i++) {
                put("k/" + i % 7, "new");
            }
        });
        writer.start();
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Watch watch = new Watch(node.channel());
            watch.request(100_000);
            watch.create(key("k/").setRangeEnd(bytes("k0")).setStartRevision(2 + i * 50L));
            watches.add(watch);
        }
        writer.join();

        for (int i = 0; i < 5; i++) {
            Watch watch = watches.get(i);
            int expected = 800 - i * 50;
            await().until(() -> watch.events().size() >= expected);
            List<Event> events = watch.events();
            assertThat(events).hasSize(expected);
            for (int e = 0; e < expected; e++) {
                assertThat(events.get(e).getKv().getModRevision()).isEqualTo(2 + i * 50L + e);
            }
        }
    }

    @Test
    void compactedRevision_endsTheWatchWithIt() {
        put("a", "1");
        put("a", "2");
        put("a", "3");
        kv().compact(CompactionRequest.newBuilder()
                .setRevision(3)
                .setPhysical(true)
                .build());
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("a").setStartRevision(2));
        watch.create(key("a").setStartRevision(3).setPrevKv(true));

        await().until(() -> watch.responses.size() == 4);
        WatchResponse end = watch.responses.stream()
                .filter(WatchResponse::getCanceled)
                .findFirst()
                .orElseThrow();
        assertThat(end.getCompactRevision()).isEqualTo(3);
        assertThat(end.getWatchId()).isZero();
        assertThat(end.getHeader().getRevision()).isZero();
        assertThat(watch.events()).extracting(Event::hasPrevKv).containsExactly(false, true);
    }

    /** 70 MB: more than the deletion's events may take in memory, with what they deleted. */
    @Test
    @Tag("full")
    void largeDeletion_isHeardByAllButThoseForWhomItIsTooMuch() {
        ByteString megabyte = ByteString.copyFrom(new byte[1_000_000]);
        for (int i = 10; i < 80; i++) {
            put("big/" + i, megabyte);
        }
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("big/").setRangeEnd(bytes("big0")));
        watch.create(key("big/").setRangeEnd(bytes("big0")).setPrevKv(true));
        watch.create(key("big/42").setPrevKv(true));
        watch.create(key("big/79").setPrevKv(true)); // its key is read after the memory has run out
        await().until(() -> watch.responses.size() == 4);

        DeleteRangeResponse deleted = kv().deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(bytes("big/"))
                .setRangeEnd(bytes("big0"))
                .build());
        put("big/42", "again");

        assertThat(deleted.getDeleted()).isEqualTo(70);
        await().until(() -> watch.events().size() == 70 + 1 + 1 + 1 + 1);
        assertThat(watch.responses)
                .filteredOn(WatchResponse::getCanceled)
                .singleElement()
                .satisfies(end -> {
                    assertThat(end.getWatchId()).isEqualTo(1);
                    assertThat(end.getCompactRevision())
                            .isEqualTo(deleted.getHeader().getRevision() + 1);
                });
        assertThat(watch.events())
                .filteredOn(Event::hasPrevKv)
                .extracting(event -> event.getPrevKv().getValue())
                .containsExactly(megabyte, megabyte);
    }

    @Test
    @Tag("full")
    void progressAsked_isAnsweredBehindTheEvents() {
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("a"));
        await().until(() -> watch.responses.size() == 1);
        put("a", "1");
        put("z", "1");
        await().until(() -> watch.events().size() == 1);
        watch.send(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());

        await().until(() -> watch.responses.size() == 3);
        assertThat(watch.responses.get(2).getWatchId()).isEqualTo(-1);
        assertThat(watch.responses.get(2).getHeader().getRevision()).isEqualTo(3);
        assertThat(watch.responses.get(2).getHeader().getMemberId()).isEqualTo(node.memberId());
    }

    @Test
    void progressAsked_isFollowedByNotificationsOfLaterWrites() {
        Watch watch = new Watch(node.channel());
        watch.request(Integer.MAX_VALUE);
        watch.create(key("a").setProgressNotify(true));
        AtomicInteger requests = new AtomicInteger();

        await().until(() -> {
            requests.incrementAndGet();
            watch.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            put("z", "1");
            put("z", "2");
            return watch.responses.stream()
                            .filter(response -> response.getWatchId() == -1)
                            .count()
                    > requests.get();
        });

        assertThat(watch.events()).isEmpty();
    }

    @Test
    @Tag("full")
    void progressInterval_isTheOneThatWasSet() {
        node.close();
        node = KvNode.start(NodeConfig.embedded(directory.resolve("quick"))
                .limits(NodeLimits.DEFAULT.withWatchProgressInterval(Duration.ofMillis(100)))
                .build());
        awaitLeader();
        put("z", "1");
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("a").setProgressNotify(true));
        watch.create(key("a"));

        await().until(() -> watch.responses.size() >= 5);
        List<WatchResponse> told = watch.responses.stream()
                .filter(response -> !response.getCreated())
                .toList();
        assertThat(told)
                .allSatisfy(response -> assertThat(response.getWatchId()).isZero())
                .allSatisfy(response -> assertThat(response.getEventsCount()).isZero())
                .allSatisfy(response ->
                        assertThat(response.getHeader().getRevision()).isEqualTo(2));
    }

    @Test
    @Tag("full")
    void nodeClosing_endsTheStreamAsStopped() {
        Watch watch = new Watch(node.channel());
        watch.request(100);
        watch.create(key("a"));
        await().until(() -> watch.responses.size() == 1);

        node.close();

        await().until(() -> watch.status != null);
        assertThat(watch.status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** etcd #20262: a client resumes after the last revision that it was told. */
    @Test
    @Tag("full")
    void nodeClosing_sendsProgressToThoseWhoAsked_soThatTheyResumeAfterACompaction() {
        node.close();
        NodeConfig config = NodeConfig.embedded(directory.resolve("restarted"))
                .clientUrls("http://127.0.0.1:0")
                .build();
        node = KvNode.start(config);
        awaitLeader();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        node.clientAddresses().get(0))
                .usePlaintext()
                .build();
        Watch watch = new Watch(channel);
        try {
            watch.request(100);
            watch.create(key("quiet").setWatchId(1).setProgressNotify(true));
            watch.create(key("quiet").setWatchId(2));
            watch.create(key("quiet").setWatchId(3).setProgressNotify(true).setStartRevision(100));
            await().until(() -> watch.responses.size() == 3);
            List.of("1", "2", "3").forEach(value -> put("busy", value));
            kv().compact(CompactionRequest.newBuilder().setRevision(4).build());

            node.close();

            await().until(() -> watch.status != null);
        } finally {
            channel.shutdownNow();
        }
        assertThat(watch.responses).hasSize(4);
        WatchResponse last = watch.responses.getLast();
        assertThat(last.getWatchId()).isOne();
        assertThat(last.getHeader().getRevision()).isEqualTo(4);

        node = KvNode.start(config);
        Watch resumed = new Watch(node.channel());
        resumed.request(100);
        resumed.create(key("quiet").setStartRevision(last.getHeader().getRevision() + 1));
        NamedNodes.served(() -> kv().put(putRequest("quiet")));
        await().until(() -> !resumed.events().isEmpty());
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(Duration.ofSeconds(60));
    }

    private void put(String key, String value) {
        put(key, bytes(value));
    }

    private void put(String key, ByteString value) {
        kv().put(putRequest(key, value));
    }

    private void delete(String key) {
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    private static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }

    private static final class Watch extends ClientCall.Listener<WatchResponse> {
        final List<WatchResponse> responses = new CopyOnWriteArrayList<>();
        volatile @Nullable Status status;
        private final ClientCall<WatchRequest, WatchResponse> call;

        Watch(Channel channel) {
            call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
        }

        void request(int count) {
            call.request(count);
        }

        void create(WatchCreateRequest.Builder request) {
            send(WatchRequest.newBuilder().setCreateRequest(request).build());
        }

        void send(WatchRequest request) {
            call.sendMessage(request);
        }

        List<Event> events() {
            List<Event> events = new ArrayList<>();
            responses.forEach(response -> events.addAll(response.getEventsList()));
            return events;
        }

        @Override
        public void onMessage(WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onClose(Status closed, Metadata trailers) {
            status = closed;
        }
    }
}
