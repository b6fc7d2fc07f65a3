package io.lockstep.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.Kv;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a person gets who types the words of other programs, or forgets {@code --prefix}; and {@code kv du}. */
@Tag("full")
final class AtATerminalTest {
    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
        cluster.awaitLeader();
        Stream.of("shop/a 1", "shop/b/c 123456", "shop/b/d 1234", "shop/b/d 12345", "top 1", "/lead/x/y 1")
                .forEach(pair -> run(false, InputStream.nullInputStream(), "put " + pair));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static KvRun.Result run(boolean terminal, InputStream in, String line) {
        KvRun kv = new KvRun(
                Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "1m"), Path.of("."));
        return kv.runAsText(in, terminal, line.split(" "));
    }

    private static KvRun.Result run(boolean terminal, String line) {
        return run(terminal, InputStream.nullInputStream(), line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ttl k | kv lease timetolive",
                "incr k | did you mean \"add\"",
                "decr k | kv add KEY -1",
                "ui | did you mean \"console\"",
                "kv get k | write kv only once",
                "get k -o json | use -w json",
                "-o json get k | use -w json",
                "get k -recurse | use --prefix",
                "put k v EX 10 | --ttl 30s",
                "rm k | did you mean \"del\""
            })
    void wordOfAnotherProgram_getsOurs(String line, String hint) {
        assertThat(run(false, line).err()).contains(hint);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tel k", "dawn", "kilo", "member remote 1", "lease invoke 1", "down --pipe"})
    void similarSpelling_neverSuggestsWhatDestroys(String line) {
        assertThat(run(false, line).err())
                .isNotEmpty()
                .doesNotContainPattern("mean \"(del|down|kill|remove|revoke|--wipe)\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "get shop/* | but 3 keys begin with \"shop/\": shop/ --prefix selects them",
                "get shop/* --prefix | write shop/",
                "del shop/ | no key is named \"shop/\", but 3 keys",
                "ls shop/* | * is not a wildcard",
                "du shop/* | * is not a wildcard",
                "get x y | a second word is the end of a range"
            })
    void nearMiss_isExplainedToAPersonOnly(String line, String note) {
        KvRun.Result ofScript = run(false, line);

        assertThat(ofScript.err()).isEmpty();
        assertThat(run(true, line)).satisfies(shown -> {
            assertThat(shown.err()).contains(note);
            assertThat(shown.out()).isEqualTo(ofScript.out());
            assertThat(shown.exitCode()).isZero();
        });
    }

    @Test
    void del_ofTwoKeys_warnsAndWaitsForAPersonOnly() {
        assertThat(run(false, "del x y").err()).isEmpty();
        long begin = System.nanoTime();

        assertThat(run(true, "del x y").err()).contains("all keys from \"x\" up to \"y\" will be deleted in 2 s");
        assertThat(System.nanoTime() - begin).isGreaterThan(2_000_000_000L);
    }

    @Test
    void del_ofTwoKeys_canBeInterruptedBeforeItDeletes() {
        ByteArrayOutputStream interrupting = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                if (size() == 0) {
                    Thread.currentThread().interrupt();
                }
                super.write(bytes, from, length);
            }
        };
        PrintStream shown = new PrintStream(interrupting, true, StandardCharsets.UTF_8);
        Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0));

        int exitCode = Kv.run(
                new String[] {"del", "a", "z"},
                new Console(InputStream.nullInputStream(), shown, shown, environment, Path.of("."), true));

        assertThat(Thread.interrupted()).as("it has waited").isFalse();
        assertThat(exitCode).isNotZero();
        assertThat(run(false, "get top").out()).isEqualTo("top\n1\n");
        assertThat(run(true, "del x y --range").err()).isEmpty();
    }

    @Test
    void du_showsTheLargestFirst_andSumsUpTheRest() {
        assertThat(run(false, "du --limit 2").out().lines().map(String::strip))
                .containsExactly(
                        "BYTES  SHARE         KEYS       WRITES  NAME",
                        "48 B   100%            5            6  (all keys)",
                        "34 B    71%            3            4    shop/",
                        "27 B    56%            2            3      shop/b/",
                        "7 B    15%            1            1      shop/a",
                        "10 B    21%            1            1    /lead/",
                        "10 B    21%            1            1      /lead/x/",
                        "4 B     8%            1            1    (1 more)");
        assertThat(run(false, "du shop/b --depth 0 -w json").out())
                .isEqualTo("{\"prefix\":\"shop/b\",\"depth\":0,\"keys\":2,\"bytes\":27,\"writes\":3}\n");
    }

    @ParameterizedTest
    @CsvSource({"import, line 1: this is not a JSON object", "put k, more than 64 MiB"})
    void endlessInput_isRefused(String line, String why) {
        InputStream yes = new InputStream() {
            @Override
            public int read() {
                return 'y';
            }

            @Override
            public int read(byte[] into, int from, int length) {
                Arrays.fill(into, from, from + length, (byte) 'y');
                return length;
            }
        };

        assertThat(run(false, yes, line).err()).contains(why, "nothing was written");
    }

    @Test
    void export_thatFailsAtOnce_failsTheImportBehindIt() {
        byte[] piped = run(false, "export shop/ --rev 999999").out().getBytes(StandardCharsets.UTF_8);

        assertThat(run(false, new ByteArrayInputStream(piped), "import").exitCode())
                .isNotZero();
        assertThat(run(true, "export shop/ --rev 999999").out()).isEmpty();
    }

    @Test
    void export_ofNoKeys_isImported() {
        byte[] piped = run(false, "export none/").out().getBytes(StandardCharsets.UTF_8);

        assertThat(run(false, new ByteArrayInputStream(piped), "import").out()).isEqualTo("imported 0 keys\n");
    }
}
