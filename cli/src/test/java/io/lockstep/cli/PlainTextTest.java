package io.lockstep.cli;

import static io.lockstep.cli.RecordedSite.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.ClientTls;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.Sites.FollowOption;
import io.lockstep.fixtures.TestCa;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever has TLS settings sends nothing in plain text, although the servers would respond to it. */
@Tag("full")
@Tag("tls")
final class PlainTextTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ConditionFactory SOON = await().atMost(TIMEOUT);
    private static final String VALUE = "top-secret";

    @TempDir
    Path folder;

    private RecordedSite a;
    private RecordedSite b;

    @BeforeEach
    void startTheFirstSite() throws Exception {
        TestCa ca = new TestCa("sites");
        ca.writeTo(folder.resolve("ca.crt"));
        ca.issue("node").writeTo(folder.resolve("node.crt"), folder.resolve("node.key"));
        Files.writeString(folder.resolve("password"), PASSWORD);
        a = new RecordedSite(folder, "a");
        b = new RecordedSite(folder, "b");
        protect(a.start("http", "https"));
        withoutTls(a).done("put p/first " + VALUE);
    }

    private void protect(RecordedSite site) {
        for (String line : List.of("user add root:" + PASSWORD, "user grant-role root root", "auth enable")) {
            withoutTls(site).done(line);
        }
    }

    @AfterEach
    void close() {
        b.close();
        a.close();
    }

    private KvRun kv(String endpoints, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("LOCKSTEP_ENDPOINTS", endpoints);
        environment.put("LOCKSTEP_USER", "root:" + PASSWORD);
        environment.put("LOCKSTEP_COMMAND_TIMEOUT", "30s");
        return new KvRun(environment, folder);
    }

    private KvRun withTls(String endpoints) {
        return kv(endpoints, Map.of("LOCKSTEP_CACERT", "ca.crt"));
    }

    /** It bypasses the relay, as long as a command discovers no address. */
    private KvRun withoutTls(RecordedSite site) {
        return kv(site.direct(), Map.of());
    }

    private void assertNoPlainText(String after) {
        assertThat(a.plainText() + b.plainText())
                .as("plain text after " + after)
                .isEmpty();
    }

    private void run(KvRun kv, String... lines) {
        for (String line : lines) {
            kv.done(line);
            assertNoPlainText(line);
        }
    }

    private void awaitOutput(KvRun kv, String line, String expected) {
        SOON.untilAsserted(() -> assertThat(kv.runLine(line).toString()).contains(expected));
        assertNoPlainText(line);
    }

    /** Waits until the first site has registered its standby, and the standby has the key and the users. */
    private void awaitStandby() {
        awaitOutput(withoutTls(b), "get p/first", VALUE);
        awaitOutput(withoutTls(b), "auth status", "true");
        try (KvClient source = plainClient(a).build()) {
            SOON.until(() -> !source.sites().status().join().standbys().isEmpty());
        }
    }

    private static KvClientBuilder plainClient(RecordedSite site) {
        return KvClient.builder()
                .endpoints(site.direct())
                .credentials("root", PASSWORD)
                .timeout(TIMEOUT);
    }

    private KvClientBuilder client(Object endpoint) {
        return plainClient(a)
                .endpoints(List.of(endpoint))
                .tls(new ClientTls(Optional.of(folder.resolve("ca.crt")), Optional.empty(), Optional.empty()));
    }

    @Test
    void javaClient_withTls_usesPlainTextOnlyIfTheUserWroteHttp() {
        Endpoint plain = Endpoint.parse("http://" + a.recorded());
        for (Object endpoint : List.of(a.recorded(), Endpoint.parse(a.recorded()))) {
            try (KvClient client = client(endpoint).build()) {
                client.keys().put("k", VALUE);
                client.maintenance().status(Endpoint.parse(a.recorded())).join();

                assertThatThrownBy(client.maintenance().status(plain)::join)
                        .hasCauseInstanceOf(DefiniteFailure.class)
                        .hasMessageContaining(plain.url() + " was skipped");
                assertThatThrownBy(() ->
                                client.maintenance().snapshot(plain, OutputStream.nullOutputStream(), remaining -> {}))
                        .hasMessageContaining(plain.url() + " was skipped");
            }
        }
        assertNoPlainText("the client's calls");

        try (KvClient client = client(plain).build()) {
            client.keys().put("k", VALUE);
        }
        assertThat(a.plainText()).contains(PASSWORD, VALUE);
    }

    @Test
    void commands_thatOpenConnectionsOfTheirOwn_useOnlyTls() {
        protect(b.start("http", "https"));
        KvRun atA = withTls(a.recorded());
        KvRun atB = withTls(b.recorded());
        run(atA, "status", "endpoint status --cluster", "endpoint health --cluster", "endpoint hashkv --cluster");
        run(atA, "defrag --cluster", "lag --count 1", "upgrade finish", "recover", "snapshot save backup.db");
        // Its exit code depends on the machine's speed.
        assertThat(atA.runLine("check perf --duration 1s").out())
                .contains("Throughput")
                .doesNotContain("ERROR");
        assertNoPlainText("check perf");
        run(atA, "move-leader a");
        assertThat(atA.runLine("snapshot import copy.db").err()).contains("auth is enabled there");
        assertThat(atA.runWithInput("endpoint health --cluster\n", "shell").exitCode())
                .isZero();

        run(atA, "site share q/ --name a --their-name b --with " + b.recorded());
        run(atA, "site status", "site verify", "site share q/ --retention 1d", "site unshare q/ --force");
        run(atB, "site unshare q/ --force");

        run(atB, "site follow " + a.recorded() + " --with-users");
        awaitStandby();
        run(atA, "site status", "site verify", "recover");
        run(atB, "site status", "site verify", "site lost", "lag --count 1", "site switch", "put p/second " + VALUE);
        awaitOutput(atA, "get p/second", VALUE);

        run(atA, "site promote --force --yes");
        awaitOutput(atB, "site status", "taken over");
        run(atB, "site lost", "recover --yes", "site follow " + a.recorded() + " --force --yes");
    }

    @Test
    void sites_withTlsSettings_useOnlyTls_althoughTheOperatorsClientHasNone() {
        withoutTls(a).done("snapshot save backup.db");
        KvRun.in(folder)
                .done("snapshot restore " + folder.resolve("backup.db") + " " + b.identity() + " --follow "
                        + a.recorded());
        b.start("http", "https");
        awaitStandby();
        assertThat(a.wasCalled()).isTrue();
        SOON.until(b::wasCalled);
        withoutTls(a).done("role add after-the-backup");
        awaitOutput(withoutTls(b), "role list", "after-the-backup");

        try (KvClient atA = plainClient(a).build();
                KvClient atB = plainClient(b).build()) {
            atB.sites()
                    .follow(List.of(Endpoint.parse(a.recorded())), Set.of(FollowOption.WITH_USERS))
                    .join();
            atB.sites().takeOver(atA, TIMEOUT).join();
            atB.keys().put("p/second", VALUE);
            awaitOutput(withoutTls(a), "get p/second", VALUE);

            atA.sites().detach().join();
            atA.shares().share("q/", atB, ShareOptions.DEFAULT).join();
            atA.keys().put("q/third", VALUE);
            awaitOutput(withoutTls(b), "get q/third", VALUE);
        }
    }

    @Test
    void site_thatAdvertisesOnlyHttp_isSkippedWithAReason() {
        b.start("http");
        String skipped = "http://" + b.recorded() + " was skipped";
        KvRun atB = withTls(b.direct());
        run(atB, "site follow " + a.recorded() + " --with-users");
        awaitStandby();

        for (String line : List.of("status", "endpoint health --cluster", "lag --count 1", "site switch")) {
            KvRun.Result result = atB.runLine(line);
            assertThat(result.toString()).contains(skipped);
            assertThat(result.exitCode()).as(line).isOne();
        }
        assertThat(atB.done("recover")).contains(skipped);
        assertThat(withTls(a.recorded()).runLine("site verify").err()).contains(skipped, "--other-endpoints");
        assertThat(withTls(a.recorded()).runLine("site status").toString())
                .contains("can't check whether its standby has taken over", skipped);

        atB.done("site promote --force --yes");
        SOON.until(() -> withoutTls(a).runLine("put p/late x").exitCode() != 0);
        withTls(a.recorded()).done("site promote --force --yes");
        run(withTls(a.recorded()), "put p/later x");
        assertThat(b.wasCalled()).isFalse();
        assertNoPlainText("the commands");
    }

    @Test
    void standby_toldToFollowWithHttp_usesPlainText() {
        b.start("http");
        withoutTls(b).done("site follow http://" + a.recorded() + " --with-users");

        assertThat(a.plainText()).contains(PASSWORD);
    }

    @Test
    void follow_ofAnInvalidEndpoint_suggestsOnlyFormsThatWork() {
        for (String source : List.of("a:b", "unix:///run/kv.sock")) {
            KvRun.Result refused = withoutTls(a).run("site", "follow", source);

            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("(use host:port, http://host:port or https://host:port)");
        }
    }
}
