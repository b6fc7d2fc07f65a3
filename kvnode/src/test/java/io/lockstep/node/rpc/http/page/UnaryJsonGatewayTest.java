package io.lockstep.node.rpc.http.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.port.TestPort;
import io.lockstep.node.state.apply.FeatureLevel;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The JSON gateway as a transcript. Codes and bodies are those that running etcds gave to the same requests, except what
 * their JSON parser says of text that is no request.
 */
class UnaryJsonGatewayTest {
    private static final String LINEARIZABLE = ",\"staleness_millis\":\"0\",\"served\":\"READ_PATH_LINEARIZABLE\"";
    private static final String STALE = ",\"staleness_millis\":\"7\",\"served\":\"READ_PATH_STALE\"";

    private static final String IDS = "\"cluster_id\":\"" + Long.toUnsignedString(FakeNode.CLUSTER_ID)
            + "\",\"member_id\":\"" + Long.toUnsignedString(FakeNode.MEMBER_ID) + "\"";

    private TestPort port;

    @BeforeEach
    void start() throws Exception {
        port = new TestPort();
    }

    @AfterEach
    void stop() {
        port.close();
    }

    /** Other servers of etcd's API write 64-bit numbers as numbers instead of strings. */
    @Test
    void kv_putRangeDelete_readLikeEtcd() throws Exception {
        answers("kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}", 200, "{" + header(2) + "}");
        answers(
                "kv/range",
                "{\"key\":\"Zm9v\"}",
                200,
                "{" + readHeader(2, LINEARIZABLE)
                        + ",\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\","
                        + "\"version\":\"1\",\"value\":\"YmFy\"}],\"count\":\"1\"}");
        answers(
                "kv/put",
                "{\"key\":\"Zm9v\",\"value\":\"YQ==\",\"prev_kv\":true}",
                200,
                "{" + header(3) + ",\"prev_kv\":{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\","
                        + "\"version\":\"1\",\"value\":\"YmFy\"}}");
        answers("kv/deleterange", "{\"key\":\"Zm9v\"}", 200, "{" + header(4) + ",\"deleted\":\"1\"}");
        answers("kv/range", "{\"key\":\"Zm9v\"}", 200, "{" + readHeader(4, LINEARIZABLE) + "}");
    }

    @Test
    void fields_inBothCasesAndNumbersInBothForms_areTaken() throws Exception {
        port.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
        port.post("/v3/kv/put", "{\"key\":\"Yg==\"}");
        String expected = ",\"more\":true,\"count\":\"2\"}";

        assertThat(post("kv/range", "{\"key\":\"YQ==\",\"range_end\":\"AA==\",\"limit\":\"1\"}")
                        .body())
                .endsWith(expected);
        assertThat(post("kv/range", "{\"key\":\"YQ==\",\"rangeEnd\":\"AA==\",\"limit\":1}")
                        .body())
                .endsWith(expected);
        assertThat(port.post("/v3beta/kv/range", "{\"key\":\"YQ\",\"range_end\":\"AA\",\"limit\":1,\"nope\":[1]}")
                        .body())
                .endsWith(expected);
    }

    @Test
    void txn_steps_areAnsweredInPlace() throws Exception {
        answers("kv/txn", "{}", 200, "{" + readHeader(1, LINEARIZABLE) + ",\"succeeded\":true}");
        assertThat(post("kv/txn", "{\"success\":[{\"requestPut\":{\"key\":\"YQ==\"}}]}")
                        .body())
                .isEqualTo("{" + header(2) + ",\"succeeded\":true,\"responses\":[{\"response_put\":{}}]}");
        answers("kv/txn", "{\"success\":[{}]}", 400, error(3, "etcdserver: key not found"));
    }

