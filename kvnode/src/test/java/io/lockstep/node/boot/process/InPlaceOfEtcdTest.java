package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.NamedNodes;
import io.lockstep.node.NodeInternals;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.identity.NodeIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Members that are started as {@code etcd}, with the settings that other projects give to it. Only addresses and paths
 * differ: DIR is a folder of the test, and each port from 2379 to 2383 becomes a free one.
 */
@Tag("full")
class InPlaceOfEtcdTest {
    private static final Pattern PORT = Pattern.compile("(?<=:)23[78]\\d\\b");
    private static final Map<String, String> AS_ETCD = Map.of("KV_ENTRY_POINT", "etcd");

    private static final String TLS_FLAGS = """
             --client-cert-auth=true --cert-file=DIR/own.crt --key-file=DIR/own.key --trusted-ca-file=DIR/ca.crt
            --peer-client-cert-auth=true --peer-cert-file=DIR/own.crt --peer-key-file=DIR/own.key
            --peer-trusted-ca-file=DIR/ca.crt""";

    private static final String LONE_MEMBER =
            "--data-dir=DIR/etcd --listen-client-urls=http://127.0.0.1:2379 --listen-peer-urls=http://127.0.0.1:2380 ";
    private static final String API = "http://127.0.0.1:2379/v3/";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path folder;

    private NamedNodes nodes;
    private TestClient tls;
    private List<String> warnings;

