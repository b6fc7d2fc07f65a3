package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.config.file.SettingsFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Settings in files and in the environment, as people, editors and platforms write them. */
class SettingSourcesTest {
    @TempDir
    Path directory;

    private SettingSources sources;

    private NodeConfig parse(Map<String, String> environment, String... arguments) {
        NodeFlags flags = new NodeFlags();
        sources = SettingSources.of(List.of(arguments), environment, Settings.names());
        new CommandLine(flags).setDefaultValueProvider(sources).parseArgs(arguments);
        return flags.toConfig();
    }

    private NodeConfig file(byte[] content) {
        try {
            return parse(
                    Map.of(),
                    "--config-file",
                    Files.write(directory.resolve("node.yml"), content).toString());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private NodeConfig file(String... lines) {
        return file(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void yaml_withCommentsQuotesAndLists_isReadAsYaml() {
        NodeConfig config = file(
                "# a node",
                "name: n1            # its name",
                "data-dir: /srv/a#b  # where it lies",
                "listen-client-urls: [ \"http://127.0.0.1:1\", 'http://127.0.0.1:2' ]",
                "initial-cluster:",
                "  - n1=http://127.0.0.1:2380",
                "  - n2=http://127.0.0.1:2381");
        assertThat(config.dataDirectory()).hasToString("/srv/a#b");
        assertThat(config.listenClientUrls()).extracting(HostPort::port).containsExactly(1, 2);
        assertThat(config.initialCluster()).containsOnlyKeys("n1", "n2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "007", "1_000", "0x10", "2026-12-24", "1e3", "true", "null", "12:30:45"})
    void value_thatYamlCouldTakeForSomethingElse_staysWhatWasTyped(String typed) {
        assertThat(file("initial-cluster-token: " + typed).clusterToken()).isEqualTo(typed);
    }

    /** With the keys of etcd's own sample file, and its defaults. */
    @Test
    void fileOfEtcd_works_andWhatHasNoMeaningIsListedOnce() {
        NodeConfig config = file(
                "name: 'infra1'",
                "data-dir: /var/lib/etcd",
                "wal-dir:",
                "snapshot-count: 10000",
                "listen-peer-urls: http://localhost:2380",
                "initial-advertise-peer-urls: http://localhost:2380",
                "max-wals: 5",
                "discovery:",
                "initial-cluster:",
                "proxy: 'off'",
                "client-transport-security:",
                "  cert-file:",
                "  client-cert-auth: false",
                "  auto-tls: false",
                "peer-transport-security:",
                "  trusted-ca-file:",
                "log-level: debug",
                "log-outputs: [stderr]",
                "force-new-cluster: false",
                "auto-compaction-retention: \"1\"",
                "cipher-suites: [",
                "  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "]",
                "tls-min-version: 'TLS1.2'");
        assertThat(config.name()).isEqualTo("infra1");
        assertThat(config.initialCluster()).containsOnlyKeys("infra1");
        assertThat(config.upkeep().compaction()).isEqualTo(new CompactionRule.Periodic(Duration.ofHours(1)));
        assertThat(sources.warnings())
                .singleElement()
                .asString()
                .contains("max-wals", "log-outputs")
                .doesNotContain("wal-dir", "log-level");
    }

    @Test
    void nestedSections_areTheFlagsOfTls() throws IOException {
        String pem = Files.writeString(directory.resolve("x.pem"), "x").toString();
        NodeConfig config = file(
                "listen-client-urls: https://127.0.0.1:2379",
                "listen-peer-urls: https://127.0.0.1:2380",
                "client-transport-security: { cert-file: " + pem + ", key-file: " + pem + " }",
                "peer-transport-security:",
                "  cert-file: " + pem,
                "  key-file: " + pem,
                "  trusted-ca-file: " + pem,
                "  client-cert-auth: T");
        assertThat(config.clientTls())
                .hasValueSatisfying(tls -> assertThat(tls.trustedCa()).isEmpty());
        assertThat(config.peerTls())
                .hasValueSatisfying(tls -> assertThat(tls.trustedCa()).isPresent());
    }

    /** Passed over, they would leave a port open, or bootstrap a cluster that is not wanted. */
    @ParameterizedTest
    @ValueSource(strings = {"proxy: on", "discovery: https://discovery.example/token"})
    void settingOfEtcd_thatSomebodyReliesOn_isRefusedWithWhatToDo(String line) {
        file("name: n1", line);
        assertThatThrownBy(() -> sources.checkFirstStart(directory))
                .isInstanceOf(ConfigException.class)
                .hasMessageMatching("line 2 of .*node.yml: etcd's .* is not supported: .{10,}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/a\\tb", "C:\\data", "/srv/a\\\\b", "/srv/my\\ data", "/srv/\\u0041", "/srv/a\\"})
    void backslash_inAValueWithoutQuotes_isAnOrdinaryCharacter(String typed) {
        assertThat(file("data-dir: " + typed, "name: n1").dataDirectory()).hasToString(typed);
    }

    @Test
    void file_ofJavaProperties_isRefusedWithTheRightForm() {
        assertThatThrownBy(() -> file("# a node", "name=n1", "data-dir=/srv/data"))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("line 2 is not a setting: write lines like \"data-dir: /var/lib/lockstep\"");
    }

    @Test
    void setting_givenTwice_hasItsLastValue() {
        assertThat(file("name: n1", "name: n2").name()).isEqualTo("n2");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void file_asAnyEditorSavesIt_isTheSame(String charset, boolean hasByteOrderMark) {
        String text = "name: jürgen\r\ndata-dir:\u00A0/srv/a b \t\r\ninitial-cluster-token:\tt\rmax-txn-ops: 7\r";
        NodeConfig config = file(((hasByteOrderMark ? "\uFEFF" : "") + text).getBytes(Charset.forName(charset)));
        assertThat(config.name()).isEqualTo("jürgen");
        assertThat(config.dataDirectory()).hasToString("/srv/a b");
        assertThat(config.clusterToken()).isEqualTo("t");
        assertThat(config.limits().maxTxnOps()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, jürgen", "UTF-16LE, n1"})
    void file_inAnotherEncodingWithoutAByteOrderMark_isRefusedWithWhatToDo(String charset, String name) {
        assertThatThrownBy(() -> file(("name: " + name).getBytes(Charset.forName(charset))))
                .hasMessageEndingWith("as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "nmae: x | has a line \"nmae\", which is not a setting; did you mean \"name\"? (line 2)",
                "initialcluster: x | did you mean \"initial-cluster\"?",
                "peer-transport-security: {ca: x} | \"peer-transport-security.ca\", which is not a setting",
                "name: “n1” | line 2 has typographic quotes",
                "name: \"n1 | line 3 is not valid YAML: found unexpected end of stream, while scanning a quoted scalar from"
                        + " line 2",
                "name: *x | line 2 refers to another one (*x)",
                "name: &x | line 2 begins with &",
                "max-txn-ops: [[1]] | line 2 is nested too deeply",
                "--- {a: b} | line 2 begins a second document",
                "config-file: other.yml | which is not a setting",
            })
    void line_thatCantBeRead_isNamedWithWhatToDo(String line, String message) {
        assertThatThrownBy(() -> file("log-margin: 1", line, ""))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("node.yml")
                .hasMessageContaining(message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void file_madeToTakeAllMemory_isRefusedAtOnce() {
        assertThatThrownBy(() -> file("a: &a [x, x]", "b: &b [*a, *a]", "name: [*b, *b]"))
                .hasMessageContaining("line 2 refers to another one (*a)");
        byte[] large = new byte[SettingsFile.MAX_BYTES + 1];
        Arrays.fill(large, (byte) '#');
        assertThatThrownBy(() -> file(large)).hasMessageContaining("is larger than 1048576 bytes");
        assertThatThrownBy(() -> file("name: " + "[".repeat(100_000))).isInstanceOf(ConfigException.class);
    }

    @Test
    void variablesOfEtcd_countWhereNothingOfOurOwnDoes() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "ETCD_DATA_DIR", "/etcd",
                "ETCD_NAME", "etcd",
                "ETCD_HEARTBEAT_INTERVAL", "30",
                "LOCKSTEP_NAME", "own",
                "ETCD_INITIAL_CLUSTER_TOKEN", "secret",
                "LOCKSTEP_DATA_DIR", ""));
        NodeConfig config = parse(environment, "--heartbeat-interval=40");
        assertThat(config.dataDirectory()).hasToString("/etcd");
        assertThat(config.name()).isEqualTo("own");
        assertThat(config.heartbeatInterval()).isEqualTo(Duration.ofMillis(40));
        assertThat(sources.usedVariables())
                .containsExactlyInAnyOrder("LOCKSTEP_NAME", "ETCD_DATA_DIR", "ETCD_INITIAL_CLUSTER_TOKEN");
        parse(Map.of("ETCD_PROXY", "on"));
        assertThatThrownBy(() -> sources.checkFirstStart(directory))
                .hasMessageStartingWith("ETCD_PROXY: etcd's proxy (\"on\") is not supported: ");
    }

    @ParameterizedTest
    @CsvSource({
        "LOCKSTEP_DATADIR, LOCKSTEP_DATA_DIR",
        "LOCKSTEP_INITIAL_CLUSTERS, LOCKSTEP_INITIAL_CLUSTER",
        "ETCD_LISTEN_CLIENT_URL, ETCD_LISTEN_CLIENT_URLS",
    })
    void misspeltVariable_isNamedWithTheRightOne(String typed, String right) {
        parse(Map.of(typed, "x"));
        assertThat(sources.warnings())
                .containsExactly(typed + " is not a setting and has no effect: did you mean " + right + "?");
    }

    /** Kubernetes and Docker set these for a service named lockstep or etcd; the others belong to clients and tests. */
    @Test
    void variablesOfPlatformsAndTools_areNobodysMistake() {
        String names = "PORT SERVICE_HOST SERVICE_PORT SERVICE_PORT_CLIENT PORT_2379_TCP PORT_2379_TCP_PROTO"
                + " PORT_2379_TCP_ADDR CLIENT_SERVICE_HOST CLIENT_PORT_2379_TCP_PORT";
        Map<String, String> environment = Arrays.stream(names.split(" "))
                .flatMap(name -> Stream.of("LOCKSTEP_" + name, "ETCD_" + name))
                .collect(Collectors.toMap(name -> name, name -> "tcp://10.0.0.1:2379"));
        environment.putAll(Map.of(
                "LOCKSTEP_ENDPOINTS",
                "a:1",
                "LOCKSTEP_USER",
                "u:p",
                "ETCDCTL_API",
                "3",
                "ETCD_BIN",
                "/x",
                "PATH",
                "/bin"));
        environment.put("ETCD_CA_CERT_FILE", "calico.crt");
        parse(environment);
        assertThat(sources.warnings()).isEmpty();
        assertThat(sources.usedVariables()).isEmpty();
    }

    @Test
    void wrongValue_isSaidWithItsPlace() {
        ConfigException wrong = ConfigException.of("name", "x", "is wrong");
        parse(Map.of("LOCKSTEP_NAME", "x"));
        assertThat(sources.place(wrong)).isEqualTo(" (LOCKSTEP_NAME)");
        file("", "name: x");
        assertThat(sources.place(wrong)).isEqualTo(" (line 2 of " + directory.resolve("node.yml") + ")");
        parse(Map.of("LOCKSTEP_NAME", "x"), "--name=y");
        assertThat(sources.place(wrong)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_DATA_DIR", "LOCKSTEP_DATA_DIR", "ETCD_NAME"})
    void dataDirectory_withACarriageReturn_isRefusedUnlessItHasData(String variable) throws IOException {
        Path named = parse(Map.of(variable, directory.resolve("data") + "\r")).dataDirectory();

        assertThatThrownBy(() -> sources.checkFirstStart(named))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("data\\r", "LF line ends");

        Files.createFile(Files.createDirectories(named.resolve("state")).resolve("CURRENT"));
        assertThatNoException().isThrownBy(() -> sources.checkFirstStart(named));
    }
}
