package io.lockstep.node.rpc.http.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.port.TestPort;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Health, version and metrics; bodies and codes as etcd 3.5.30 gave them. */
class HttpEndpointTest {
    private TestPort port;

    @BeforeEach
    void start() throws Exception {
        port = new TestPort();
    }

    @AfterEach
    void stop() {
        port.close();
    }

    /** Other servers of etcd's API return a boolean instead of a string. */
    @Test
    void health_allWell_saysTrueAsText() throws Exception {
        answers("/health", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertThat(port.node.gates).hasValue(1);
        answers("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertThat(port.node.gates).hasValue(1);
    }

    @Test
    void write_thatWasCarriedOut_hasAStatusThatNobodyRepeats() {
        assertThat(Stream.of(KvError.ANSWER_LOST, KvError.ANSWER_GONE, KvError.SESSION_EXPIRED)
                        .map(error -> GatewayErrors.answer(ErrorMapping.of(error))
                                .status()
                                .code()))
                .containsExactly(410, 410, 500);
    }

    @Test
    void health_noLeader_saysSoUnlessSerializable() throws Exception {
        port.node.leader = 0;

        answers("/health", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n");
        answers("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    @Test
    void health_gateClosed_saysWhy() throws Exception {
        port.node.gateFailure = KvError.TIMEOUT;

        answers("/health", 503, "{\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}\n");
    }

    @Test
    void health_alarm_saysWhichUnlessExcluded() throws Exception {
        port.node.alarms =
                List.of(AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build());

        answers("/health", 503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n");
        answers("/health?exclude=NOSPACE", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    @Test
    void probes_allWell_sayOk() throws Exception {
        answers("/livez", 200, "ok\n");
        answers("/livez?verbose", 200, "[+]serializable_read ok\nok\n");
        answers("/readyz", 200, "ok\n");
        answers("/readyz/non_learner", 200, "ok\n");
        answers(
                "/readyz?verbose",
                200,
                "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n");
    }

    @Test
    void readyz_failing_saysWhichUnlessExcluded() throws Exception {
        port.node.gateFailure = KvError.NO_LEADER;
        port.node.learner = true;
        port.node.alarms =
                List.of(AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build());

        answers(
                "/readyz",
                503,
                "[-]data_corruption failed: alarm activated: CORRUPT\n[+]serializable_read ok\n"
                        + "[-]linearizable_read failed: etcdserver: no leader\n"
                        + "[-]non_learner failed: not supported for learner\n\n");
        answers("/readyz?exclude=linearizable_read&exclude=non_learner&exclude=data_corruption", 200, "ok\n");
        answers("/livez", 200, "ok\n");
    }

    @Test
    void livezAndMetrics_stalledMember_saySo() throws Exception {
        assertThat(port.get("/metrics").body()).contains("lockstep_member_stalled 0.0");
        port.node.stall = "the disk hangs";

        answers("/livez", 503, "[+]serializable_read ok\n[-]progress failed: the disk hangs\n\n");
        answers("/livez?exclude=progress", 200, "ok\n");
        assertThat(port.get("/metrics").body()).contains("lockstep_member_stalled 1.0");
    }

    @Test
    void version_hasEtcdsTwoFieldsAndNoOther() throws Exception {
        answers("/version", 200, "{\"etcdserver\":\"3.7.5\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}");
        assertThat(port.get("/version").headers().firstValue("content-type")).contains("application/json");
    }

    @Test
    void otherMethods_areNotAllowed() throws Exception {
        for (String path : List.of("/health", "/livez", "/readyz", "/version")) {
            HttpResponse<String> response = port.post(path, "x");
            assertThat(response.statusCode()).isEqualTo(405);
            assertThat(response.body()).isEqualTo("Method Not Allowed\n");
            assertThat(response.headers().firstValue("allow")).contains("GET");
        }
        HttpResponse<String> head = port.send("HEAD", "/health", "");
        assertThat(head.statusCode()).isEqualTo(405);
        assertThat(head.body()).isEmpty();
    }

    @Test
    void logLevel_put_changesIt() throws Exception {
        HttpResponse<String> done = port.send("PUT", "/config/local/log", "{\"Level\":\"debug\"}");

        assertThat(done.statusCode()).isEqualTo(204);
        assertThat(done.body()).isEmpty();
        assertThat(port.node.steps).contains("debug");
    }

    @Test
    void logLevel_otherwise_isRefusedWithWhatIsWrong() throws Exception {
        assertThat(port.get("/config/local/log").headers().firstValue("allow")).contains("PUT");
        assertThat(port.send("PUT", "/config/local/log", "{\"level\":\"loud\"}").body())
                .contains("no level \\\"loud\\\"");
        for (String body : List.of("", "{", "[]", "debug", "{\"Level\":{}}", "{}", "[".repeat(2_000))) {
            HttpResponse<String> refused = port.send("PUT", "/config/local/log", body);
            assertThat(refused.statusCode()).as(body).isEqualTo(400);
            assertThat(refused.body()).contains("the body must be like");
        }
        assertThat(port.node.steps).containsOnly("view");
    }

    @Test
    void queryAndPath_malformed_areReadAsByEtcd() throws Exception {
        String healthy = "{\"health\":\"true\",\"reason\":\"\"}";
        answersRaw("/health?x=%", "200", healthy);
        answersRaw("/health?%&&=&;&x=%zz&serializable=true", "200", healthy);
        assertThat(port.node.gates).hasValue(1);
        answersRaw("/h%65alth", "200", healthy);
        answersRaw("http://elsewhere/health", "200", healthy);
        answersRaw("//x/.././health?a=%", "301", "location: /health?a=%\r\n");
        for (String malformed : List.of("/health%", "/health%2", "/health%zz", "health", "")) {
            answersRaw(malformed, "400", "400 Bad Request");
        }
    }

    private void answersRaw(String uri, String status, String content) throws IOException {
        try (Socket socket = port.connect()) {
            String request = "GET " + uri + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .as(uri)
                    .startsWith("HTTP/1.1 " + status + " ")
                    .contains(content);
        }
    }

    /** What Prometheus 2 and 3 ask for, with and without native histograms, and others. */
    @Test
    void metrics_forAnyScraper_areText() throws Exception {
        String protobuf = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
        String open = "application/openmetrics-text;version=1.0.0";
        String text = "text/plain;version=0.0.4";
        for (String accept : List.of(
                open + "," + "application/openmetrics-text;version=0.0.1;q=0.75," + text + ";q=0.5,*/*;q=0.1",
                protobuf + "," + open + ";q=0.8,application/openmetrics-text;version=0.0.1;q=0.75," + text
                        + ";q=0.5,*/*;q=0.1",
                open + ";escaping=allow-utf-8;q=0.5,application/openmetrics-text;version=0.0.1;q=0.4,"
                        + "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.3," + text + ";q=0.2,*/*;q=0.1",
                protobuf + ";escaping=allow-utf-8;q=0.6," + open + ";escaping=allow-utf-8;q=0.5,"
                        + "application/openmetrics-text;version=0.0.1;q=0.4,"
                        + "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.3," + text + ";q=0.2,*/*;q=0.1")) {
            scrapes(accept, "application/openmetrics-text; version=1.0.0", "# EOF\n");
        }
        for (String accept : List.of(protobuf, text, "*/*", "text/html")) {
            scrapes(accept, "text/plain; version=0.0.4", "etcd_server_has_leader 1.0\n");
        }
    }

    private void scrapes(String accept, String type, String content) throws Exception {
        HttpResponse<String> response = port.send("GET", "/metrics", "", "Accept", accept);
        assertThat(response.statusCode()).as(accept).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type").orElse(""))
                .as(accept)
                .startsWith(type);
        assertThat(response.body()).as(accept).contains(content);
    }

    @Test
    void unknownPath_isNotFoundAsText() throws Exception {
        answers("/", 404, "404 page not found\n");
        answers("/debug/vars", 404, "404 page not found\n");
        answers("/v3alpha/kv/range", 404, "404 page not found\n");
        answers("/livez/linearizable_read", 404, "404 page not found\n");
    }

    @Test
    void metrics_haveEtcdsNamesAndCountCalls() throws Exception {
        port.post("/v3/kv/put", "{\"key\":\"Zm9v\"}");
        port.post("/v3/kv/put", "{}");

        HttpResponse<String> response = port.get("/metrics");

        assertThat(response.headers().firstValue("content-type").orElse("")).startsWith("text/plain; version=0.0.4");
        assertThat(response.body())
                .contains("\netcd_server_has_leader 1.0\n")
                .contains("\netcd_server_is_leader 1.0\n")
                .contains("\netcd_server_leader_changes_seen_total 2.0\n")
                .contains("\netcd_server_proposals_committed_total 12.0\n")
                .contains("\netcd_server_proposals_applied_total 11.0\n")
                .contains("\netcd_mvcc_db_total_size_in_bytes 20480.0\n")
                .contains("\netcd_mvcc_db_total_size_in_use_in_bytes 16384.0\n")
                .contains("etcd_server_version{server_version=\"3.7.5\"} 1.0\n")
                .contains("grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\","
                        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1.0\n")
                .contains("grpc_server_handled_total{grpc_code=\"InvalidArgument\",grpc_method=\"Put\","
                        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1.0\n")
                .contains("grpc_server_started_total{grpc_method=\"Put\","
                        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 2.0\n");
    }

    private void answers(String path, int status, String body) throws Exception {
        HttpResponse<String> response = port.get(path);
        assertThat(response.body()).isEqualTo(body);
        assertThat(response.statusCode()).isEqualTo(status);
    }
}