    @BeforeEach
    void makeCertificates() throws Exception {
        nodes = new NamedNodes(folder);
        TestCa ca = new TestCa("etcd-ca");
        ca.writeTo(folder.resolve("ca.crt"));
        tls = new TestClient(ca, ca.issue("member").writeTo(folder.resolve("own.crt"), folder.resolve("own.key")));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private int port(String usual) {
        return URI.create(nodes.url(usual)).getPort();
    }

    private String here(String settings) {
        return PORT.matcher(settings)
                .replaceAll(usual -> "" + port(usual.group()))
                .replace("DIR/", folder + "/");
    }

    private NodeConfig config(String variables, String flags) {
        Map<String, String> environment = new HashMap<>(AS_ETCD);
        words(variables).forEach(word -> environment.put(word.split("=", 2)[0], word.split("=", 2)[1]));
        NodeProcess command = new NodeProcess(environment);
        CommandLine line = new CommandLine(command);
        line.parseArgs(command.prepare(line, words(flags)));
        warnings = command.warnings();
        return command.config();
    }

    private List<String> words(String text) {
        return Stream.of(text.split("\\s+", -1))
                .filter(word -> !word.isEmpty())
                .map(this::here)
                .toList();
    }

    private void assertServesAPut(NodeConfig config) throws IOException {
        nodes.start(config);
        ManagedChannel channel = config.clientTls().isPresent()
                ? tls.channel(new InetSocketAddress("127.0.0.1", port("2379")))
                : NettyChannelBuilder.forAddress("127.0.0.1", port("2379"))
                        .usePlaintext()
                        .build();
        try {
            assertThat(NamedNodes.served(() -> KVGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .put(NamedNodes.put("key"))
                            .getHeader()
                            .getRevision()))
                    .isGreaterThan(1);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Repeats the request until it is answered with 200. */
    private String http(String url, String body, String... headers) {
        return response(200, url, body, headers).body();
    }

    private HttpResponse<String> response(int status, String url, String body, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(here(url))).timeout(Duration.ofSeconds(30));
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return NamedNodes.served(() -> {
            HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != status) {
                throw new IOException(response.body());
            }
            return response;
        });
    }

    @Test
    void kubeadm_startsAMemberWhoseProbesPass() throws IOException {
        assertServesAPut(config("", """
                --name=control --data-dir=DIR/etcd --snapshot-count=10000 --feature-gates=InitialCorruptCheck=true
                --advertise-client-urls=https://localhost:2379 --listen-client-urls=https://127.0.0.1:2379
                --initial-advertise-peer-urls=https://127.0.0.1:2380 --initial-cluster=control=https://127.0.0.1:2380
                --listen-peer-urls=https://127.0.0.1:2380 --listen-metrics-urls=http://127.0.0.1:2381
                --watch-progress-notify-interval=5s""" + " " + TLS_FLAGS));
        assertThat(warnings).isEmpty();
        assertThat(http("http://127.0.0.1:2381/livez", "")).contains("ok");
        assertThat(http("http://127.0.0.1:2381/readyz", "")).contains("ok");
    }

    @Test
    void talos_startsAMember() throws IOException {
        assertServesAPut(config("", """
                --name=talos-1 --data-dir=DIR/etcd --auto-tls=false --peer-auto-tls=false --tls-min-version=TLS1.3
                --advertise-client-urls=https://127.0.0.1:2379 --listen-client-urls=https://127.0.0.1:2379
                --listen-client-http-urls=https://127.0.0.1:2383 --listen-peer-urls=https://127.0.0.1:2380
                --initial-advertise-peer-urls=https://127.0.0.1:2380 --initial-cluster=talos-1=https://127.0.0.1:2380
                --initial-cluster-state=new --watch-progress-notify-interval=5s
                --feature-gates=InitialCorruptCheck=true --feature-gates=CompactHashCheck=true""" + " " + TLS_FLAGS));
        assertThat(warnings).isEmpty();
    }

    @Test
    void talos_withTheFlagsOfEtcd35_startsAMember() throws IOException {
        assertServesAPut(config("", """
                --name=talos-1 --data-dir=DIR/etcd --auto-tls=false --peer-auto-tls=false
                --advertise-client-urls=https://127.0.0.1:2379 --listen-client-urls=https://127.0.0.1:2379
                --listen-peer-urls=https://127.0.0.1:2380 --initial-advertise-peer-urls=https://127.0.0.1:2380
                --initial-cluster=talos-1=https://127.0.0.1:2380 --initial-cluster-state=new
                --experimental-initial-corrupt-check=true --experimental-compact-hash-check-enabled=true
                --experimental-watch-progress-notify-interval=5s""" + " " + TLS_FLAGS));
    }

    /** The first listener stands for loopback, and 0.0.0.0 is never opened. */
    @Test
    void loneMember_restartedWithoutItsInitialSettings_keepsItsAddress() throws Exception {
        String flags = "--data-dir=DIR/etcd --listen-client-urls=http://127.0.0.1:2379 --listen-peer-urls=";
        String both = "http://127.0.0.1:2383,http://127.0.0.1:2380";
        assertServesAPut(config("", flags + both + " --initial-advertise-peer-urls=http://127.0.0.1:2380"));
        nodes.node("default").close();

        for (String listeners : List.of(both, "http://0.0.0.0:2380")) {
            assertThat(NodeIdentity.of(config("", flags + listeners), Optional.empty(), false)
                            .address()
                            .hostPort())
                    .isEqualTo(here("127.0.0.1:2380"));
        }
    }

    /** k3s keeps this file and the member's name in the data directory. Its first peer listener is not the advertised one. */
    @Test
    void k3s_startsAMember() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("etcd"));
        Files.writeString(directory.resolve("name"), "server-1a2b3c4d");
        Files.writeString(directory.resolve("config"), here("""
                advertise-client-urls: https://127.0.0.1:2379
                client-transport-security:
                  cert-file: DIR/own.crt
                  client-cert-auth: true
                  key-file: DIR/own.key
                  trusted-ca-file: DIR/ca.crt
                data-dir: DIR/etcd
                election-timeout: 5000
                experimental-initial-corrupt-check: true
                experimental-watch-progress-notify-interval: 5000000000
                heartbeat-interval: 500
                initial-advertise-peer-urls: https://127.0.0.1:2380
                initial-cluster: server-1a2b3c4d=https://127.0.0.1:2380
                initial-cluster-state: new
                listen-client-http-urls: https://127.0.0.1:2382
                listen-client-urls: https://127.0.0.1:2379
                listen-metrics-urls: http://127.0.0.1:2381
                listen-peer-urls: https://127.0.0.1:2383,https://127.0.0.1:2380
                log-outputs:
                - stderr
                logger: zap
                name: server-1a2b3c4d
                peer-transport-security:
                  cert-file: DIR/own.crt
                  client-cert-auth: true
                  key-file: DIR/own.key
                  trusted-ca-file: DIR/ca.crt
                snapshot-count: 10000
                socket-options:
                  reuse-address: true
                  reuse-port: true
                """));
        NodeConfig config = config("", "--config-file=DIR/etcd/config");
        assertThat(config.limits().watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
        assertServesAPut(config);
    }

