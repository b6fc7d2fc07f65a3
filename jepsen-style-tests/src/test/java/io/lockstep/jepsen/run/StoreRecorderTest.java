package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Compare;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.network.ClientLink;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.timeline.Entry;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.StoreHistory;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records real clients, on their links to real members. Copy 1 speaks JSON, and copy 2 gRPC. */
@Tag("full")
@Timeout(300)
final class StoreRecorderTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<ClientLink> links = new ArrayList<>();
    private EmbeddedCluster cluster;
    private StoreRecorder recorder;

    private void start(int nodes) throws IOException {
        cluster = EmbeddedCluster.start(nodes);
        List<Endpoint> members =
                cluster.endpoints().stream().map(Endpoint::parse).toList();
        recorder = new StoreRecorder(
                members.stream()
                        .map(member -> new NodeProbe(member.host(), member.port()))
                        .toList(),
                System.nanoTime());
        for (int copy : List.of(1, 2)) {
            links.add(new ClientLink(
                    members.stream()
                            .map(member -> new InetSocketAddress(member.host(), member.port()))
                            .toList(),
                    1,
                    message -> recorder.record(message, copy)));
        }
    }

    @AfterEach
    void stop() {
        links.forEach(ClientLink::close);
        recorder.close();
        cluster.close();
    }

    @Test
    void changes_byJsonOrGrpcOfAnySize_haveTheirAuthorsAndAreTheStoresOnlyRevisions() throws Exception {
        start(1);
        post("lease/grant", "{'ID':7,'TTL':600}");
        post("kv/put", "{'key':'bG9jaw==','lease':'7'}");
        for (boolean numbered : List.of(false, true)) {
            try (KvClient client = client(numbered)) {
                client.keys().commit(Txn.of(Op.delete("lock"), Op.put("large", "x".repeat(100_000))));
            }
        }

        String large = "copy 2 put `large` = `" + "x".repeat(48) + "…` (100,000 bytes)";
        assertThat(awaitRows(4))
                .containsExactly(
                        "copy 1 put `lock` with a lease", "copy 2 deleted `lock`, which copy 1 held", large, large);
        assertThat(post("lease/leases", "{}")).contains("\"revision\":\"4\"").containsOnlyOnce("\"ID\"");
    }

    @Test
    void transactions_byJsonOrGrpcThatAreRefused_haveRows() throws Exception {
        start(1);
        post("kv/put", "{'key':'aw==','value':'eA=='}");
        post("kv/txn", "{'compare':[{'key':'aw==','target':'CREATE'}],'success':[{'request_put':{'key':'dg=='}}]}");
        for (boolean numbered : List.of(false, true)) {
            try (KvClient client = client(numbered)) {
                client.keys().commit(Txn.when(Compare.missing("k")).then(Op.put("v", "")));
            }
        }

        String refused =
                " sent a transaction to put `v`, which was refused (condition: create(`k`) = 0); `k` = `x` was put at revision 2";
        assertThat(awaitRows(4))
                .containsExactly("copy 1 put `k` = `x`", "copy 1" + refused, "copy 2" + refused, "copy 2" + refused);
    }

    @Test
    void watch_overJsonThatSkipsACompaction_hasAGap() throws Exception {
        start(1);
        for (int i = 0; i < 3; i++) {
            post("kv/put", "{'key':'aw=='}");
            awaitRows(i + 1);
        }
        post("kv/compaction", "{'revision':4}");
        watchUntil(2, "compact_revision");
        watchUntil(4, "events");

        assertThat(awaitRows(7).subList(3, 7))
                .containsExactly(
                        "a compaction of the history before revision 4 was requested",
                        "copy 1 began to watch `k` at revision 2",
                        "the watch of copy 1 on `k` was cancelled: the history before revision 4 is compacted",
                        "copy 1 resumed its watch on `k` at revision 4, without reading the keys again; it had seen revision 1, so it missed 2 changes of `k`");
    }

    @Test
    void expiredLeases_ofALeaderThatIsKilledAfterwards_stillCount() throws Exception {
        start(3);
        post("lease/grant", "{'ID':1,'TTL':1}");
        post("lease/grant", "{'ID':2,'TTL':600}");
        post("lease/grant", "{'ID':3,'TTL':600}");
        post("lease/revoke", "{'ID':3}");
        post("lease/grant", "{'ID':4,'TTL':5}");
        post("kv/put", "{'key':'aw==','lease':4}");
        assertThat(awaitRows(2)).last().isEqualTo("the lease of copy 1 expired, which deleted `k`");

        cluster.kill(cluster.awaitLeader());

        assertThat(ExpiredLeaseCounter.count(recorder)).isEqualTo(2);
    }

    @Test
    void observations_beyondTheLimit_replaceTheOldest() throws IOException {
        start(1);
        IntStream.rangeClosed(0, StoreRecorder.MAX_OBSERVATIONS).forEach(i -> recorder.add(new LeaseGranted(i, i)));

        assertThat(recorder.observations().size()).isEqualTo(StoreRecorder.MAX_OBSERVATIONS);
        assertThat(recorder.observations().get(0)).isEqualTo(new LeaseGranted(1, 1));
    }

    private List<String> awaitRows(int count) {
        Wait.until(Duration.ofMinutes(1), 20, () -> rows().size() >= count);
        return rows();
    }

    private List<String> rows() {
        return StoreHistory.of(recorder.observations(), Map.of()).entries().stream()
                .map(Entry::text)
                .toList();
    }

    private KvClient client(boolean numbered) {
        return KvClient.builder()
                .endpoints(links.get(1).endpoints())
                .numberedWrites(numbered)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private void watchUntil(long revision, String word) throws Exception {
        HttpRequest watch = request("watch", "{'create_request':{'key':'aw==','start_revision':" + revision + "}}");
        try (Stream<String> lines =
                http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            assertThat(lines.anyMatch(line -> line.contains(word))).isTrue();
        }
    }

    private String post(String method, String json) throws Exception {
        HttpResponse<String> response = http.send(request(method, json), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private HttpRequest request(String method, String json) {
        return HttpRequest.newBuilder(URI.create(links.get(0).endpoints().split(",", 2)[0] + "/v3/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
    }
}
