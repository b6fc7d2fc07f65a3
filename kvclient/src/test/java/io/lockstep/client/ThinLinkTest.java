package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that receives at most 200 KB/s. */
@Tag("cluster")
@Tag("timing")
@Timeout(120)
class ThinLinkTest {
    private final EmbeddedCluster cluster = EmbeddedCluster.start(1);
    private final KvClient near = KvClient.builder()
            .endpoints(cluster.endpoint(0))
            .timeout(Duration.ofSeconds(60))
            .build();
    private final ExecutorService relays = Executors.newCachedThreadPool();
    private final ServerSocket link = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final String thinEndpoint = "127.0.0.1:" + link.getLocalPort();
    private final AtomicInteger carried = new AtomicInteger();

    ThinLinkTest() throws IOException {
        URI member = URI.create(cluster.endpoint(0));
        var unused = relays.submit(() -> {
            try (Socket client = link.accept();
                    Socket server = new Socket(member.getHost(), member.getPort())) {
                var unusedToo = relays.submit(() -> client.getInputStream().transferTo(server.getOutputStream()));
                byte[] buffer = new byte[4_000];
                for (int count; (count = server.getInputStream().read(buffer)) >= 0; Thread.sleep(20)) {
                    carried.addAndGet(count);
                    client.getOutputStream().write(buffer, 0, count);
                }
                return carried;
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        link.close();
        near.close();
        cluster.close();
        relays.shutdownNow();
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
