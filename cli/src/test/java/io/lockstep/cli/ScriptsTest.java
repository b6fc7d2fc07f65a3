package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv} in scripts that were written for etcdctl, or on other systems. */
final class ScriptsTest {
    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvRun kv(EmbeddedCluster at, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("LOCKSTEP_ENDPOINTS", at.endpoint(0));
        environment.put("LOCKSTEP_COMMAND_TIMEOUT", "2m");
        return new KvRun(environment, folder);
    }

    private static KvRun kv() {
        return kv(cluster, Map.of());
    }

    @Test
    void etcdctlsOptions_beforeAndAfterTheCommand_areTaken() {
        String words = "--dial-timeout 3s --insecure-transport put a 1 --keepalive-time=2s --keepalive-timeout=6s"
                + " --debug=false --insecure-discovery=true --insecure-skip-tls-verify=false";

        assertThat(kv().run(words.split(" "))).isEqualTo(new KvRun.Result(0, "OK\n", ""));
    }

    @Test
    void writeOut_ofTheEnvironment_holdsWhereTheCommandHasThatFormat() {
        KvRun json = kv(cluster, Map.of("ETCDCTL_WRITE_OUT", "json"));
        KvRun table = kv(cluster, Map.of("ETCDCTL_WRITE_OUT", "table"));

        assertThat(json.run("put", "w", "1").out()).startsWith("{\"header\"");
        assertThat(json.run("get", "w", "-w", "simple").out()).isEqualTo("w\n1\n");
        assertThat(json.run("get", "w", "--print-value-only").out()).isEqualTo("1\n");
        assertThat(table.run("get", "w").out()).isEqualTo("w\n1\n");
        assertThat(table.run("member", "list").out()).startsWith("+---");
    }

    @Test
    void leaseGrant_withAUnit_isInSeconds() {
        assertThat(kv().run("lease", "grant", "10m").out()).endsWith("granted with TTL(600s)\n");
    }

    @Test
    void del_emptyPrefix_isRefused_butFromKeyAndEtcdctlDeleteAll() {
        kv().run("put", "kept", "1");

        for (KvRun.Result refused :
                List.of(kv().run("del", "", "--prefix"), kv().runWithInput("\ndel '' --prefix\n\n\n", "txn"))) {
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("the prefix is empty", "kv del \"\" --from-key");
        }
        assertThat(kv().run("get", "kept").out()).isEqualTo("kept\n1\n");

        kv().run("del", "", "--from-key");
        assertThat(kv().run("get", "kept").out()).isEmpty();

        kv().run("put", "kept", "1");
        Map<String, String> etcdctl = new HashMap<>(kv().environment());
        etcdctl.put("KV_ENTRY_POINT", "etcdctl");
        assertThat(new KvRun(etcdctl, folder).run("del", "", "--prefix").out()).isEqualTo("1\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n"})
    void shell_scriptWithOtherLineEnds_runs(String end) {
        String script = "\ufeff# comment\nput s 'one\ntwo'\ntxn\n\nget s\n\n\nget \\\ns --print-value-only\n";

        assertThat(kv().runWithInput(script.replace("\n", end), "shell"))
                .isEqualTo(new KvRun.Result(0, "OK\nSUCCESS\n\ns\none\ntwo\none\ntwo\n", ""));
    }

    @Test
    void shell_scriptWithLineFeeds_keepsCarriageReturnsInValues() {
        assertThat(kv().runWithInput("\nput r 'a\rb\r\nc'\nget r\n", "shell").out())
                .isEqualTo("OK\nr\na\rb\r\nc\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put k -hQ7xZ",
                "put k -h",
                "put k --help",
                "put -h v",
                "del -host",
                "lock job -h df",
                "user add -hugo:x",
                "snapshot restore -hourly.db"
            })
    void data_thatLooksLikeTheHelpOption_isNoSuccess(String line) {
        KvRun.Result result = kv().run(line.split(" "));

        assertThat(result.exitCode()).isEqualTo(CommandFailed.USAGE);
        assertThat(result.err()).contains("nothing was done", "write -- before");
        assertThat(result.out()).isEmpty();
    }

    @Test
    void versionOption_ofAProgramUnderTest_isNoSuccess() {
        assertThat(kv().run("jepsen", "run", "true", "--version").exitCode()).isNotZero();
    }

    @Test
    void helpOption_aloneOrAfterDashes_keepsItsMeaning() {
        assertThat(kv().run("put", "-w", "json", "-h").out()).startsWith("Usage: kv put");
        assertThat(kv().run("put", "--", "dash", "-hQ").out()).isEqualTo("OK\n");
    }

