package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kv export}, {@code import}, {@code ls} and {@code history}. Each test has its own prefix. */
@Tag("full")
final class KeyToolsTest {
    private static final int MAX_REQUEST_BYTES = 100_000;

    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;
    private static KvClient client;
    private static KvRun kv;

    /** The limits are below the defaults, so an import has to divide its transactions. */
    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.builder(1)
                .limits(NodeLimits.DEFAULT
                        .withMaxRequestBytes(MAX_REQUEST_BYTES)
                        .withMaxTxnOps(50))
                .start();
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(Duration.ofMinutes(2))
                .build();
        kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "2m"), folder);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static long put(String key, String value) {
        return put(key, value, 0);
    }

    private static long put(String key, String value, long lease) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(RawArgumentBytes.of(key)).setValue(RawArgumentBytes.of(value));
        return client.raw().put(put.setLease(lease).build()).join().getHeader().getRevision();
    }

    private static long delete(String key) {
        return delete(KeyRange.single(key));
    }

    private static long delete(KeyRange range) {
        return client.raw()
                .delete(DeleteRangeRequest.newBuilder()
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .build())
                .join()
                .getHeader()
                .getRevision();
    }

    private static List<KeyValue> keys(String prefix) {
        return client.raw()
                .range(GetOptions.DEFAULT.withPrefix().toRequest(RawArgumentBytes.of(prefix)))
                .join()
                .getKvsList();
    }

    private static Map<ByteString, ByteString> below(String prefix) {
        return keys(prefix).stream()
                .collect(Collectors.toMap(key -> key.getKey().substring(prefix.length()), KeyValue::getValue));
    }

    private static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private static String out(KvRun.Result result) {
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    void exportAndImport_anyBytes_survive() {
        put("bytes", "outside");
        put("bytes0", "outside");
        put("bytes/", "");
        put("bytes/text", RawArgumentBytes.ofText("\ufeff\"ä😀\" \\ <\r\n\0\u001a\u2028"));
        for (int c = 0; c < 256; c += 5) {
            put("bytes/" + Character.toString(c).repeat(2), Character.toString(c));
        }

        assertThat(out(kv.run("export", "bytes/", "bytes.jsonl"))).startsWith("exported 54 keys at revision ");
        assertThat(out(kv.run("import", "bytes.jsonl", "--prefix", "bytes/", "--to", "copy/")))
                .isEqualTo("imported 54 keys\n");

        assertThat(below("copy/")).isEqualTo(below("bytes/"));
    }

    @Test
    void importAndExport_manyKeysAndLargeValues_giveTheSameFile() {
        String file = IntStream.range(1000, 2500)
                .mapToObj(i -> line("many/" + i, i < 1030 ? "x".repeat(90_000) : "v" + i))
                .collect(Collectors.joining());
        put("many0", "outside");

        assertThat(out(kv.runWithInput(file, "import"))).isEqualTo("imported 1,500 keys\n");

        assertThat(out(kv.run("export", "many/")).equals(file)).isTrue();
    }

    @Test
    void export_atARevision_hasTheOldValues() {
        long revision = put("old/a", "1");
        put("old/a", "2");
        put("old/b", "2");

        assertThat(out(kv.run("export", "old/", "--rev", "" + revision))).isEqualTo(line("old/a", "1"));
    }

    @Test
    void export_thatFails_leavesTheOldFile() throws IOException {
        Path file = Files.writeString(folder.resolve("kept.jsonl"), "old");

        assertThat(kv.run("export", "", "kept.jsonl", "--rev", "999999").exitCode())
                .isOne();
        assertThat(file).hasContent("old");
    }

    @Test
    void export_ofNoKeys_leavesTheOldFile() throws IOException {
        Path file = Files.writeString(folder.resolve("good.jsonl"), "old");

        assertThat(kv.run("export", "mistyped/", "good.jsonl").err()).contains("stays as it is");
        assertThat(file).hasContent("old");
    }

    /** Large values make the second page short, so the third one is requested after the first was written. */
    private static String threePages() {
        return IntStream.range(1000, 1300)
                .mapToObj(i -> line("half/" + i, i < 1100 ? "x".repeat(45_000) : "v"))
                .collect(Collectors.joining());
    }

    @Test
    void export_failsHalfWayInAPipe_isRefusedByTheImport() {
        out(kv.runWithInput(threePages(), "import"));
        ByteArrayOutputStream compacting = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                client.maintenance().compact(put("half0", ""), true).join();
                super.write(bytes, from, length);
            }
        };

        KvRun.Result export = kv.run("", compacting, "export", "half/");

        assertThat(export.exitCode()).isOne();
        assertThat(kv.runWithInput(export.out(), "import", "--prefix", "half/", "--to", "part/")
                        .err())
                .contains("the export has failed here");
        assertThat(keys("part/")).isEmpty();
    }

    @Test
    void export_whoseServerDies_advisesToRepeatIt() {
        try (EmbeddedCluster dying = EmbeddedCluster.start(1)) {
            KvRun there = new KvRun(
                    Map.of("LOCKSTEP_ENDPOINTS", dying.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "2m"), folder);
            out(there.runWithInput(threePages(), "import"));
            ByteArrayOutputStream killing = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int from, int length) {
                    if (size() == 0) {
                        dying.kill(0);
                    }
                    super.write(bytes, from, length);
                }
            };

            KvRun.Result export = there.run("", killing, "export", "half/");

            assertThat(export.exitCode()).isOne();
            assertThat(export.err()).contains("the export is incomplete", "then run the command again");
        }
    }

    @Test
    void import_keysWithALease_keepItOrShareANewOne() {
        long lease = client.leases().grant(3600, 0).join().getID();
        put("leased/a", "1", lease);
        put("leased/b", "2", lease);
        String file = out(kv.run("export", "leased/"));
        client.keys().delete(KeyRange.prefix("leased/"));

        assertThat(out(kv.runWithInput(file, "import"))).contains("2 end with their leases");
        assertThat(keys("leased/")).map(KeyValue::getLease).containsExactly(lease, lease);

        client.leases().revoke(lease).join();
        out(kv.runWithInput(file, "import"));
        long fresh = keys("leased/").get(0).getLease();
        assertThat(fresh).isNotIn(0L, lease).isEqualTo(keys("leased/").get(1).getLease());
        assertThat(client.leases().timeToLive(fresh, false).join().getGrantedTTL())
                .isEqualTo(3600);
    }

    @Test
    void import_keysThatSharedTheLeaseOfTheirTtl_stayProtectedFromItsRevocation() {
        String file = "{\"key\":\"expiring\",\"value\":\"\",\"lease\":\"74746c3a00000007\",\"ttl\":600}";

        out(kv.runWithInput(file, "import"));

        String lease = Long.toHexString(keys("expiring").get(0).getLease());
        assertThat(kv.run("lease", "revoke", lease).err()).contains("keys with a ttl share this lease");
    }

    @Test
    void import_fileAsEditorsAndWindowsSaveIt_hasTheSameKeys() throws IOException {
        String plain = line("saved/Müller", "😀".repeat(20_000)) + line("saved/b", "2");
        for (byte[] saved : List.of(
                ("\ufeff" + plain.replace("\n", "\r\n\r\n") + "\u001a").getBytes(UTF_8),
                ("\ufeff" + plain.replace("\n", "\r\n")).getBytes(UTF_16LE),
                ("\ufeff" + plain).getBytes(UTF_16BE),
                plain.replace('\n', '\r').getBytes(UTF_8),
                plain.replace(",", ",\n  ").replace(":", ": ").strip().getBytes(UTF_8))) {
            client.keys().delete(KeyRange.prefix("saved/"));
            Files.write(folder.resolve("saved.jsonl"), saved);

            out(kv.run("import", "saved.jsonl"));

            assertThat(RawArgumentBytes.text(out(kv.run("export", "saved/")))).isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"key":"wrong/x","val                              | the file is cut off
        {"key":"wrong/x","vaule":"1"}                      | "kv export" writes no field [vaule]
        {"key":"wrong/x"}                                  | "value" is missing
        {"key":"","value":"1"}                             | "key" is missing or empty
        {"key":"wrong/x","value":{"a":1}}                  | expected a text in quotes
        {"key":"wrong/x","value_base64":"?"}               | "value_base64" is not base64
        {"key":"wrong/x","value":"1","lease":"7"}          | "lease" and "ttl" belong together
        {"key":"wrong/x","value":"Müller"}                 | this is not UTF-8
        {"key":"wrong/7","value":"1"}                      | the key "wrong/7" is in line 7 too
        {"key":"other","value":"1"}                        | the key "other" lacks the prefix "wrong/"
        {"key":"wrong/x","value":"LARGE"}                  | key and value have 100 kB, more than
        {"key":"wrong/x","value":"HUGE"}                   | key and value have 3.0 MB, more than
        [{"key":"wrong/x","value":"1"}]                    | this is an array
        exported 300 keys                                  | this is not a JSON object
        """)
    void import_wrongLastLine_isNamedAndNothingIsWritten(String last, String why) throws IOException {
        String good = IntStream.rangeClosed(1, 300)
                .mapToObj(i -> line("wrong/" + i, "v"))
                .collect(Collectors.joining());
        String wrong =
                last.replace("LARGE", "x".repeat(MAX_REQUEST_BYTES + 100)).replace("HUGE", "x".repeat(3_000_000));
        Files.writeString(folder.resolve("wrong.jsonl"), good + wrong, ISO_8859_1);

        KvRun.Result result = kv.run("import", "wrong.jsonl", "--prefix", "wrong/");

        assertThat(result.exitCode()).isOne();
        assertThat(result.err())
                .startsWith("kv: nothing was written: wrong.jsonl: line 301: " + why)
                .hasLineCount(1);
        assertThat(keys("wrong/")).isEmpty();
    }

    @Test
    void import_dryRun_makesNoRevision() {
        long before = put("dry", "1");

        assertThat(out(kv.runWithInput(line("dry", "2"), "import", "--dry-run")))
                .isEqualTo("would import 1 keys\n");
        assertThat(put("dry", "3")).isEqualTo(before + 1);
    }

    @Test
    void ls_ofAPrefix_hasKeysAndFolders() {
        for (int i = 0; i < 40; i++) {
            put("tree/big/" + i, "");
        }
        long before = put("tree/big", "");
        put("tree/z/y/x", "");

        assertThat(out(kv.run("ls", "tree/"))).isEqualTo("tree/big\ntree/big/\ntree/z/\n");
        assertThat(out(kv.run("ls", "tree/", "--rev", "" + before))).isEqualTo("tree/big\ntree/big/\n");
        assertThat(out(kv.run("ls", "tree/", "--limit", "2", "-w", "json")))
                .isEqualTo("{\"key\":\"tree/big\"}\n{\"prefix\":\"tree/big/\"}\n");
        assertThat(out(kv.run("ls"))).contains("tree/\n");
        assertThat(out(kv.run("ls", "tree/big/", "--limit", "30"))).hasLineCount(30);
    }

    @Test
    void historyAndReplay_revisionTooLargeForAWatch_doNotTakeItForCompacted() {
        long first = put("huge/a", "v");
        String longKey = "huge/" + "k".repeat(60_000);
        for (int i = 0; i < 1_200; i++) {
            put(longKey + i, "");
        }
        long deletion = delete(KeyRange.prefix("huge/"));
        put("huge/later", "v");

        assertThat(kv.run("history", "huge/", "--prefix", "--since", "" + deletion)
                        .err())
                .contains("the history is incomplete", "start at revision " + (deletion + 1));
        assertThat(out(kv.run("history", "huge/", "--prefix", "--since", "" + (deletion + 1))))
                .contains("huge/later");

        String creation = "{\"revision\":%d,\"type\":\"PUT\",\"key\":\"huge/%s\",\"value\":\"v\"}\n";
        String lost = creation.formatted(first, "a") + creation.formatted(first + 1, "z");
        assertThat(kv.runWithInput(lost, "site", "replay", "-").out())
                .endsWith("1 written, 0 already there, 0 skipped, 1 in conflict\n");
    }

    @Test
    void history_ofAKey_reachesAcrossDeletionsAndBackToTheCompaction() {
        assertThat(kv.run("history", "life").err()).contains("has no history");
        String first = put("life", "one") + "\tPUT\tone\n";
        long kept = put("life", "two");
        long compacted = put("life2", "other");
        String rest = kept + "\tPUT\ttwo\n" + delete("life") + "\tDELETE\n";
        put("life2", "other");
        assertThat(out(kv.run("history", "life"))).isEqualTo(first + rest);

        long again = put("life", "three");
        assertThat(out(kv.run("history", "life"))).isEqualTo(first + rest + again + "\tPUT\tthree\n");
        assertThat(out(kv.run("history", "life", "--limit", "1", "-w", "json")))
                .startsWith("{\"revision\":" + again
                        + ",\"type\":\"PUT\",\"key\":\"life\",\"value\":\"three\",\"version\":1,\"time\":\"20")
                .endsWith("\",\"author\":\"client 127.0.0.1\"}\n");

        client.maintenance().compact(compacted, true).join();
        KvRun.Result shortened = kv.run("history", "life", "--rev", "" + (again - 1));
        assertThat(out(shortened)).isEqualTo(rest);
        assertThat(shortened.err()).contains("before revision " + compacted + " are compacted");
        assertThat(kv.run("history", "life", "--since", "" + kept).exitCode()).isOne();
        assertThat(out(kv.run("history", "life", "--since", "" + again))).isEqualTo(again + "\tPUT\tthree\n");

        client.maintenance().compact(again, true).join();
        assertThat(out(kv.run("history", "life"))).isEqualTo(again + "\tPUT\tthree\n");
    }
}
