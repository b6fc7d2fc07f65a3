package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;
import io.lockstep.cli.Kv;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.KvRun.Result;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options with which a script waits for a lock, writes on a condition, watches keys, and reads the results. */
@Tag("full")
@Timeout(300)
final class ScriptOptionsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Executor NEW_THREAD = Thread.ofPlatform()::start;

    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;
    private static KvClient client;
    private static KvRun kv;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(TIMEOUT)
                .build();
        kv = with(Map.of());
        client.raw()
                .txn(Txn.of(Op.put("w/a", "1"), Op.put("w/b", "2"), Op.put("w/c", "3"))
                        .toRequest())
                .join();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "50ms"})
    void lock_takenForTheWholeWait_exitsWith75AndLeavesTheQueue(String wait) {
        try (Lease lease = client.keys().openLease(Duration.ofHours(1));
                Lock lock = client.keys().lock("taken", lease, TIMEOUT)) {
            int leases = leases();

            Result result = run("lock taken --ttl 1h --wait " + wait + " false");

            assertThat(result.exitCode()).as(result.err()).isEqualTo(75);
            assertThat(result.err())
                    .contains(lock.key().toStringUtf8(), "a longer --wait")
                    .hasLineCount(1);
            assertThat(client.keys().list("taken/").count()).isEqualTo(1);
            assertThat(leases()).isEqualTo(leases);
        }
    }

    @Test
    void lock_whoseLeaseEndsDuringTheWait_saysSoAndRunsNothing() {
        try (Lease lease = client.keys().openLease(Duration.ofHours(1));
                Lock _ = client.keys().lock("ending", lease, TIMEOUT)) {
            CompletableFuture<Result> waiter =
                    CompletableFuture.supplyAsync(() -> run("lock ending --wait 1h true"), NEW_THREAD);
            await().atMost(TIMEOUT).until(() -> client.keys().list("ending/").count() == 2);

            for (KeyValue entry : client.keys().list("ending/")) {
                if (entry.lease() != lease.id()) {
                    client.leases().revoke(entry.lease()).join();
                }
            }

            assertThat(waiter).succeedsWithin(TIMEOUT).satisfies(result -> {
                assertThat(result.exitCode()).isOne();
                assertThat(result.err())
                        .contains("stopped waiting, because", "a longer --ttl")
                        .hasLineCount(1);
            });
        }
    }

    @Test
    void lock_freeOrReleasedDuringTheWait_runsTheCommand() {
        assertThat(kv.run("lock", "free", "--wait", "0", "sh", "-c", "exit 7")).isEqualTo(new Result(7, "", ""));

        CompletableFuture<Result> waiter;
        try (Lease lease = client.keys().openLease(Duration.ofHours(1));
                Lock _ = client.keys().lock("free", lease, TIMEOUT)) {
            waiter = CompletableFuture.supplyAsync(() -> run("lock free --wait 1h true"), NEW_THREAD);
            await().atMost(TIMEOUT).until(() -> client.keys().list("free/").count() == 2);
        }
        assertThat(waiter).succeedsWithin(TIMEOUT).isEqualTo(new Result(0, "", ""));
    }

    @Test
    void put_withACondition_writesOnlyAnAbsentOrUnchangedKey() throws InvalidProtocolBufferException {
        PutResponse first = PutResponse.parseFrom(bytes(run("put owner anna --if-mod-rev 0 -w protobuf")));
        long revision = first.getHeader().getRevision();
        assertThat(first.getHeader().getClusterId()).isNotZero();

        assertConflict("put owner bob --if-mod-rev 0", "\"owner\" exists already");
        assertThat(run("put owner carl --prev-kv --ack all --if-mod-rev " + revision))
                .isEqualTo(new Result(0, "OK\nowner\nanna\n", ""));
        assertConflict("put owner dora --ack all --if-mod-rev " + revision, "the mod_revision " + revision);
        assertThat(run("get owner").out()).isEqualTo("owner\ncarl\n");

        assertConflict("put nobody dora --if-mod-rev " + revision, "the mod_revision " + revision);
        assertThat(run("get nobody").out()).isEmpty();
    }

    @Test
    void put_withAConditionAndATtl_keepsALeaseOnlyIfItWrites() {
        int leases = leases();

        assertThat(run("put once 1 --if-mod-rev 0 --ttl 1h").exitCode()).isZero();
        assertConflict("put once 2 --if-mod-rev 0 --ttl 2h", "exists already");

        assertThat(run("export once").out()).contains("\"value\":\"1\"", "\"ttl\":3600");
        assertThat(leases()).isEqualTo(leases + 1);
    }

    @Test
    void watch_withALimit_stopsEvenWithinARevision() {
        assertThat(run("watch w/ --prefix --rev 1 --limit 2"))
                .isEqualTo(new Result(0, "PUT\nw/a\n1\nPUT\nw/b\n2\n", ""));
    }

    @Test
    void watch_withALimitAndACommand_runsItOnceForEachChange() {
        String script = "echo $ETCD_WATCH_KEY >> '" + folder.resolve("seen") + "'";

        Result result = kv.run("watch", "w/", "--prefix", "--rev=1", "--limit=2", "--", "sh", "-c", script);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(folder.resolve("seen")).hasContent("\"w/a\"\n\"w/b\"");
        assertThat(run("watch w/a --rev 1 --limit 1 -- false").exitCode()).isEqualTo(1);
    }

    @Test
    void watch_withoutAKey_usesTheVariablesOfEtcdctl() {
        KvRun set = with(Map.of("ETCDCTL_WATCH_KEY", "w/b", "ETCDCTL_WATCH_RANGE_END", "w/z"));
        Result both = new Result(0, "PUT\nw/b\n2\nPUT\nw/c\n3\n", "");

        assertThat(set.run("watch", "--rev=1", "--limit=2")).isEqualTo(both);
        assertThat(set.run("watch", "--rev=1", "--limit=2", "--", "true")).isEqualTo(both);
        assertThat(set.run("watch", "w/a", "--rev=1", "--limit=1").out()).isEqualTo("PUT\nw/a\n1\n");
        assertThat(run("watch --rev 1 --limit 1 -- w/a").out()).isEqualTo("PUT\nw/a\n1\n");
    }

    @Test
    void watch_interactive_runsEachLineUntilTheInputEnds() throws IOException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        CompletableFuture<Integer> exitCode;
        try (PipedOutputStream typed = new PipedOutputStream()) {
            PipedInputStream input = new PipedInputStream(typed);
            exitCode = CompletableFuture.supplyAsync(
                    () -> Kv.run(new String[] {"watch", "-i"}, kv.console(input, said)), NEW_THREAD);
            typed.write("watch w/a --rev 1\n\nwatch \"w/c\" --rev 1\n".getBytes(UTF_8));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(said.toString(UTF_8)).contains("PUT\nw/a\n1\n", "PUT\nw/c\n3\n"));
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                typed.write("progress\n".getBytes(UTF_8));
                typed.flush();
                return said.toString(UTF_8).contains("progress notify: ");
            });
        }
        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
        assertThat(said.toString(UTF_8)).contains("kv: standard input has ended");
    }

    @Test
    void watch_interactiveWithALimit_countsTheChangesOfAllWatches() {
        Result result = kv.runWithInput("watch w/a --rev 1\nwatch w/c --rev 1\n", "watch", "-i", "--limit=2");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("w/a", "w/c").hasLineCount(6);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        watch -i | wacth a           | wacth a: write "watch KEY" or "progress"
        watch -i | watch             | KEY is missing
        watch -i | watch a --prefx   | did you mean "--prefix"
        watch -i | watch a --limit 1 | belong on the command line
        watch -i | watch "a          | is not closed
        shell    | watch -i          | does not work inside "kv shell"
        """)
    void watch_interactiveWithAWrongLine_exitsWith2(String command, String line, String reason) {
        Result result = kv.runWithInput(line + "\n", command.split(" "));

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).contains(reason);
    }

    @Test
    void protobuf_isTheResponseAsItIs() throws InvalidProtocolBufferException {
        RangeResponse range = RangeResponse.parseFrom(bytes(run("get w/ --prefix -w protobuf")));
        assertThat(range.getKvsList()).map(key -> key.getValue().toStringUtf8()).containsExactly("1", "2", "3");
        WatchResponse watch = WatchResponse.parseFrom(bytes(run("watch w/a --rev 1 --limit 1 -w protobuf")));
        assertThat(watch.getEvents(0).getKv()).isEqualTo(range.getKvs(0));
        TxnResponse txn = TxnResponse.parseFrom(bytes(kv.runWithInput("\nput gone 1\n\n\n", "txn", "-w", "protobuf")));
        assertThat(txn.getSucceeded()).isTrue();

        KvRun preferring = with(Map.of("ETCDCTL_WRITE_OUT", "protobuf"));
        assertThat(DeleteRangeResponse.parseFrom(bytes(preferring.run("del", "gone")))
                        .getDeleted())
                .isEqualTo(1);
        assertThat(preferring.run("member", "list").out()).contains("started");
    }

    private static void assertConflict(String line, String reason) {
        Result result = run(line);
        assertThat(result.exitCode()).as(result.err()).isEqualTo(75);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("nothing was written", reason).hasLineCount(1);
    }

    private static KvRun with(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("LOCKSTEP_ENDPOINTS", cluster.endpoint(0));
        environment.put("LOCKSTEP_COMMAND_TIMEOUT", "2m");
        return new KvRun(environment, folder);
    }

    private static Result run(String line) {
        return kv.run(line.split(" "));
    }

    private static byte[] bytes(Result result) {
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out().getBytes(ISO_8859_1);
    }

    private static int leases() {
        return client.leases().list().join().getLeasesCount();
    }
}
