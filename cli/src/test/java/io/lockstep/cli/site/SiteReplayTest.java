package io.lockstep.cli.site;

import static io.lockstep.fixtures.Requests.putRequest;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchResponse;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import io.lockstep.fixtures.Requests;
import io.lockstep.fixtures.RewrittenResponses;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SharesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv site replay}, and the lists that it reads. */
@Tag("full")
final class SiteReplayTest {
    private static EmbeddedCluster cluster;
    private static KvClient site;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
        site = KvClient.builder().endpoints(cluster.endpoint(0)).build();
    }

    @AfterAll
    static void stop() {
        site.close();
        cluster.close();
    }

    @BeforeEach
    void empty() {
        site.keys().delete(KeyRange.prefix(""));
    }

    @Test
    void replay_listOfKvSiteLost_writesItOnce() throws IOException {
        try (EmbeddedCluster old = EmbeddedCluster.start(1);
                KvClient lost = KvClient.builder().endpoints(old.endpoint(0)).build()) {
            long shared;
            do {
                shared = lost.keys().put("shared", "1").revision().orElseThrow();
            } while (shared < revision());
            lost.keys().put("new", "1");
            lost.keys().put("new", "Müller\n<\u202e");
            ByteString noText = ByteString.copyFrom(new byte[] {(byte) 0xff});
            lost.keys().put(noText, noText, PutOptions.DEFAULT);
            lost.keys().put("gone", "");
            lost.keys().delete("gone");
            String list = kv().run("site", "lost", "--since", "" + shared, "--endpoints", old.endpoint(0))
                    .out();
            Files.writeString(directory.resolve("lost"), list, ISO_8859_1);
        }
        long before = revision();

        assertThat(kv().run("site", "replay", "lost", "--dry-run").out())
                .contains("would write: PUT 0xff of revision")
                .endsWith("5 changes: 3 would be written, 2 already there, 0 skipped, 0 in conflict\n");
        assertThat(revision()).isEqualTo(before);
        assertThat(kv().run("site", "replay", "lost"))
                .isEqualTo(done("5 changes: 3 written, 2 already there, 0 skipped, 0 in conflict"));
        assertThat(get("new")).contains("Müller\n<\u202e");
        assertThat(site.keys().read("gone").first()).isEmpty();
        assertThat(kv().run("site", "replay", "lost"))
                .isEqualTo(done("5 changes: 0 written, 5 already there, 0 skipped, 0 in conflict"));
        assertThat(revision()).isEqualTo(before + 1);
    }

    @Test
    void replay_againAfterAClientHasDeletedAKey_doesNotBringItBack() {
        String list = creations(revision() + 1, "a", "c");
        assertThat(replay(list)).isEqualTo(done("2 changes: 2 written, 0 already there, 0 skipped, 0 in conflict"));
        site.keys().delete("a");
        long later = put("b", "1");

        assertThat(replay(list).out()).endsWith("2 changes: 0 written, 1 already there, 0 skipped, 1 in conflict\n");
        assertThat(get("a")).isEmpty();

        site.maintenance().compact(later, false).join();
        KvRun.Result compacted = replay(list);
        assertThat(compacted.out()).contains("conflict: PUT \"a\"");
        assertThat(compacted.err()).contains("replayed before a compaction", "--force");
        assertThat(get("a")).isEmpty();
        assertThat(kv().runWithInput(list, "site", "replay", "-", "--force").exitCode())
                .isZero();
        assertThat(get("a")).contains("1");
    }

    @Test
    void replay_interruptedAfterTheCompactionOfAPromotion_writesTheRest() {
        String list = creations(revision() + 1, "a", "c");
        put("b", "1");
        site.maintenance().compact(put("b", "2"), false).join();
        put("a", "1");

        assertThat(replay(list)).isEqualTo(done("2 changes: 1 written, 1 already there, 0 skipped, 0 in conflict"));
    }

    @Test
    void replay_byAUserWhoMayNotReadAKeyInBetween_stillFindsTheDeletion() {
        try (EmbeddedCluster own = EmbeddedCluster.start(1)) {
            KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", own.endpoint(0)), directory);
            for (String line : List.of(
                    "put a 1",
                    "del a",
                    "user add root:x",
                    "user add ada:x",
                    "role add two",
                    "role grant-permission two readwrite a",
                    "role grant-permission two readwrite c",
                    "user grant-role ada two",
                    "auth enable")) {
                assertThat(kv.run(line.split(" ")).exitCode()).as(line).isZero();
            }

            KvRun.Result result = kv.runWithInput(creations(2, "a", "c"), "site", "replay", "-", "--user", "ada:x");

            assertThat(result.out())
                    .as(result.err())
                    .endsWith("1 written, 0 already there, 0 skipped, 1 in conflict\n");
        }
    }

    private static String creations(long revision, String first, String second) {
        String line = "{\"revision\":%d,\"type\":\"PUT\",\"key\":\"%s\",\"value\":\"1\"}\n";
        return line.formatted(revision, first) + line.formatted(revision + 1, second);
    }

    @Test
    void replay_sharedKeyThatASiteHasDeleted_doesNotBringItBack() throws IOException {
        Join.Builder join = Join.newBuilder()
                .setSite("a")
                .addPeers(Peer.newBuilder().setSite("b").addEndpoints(cluster.endpoint(0)));
        SharesGrpc.newBlockingStub(cluster.channel(0))
                .change(ChangeShareRequest.newBuilder()
                        .setPrefix(ByteString.copyFromUtf8("carts/"))
                        .setJoin(join)
                        .build());
        try {
            long shared = revision();
            put("carts/deleted", "1");
            Files.writeString(
                    directory.resolve("lost"),
                    kv().run("site", "lost", "--since", "" + shared).out(),
                    ISO_8859_1);
            site.keys().delete("carts/deleted");

            assertThat(kv().run("site", "replay", "lost").out())
                    .endsWith("1 changes: 0 written, 0 already there, 0 skipped, 1 in conflict\n");
            assertThat(get("carts/deleted")).isEmpty();
        } finally {
            site.shares().unshare("carts/", true).join();
        }
    }

    @Test
    void replay_keysThatChangedSince_areConflictsWithTheirTransactions() {
        put("from", "100");
        put("to", "100");
        put("same", "old");
        put("free", "old");
        long shared = put("counter", "5");
        put("counter", "6");
        put("from", "90");
        put("same", "old");
        String list = change(shared + 1, "counter", "5", "6")
                + change(shared + 2, "counter", "6", "7")
                + change(shared + 3, "same", "old", "new")
                + change(shared + 4, "from", "100", "90")
                + change(shared + 4, "to", "100", "110")
                + change(shared + 5, "to", "110", "111")
                + "{\"type\":\"DELETE\",\"key\":\"free\",\"previous_value\":\"old\"}";

        KvRun.Result result = replay(list);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out())
                .contains("conflict: PUT \"counter\" of revision " + (shared + 2) + ": the key has another version")
                .contains("conflict: PUT \"to\" of revision " + (shared + 5) + ": another key of this or an earlier")
                .endsWith("7 changes: 1 written, 2 already there, 0 skipped, 4 in conflict\n");
        assertThat(List.of(get("counter"), get("same"), get("to"), get("free")))
                .containsExactly(Optional.of("6"), Optional.of("old"), Optional.of("100"), Optional.empty());
    }

    @Test
    void replay_keysWithLeasesAndExpiries_areSkipped() {
        site.leases().grant(600, 7).join();
        for (String key : List.of("expired", "released", "unlisted")) {
            site.raw().put(putRequest(key, "", 7)).join();
        }

        KvRun.Result result = replay("""
                {"revision":9001,"type":"PUT","key":"lock","value":"","lease":"7"}
                {"revision":9002,"type":"DELETE","key":"released","previous_value":"","previous_lease":"7"}
                {"revision":9003,"type":"DELETE","key":"expired","previous_value":"","previous_lease":"7","expired":true}
                {"revision":9004,"type":"DELETE","key":"unlisted","previous_value":""}
                """);

        assertThat(result.exitCode()).isOne();
        assertThat(result.out()).isEqualTo("""
                skipped: PUT "lock" of revision 9001: the key has a lease
                skipped: DELETE "expired" of revision 9003: its lease ended
                skipped: DELETE "unlisted" of revision 9004: the key has a lease
                4 changes: 1 written, 0 already there, 3 skipped, 0 in conflict
                """);
        assertThat(List.of(get("lock"), get("released"), get("expired"), get("unlisted")))
                .containsExactly(Optional.empty(), Optional.empty(), Optional.of(""), Optional.of(""));
    }

    @Test
    void replay_afterAnInterruptionInALargeRevision_writesTheRest() {
        StringBuilder list = new StringBuilder();
        for (int i = 0; i < 300; i++) {
            list.append("{\"revision\":9001,\"type\":\"PUT\",\"key\":\"k" + i + "\",\"value\":\"v\"}\n");
        }
        List<LostChange> changes = LostChangesParser.read(list.toString().getBytes(UTF_8));
        LostChangesReplay first = new LostChangesReplay(site, changes);
        List<List<LostChange>> batches = new ArrayList<>();
        first.pack(new LostChangesReplayPlan(changes, first.found(), first.deleted(), first::fits), batches::add);
        assertThat(first.write(batches.get(0))).isTrue();

        assertThat(replay(list.toString()))
                .isEqualTo(done("300 changes: 172 written, 128 already there, 0 skipped, 0 in conflict"));
        assertThat(first.write(batches.get(1))).as("changed after it was read").isFalse();
    }

    @Test
    void replay_transactionWithAKeyThatIsDeletedLater_hasNoConflictTheSecondTime() {
        String list = """
                {"revision":9001,"type":"PUT","key":"job","value":"1"}
                {"revision":9001,"type":"PUT","key":"queue/job","value":""}
                {"revision":9002,"type":"DELETE","key":"queue/job","previous_value":""}
                """;

        assertThat(replay(list)).isEqualTo(done("3 changes: 3 written, 0 already there, 0 skipped, 0 in conflict"));
        assertThat(replay(list)).isEqualTo(done("3 changes: 0 written, 3 already there, 0 skipped, 0 in conflict"));
    }

    @Test
    void searchAndHistory_largeRevision_doNotTakeItForCompacted() {
        List<ByteString> keys = List.of(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("b"));
        keys.forEach(key -> site.keys().put(key, key, PutOptions.DEFAULT));
        long deletion = site.raw()
                .delete(Requests.deleteEverything())
                .join()
                .getHeader()
                .getRevision();
        var tooLarge = new RewrittenResponses<>(
                WatchResponse.class,
                response -> response.getEventsCount() < 2
                        ? response
                        : response.toBuilder()
                                .clearEvents()
                                .setCanceled(true)
                                .setCancelReason(KvError.REVISION_TOO_LARGE.text())
                                .setCompactRevision(deletion + 1)
                                .build());

        try (KvClient limited = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .interceptors(tooLarge)
                .build()) {
            assertThat(new DeletionHistorySearch(limited, keys, deletion).found())
                    .hasSameElementsAs(keys);
            assertThatThrownBy(() -> limited.keys().history(KeyRange.prefix(""), deletion, 0, change -> {}))
                    .hasMessageContaining("start at revision " + (deletion + 1));
        }
    }

    @Test
    void replay_fileWithAMistake_writesNothing() {
        String good = "{\"revision\":9001,\"type\":\"PUT\",\"key\":\"a\",\"value\":\"1\"}\n";
        Map.of(
                        "{\"revision\":9002,\"type\":\"PUT\",\"key\":\"b\",\"val",
                        "line 2: the file is cut off",
                        "{\"revision\":9002,\"type\":\"PUT\",\"key\":\"b\",\"value\":\"\",\"changes_in_revision\":2}",
                        "revision 9002 has only 1 of its 2 changes",
                        "{\"revision\":9002,\"type\":\"PUT\",\"key\":\"b\",\"vaule\":\"1\"}",
                        "no field [vaule]",
                        "{\"revision\":9002,\"type\":\"PUT\",\"key\":\"b\"}",
                        "a PUT must have a \"value\"",
                        "{\"type\":\"DELETE\",\"key_base64\":\"?\"}",
                        "\"key_base64\" is not base64",
                        "{\"type\":\"DELETE\",\"key\":\"\\ud800\"}",
                        "unpaired UTF-16 surrogate",
                        "1 changes after revision 9,000",
                        "line 2: this is not a JSON object",
                        good,
                        "line 2: an earlier line changes the same key")
                .forEach((bad, message) -> {
                    KvRun.Result result = replay(good + bad);
                    assertThat(result.exitCode()).isEqualTo(1);
                    assertThat(result.err()).contains("nothing was written: standard input: ", message);
                });
        assertThat(get("a")).isEmpty();
        assertThat(kv().run("site", "replay", "missing").err()).contains("there is no file missing");
    }

    @Test
    void read_fileAsEditorsAndWindowsSaveIt_isTheSameList() {
        String list = change(5, "Müller", "1", "2") + change(6, "b", "1", "2");
        List<LostChange> plain = LostChangesParser.read(list.getBytes(UTF_8));

        assertThat(plain).hasSize(2);
        assertThat(List.of(
                        ("\ufeff" + list.replace("\n", "\r\n\r\n")).getBytes(UTF_8),
                        ("\ufeff" + list.replace("\n", "\r\n")).getBytes(UTF_16LE),
                        ("\ufeff" + list).getBytes(UTF_16BE),
                        list.replace(",", ",\n  ").replace(":", ": ").strip().getBytes(UTF_8)))
                .allSatisfy(saved -> assertThat(LostChangesParser.read(saved)).isEqualTo(plain));
        assertThatThrownBy(() -> LostChangesParser.read(list.getBytes(ISO_8859_1)))
                .hasMessageStartingWith("line 1: this is not UTF-8");
    }

    /** A line as release 0.2.0 writes it. */
    private static String change(long revision, String key, String previous, String value) {
        return "{\"revision\":" + revision + ",\"type\":\"PUT\",\"key\":\"" + key + "\",\"value\":\"" + value
                + "\",\"previous_value\":\"" + previous + "\"}\n";
    }

    private static KvRun.Result done(String out) {
        return new KvRun.Result(0, out + "\n", "");
    }

    private static long put(String key, String value) {
        return site.keys().put(key, value).revision().orElseThrow();
    }

    private static Optional<String> get(String key) {
        return site.keys().get(key);
    }

    private static long revision() {
        return site.keys()
                .read(PagedKeyReader.ZERO, GetOptions.DEFAULT)
                .served()
                .revision();
    }

    private KvRun.Result replay(String list) {
        return kv().runWithInput(list, "site", "replay", "-");
    }

    private KvRun kv() {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0)), directory);
    }
}
