package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A copy whose watch ends, or whose cluster is another one all of a sudden. */
@Timeout(60)
final class ReplicaReloadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** What the cluster is at present: it has one key, written by the newest revision. */
    private record Store(long clusterId, long revision, String value) {
        ResponseHeader header() {
            return ResponseHeader.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(revision)
                    .build();
        }
    }

    private final AtomicReference<Store> store = new AtomicReference<>(new Store(1, 50, "first"));
    /** Ends a watch as soon as it is created; without a reason, watches stay. */
    private final AtomicReference<WatchResponse> end = new AtomicReference<>(WatchResponse.getDefaultInstance());

    private final List<StreamObserver<WatchResponse>> streams = new CopyOnWriteArrayList<>();

    private Server server;
    private KvClient client;

    private final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            Store now = store.get();
            response.onNext(RangeResponse.newBuilder()
                    .setHeader(now.header())
                    .addKvs(io.lockstep.api.mvcc.KeyValue.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setValue(ByteString.copyFromUtf8(now.value())))
                    .build());
            response.onCompleted();
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            streams.add(responses);
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (request.hasCreateRequest()) {
                        responses.onNext(WatchResponse.newBuilder()
                                .setHeader(store.get().header())
                                .setCreated(true)
                                .build());
                        WatchResponse last = end.get();
                        if (last.getCanceled()) {
                            responses.onNext(last);
                        }
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    @BeforeEach
    void start() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Kv())
                .addService(new Watches())
                .build()
                .start();
        client = KvClient.builder().endpoints("127.0.0.1:" + server.getPort()).build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.shutdownNow();
    }

    @Test
    void replica_whoseClusterWasRestored_isLoadedAgain() {
        try (Replica copy = client.keys().replica("k")) {
            assertThat(copy.get("k")).contains("first");

            store.set(new Store(2, 3, "restored"));

            await().atMost(TIMEOUT).until(() -> copy.get("k").orElseThrow().equals("restored"));
            assertThat(copy.revision()).isEqualTo(3);
        }
    }

    @Test
    void watch_whoseClusterWentBack_endsAsAfterACompaction() throws Exception {
        CompletableFuture<ClientException> ended = new CompletableFuture<>();
        client.keys().watch(WatchOptions.key("k"), event -> {}, ended::complete);

        store.set(new Store(2, 3, "restored"));
        streams.forEach(stream -> stream.onError(Status.UNAVAILABLE.asException()));

        assertThat(ended.get().code()).isEqualTo(Status.Code.OUT_OF_RANGE);
    }

    @Test
    void replica_whoseWatchIsCompacted_isLoadedAgain() {
        end.set(WatchResponse.newBuilder()
                .setCanceled(true)
                .setCompactRevision(60)
                .build());
        try (Replica copy = client.keys().replica("k")) {
            store.set(new Store(1, 70, "later"));

            await().atMost(TIMEOUT).until(() -> copy.get("k").orElseThrow().equals("later"));
        }
    }

    @Test
    void replica_whoseWatchIsRefused_saysWhyAndTriesAgain() {
        end.set(WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason("etcdserver: permission denied")
                .build());
        try (Replica copy = client.keys().replica("k")) {
            await().atMost(TIMEOUT).until(() -> copy.failure().isPresent());
            assertThat(copy.failure().orElseThrow()).hasMessage("etcdserver: permission denied");

            end.set(WatchResponse.getDefaultInstance());

            await().atMost(TIMEOUT).until(() -> copy.failure().isEmpty());
        }
    }
}