    /** Milvus leaves the peer port at its default, which a test can't have. */
    @Test
    void milvus_startsAMember() throws IOException {
        assertServesAPut(
                config(
                        """
                ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=1000
                ETCD_QUOTA_BACKEND_BYTES=4294967296 ETCD_SNAPSHOT_COUNT=50000
                ETCD_LISTEN_PEER_URLS=http://127.0.0.1:2380""",
                        "-advertise-client-urls=http://127.0.0.1:2379 -listen-client-urls http://127.0.0.1:2379 --data-dir DIR/etcd"));
        assertThat(warnings).isEmpty();
    }

    /** The unit sets the first three. The ports are what an operator adds in /etc/default/etcd. */
    @Test
    void debiansUnit_startsAMember() throws IOException {
        assertServesAPut(config("""
                DAEMON_ARGS= ETCD_NAME=host ETCD_DATA_DIR=DIR/default
                ETCD_LISTEN_PEER_URLS=http://localhost:2380 ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379""", ""));
        assertThat(warnings).isEmpty();
    }

    @Test
    void variables_thatSpellOutEtcdsDefaults_startAMember() throws IOException {
        assertServesAPut(config("""
                ETCD_NAME=host ETCD_DATA_DIR=DIR/default ETCD_SNAPSHOT_COUNT=100000 ETCD_MAX_WALS=5
                ETCD_HEARTBEAT_INTERVAL=100 ETCD_ELECTION_TIMEOUT=1000 ETCD_MAX_SNAPSHOTS=5 ETCD_CORS=
                ETCD_LISTEN_PEER_URLS=http://localhost:2380 ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379
                ETCD_QUOTA_BACKEND_BYTES=0 ETCD_INITIAL_CLUSTER_TOKEN=etcd-cluster ETCD_DISCOVERY_FALLBACK=proxy
                ETCD_STRICT_RECONFIG_CHECK=true ETCD_AUTO_COMPACTION_RETENTION=0 ETCD_PROXY=off ETCD_AUTO_TLS=false
                ETCD_LOG_OUTPUTS=default ETCD_FORCE_NEW_CLUSTER=false ETCD_METRICS=basic ETCD_AUTH_TOKEN=simple""", ""));
    }

    @Test
    void rootPasswordOfBitnami_refusesTheFirstStartAndWarnsWithData() throws IOException {
        String flags =
                "--data-dir=DIR/etcd --listen-client-urls=http://127.0.0.1:2379 --listen-peer-urls=http://127.0.0.1:2380";
        assertThatThrownBy(() -> config("ETCD_ROOT_PASSWORD=x", flags)).hasMessageContaining("kv auth enable");
        assertThat(folder.resolve("etcd")).doesNotExist();
        assertServesAPut(config("", flags));
        config("ETCD_ROOT_PASSWORD=x", flags);
        assertThat(warnings).singleElement().asString().startsWith("NOT IN EFFECT");
    }

