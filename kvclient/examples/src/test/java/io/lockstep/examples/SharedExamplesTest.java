package io.lockstep.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** The examples that share a prefix, at two real sites. */
@Tag("full")
@Timeout(180)
final class SharedExamplesTest {
    private static EmbeddedCluster a;
    private static EmbeddedCluster b;

    @BeforeAll
    static void start() {
        a = EmbeddedCluster.start(1);
        b = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stop() {
        a.close();
        b.close();
    }

    @AfterEach
    void nothingIsLeftBehind() {
        for (EmbeddedCluster site : List.of(a, b)) {
            try (KvClient client =
                    KvClient.builder().endpoints(site.endpoints().get(0)).build()) {
                assertThat(client.keys().list("example/").keyValues()).isEmpty();
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> client.shares().status().join().isEmpty());
            }
        }
    }

    @Test
    void carts_changedAtBothSites_areMergedWithoutTheRemovedItem() {
        assertThat(run("carts"))
                .contains("from a: [eggs, tea]", "from b: [bread, eggs, milk]")
                .contains("[bread, eggs, tea] at a, [bread, eggs, tea] at b", "ok: ");
    }

    @Test
    void document_editedAtBothSites_losesNoWord() {
        assertThat(run("document --way sites --paragraphs 1 --seconds 2"))
                .containsPattern("paragraphs with a conflict: [1-9]")
                .contains("ok: 0 words are lost, 0 are there that should not be, and 0 of 4 replicas differ");
    }

    private static String run(String example) {
        StringWriter out = new StringWriter();
        String line = example + " --endpoints " + a.endpoints().get(0) + " --with "
                + b.endpoints().get(0);
        int exitCode = new CommandLine(new ExampleCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(line.split(" "));
        assertThat(exitCode).as(out.toString()).isZero();
        return out.toString();
    }
}