    /** Other servers of etcd's API lack Status or MemberList, so that clients can't learn the endpoints. */
    @Test
    void maintenanceAndCluster_readLikeEtcd() throws Exception {
        answers(
                "maintenance/status",
                "{}",
                200,
                "{" + readHeader(1, STALE) + ",\"version\":\"3.7.5\",\"dbSize\":\"20480\",\"leader\":\""
                        + Long.toUnsignedString(FakeNode.MEMBER_ID)
                        + "\",\"raftIndex\":\"12\",\"raftTerm\":\"3\",\"raftAppliedIndex\":\"11\",\"dbSizeInUse\":\"16384\","
                        + "\"storageVersion\":\"3.7.0\",\"downgradeInfo\":{},"
                        + "\"lockstep_version\":\"0.1.0-test\",\"feature_level\":1,\"known_feature_level\":"
                        + FeatureLevel.SUPPORTED + "}");
        answers(
                "maintenance/hashkv",
                "{}",
                200,
                "{" + readHeader(1, STALE) + ",\"hash\":4026531841,\"hash_revision\":\"1\"}");
        answers("maintenance/hash", "", 200, "{" + readHeader(1, STALE) + ",\"hash\":4026531841}");
        answers(
                "cluster/member/list",
                "{}",
                200,
                "{\"header\":{" + IDS + ",\"raft_term\":\"3\"},\"members\":[{\"ID\":\""
                        + Long.toUnsignedString(FakeNode.MEMBER_ID)
                        + "\",\"name\":\"one\",\"peerURLs\":[\"http://127.0.0.1:2380\"],"
                        + "\"clientURLs\":[\"http://127.0.0.1:2379\"]}]}");
    }

    @Test
    void errors_haveTheCodesOfEtcdsGateway() throws Exception {
        answers("kv/range", "", 400, error(3, "etcdserver: key is not provided"));
        answers(
                "kv/range",
                "{\"key\":\"YQ==\",\"revision\":\"100\"}",
                400,
                error(11, "etcdserver: mvcc: required revision is a future revision"));
        port.node.rejection = KvError.LEASE_NOT_FOUND;
        answers("kv/put", "{\"key\":\"YQ==\"}", 404, error(5, "etcdserver: requested lease not found"));
        port.node.rejection = KvError.NO_SPACE;
        answers("kv/put", "{\"key\":\"YQ==\"}", 429, error(8, "etcdserver: mvcc: database space exceeded"));
        port.node.writeFailure = KvError.TIMEOUT;
        answers("kv/put", "{\"key\":\"YQ==\"}", 503, error(14, "etcdserver: request timed out"));
    }

    @Test
    void pathsAndMethods_thatDoNotExist_areRefusedAsByEtcd() throws Exception {
        answers("nope", "{}", 404, "Not Found\n");
        answers("kv/range/", "{}", 404, "Not Found\n");
        for (String method : new String[] {"GET", "PUT", "DELETE"}) {
            HttpResponse<String> response = port.send(method, "/v3/kv/put", "");
            assertThat(response.body()).isEqualTo("Method Not Allowed\n");
            assertThat(response.statusCode()).isEqualTo(405);
        }
    }

    @Test
    void body_thatIsNoRequest_isRefusedInOneLine() throws Exception {
        for (String body : new String[] {
            "{", "[]", "\"x\"", "{\"key\":\"!!\"}", "{\"key\":5}", "{\"key\":\"YQ==\",\"limit\":\"x\"}", "nonsense"
        }) {
            HttpResponse<String> response = post("kv/range", body);
            assertThat(response.statusCode()).as(body).isEqualTo(400);
            assertThat(response.body())
                    .startsWith("{\"error\":\"the body is not a RangeRequest in JSON: ")
                    .doesNotContain("Exception")
                    .doesNotContain("\\n");
        }
        String deep = "{\"success\":[{\"requestTxn\":".repeat(500) + "{}" + "}]}".repeat(500);
        assertThat(post("kv/txn", deep).statusCode()).isEqualTo(400);
    }

    /** A log-in whose JSON was encoded twice, and the like: the client logs the error. */
    @Test
    void errors_neverRepeatWhatWasSent() throws Exception {
        for (String body : new String[] {
            "\"{\\\"name\\\":\\\"ann\\\",\\\"password\\\":\\\"hunter2\\\"}\"",
            "[{\"name\":\"ann\",\"password\":\"hunter2\"}]",
            "{\"name\":\"ann\",\"password\":{\"hunter2\":\"hunter2\"}}",
            "{\"name\":\"ann\",\"password\":[\"hunter2\"]}",
            "{\"name\":\"ann\",\"hunter2\" \"hunter2\"}",
            "{\"name\":\"ann\",\"password\":\"hunter2",
            "hunter2"
        }) {
            HttpResponse<String> response = post("auth/authenticate", body);
            assertThat(response.statusCode()).as(body).isEqualTo(400);
            assertThat(response.body())
                    .startsWith("{\"error\":\"the body is not")
                    .doesNotContain("hunter2");
        }
        answers(
                "kv/txn",
                "{\"compare\":[{\"key\":\"YQ==\",\"modRevision\":\"hunter2\"}]}",
                400,
                error(
                        3,
                        "the body is not a TxnRequest in JSON: compare.mod_revision must be an integer of 64 bits"
                                + " (line 1 column 50)"));
    }

