package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that receives at most 200 KB/s. */
@Tag("full")
@Timeout(120)
class ThinLinkTest {
    private final EmbeddedCluster cluster = EmbeddedCluster.start(1);
    private final KvClient near = KvClient.builder()
            .endpoints(cluster.endpoint(0))
            .timeout(Duration.ofSeconds(60))
            .build();
    private final AtomicInteger carried = new AtomicInteger();
    private final TcpRelay link;
    private final String thinEndpoint;

    ThinLinkTest() throws IOException {
        URI member = URI.create(cluster.endpoint(0));
        TcpRelay.Gate slow = bytes -> {
            Thread.sleep(20);
            carried.addAndGet(bytes);
        };
        // Only the first connection passes, so a client that gives it up fails.
        var once = new AtomicReference<>(new TcpRelay.Gates(bytes -> {}, slow, 4_000));
        link = new TcpRelay(
                new InetSocketAddress("127.0.0.1", 0),
                new InetSocketAddress(member.getHost(), member.getPort()),
                client -> Optional.ofNullable(once.getAndSet(null)));
        thinEndpoint = "127.0.0.1:" + link.port();
    }

    @AfterEach
    void close() {
        link.abort();
        near.close();
        cluster.close();
    }

    @Test
    void scan_pageTakesLongerThanTheTimeout_continuesWithSmallerPages() {
        List<String> keys = new ArrayList<>();
        for (int key = 10; key < 42; key++) {
            keys.add("list/" + key);
            near.keys().put("list/" + key, "v".repeat(28_000));
        }
        List<String> seen = new ArrayList<>();
        try (KvClient far = KvClient.builder()
                .endpoints(thinEndpoint)
                .timeout(Duration.ofSeconds(4))
                .build()) {
            far.raw()
                    .scan(
                            GetOptions.DEFAULT.withPrefix().toRequest(ByteString.copyFromUtf8("list/")),
                            chunk -> chunk.getKvsList()
                                    .forEach(pair -> seen.add(pair.getKey().toStringUtf8())));
        }
        assertThat(seen).isEqualTo(keys);
    }

    @Test
    void watch_eventTakesLongerThanTheHealthCheck_staysAtItsMember() throws Exception {
        int bytes = 1_500_000;
        CompletableFuture<Integer> carriedAtTheEvent = new CompletableFuture<>();
        try (KvClient far = KvClient.builder()
                        .endpoints(thinEndpoint, cluster.endpoint(0))
                        .timeout(Duration.ofSeconds(60))
                        .build();
                Watch watch = far.keys().watch("large", event -> carriedAtTheEvent.complete(carried.get()))) {
            near.keys().put("large", "v".repeat(bytes));

            assertThat(carriedAtTheEvent.get()).isGreaterThan(bytes);
        }
    }
}
