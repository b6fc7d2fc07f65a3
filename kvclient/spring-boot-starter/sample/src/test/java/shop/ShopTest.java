package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.core.env.Environment;

@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "server.address=127.0.0.1",
            "lockstep.timeout=2m",
            "logging.level.root=warn",
            "spring.main.banner-mode=off"
        })
@Lockstep
class ShopTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final HttpClient http = HttpClient.newHttpClient();

    @LocalServerPort
    int port;

    @Autowired
    Keyspace keys;

    @Autowired
    LeaderLatch reporter;

    @Autowired
    Environment flags;

    @BeforeEach
    void resetShop() {
        setPausedAndAwait(false);
        keys.list("shipped/").forEach(shipment -> keys.commitOnce(Txn.of(Op.delete(shipment.key()))));
    }

    @Test
    void buyers_clusterLeaderKilled_buyExactlyTheStockAndEachOrderShipsOnce(EmbeddedCluster cluster) {
        setStock("ink", 20);
        int leader = cluster.awaitLeader();

        List<CompletableFuture<HttpResponse<String>>> buyers =
                Stream.generate(() -> buy("ink")).limit(30).toList();
        // The leader dies after the first sale, while the other buyers compete for the rest.
        CompletableFuture.anyOf(buyers.toArray(CompletableFuture[]::new)).join();
        cluster.kill(leader);

        List<HttpResponse<String>> responses =
                buyers.stream().map(CompletableFuture::join).toList();
        assertThat(responses).extracting(HttpResponse::statusCode).containsOnly(200, 409);
        List<String> shipments = responses.stream()
                .filter(response -> response.statusCode() == 200)
                .map(response -> "shipped/" + response.body())
                .toList();
        assertThat(shipments).hasSize(20);
        assertThat(keys.get("stock/ink")).contains("0");

        // The worker takes the oldest job first, so a duplicate job would run before this last order ships.
        setStock("clip", 1);
        String last = buyAndAwaitShipment("clip");
        await().until(() -> shipments.stream().allMatch(key -> keys.get(key).isPresent()));
        assertThat(keys.list("shipped/"))
                .filteredOn(shipment -> !shipment.key().equals(last))
                .allMatch(shipment -> shipment.version() == 1, "written once")
                .extracting(KeyValue::key)
                .containsExactlyInAnyOrderElementsOf(shipments);
    }

    @Test
    void shop_cutOff_stopsLeadingKeepsItsFlagsAndRecovers(EmbeddedCluster cluster, String[] endpoints) {
        setStock("pen", 1);
        setPausedAndAwait(true);
        await().until(reporter::isLeader);

        try (KvClient other =
                        KvClient.builder().endpoints(endpoints).timeout(LONG).build();
                LeaderLatch rival =
                        other.keys().withPrefix("shop/").latch("reporter").start()) {
            cluster.link("application").cut();
            write(other.keys(), "shop/flags/orders.paused", "false");
            await().until(() -> rival.isLeader() && !reporter.isLeader());
            assertThat(buy("pen").join().statusCode()).isEqualTo(503);
            write(other.keys(), "shop/report", "from the rival");
        }

        cluster.heal();
        await().until(() -> reporter.isLeader() && !flags.getProperty("orders.paused", Boolean.class));
        buyAndAwaitShipment("pen");
        await().until(() -> keys.get("report").orElse("").equals("orders shipped: 1"));
    }

    @Test
    void orders_flagChanges_pauseAndResume() {
        setStock("paper", 1);

        setPausedAndAwait(true);
        assertThat(buy("paper").join().statusCode()).isEqualTo(503);

        setPausedAndAwait(false);
        buyAndAwaitShipment("paper");
    }

    private void setStock(String item, int count) {
        assertThat(send("PUT", "/stock/" + item, String.valueOf(count)).join().statusCode())
                .isEqualTo(200);
    }

    private CompletableFuture<HttpResponse<String>> buy(String item) {
        return send("POST", "/orders/" + item, "");
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(json))
                .timeout(LONG)
                .build();
        return http.sendAsync(request, BodyHandlers.ofString());
    }

    private void setPausedAndAwait(boolean paused) {
        String value = String.valueOf(paused);
        write(keys, "flags/orders.paused", value);
        await().until(() -> value.equals(flags.getProperty("orders.paused")));
    }

    private String buyAndAwaitShipment(String item) {
        HttpResponse<String> response = buy(item).join();
        assertThat(response.statusCode()).isEqualTo(200);
        String shipment = "shipped/" + response.body();
        await().until(() -> keys.get(shipment).isPresent());
        return shipment;
    }

    // A plain put can end with an unknown outcome if a slow machine causes an election.
    private static void write(Keyspace keys, String key, String value) {
        keys.commitOnce(Txn.of(Op.put(key, value)));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(LONG).dontCatchUncaughtExceptions();
    }
}
