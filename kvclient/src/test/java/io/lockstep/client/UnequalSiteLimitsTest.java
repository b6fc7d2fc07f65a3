package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lockstep.client.ShareOptions.ExistingKeys;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.proto.share.ShareStatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two sites with the same cluster id, of which one accepts only small requests. */
@Tag("full")
final class UnequalSiteLimitsTest {
    @TempDir
    Path directory;

    private KvNode start(String name, int maxRequestBytes) throws IOException {
        Path data = directory.resolve(name);
        NodeLimits limits = NodeLimits.DEFAULT.withMaxRequestBytes(maxRequestBytes);
        int port = TestPortAllocator.take();
        return KvNode.start(NodeConfig.embedded(data)
                .clientUrls("http://127.0.0.1:" + port)
                .limits(limits)
                .build());
    }

    /** Clusters with equal settings can't run in one process, so this gives them one id in their status. */
    private static final class EqualIds implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                @SuppressWarnings("unchecked")
                                public void onMessage(A response) {
                                    super.onMessage(
                                            response instanceof ShareStatusResponse status
                                                    ? (A) status.toBuilder()
                                                            .setHeader(status.getHeader().toBuilder()
                                                                    .setClusterId(7))
                                                            .build()
                                                    : response);
                                }
                            },
                            headers);
                }
            };
        }
    }

    private static KvClient clientOf(KvNode node) {
        return KvClient.builder()
                .endpoints("127.0.0.1:" + node.clientAddresses().get(0).getPort())
                .timeout(Duration.ofSeconds(60))
                .interceptors(new EqualIds())
                .build();
    }

    @Test
    void sites_withEqualIds_share_andTheSmallerOneCanKeepALargeVersion() throws IOException {
        try (KvNode first = start("a", 2 << 20);
                KvNode second = start("b", 64 << 10);
                KvClient a = clientOf(first);
                KvClient b = clientOf(second)) {
            // One value is refused by the member, and the other already by gRPC.
            List<Integer> sizes = List.of(100_000, 1_500_000);
            for (int size : sizes) {
                a.keys().put("p/" + size, "x".repeat(size));
                b.keys().put("p/" + size, "small");
            }
            ShareOptions merge = ShareOptions.DEFAULT.withExistingKeys(ExistingKeys.MERGE);
            assertThatThrownBy(() -> a.shares().share("p/", a, merge).join()).hasMessageContaining("the same cluster");

            SharedPrefix atB = b.shares().share("p/", a, merge).join();

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> b.keys().conflicts("p/").size() == 2);
            SharedPrefix.Peer peer = b.shares().status().join().get(0).peers().get(0);
            assertThat(atB.site())
                    .as("the names, which come from equal ids")
                    .isEqualTo(peer.name().replaceAll("1$", "2"));
            Conflict conflict = b.keys().conflict("p/100000").orElseThrow();
            assertThatThrownBy(() -> b.keys().resolve(conflict, "y".repeat(100_000)))
                    .hasMessageContaining("too large");
            assertThat(b.keys().resolveAll("p/", peer.name())).isEqualTo(2);
            sizes.forEach(size -> assertThat(b.keys().get("p/" + size)).contains("x".repeat(size)));
        }
    }
}
