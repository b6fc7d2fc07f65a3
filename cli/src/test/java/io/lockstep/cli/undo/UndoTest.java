package io.lockstep.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.cli.KvRun;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class UndoTest {
    /** Below the default, so that a full batch is refused and has to be split. */
    private static final int MAX_TXN_OPS = 100;

    private static EmbeddedCluster cluster;
    private static KvClient client;

    private final String app = UUID.randomUUID() + "/";
    private final Keyspace keys = client.keys().withPrefix(app);

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.builder(1)
                .limits(NodeLimits.DEFAULT.withMaxTxnOps(MAX_TXN_OPS))
                .start();
        cluster.awaitLeader();
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static long revision() {
        return client.raw()
                .range(GetOptions.DEFAULT.toRequest(ByteString.copyFromUtf8("x")))
                .join()
                .getHeader()
                .getRevision();
    }

    private List<String> stored() {
        List<String> all = new ArrayList<>();
        keys.list("").forEach(key -> all.add(key.key() + "=" + key.value()));
        return all;
    }

    private KvRun.Result undo(String line) {
        return undo(line, InputStream.nullInputStream());
    }

    private KvRun.Result undo(String line, InputStream in) {
        KvRun kv = new KvRun(
                Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "1m"), Path.of("."));
        KvRun.Result result = kv.runAsText(in, false, ("undo " + line.replace("app/", app)).split(" "));
        return new KvRun.Result(result.exitCode(), result.out().replace(app, "app/"), result.err());
    }

    /** Runs the command at a terminal. While the question is open, something else happens. */
    private KvRun.Result undoAsked(String line, Runnable meanwhile, String response) {
        System.setProperty("kv.typed", "true");
        try {
            return undo(line, new ByteArrayInputStream(response.getBytes(StandardCharsets.UTF_8)) {
                @Override
                public synchronized int read() {
                    interfere();
                    return super.read();
                }

                @Override
                public synchronized int read(byte[] into, int from, int length) {
                    interfere();
                    return super.read(into, from, length);
                }

                private void interfere() {
                    if (pos == 0) {
                        meanwhile.run();
                    }
                }
            });
        } finally {
            System.clearProperty("kv.typed");
        }
    }

    /** Writes and deletes this many keys, and returns the revision of the deletion. */
    private long deleteMany(int count, String value) {
        IntStream.range(0, count)
                .mapToObj(i -> keys.async().put("k" + (1000 + i), value))
                .toList()
                .forEach(CompletableFuture::join);
        keys.delete(KeyRange.prefix("k"));
        return revision();
    }

    @Test
    void to_showsAndRestoresEveryDifference_andChangesNothingASecondTime() {
        List.of("changed", "deleted", "same").forEach(key -> keys.put(key, "old\n"));
        long good = revision();
        keys.put("changed", "x".repeat(61));
        keys.delete("deleted");
        keys.put("new", "1");
        keys.put("same", "old\n");
        keys.put("session", "1", Duration.ofHours(1));

        KvRun.Result result = undo("app/ --prefix --yes --to " + good);

        assertThat(result.out().lines())
                .containsExactly(
                        "put app/changed $'old\\n'  # now " + "x".repeat(60) + "... (61 bytes) of revision "
                                + (good + 1),
                        "put app/deleted $'old\\n'  # now missing",
                        "delete app/new  # now 1 of revision " + (good + 3),
                        "skip app/session  # it has a lease",
                        "3 keys written, 1 key with a lease left out");
        assertThat(result.exitCode()).isOne();
        assertThat(stored()).containsExactly("changed=old\n", "deleted=old\n", "same=old\n", "session=1");
        assertThat(undo("app/ --prefix --yes --to " + good).out()).contains("0 keys written");
        assertThat(revision()).as("one transaction").isEqualTo(good + 6);
    }

    @Test
    void revision_keepsLaterChanges_andBringsBackNoLock() {
        keys.put("stays", "1");
        keys.put("k-lock", "1", Duration.ofHours(1));
        long deletion = deleteMany(2, "old");
        keys.put("k1001", "later");
        keys.put("other", "later");

        KvRun.Result result = undo("--yes --revision " + deletion);

        assertThat(result.out())
                .contains("skip app/k-lock  # it had a lease", "keep app/k1001  # changed again, now later");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(stored()).containsExactly("k1000=old", "k1001=later", "other=later", "stays=1");
    }

    @Test
    void keyWhoseLeaseHasEnded_returnsOnlyWithTheTtlThatTheUserGives() {
        KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), Path.of("."));
        String key = app + "token";
        long lease = client.leases().grant(3600, 0).join().getID();
        kv.run("put", key, "secret", "--lease", Long.toHexString(lease));
        String good = Long.toString(revision());
        client.leases().revoke(lease).join();

        KvRun.Result result = undo("app/ --prefix --yes --to " + good);

        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("kv get KEY --rev " + good + " --raw | kv put KEY --ttl TIME");
        assertThat(kv.runWithInput(kv.run("export", key, "--rev", good).out(), "import")
                        .err())
                .contains("nothing was written", "add the \"ttl\"");
        kv.runWithInput(kv.run("get", key, "--rev", good, "--raw").out(), "put", key, "--ttl", "720h");
        assertThat(kv.run("export", key).out()).contains("\"secret\"", "\"ttl\":2592000");
    }

    @Test
    void withoutConsent_nothingIsWritten() {
        String line = "app/ --prefix --revision " + deleteMany(1, "old");

        assertThat(undo(line).err()).contains("add --yes");
        assertThat(undo(line + " --dry-run --yes").out()).endsWith("1 key would be written\n");
        assertThat(undoAsked(line, () -> {}, "\n").exitCode()).isEqualTo(1);
        assertThat(stored()).isEmpty();
    }

    @Test
    void changeDuringTheQuestion_stopsASmallUndoAsAWhole() {
        long deletion = deleteMany(3, "old");

        KvRun.Result result =
                undoAsked("app/ --prefix --to " + (deletion - 1), () -> keys.put("k1001", "unseen"), "y\n");

        assertThat(result.err()).contains("nothing was written: a client has changed a key");
        assertThat(stored()).containsExactly("k1001=unseen");
    }

    @Test
    void changeAndCompactionDuringTheQuestion_costALargeUndoOnlyThatKey() {
        String value = "v".repeat(20_000);
        long deletion = deleteMany(300, value);
        Runnable meanwhile = () -> {
            keys.put("k1200", "unseen");
            new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), Path.of("."))
                    .run("compact", Long.toString(revision()));
        };

        KvRun.Result result = undoAsked("app/ --prefix --revision " + deletion, meanwhile, "y\n");

        assertThat(result.out())
                .endsWith(
                        "keep app/k1200  # changed since it was shown\n299 keys written, 1 key kept because of later changes\n");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(stored())
                .hasSize(300)
                .filteredOn(pair -> !pair.endsWith(value))
                .containsExactly("k1200=unseen");
        assertThat(undo("--yes --revision " + deletion).err()).contains("has been compacted");
    }

    @Test
    void clusterWithLowerLimits_getsSmallerTransactions() {
        assertThat(undo("--yes --revision " + deleteMany(MAX_TXN_OPS + 10, "old"))
                        .exitCode())
                .isZero();
        assertThat(stored()).hasSize(MAX_TXN_OPS + 10);
    }

    @Test
    void optionsThatCombine_eachHaveTheirEffect() {
        keys.put("a", "2");
        long first = revision();
        keys.put("b", "1");
        keys.put("b", "3");
        long last = revision();

        assertThat(kv("get app/ --prefix --at " + (last - 1) + " --sort-by VALUE --keys-only --limit 1"))
                .isEqualTo("app/b\n\n");
        assertThat(kv("get app/ --prefix --order DESCEND --print-value-only --hex"))
                .isEqualTo("\\x33\n\\x32\n");
        assertThat(kv("get app/ --prefix --count-only --consistency stale --at " + first))
                .isEqualTo("1\n");
        assertThat(kv("get app/b --raw --rev " + (last - 1))).isEqualTo("1");
        assertThat(kv("get app/a --keys-only --print-value-only")).contains("prints empty lines");
        assertThat(kv("get app/a --hex -w json")).contains("--hex has no effect");
        assertThat(kv("get app/ --prefix --count-only --limit 1 -w fields")).contains("\"Count\" : 2", "counts all");
        assertThat(kv("history app/b --hex --limit 1 --since " + first + " --rev " + (last - 1)))
                .isEqualTo((last - 1) + "\tPUT\t\\x31\n");
        assertThat(kv("history app/ --prefix -w json --since " + last).lines()).hasSize(1);
        assertThat(kv("undo app/ --prefix --dry-run --yes --to " + first)).contains("1 key would be written");
        assertThat(revision()).isEqualTo(last);
    }

    private String kv(String line) {
        KvRun.Result result = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), Path.of("."))
                .run(line.replace("app/", app).split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return (result.out() + result.err()).replace(app, "app/");
    }

    @Test
    void forgottenPrefixOption_isExplained() {
        assertThat(undo("app/ --revision " + deleteMany(1, "old")).err()).contains("add --prefix");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "app/ | give either --revision",
                "app/ --to 1 --revision 2 | give either --revision",
                "--to 5 | --to needs a KEY",
                "app/ --to 0 | an empty store has revision 1",
                "app/ --to 0230 | may be a time or a revision",
                "--revision 1 | an empty store has revision 1",
                "--revision 999999 | has not reached 999999"
            })
    void wrongRequest_isRefused(String line, String why) {
        KvRun.Result result = undo(line + " --yes");

        assertThat(result.err()).contains(why);
        assertThat(result.exitCode()).isNotZero();
    }
}
