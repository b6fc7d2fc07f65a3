package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.client.internal.keys.ChunkedRangeScan;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long lists from a real member, whose RangeStream works, is missing, or breaks. */
@Tag("full")
final class ScanTest {
    private static final int KEYS = 200;
    private static final String VALUE = "v".repeat(20_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final RangeRequest ALL = GetOptions.DEFAULT.withPrefix().toRequest(ByteString.copyFromUtf8("list/"));

    private static EmbeddedCluster cluster;
    private static KvClient plain;

    /** The methods that {@link #client} has called. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private boolean lacksStreams;
    private int chunksUntilBreak = Integer.MAX_VALUE;

    private final KvClient client = builder().interceptors(new Faults()).build();

    @BeforeAll
    static void fill() {
        cluster = EmbeddedCluster.start(1);
        plain = builder().build();
        for (int key = 0; key < KEYS; key++) {
            plain.keys().put("list/" + (1_000 + key), VALUE);
        }
    }

    private static KvClientBuilder builder() {
        return KvClient.builder().endpoints(cluster.endpoint(0)).timeout(TIMEOUT);
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @AfterAll
    static void close() {
        plain.close();
        cluster.close();
    }

    private final class Faults implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            calls.add(method.getBareMethodName());
            if (!method.getBareMethodName().equals("RangeStream")) {
                return next.newCall(method, options);
            }
            String name = lacksStreams ? "etcdserverpb.KV/Unheard" : method.getFullMethodName();
            return new Breaking<>(
                    next.newCall(method.toBuilder().setFullMethodName(name).build(), options), chunksUntilBreak);
        }
    }

    private static final class Breaking<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private int left;

        Breaking(ClientCall<Q, A> call, int chunks) {
            super(call);
            this.left = chunks;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(A message) {
                            if (left-- > 0) {
                                super.onMessage(message);
                            } else {
                                cancel("broken by the test", null);
                            }
                        }
                    },
                    headers);
        }
    }

    /** While keys of the range come and go. */
    private void assertScanEqualsRange(RangeRequest.Builder request) {
        RangeResponse expected = plain.raw().range(request.build()).join();
        List<RangeResponse> chunks = new ArrayList<>();
        client.raw().scan(request.build(), chunk -> {
            chunks.add(chunk);
            plain.keys().put("list/1199-late", "unseen");
        });
        plain.keys().delete("list/1199-late");

        assertThat(chunks.stream()
                        .flatMap(chunk -> chunk.getKvsList().stream())
                        .toList()
                        .equals(expected.getKvsList()))
                .isTrue();
        assertThat(chunks).isNotEmpty().allSatisfy(chunk -> {
            assertThat(chunk.getHeader().getRevision())
                    .isEqualTo(expected.getHeader().getRevision());
            assertThat(chunk.getCount()).isEqualTo(expected.getCount());
            assertThat(chunk.getMore()).isEqualTo(expected.getMore());
        });
    }

    @Test
    void longList_comesByOneStream() {
        assertScanEqualsRange(ALL.toBuilder());

        assertThat(calls).containsExactly("Range", "RangeStream");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void limitAndRevision_meanTheSameAsInRange(boolean inPages) {
        lacksStreams = inPages;
        for (int limit : List.of(ChunkedRangeScan.FIRST_KEYS + 1, KEYS - 1, KEYS, KEYS + 1)) {
            assertScanEqualsRange(
                    ALL.toBuilder().setLimit(limit).setKeysOnly(true).setSortOrder(SortOrder.ASCEND));
        }
        assertScanEqualsRange(ALL.toBuilder().setRevision(100).setSerializable(true));
    }

    @Test
    void shortSortedOrFilteredList_isOneRange() {
        assertScanEqualsRange(ALL.toBuilder().setLimit(ChunkedRangeScan.FIRST_KEYS));
        assertScanEqualsRange(ALL.toBuilder().setKey(ByteString.copyFromUtf8("list/1190")));
        assertScanEqualsRange(ALL.toBuilder().setKey(ByteString.copyFromUtf8("list/9")));
        assertScanEqualsRange(ALL.toBuilder().setCountOnly(true));
        assertScanEqualsRange(ALL.toBuilder().setSortOrder(SortOrder.DESCEND));
        assertScanEqualsRange(ALL.toBuilder().setSortTarget(SortTarget.MOD));
        assertScanEqualsRange(ALL.toBuilder().setMinModRevision(50));

        assertThat(calls).hasSize(7).containsOnly("Range");
    }

    @Test
    void serverWithoutRangeStream_isReadInPages() {
        lacksStreams = true;

        assertScanEqualsRange(ALL.toBuilder());

        assertThat(calls).containsExactly("Range", "RangeStream", "Range", "Range");
    }

    @Test
    void streamThatBreaks_isContinuedWithoutGapOrDouble() {
        chunksUntilBreak = 1;
        int largestFirstPage = ChunkedRangeScan.FIRST_KEYS * 16;
        for (int key = 0; key < 2 * largestFirstPage; key += 64) {
            Op[] puts = IntStream.range(key, key + 64)
                    .mapToObj(each -> Op.put("many/" + (10_000 + each), "v".repeat(2_000)))
                    .toArray(Op[]::new);
            plain.keys().commit(Txn.of(puts));
        }

        assertScanEqualsRange(GetOptions.DEFAULT.withPrefix().toRequest(ByteString.copyFromUtf8("many/")).toBuilder());

        assertThat(calls).startsWith("Range", "RangeStream", "Range", "RangeStream");
    }

    @Test
    void keyspaceOfASession_getsItsKeysWithoutThePrefix() {
        List<String> keys = new ArrayList<>();

        Served served = client.session()
                .keys()
                .withPrefix("list/")
                .scan("11", GetOptions.DEFAULT.withPrefix(), each -> keys.add(each.key()));

        assertThat(keys).hasSize(100).isSorted().startsWith("1100").endsWith("1199");
        assertThat(served.revision())
                .isEqualTo(plain.keys().read("any").served().revision());
    }

    @Test
    void clientClosedDuringAScan_failsIt() {
        assertThatThrownBy(() -> client.keys().scan("list/", each -> {
                    if (each.key().equals("list/1000")) {
                        client.close();
                    }
                }))
                .isInstanceOf(DefiniteFailure.class);
    }

    @Test
    void revisionCompactedBeforeTheRest_fails() {
        try (EmbeddedCluster own = EmbeddedCluster.start(1);
                KvClient other = KvClient.builder()
                        .endpoints(own.endpoint(0))
                        .timeout(TIMEOUT)
                        .build()) {
            Keyspace kv = other.keys();
            kv.commit(Txn.of(IntStream.range(0, 50)
                    .mapToObj(each -> Op.put("list/" + each, "v"))
                    .toArray(Op[]::new)));

            assertThatThrownBy(() -> other.raw()
                            .scan(
                                    ALL,
                                    chunk -> other.maintenance()
                                            .compact(kv.put("k", "v").revision().orElseThrow(), false)
                                            .join()))
                    .isInstanceOfSatisfying(
                            DefiniteFailure.class,
                            failure -> assertThat(failure.code()).isEqualTo(Status.Code.OUT_OF_RANGE));
        }
    }

    /** In the same process no buffer lies between the two, so the member reads a chunk only when the client asks for one. */
    @Test
    void permissionRevokedDuringAStream_endsIt() {
        try (EmbeddedCluster own = EmbeddedCluster.start(1);
                KvClient root = as(own, "root");
                KvClient ann = as(own, "ann")) {
            for (int key = 0; key < 100; key++) {
                root.keys().put("list/" + key, VALUE.repeat(5));
            }
            Auth auth = root.auth();
            auth.userAdd("root", "root").join();
            auth.userGrantRole("root", "root").join();
            auth.userAdd("ann", "ann").join();
            auth.roleAdd("reader").join();
            auth.roleGrantPermission("reader", Permission.Type.READ, KeyRange.prefix("list/"))
                    .join();
            auth.userGrantRole("ann", "reader").join();
            auth.enable().join();
            List<RangeResponse> chunks = new ArrayList<>();

            assertThatThrownBy(() -> ann.raw().scan(ALL, chunk -> {
                        chunks.add(chunk);
                        if (chunks.size() == 2) {
                            auth.roleRevokePermission("reader", KeyRange.prefix("list/"))
                                    .join();
                        }
                    }))
                    .hasMessage("etcdserver: permission denied");
            assertThat(chunks).hasSizeBetween(2, 6);
            try (KvClient nobody = KvClient.builder()
                    .endpoints(own.endpoint(0))
                    .timeout(TIMEOUT)
                    .build()) {
                assertThat(nobody.auth().status().join().getEnabled()).isTrue();
            }
        }
    }

    private static KvClient as(EmbeddedCluster at, String user) {
        return KvClient.builder()
                .channels(List.of(at.channel(0)))
                .credentials(user, user)
                .timeout(TIMEOUT)
                .build();
    }
}