    @ParameterizedTest
    @CsvSource({
        "undo unread --to 1 --yes, nothing was written",
        "lock unread --ttl 600, the lock was released",
        "elect unread me --ttl 600, the leadership was given up"
    })
    void closedOutput_thatLeavesWorkUndone_saysSo(String line, String undone) {
        kv().run("put", "unread", "1");

        KvRun.Result result = kv().runUnread(line.split(" "));

        assertThat(result.err()).contains(undone + ": standard output is closed");
        assertThat(result.exitCode()).isEqualTo(CommandFailed.FAILED);
    }

    @Test
    void getRaw_binaryValue_isExact() {
        String bytes = "\u00ff\u00fe\0\r\n\u0080\n";
        kv().run("put", "raw", bytes);

        assertThat(kv(cluster, Map.of("ETCDCTL_WRITE_OUT", "json", "ETCDCTL_HEX", "true"))
                        .run("get", "raw", "--raw"))
                .isEqualTo(new KvRun.Result(0, bytes, ""));
        assertThat(kv().run("get", "missing", "--raw").exitCode()).isEqualTo(CommandFailed.FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--prefix", "end", "--hex", "--keys-only", "--count-only", "-wjson"})
    void getRaw_withAnOptionThatItCannotObey_isRefused(String word) {
        assertThat(kv().run("get", "raw", "--raw", word).exitCode()).isEqualTo(CommandFailed.USAGE);
    }

    /** The shell makes it certain that the pipe is closed before the response is printed. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void output_thatTheNextProgramStopsReading_endsWithoutAWord() throws Exception {
        kv().run("put", "head", "1");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Dkv.piped=true", // as the launcher reports
                "-cp",
                System.getProperty("java.class.path"),
                Kv.class.getName(),
                "shell");
        builder.environment().putAll(kv().environment());
        Process shell = builder.start();
        try {
            shell.getInputStream().close();
            try (OutputStream script = shell.getOutputStream()) {
                script.write("get head\n".getBytes(UTF_8));
            }

            assertThat(new String(shell.getErrorStream().readAllBytes(), UTF_8)).doesNotContain("kv: ");
            assertThat(shell.waitFor()).isEqualTo(CommandFailed.BROKEN_PIPE);
        } finally {
            shell.destroyForcibly();
        }
    }

    @Test
    void put_withoutValueAtATerminal_saysWhatItWaitsFor() {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        InputStream typed = new ByteArrayInputStream("typed".getBytes(UTF_8)) {
            private int ends;

            @Override
            public synchronized int read(byte[] bytes, int from, int length) {
                assertThat(ends).as("a terminal would wait for a second Ctrl-D").isZero();
                int count = super.read(bytes, from, length);
                ends += count < 0 ? 1 : 0;
                return count;
            }
        };
        Console console = kv().console(typed, shown);

        try (ShellSession shell = new ShellSession(new ConnectionOptions(), Optional.of(prompt -> ""))) {
            Kv.run(new String[] {"put", "t"}, console.within(shell, typed));
        }

        assertThat(shown.toString(UTF_8)).isEqualTo("Type the value, and end it with Ctrl-D:\nOK\n");
        assertThat(kv().runWithInput("piped", "put", "t").err()).isEmpty();
    }

    @Test
    void moveLeader_withAName_findsTheMember() {
        String[] member = kv().run("member", "list").out().split(", ", -1);

        assertThat(kv().run("move-leader", member[2]).out()).endsWith(" to " + member[0] + "\n");
        assertThat(kv().run("move-leader", "nobody").err()).contains("\"nobody\" is neither the name nor");
        assertThat(kv().run("move-leader", "abc").err()).contains("only a voter can lead");
    }

    @Test
    void passwords_fromAWindowsFileWork_andAWrongOneIsNamed() {
        AuthSettings cheapHashes =
                new AuthSettings(AuthSettings.DEFAULT.tokens(), AuthSettings.DEFAULT.tokenIdle(), 4, false);
        try (EmbeddedCluster guarded =
                EmbeddedCluster.builder(1).auth(cheapHashes).start()) {
            KvRun kv = kv(guarded, Map.of());
            kv.runWithInput("\ufeffgrün\r\n", "user", "add", "root", "--interactive=false");
            assertThat(kv.run("auth", "enable").exitCode()).isZero();

            assertThat(kv.run("get", "a", "--user", RawArgumentBytes.ofText("root:grün"))
                            .exitCode())
                    .isZero();
            assertThat(kv.run("move-leader", "5", "--user", "root:wrong").err()).contains("authentication failed");
            KvRun.Result lag = kv.run("lag", "--count", "1", "--user", "root:wrong");
            assertThat(lag.out() + lag.err()).contains("authentication failed");
        }
    }
}
