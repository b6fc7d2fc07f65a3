package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the series of a real etcd with ours, and with the manual's list of those that we lack. */
@Tag("full")
class MetricsDifferentialTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    private static final Pattern LIST = Pattern.compile("(?s)### Missing series.*?```text\n(.*?)```");
    private static final List<String> COUNTERS =
            List.of("etcd_mvcc_range_total", "etcd_mvcc_put_total", "etcd_mvcc_delete_total", "etcd_mvcc_txn_total");
    private static Server etcd;
    private static Server ours;

    @BeforeAll
    static void start() {
        etcd = EtcdServer.start(Servers.etcdOrSkip());
        ours = Servers.startSubject();
    }

    @AfterAll
    static void close() {
        for (Server server : Arrays.asList(etcd, ours)) {
            if (server != null) {
                server.close();
            }
        }
    }

    @Test
    void seriesOfEtcd_afterCallsOfEachKind_matchOursOrAreListedInTheManual() throws Exception {
        try (Connection toEtcd = etcd.connect();
                Connection toOurs = ours.connect()) {
            for (Message request : requests()) {
                String etcdBefore = page(etcd);
                String oursBefore = page(ours);
                assertThat(toEtcd.call(request)).isInstanceOf(Response.Given.class);
                assertThat(toOurs.call(request)).isInstanceOf(Response.Given.class);
                // A read may be counted just after its response has left.
                await().pollDelay(Duration.ZERO)
                        .atMost(Server.START_TIMEOUT)
                        .untilAsserted(() -> assertThat(growth(ours, oursBefore))
                                .as("%s after %s", COUNTERS, request)
                                .isEqualTo(growth(etcd, etcdBefore)));
            }
            assertSameRevisions();
            Message compaction = TextFormat.parse("revision: 4 physical: true", CompactionRequest.class);
            toEtcd.call(compaction);
            toOurs.call(compaction);
        }
        assertSameRevisions();

        Map<String, Set<String>> ourLabels = labelsBySeries(page(ours));
        List<String> missing = new ArrayList<>();
        labelsBySeries(page(etcd)).forEach((series, labels) -> {
            if (ourLabels.containsKey(series)) {
                assertThat(ourLabels.get(series)).as("labels of %s", series).isEqualTo(labels);
            } else if (!series.startsWith("go_")) {
                missing.add(series);
            }
        });
        Matcher list = LIST.matcher(Files.readString(Path.of("../docs/use/divergence.md")));
        assertThat(list.find()).isTrue();
        assertThat(list.group(1).strip().split("\\s+"))
                .as("divergence.md must list:%n%s%n", String.join("\n", missing))
                .containsExactlyElementsOf(missing);
    }

    private static List<Message> requests() throws Exception {
        String holds = "compare { key: 'a' target: VERSION result: GREATER version: 0 } ";
        return List.of(
                TextFormat.parse("key: 'a'", PutRequest.class),
                TextFormat.parse("key: 'a' prev_kv: true", PutRequest.class),
                TextFormat.parse("key: 'a'", RangeRequest.class),
                TextFormat.parse("key: 'a' range_end: 'z' serializable: true", RangeRequest.class),
                TextFormat.parse(holds + "success { request_put { key: 'b' } }", TxnRequest.class),
                TextFormat.parse(holds + "success { request_range { key: 'b' } }", TxnRequest.class),
                TextFormat.parse(
                        "success { request_txn { " + holds + "success { request_range { key: 'b' } } } }",
                        TxnRequest.class),
                TextFormat.parse(
                        "compare { key: 'a' target: VERSION version: 0 } success { request_put { key: 'a' } }"
                                + " failure { request_put { key: 'c' } } failure { request_range { key: 'a' } }"
                                + " failure { request_delete_range { key: 'b' } }",
                        TxnRequest.class),
                TextFormat.parse("key: 'c' prev_kv: true", DeleteRangeRequest.class),
                TextFormat.parse("key: 'absent'", DeleteRangeRequest.class),
                TextFormat.parse("ID: 7 TTL: 600", LeaseGrantRequest.class),
                TextFormat.parse("key: 'd' lease: 7", PutRequest.class),
                TextFormat.parse("key: 'e' lease: 7", PutRequest.class),
                TextFormat.parse("ID: 7", LeaseRevokeRequest.class));
    }

    private static void assertSameRevisions() throws Exception {
        for (String gauge : List.of("etcd_debugging_mvcc_current_revision", "etcd_debugging_mvcc_compact_revision")) {
            assertThat(value(page(ours), gauge)).as(gauge).isEqualTo(value(page(etcd), gauge));
        }
    }

    /** Returns by how much each of the counters has grown since that page. */
    private static List<Double> growth(Server server, String before) throws Exception {
        String after = page(server);
        return COUNTERS.stream()
                .map(counter -> value(after, counter) - value(before, counter))
                .toList();
    }

    private static String page(Server server) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + "/metrics"))
                .timeout(Server.START_TIMEOUT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static double value(String page, String series) {
        return page.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, Set<String>> labelsBySeries(String page) {
        Map<String, Set<String>> series = new TreeMap<>();
        Set<String> labels = new TreeSet<>();
        for (String line : page.lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                labels = new TreeSet<>();
                series.put(line.split(" ", -1)[2], labels);
            } else if (!line.startsWith("#")) {
                LABEL.matcher(line).results().map(label -> label.group(1)).forEach(labels::add);
            }
        }
        return series;
    }
}
