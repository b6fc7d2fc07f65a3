package io.lockstep.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.input.LineEditor;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv shell} without a terminal, on one real node; {@link ShellTerminalTest} has the terminal. */
@Tag("full")
@Timeout(120)
final class ShellTest {
    @TempDir
    static Path directory;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvRun.Result script(String lines, String... options) {
        String[] words = new String[options.length + 1];
        words[0] = "shell";
        System.arraycopy(options, 0, words, 1, options.length);
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), directory).runWithInput(lines, words);
    }

    @Test
    void script_commands_runOneAfterTheOther() {
        KvRun.Result result = script("""
                # a comment, and an empty line

                put 'my key' "a value"
                kv get 'my key'
                put lines 'one
                two'
                get lines --print-value-only
                del "my key"
                """);

        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo("OK\nmy key\na value\nOK\none\ntwo\n1\n");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void script_bytesThatAreNoText_stayAsTheyAre() {
        KvRun.Result result = script("put k \u00e4\u20ac\nget k --hex\n");

        assertThat(result.out()).isEqualTo("OK\n\\x6b\n\\xc3\\xa4\\xe2\\x82\\xac\n");
    }

    @Test
    void script_commandThatReadsInput_readsTheLinesBehindIt() {
        KvRun.Result result = script("""
                txn
                mod("absent") = "0"

                put from-txn yes

                put from-txn no

                get from-txn
                put rest
                all that
                follows
                """);

        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo("SUCCESS\n\nOK\nfrom-txn\nyes\nOK\n");
        assertThat(script("get rest").out()).isEqualTo("rest\nall that\nfollows\n\n");
    }

    @Test
    void script_commandFails_endsThereWithItsExitCode() {
        KvRun.Result result = script("put old only-copy\nput new only-copy --lease 1234\ndel old\n");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err().lines()).singleElement().asString().contains("lease");
        assertThat(script("get old").out()).isEqualTo("old\nonly-copy\n");
    }

    @Test
    void script_commandsThatFindNothing_continues() {
        KvRun.Result result = script("get absent\ndel absent\ntxn\nmod(\"absent\") = \"7\"\n\n\n\nput reached yes\n");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("FAILURE").endsWith("OK\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "txn\nvalu(\"a\") = \"1\"",
                "txn --bogus",
                "-w json txn\nmod(a)",
                "tnx\nmod(\"a\") = \"0\"",
                "tnx"
            })
    void script_transactionWithAMistake_runsNoneOfItsRequests(String start) {
        KvRun.Result result = script(start + "\n\nput branch/then yes\n\nput branch/else no\n\n");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(script("get branch/ --prefix").out()).isEmpty();
    }

    @Test
    void exit_withACode_endsWithIt() {
        assertThat(script("exit 7\nput exited no\n").exitCode()).isEqualTo(7);
        assertThat(script("get exited\nexit\n").exitCode()).isZero();
        assertThat(script("gte\nquit\n").exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit x", "exit 1 2", "shell", "get 'open", "get a | wc", "nonsense", "get --bogus x"})
    void script_wrongLine_isOneErrorLine_exitCode2(String line) {
        KvRun.Result result = script(line + "\n");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err().lines()).hasSize(1);
        assertThat(result.err()).startsWith("kv: ");
    }

    @Test
    void script_passwordNeeded_saysSoAndTakesNoLineForIt() {
        KvRun.Result shell = script("put a b\n", "--user", "root");
        KvRun.Result command = script("put a b --user root\nput not-a-password yes\n");

        assertThat(shell.exitCode()).isEqualTo(2);
        assertThat(shell.err()).contains("no terminal").contains("--password");
        assertThat(command.exitCode()).isEqualTo(2);
        assertThat(command.err().lines()).singleElement().asString().contains("--password");
    }

    @Test
    void put_valueAndPasswordFromInput_isRefusedInOneLine() {
        KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), directory);

        for (String[] words : new String[][] {{"put", "a", "--user", "root"}, {"txn", "--user", "root"}}) {
            KvRun.Result result = kv.runWithInput("secret\nvalue\n", words);

            assertThat(result.exitCode()).isEqualTo(2);
            assertThat(result.err().lines()).hasSize(1);
            assertThat(result.err()).contains("standard input is in use for something else", "--password");
        }
        assertThat(kv.runWithInput("secret\n", "put", "a", "b", "--user", "root")
                        .err())
                .doesNotContain("standard input");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user add ann:secret",
                "user add 'ann:secret'",
                "user add ann --new-user-password secret",
                "get a --user root:secret",
                "--user=root:secret get a",
                "site verify --other-user root:secret",
                "site verify --other-user=root:secret",
                "get a --auth-jwt-token secret",
                "get a --user root --password secret",
                "get a --pass\"word\" secret",
                "get a --password=secret",
                "get 'not closed --password secret",
            })
    void secrets_inALine_areSeen(String line) {
        assertThat(PasswordDetector.mayContainPassword(line)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"get a:b", "user add ann", "user add ann --no-password", "get a --user root", "put password x"})
    void secrets_none_lineMayBeRemembered(String line) {
        assertThat(PasswordDetector.mayContainPassword(line)).isFalse();
    }

    @Test
    void completion_knowsCommandsOptionsValuesAndKeys() {
        script("put user/ann 1\nput 'user/bob smith' 2\nput --  -dash 3\nput other 4\n");
        ConnectionOptions options = new ConnectionOptions();
        options.endpoints = cluster.endpoint(0);
        try (ShellSession shared = new ShellSession(options, Optional.empty())) {
            Completions completions = new Completions(
                    KvRun.in(directory).console().within(shared, new ByteArrayInputStream(new byte[0])), shared);

            assertThat(found(completions, "ge")).containsExactly("get");
            assertThat(found(completions, ""))
                    .contains("watch", "lease", "exit")
                    .doesNotContain("shell");
            assertThat(found(completions, "", "lease")).contains("grant", "keep-alive");
            assertThat(found(completions, "--pre", "get")).containsExactly("--prefix");
            assertThat(found(completions, "--pre", "get", "--prefix")).isEmpty();
            assertThat(found(completions, "j", "get", "a", "-w")).containsExactly("json");
            assertThat(foundKeys(completions, "user/", "get")).containsExactly("user/ann", "user/bob smith");
            assertThat(foundKeys(completions, "user/", "kv", "watch", "--prefix"))
                    .hasSize(2);
            assertThat(foundKeys(completions, "", "get")).contains("other").doesNotContain("-dash");
            assertThat(found(completions, "user/", "put", "key")).isEmpty();
            assertThat(found(completions, "user/", "lease", "grant")).isEmpty();
        }
    }

    /** Completion offers nothing if the member is slow, and a person then presses the key again. */
    private static List<String> foundKeys(Completions completions, String begun, String... words) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> found(completions, begun, words), keys -> !keys.isEmpty());
    }

    private static List<String> found(Completions completions, String begun, String... words) {
        return completions.of(new LineEditor.PartialLine(List.of(words), begun)).words();
    }
}
