package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.client.KvClient;
import io.lockstep.console.data.KeyEditor;
import io.lockstep.console.fault.FaultInjector;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command and its calls, without a browser. */
@Tag("full")
final class ConsoleCommandTest {
    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;
    private static RunningConsole console;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
        console = new RunningConsole(folder, "console --no-open --endpoints " + cluster.endpoint(0));
    }

    @AfterAll
    static void stop() {
        console.close();
        cluster.close();
    }

    private static String send(String request, String... headers) throws IOException {
        try (Socket socket =
                new Socket("127.0.0.1", URI.create(console.origin()).getPort())) {
            String text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                    + "\r\nConnection: close\r\nContent-Length: 11\r\n\r\n{\"after\":0}";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void call_withoutTheToken_orOfAnotherHostOrOrigin_isRefused() throws IOException {
        String call = "POST /api/update";
        String host = "Host: localhost:8379";
        String token = "Authorization: Bearer " + console.token();

        assertThat(send(call, host, token, "Origin: http://localhost:8379")).startsWith("HTTP/1.1 200");
        assertThat(send(call, host)).startsWith("HTTP/1.1 401");
        assertThat(send(call, host, token + "0")).startsWith("HTTP/1.1 401");
        assertThat(send(call, host, token, "Origin: http://localhost:8380")).startsWith("HTTP/1.1 403");
        assertThat(send(call, host, token, "Origin: null")).startsWith("HTTP/1.1 403");
        assertThat(send(call, "Host: localhost.example", token)).startsWith("HTTP/1.1 403");
        assertThat(send("GET /api/update", host, token)).startsWith("HTTP/1.1 405");
    }

    @Test
    void files_areOnlyThoseOfThePage_andHaveAStrictPolicy() throws IOException {
        assertThat(send("GET /", "Host: localhost"))
                .contains("default-src 'none'")
                .doesNotContain("unsafe", console.token());
        assertThat(send("GET /preact.js", "Host: localhost")).startsWith("HTTP/1.1 200");
        assertThat(send("GET /../page/app.js", "Host: localhost")).startsWith("HTTP/1.1 404");
    }

    @Test
    void readOnly_refusesEveryChange_andHasNoButtons() {
        try (RunningConsole reader =
                new RunningConsole(folder, "console --read-only --endpoints " + cluster.endpoint(0))) {
            Map<String, ?> fields = Map.of("site", reader.site().id(), "key", "eA==", "value", "eA==", "revision", 0);
            for (String call : List.of("write", "save", "delete", "resolve", "fault")) {
                assertThat(reader.call(call, fields).toString()).contains("start it without --read-only");
            }
            assertThat(reader.call("key", fields).get("version").getAsLong()).isZero();
            assertThat(reader.update().buttons()).isEmpty();
        }
    }

    @Test
    void goBack_fromALeasedVersion_isRefusedWithAdviceThatWorks_andTheHistoryIsWhole() {
        try (KvClient client = KvClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(RunningConsole.TIMEOUT)
                .build()) {
            KeyEditor key = new KeyEditor(client, ByteString.copyFromUtf8("lasting"));
            client.keys().put("lasting", "good");
            long good = key.read().modRevision();
            client.keys().put("lasting", "bad", Duration.ofHours(1));
            KeyEditor.ExpectedVersion leased = new KeyEditor.ExpectedVersion(
                    key.read().modRevision(), key.read().hash());

            assertThatThrownBy(() -> key.revertTo(good, good, leased)).hasMessageContaining("has a lease now");
            key.delete(leased);
            assertThat(key.revertTo(good, good, new KeyEditor.ExpectedVersion(0, ""))
                            .current()
                            .lease())
                    .isNull();

            List<Long> versions = new ArrayList<>();
            for (Long from = 0L; from != null; ) {
                KeyEditor.Versions page = key.history(from);
                page.changes().forEach(change -> versions.add(change.version()));
                from = page.older();
            }
            assertThat(versions).containsExactly(1L, 0L, 2L, 1L);
        }
    }

    @Test
    void save_overAnotherValueWithTheSameRevision_asAfterARestore_changesNothing() {
        String site = console.site().id();
        JsonObject stored = console.call(
                        "save", Map.of("site", site, "key", "cg==", "value", "MQ==", "revision", 0, "hash", ""))
                .getAsJsonObject("current");

        JsonObject outcome = console.call(
                "save",
                Map.of(
                        "site",
                        site,
                        "key",
                        "cg==",
                        "value",
                        "Mg==",
                        "revision",
                        stored.get("modRevision"),
                        "hash",
                        "of another value"));

        assertThat(outcome.get("changed").getAsBoolean()).isFalse();
        assertThat(outcome.get("current")).isEqualTo(stored);
    }

    @Test
    void faults_areOfferedOnlyForNodesOfKvUp(@TempDir Path local) throws IOException {
        String member = console.site().members().get(0).id();
        assertThat(console.call("fault", Map.of("action", "KILL", "id", member)).toString())
                .contains("not available here");
        assertThat(console.call("step", Map.of("step", "FAILOVER")).toString()).contains("has no call");

        new LocalClusterFile("token", List.of(URI.create(cluster.endpoint(0)).getPort())).write(local);
        try (RunningConsole own = new RunningConsole(folder, "console --dir " + local)) {
            own.site();
            awaitButtons(own, member, FaultInjector.Action.PAUSE, FaultInjector.Action.KILL, FaultInjector.Action.HEAL);
            assertThat(own.call("fault", Map.of("action", "KILL", "id", member)).toString())
                    .contains("node1 does not run");
        }
        try (RunningConsole own = new RunningConsole(folder, "console --read-only --node 1 --dir " + local)) {
            own.site();
            assertThat(own.update().buttons()).isEmpty();
        }
    }

    private static void awaitButtons(RunningConsole running, String id, FaultInjector.Action... expected) {
        await().atMost(RunningConsole.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(running.update().buttons().get(id).offered()).containsExactly(expected));
    }

    @Test
    void faults_onceThereAreUsers_needTheRoleRoot_alsoDuringAnOutage(@TempDir Path local) throws IOException {
        try (EmbeddedCluster one = EmbeddedCluster.start(1)) {
            new LocalClusterFile("token", List.of(URI.create(one.endpoint(0)).getPort())).write(local);
            for (String line : List.of("user add root:top", "user add ann:low", "auth enable")) {
                assertThat(RunningConsole.kv(folder, line + " --command-timeout 30s --endpoints " + one.endpoint(0))
                                .exitCode())
                        .isZero();
            }
            try (RunningConsole ann = new RunningConsole(folder, "console --user ann:low --dir " + local);
                    RunningConsole root = new RunningConsole(folder, "console --user root:top --dir " + local)) {
                String member = ann.site().members().get(0).id();
                root.site();
                Map<String, String> kill = Map.of("action", "KILL", "id", member);

                awaitButtons(ann, member);
                awaitButtons(
                        root, member, FaultInjector.Action.PAUSE, FaultInjector.Action.KILL, FaultInjector.Action.HEAL);
                assertThat(ann.call("fault", kill).toString()).contains("faults need the role root");

                one.kill(0);
                assertThat(ann.call("fault", Map.of("action", "HEAL", "id", member))
                                .toString())
                        .contains("faults need the role root");
                assertThat(root.call("fault", kill).toString()).contains("node1 does not run");
            }
        }
    }

    @Test
    void console_startedWithAPasswordDuringAnOutage_showsWhichMembersRun() {
        try (EmbeddedCluster three = EmbeddedCluster.start(3)) {
            String at = " --endpoints " + String.join(",", three.endpoints());
            for (String line : List.of("user add root:top", "auth enable")) {
                assertThat(RunningConsole.kv(folder, line + " --command-timeout 30s" + at)
                                .exitCode())
                        .isZero();
            }
            three.kill(0);
            three.kill(1);

            try (RunningConsole late = new RunningConsole(folder, "console --user root:top" + at)) {
                String history = await().atMost(RunningConsole.TIMEOUT)
                        .until(() -> late.update().toString(), text -> text.split("Voters that answer").length > 8);

                assertThat(history).doesNotContain("answer: 2 of 3", "answer: 3 of 3");
            }
        }
    }

    @Test
    void dial_atAnAddressThatIsNoMember_isRefused() {
        Map<String, ?> fields =
                Map.of("member", URI.create(console.origin()).getAuthority(), "key", "a", "consistency", "stale");

        assertThat(console.call("read", fields).toString()).contains("has no address of this member");
    }

    @Test
    void port_thatIsTaken_isOneLineWithAdvice() {
        RunningConsole.Ended ended = RunningConsole.kv(
                folder, "tour --port " + URI.create(console.origin()).getPort());

        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.output()).hasLineCount(1).contains("give another --port");
    }

    @Test
    void browser_getsAPrivateFile_andNotTheToken(@TempDir Path home) throws IOException {
        Path browser = Files.writeString(
                Path.of("target/fake-browser").toAbsolutePath(), "#!/bin/sh\necho \"$@\" > " + home + "/arguments\n");
        Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
        Map<String, String> environment = Map.of("BROWSER", browser.toString(), "HOME", home.toString());

        try (RunningConsole opened =
                new RunningConsole(folder, "console --endpoints " + cluster.endpoint(0), environment)) {
            String arguments = await().atMost(RunningConsole.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> Files.readString(home.resolve("arguments")), text -> text.endsWith("\n"));
            Path file = Path.of(URI.create(arguments.strip()));

            assertThat(arguments).doesNotContain(opened.token());
            assertThat(file).content().contains(opened.link());
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }
}