    @Test
    void enumName_thatDoesNotExist_isRefusedWithThoseThatDo() throws Exception {
        assertThat(post("kv/txn", "{\"compare\":[{\"key\":\"YQ==\",\"result\":\"GRATER\"}]}")
                        .body())
                .contains("compare.result must be one of EQUAL, GREATER, LESS, NOT_EQUAL");
        for (String greater : new String[] {"\"GREATER\"", "1", "\"1\""}) {
            assertThat(post("kv/txn", "{\"compare\":[{\"key\":\"YQ==\",\"version\":5,\"result\":" + greater + "}]}")
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void step_withTwoRequests_isRefused() throws Exception {
        assertThat(post(
                                "kv/txn",
                                "{\"success\":[{\"request_put\":{\"key\":\"YQ==\"},\"requestRange\":{\"key\":\"YQ==\"}}]}")
                        .body())
                .contains("success.request_range must be the only one of request_range, request_put, ");
    }

    @Test
    void values_inTheFormsThatClientsSend_areTaken() throws Exception {
        port.post("/v3/kv/put", "{\"key\":\"+/8=\"}");
        for (String key : new String[] {"\"+/8=\"", "\"-_8\"", "\"+/\\n8=\\n\""}) {
            assertThat(post("kv/range", "{\"key\":" + key + ",\"limit\":1e0,\"keys_only\":null} and more")
                            .body())
                    .as(key)
                    .contains("\"count\":\"1\"");
        }
        for (String limit : new String[] {"1e999999999", "\"1e-999999999\"", "1.5", "9223372036854775808"}) {
            assertThat(post("kv/range", "{\"key\":\"YQ==\",\"limit\":" + limit + "}")
                            .statusCode())
                    .as(limit)
                    .isEqualTo(400);
        }
        answers("kv/range", " \n", 400, error(3, "etcdserver: key is not provided"));
        answers("kv/range", "null", 400, error(3, "etcdserver: key is not provided"));
    }

    @Test
    void timeLimit_ofTheClient_endsTheCall() throws Exception {
        port.node.gateFailure = KvError.TIMEOUT;
        String range = "{\"key\":\"YQ==\"}";

        HttpResponse<String> late = port.send("POST", "/v3/kv/range", range, "Grpc-Timeout", "1n");

        assertThat(late.body()).isEqualTo(error(4, "context deadline exceeded"));
        assertThat(late.statusCode()).isEqualTo(504);
        assertThat(port.send("POST", "/v3/kv/range", range, "Grpc-Timeout", "5x")
                        .body())
                .isEqualTo(error(3, "invalid grpc-timeout: 5x"));
    }

    @Test
    void message_largerThanGrpcTakes_isRefusedAsThere() throws Exception {
        String value = "A".repeat((2 << 20) / 3 * 4 + 8);

        HttpResponse<String> response = post("kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");

        assertThat(response.body()).contains("\"code\":8,\"message\":\"grpc: received message larger than max (");
        assertThat(response.statusCode()).isEqualTo(429);
    }

    @Test
    void metadata_inHeaders_isHeeded() throws Exception {
        port.node.leader = 0;
        String body = "{\"key\":\"YQ==\",\"serializable\":true}";

        HttpResponse<String> response = port.send("POST", "/v3/kv/range", body, "Grpc-Metadata-hasleader", "true");

        assertThat(response.body()).isEqualTo(error(14, "etcdserver: no leader"));
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(post("kv/range", body).statusCode()).isEqualTo(200);
    }

    /** In the JSON of etcd's releases and in that of Debian's builds at once. */
    private static String error(int code, String text) {
        return "{\"error\":\"" + text + "\",\"code\":" + code + ",\"message\":\"" + text + "\"}";
    }

    /** Of a read, with how stale it may be: fields that etcd does not have, at the end. */
    private static String readHeader(int revision, String served) {
        return header(revision).replace("}", served + "}");
    }

    private static String header(int revision) {
        return "\"header\":{" + IDS + ",\"revision\":\"" + revision + "\",\"raft_term\":\"3\"}";
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return port.post("/v3/" + path, body);
    }

    private void answers(String path, String body, int status, String expected) throws Exception {
        HttpResponse<String> response = post(path, body);
        assertThat(response.body()).isEqualTo(expected);
        assertThat(response.statusCode()).isEqualTo(status);
    }
}
