package io.lockstep.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** The shop at two real sites. */
@Tag("full")
@Timeout(180)
final class FailoverShopTest {
    private EmbeddedCluster a;
    private EmbeddedCluster b;

    @BeforeEach
    void start() {
        a = EmbeddedCluster.start(1);
        b = EmbeddedCluster.start(1);
        try (KvClient first = client(a.endpoints());
                KvClient second = client(b.endpoints())) {
            BlockingCalls.of(second.sites().follow(first.endpoints(), false));
        }
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    private static KvClient client(List<String> endpoints) {
        return KvClient.builder().endpoints(endpoints.toArray(String[]::new)).build();
    }

    private void loseSiteBWithItsLastOrders() {
        a.kill(0);
        SimulatedUsers.sleep(500);
        b.kill(0);
        a.restart(0);
    }

    @Test
    void shop_throughASwitchAndTheLossOfASite_sellsNothingTwice() {
        List<String> news = new CopyOnWriteArrayList<>();
        FailoverShop.Options options = new FailoverShop.Options(
                3,
                500,
                12,
                Duration.ofSeconds(6),
                Duration.ofMillis(500),
                Optional.of(this::loseSiteBWithItsLastOrders));
        try (KvClient first = client(a.endpoints());
                KvClient second = client(b.endpoints());
                KvClient both = client(Stream.concat(a.endpoints().stream(), b.endpoints().stream())
                        .toList())) {
            FailoverShop.Result result =
                    FailoverShop.run(new FailoverShop.Clients(both, first, second), options, news::add);

            assertThat(result.holds()).as(result.toString()).isTrue();
            assertThat(result.receipts()).isPositive();
            assertThat(result.reads())
                    .hasSize(4)
                    .allSatisfy(reads -> assertThat(reads.staleness().reads())
                            .as(reads.toString())
                            .isPositive());
            assertThat(news).hasSize(4);
            assertThat(news.get(1)).contains("planned switch: site b");
            assertThat(news.get(3)).contains("promotion: site a");
        }
    }

    @Test
    void shop_asACommand_switchesThereAndBackAndSaysHowStaleTheReadsWere() {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine command = new CommandLine(new ExampleCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err));
        String[] words = {
            "shop", "--way", "sites", "--seconds", "3", "--endpoints", String.join(",", a.endpoints()), "--standby"
        };

        int exitCode = command.execute(Stream.concat(Stream.of(words), Stream.of(String.join(",", b.endpoints())))
                .toArray(String[]::new));

        assertThat(exitCode).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains("planned switch: site b", "planned switch: site a", "at most 500 ms old")
                .contains("ok: no item was sold twice");

        int theOtherWay = command.execute(
                "shop",
                "--way",
                "sites",
                "--endpoints",
                String.join(",", b.endpoints()),
                "--standby",
                String.join(",", a.endpoints()));
        assertThat(theOtherWay).isEqualTo(2);
        assertThat(err.toString()).contains("does not follow");
    }
}