    @Test
    void gateway_hasLockstepsFieldsOnlyForWhoUsesItsOptions() {
        nodes.start(
                config(
                        "",
                        "--data-dir=DIR/etcd --listen-client-urls=http://127.0.0.1:2379 --listen-peer-urls=http://127.0.0.1:2380"));
        String api = "http://127.0.0.1:2379/v3/";
        String key = "{\"key\":\"YQ==\"}";
        String nested = "{\"success\":[{\"request_txn\":{\"success\":[{\"request_range\":" + key + "}]}}]}";
        for (String response : List.of(
                http(api + "kv/range", key), http(api + "kv/txn", nested), http(api + "maintenance/status", "{}"))) {
            assertThat(response)
                    .contains("raft_term")
                    .doesNotContain("served", "staleness", "lockstep", "feature_level");
        }
        assertThat(http(api + "kv/range", key, "Lockstep-Max-Staleness", "1s")).contains("served");
        assertThat(http(api + "kv/range", "{\"key\":\"YQ==\",\"min_revision\":1}"))
                .contains("served");
    }

    @Test
    void strictJson_isOnUnderEtcdsNameUnlessItIsTurnedOff() {
        assertThat(config("", "").ports().http().strictJson()).isTrue();
        assertThat(config("", "--strict-json=false").ports().http().strictJson())
                .isFalse();
        assertThat(config("KV_ENTRY_POINT=", "").ports().http().strictJson()).isFalse();
    }

    @Test
    void version_isPrintedEvenIfASettingIsWrong() {
        assertThat(version(Map.of("ETCD_CONFIG_FILE", folder.resolve("none").toString()), "--version"))
                .startsWith("Lockstep Version: " + Version.TEXT);
        assertThat(version(AS_ETCD, "-version")).startsWith("etcd Version: " + EtcdApiVersion.DEFAULT.text());
        assertThat(version(Map.of("ETCD_REPORTED_ETCD_VERSION", "3.5.30"), "--version"))
                .contains("etcd Version: 3.5.30");
        assertThat(version(AS_ETCD, "--version", "--reported-etcd-version", "3.5.30"))
                .startsWith("etcd Version: 3.5.30");
        assertThat(version(Map.of("LOCKSTEP_REPORTED_ETCD_VERSION", "3.5"), "--version"))
                .contains("etcd Version: " + EtcdApiVersion.DEFAULT.text());
    }

    private static String version(Map<String, String> environment, String... flags) {
        StringWriter out = new StringWriter();
        NodeProcess command = new NodeProcess(environment);
        CommandLine line = new CommandLine(command).setOut(new PrintWriter(out));
        assertThat(line.execute(command.prepare(line, List.of(flags)))).isZero();
        return out.toString();
    }

    @Test
    void proxiesOfEtcd_areRefusedWithWhatToDo() {
        assertThatThrownBy(() -> config("", "grpc-proxy start")).hasMessageContaining("load balancer");
    }

