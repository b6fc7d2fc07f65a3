package io.lockstep.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.cli.KvRun;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.SharesGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Import, undo and replay at a cluster with low limits, users and a shared prefix. */
@Tag("full")
final class BulkWritesTest {
    private static final int MAX_BYTES = 100_000;
    private static final int MAX_OPS = 10;

    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        NodeLimits low = NodeLimits.DEFAULT.withMaxRequestBytes(MAX_BYTES).withMaxTxnOps(MAX_OPS);
        cluster = EmbeddedCluster.builder(1).limits(low).start();
        for (String line : List.of(
                "user add root:r",
                "user add ada:a",
                "role add own",
                "user grant-role ada own",
                "role grant-permission own read p/ --prefix",
                "role grant-permission own readwrite p/own/ --prefix")) {
            assertThat(kv("", line).exitCode()).as(line).isZero();
        }
        ChangeShareRequest.Builder share = ChangeShareRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("carts/"));
        share.getJoinBuilder().setSite("a").addPeersBuilder().setSite("b").addEndpoints(cluster.endpoint(0));
        SharesGrpc.newBlockingStub(cluster.channel(0)).change(share.build());
        assertThat(kv("", "auth enable").exitCode()).isZero();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void replay_aboveTheLimit_keepsEachTransactionWhole() {
        assertThat(kv(lines(21, i -> lost(9000 + i / 7, "whole/" + i, "v")), "site replay -")
                        .out())
                .contains("21 written");

        assertThat(kv("", "get whole/ --prefix -w fields")
                        .out()
                        .lines()
                        .filter(line -> line.contains("ModRevision"))
                        .collect(Collectors.groupingBy(line -> line, Collectors.counting()))
                        .values())
                .containsExactly(7L, 7L, 7L);
    }

    @ParameterizedTest
    @CsvSource({"10, ' 0 written, 1 already there'", "30, ' 29 written, 1 already there'"})
    void replay_revisionThatIsPartlyThere_continuesOnlyIfItHadToBeDivided(int keys, String outcome) {
        kv("", "put half" + keys + "/0 v");

        assertThat(kv(lines(keys, i -> lost(9000, "half" + keys + "/" + i, "v")), "site replay -")
                        .out())
                .contains(outcome);
    }

    @Test
    void import_leasedKeyBelowASharedPrefix_isRefusedBeforehand() {
        String leased = "{\"key\":\"carts/z\",\"value\":\"\",\"lease\":\"7\",\"ttl\":60}";

        assertRefused(
                lines(30, i -> exported("carts/" + i)) + leased, "import", "line 31: \"carts/z\" is below the shared");
    }

    @Test
    void replay_valueAboveTheLimit_isRefusedBeforehand() {
        assertRefused(
                lost(9000, "a", "v") + lost(9001, "b", "v".repeat(MAX_BYTES)), "site replay -", "--max-request-bytes");
    }

    @Test
    void eachCommand_oneKeyWithoutPermission_isRefusedBeforehand() {
        IntFunction<String> key = i -> i < 30 ? "p/own/" + i : "p/z";
        String file = lines(31, i -> exported(key.apply(i)));
        String denied = ": etcdserver: permission denied";

        assertRefused(file, "import --user ada:a", "line 31" + denied);
        assertRefused(
                lines(31, i -> lost(9000 + i, key.apply(i), "v")), "site replay - --user ada:a", "p/z\"" + denied);
        kv(file, "import");
        assertRefused("", "undo p/ --prefix --to 1 --yes --user ada:a", "p/z\"" + denied);
    }

    private static void assertRefused(String input, String line, String why) {
        String before = kv("", "get a --from-key").out();
        for (String option : List.of(" --dry-run", "")) {
            KvRun.Result result = kv(input, line + option);
            assertThat(result.err()).contains("nothing was written", why);
            assertThat(result.exitCode()).isEqualTo(1);
        }
        assertThat(kv("", "get a --from-key").out()).isEqualTo(before);
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
    }

    private static String exported(String key) {
        return "{\"key\":\"" + key + "\",\"value\":\"v\"}\n";
    }

    private static String lost(int revision, String key, String value) {
        return "{\"revision\":" + revision + ",\"type\":\"PUT\",\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private static KvRun.Result kv(String input, String line) {
        return new KvRun(
                        Map.of(
                                "LOCKSTEP_ENDPOINTS",
                                cluster.endpoint(0),
                                "LOCKSTEP_COMMAND_TIMEOUT",
                                "2m",
                                "LOCKSTEP_USER",
                                "root:r"),
                        folder)
                .runWithInput(input, line.split(" "));
    }
}