    @Test
    void addressesOfPeers_areChecked_unlessEitherFlagOfEtcdSkipsThat() {
        String flags = "--listen-client-urls=https://127.0.0.1:2379 " + TLS_FLAGS;
        assertThat(config("", flags).ports().tls().checksPeerAddresses()).isTrue();
        for (String prefix : List.of("--", "--experimental-")) {
            NodeConfig skipping = config("", prefix + "peer-skip-client-san-verification " + flags);
            assertThat(skipping.ports().tls().checksPeerAddresses()).isFalse();
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void bothSchemesOnOnePort_serveClientsWithAndWithoutTls() throws IOException {
        assertServesAPut(config("", LONE_MEMBER + """
                --listen-client-urls=http://127.0.0.1:2379,https://127.0.0.1:2379
                --cert-file=DIR/own.crt --key-file=DIR/own.key"""));
        assertThat(http(API + "kv/range", "{\"key\":\"a2V5\"}")).contains("\"count\":\"1\"");
    }

    @Test
    void emptyAuthToken_letsNobodyLogInWithAPassword() {
        nodes.start(config("", LONE_MEMBER + "--bcrypt-cost=4 --auth-token="));
        String root = "{\"name\":\"root\",\"password\":\"pw\"}";
        http(API + "auth/user/add", root);
        http(API + "auth/role/add", "{\"name\":\"root\"}");
        http(API + "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        assertThat(http(API + "auth/role/get", "{\"role\":\"root\"}"))
                .contains("\"perm\":[{\"permType\":\"READWRITE\",\"range_end\":\"AA==\"}]");
        http(API + "auth/enable", "{}");

        assertThat(response(400, API + "auth/authenticate", root).body()).contains("authentication failed");
    }

    @Test
    void authTokenInTheFile_turnsTokensOffOnlyIfItIsAnEmptyText() throws IOException {
        Files.writeString(folder.resolve("text"), "auth-token: ''");
        Files.writeString(folder.resolve("nothing"), "auth-token:");

        assertThat(config("", "--config-file=DIR/text").auth().tokens().enabled())
                .isFalse();
        assertThat(config("", "--config-file=DIR/nothing").auth().tokens().enabled())
                .isTrue();
    }

    @Test
    void reportedVersion_isTheSameEverywhere() {
        assertThatThrownBy(() -> config("", "--reported-etcd-version=3.5")).hasMessageContaining("such as 3.5.30");
        nodes.start(config("", LONE_MEMBER + "--reported-etcd-version=v3.6.8"));

        assertThat(http("http://127.0.0.1:2379/version", ""))
                .isEqualTo("{\"etcdserver\":\"3.6.8\",\"etcdcluster\":\"3.6.0\",\"storage\":\"3.6.0\"}");
        assertThat(http(API + "maintenance/status", "{}"))
                .contains("\"version\":\"3.6.8\"", "\"storageVersion\":\"3.6.0\"");
        assertThat(http("http://127.0.0.1:2379/metrics", ""))
                .contains("server_version=\"3.6.8\"", "cluster_version=\"3.6\"");
    }

    @Test
    void gateway_saysInItsHeadersWhichOptionsItHasHonoured() {
        nodes.start(config("", LONE_MEMBER));
        assertThat(http(API + "maintenance/hashkv", "{}")).contains("\"hash\":1084519789");
        String ticket = JsonParser.parseString(http(API + "writes/ticket", "{}"))
                .getAsJsonObject()
                .get("ticket")
                .getAsString();
        String[] options = {"lockstep-request-id", ticket + "/the-writer", "lockstep-ack", "all"};

        for (String outcome : List.of("executed", "repeated")) {
            assertThat(response(200, API + "kv/put", "{\"key\":\"YQ==\"}", options)
                            .headers()
                            .map())
                    .containsEntry("lockstep-numbered", List.of(outcome))
                    .containsEntry("lockstep-ack-missing", List.of("none"));
        }
    }

    @Test
    void readyLine_isLoggedOnlyOnceAWriteWouldSucceed() throws Exception {
        String ready = "ready to serve client requests";
        String members = " --initial-cluster=a=http://127.0.0.1:2380,b=http://127.0.0.1:2382";
        try (LogLines log = new LogLines("io.lockstep.node.KvNode")) {
            KvNode first = nodes.start(config("", LONE_MEMBER + "--name=a" + members));
            await().atMost(Duration.ofSeconds(30))
                    .until(
                            NodeInternals.of(first)::bootstrapWait,
                            text -> text.contains(here("no answer from 127.0.0.1:2382")));
            assertThat(log.all())
                    .anyMatch(line -> line.contains("serves clients on"))
                    .noneMatch(line -> line.contains(ready));

            nodes.start(config(
                    "",
                    "--name=b --data-dir=DIR/b --listen-client-urls=http://127.0.0.1:2381 --listen-peer-urls=http://127.0.0.1:2382"
                            + members));

            await().atMost(Duration.ofSeconds(60))
                    .until(() -> log.all().stream()
                                    .filter(line -> line.contains(ready))
                                    .count()
                            == 2);
            assertThat(NodeInternals.of(first).members()).anyMatch(member -> member.getClientUrlsCount() == 1);
            assertThat(NodeInternals.of(first).bootstrapWait()).isEmpty();
        }
    }
}
