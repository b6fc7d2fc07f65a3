package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.config.etcd.EtcdSettings;
import io.lockstep.node.config.etcd.SettingTreatment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** etcd's settings, written as etcd takes them. */
class EtcdSettingsTest {
    private static final String TABLE_HEAD = "| etcd's setting | treatment | explanation |\n|---|---|---|\n";

    @TempDir
    Path directory;

    private SettingSources sources;
    private boolean inPlaceOfEtcd;

    private NodeConfig parse(Map<String, String> environment, String... arguments) {
        NodeFlags flags = new NodeFlags(inPlaceOfEtcd);
        sources = SettingSources.of(List.of(arguments), environment, Settings.names());
        new CommandLine(flags)
                .setDefaultValueProvider(sources)
                .parseArgs(sources.arguments().toArray(String[]::new));
        NodeConfig config = flags.toConfig();
        sources.checkFirstStart(directory);
        return config;
    }

    private NodeConfig flags(String line) {
        return parse(Map.of(), line.split(" ", -1));
    }

    private NodeConfig file(String... lines) throws IOException {
        return parse(
                Map.of(),
                "-config-file",
                Files.write(directory.resolve("etcd.yml"), List.of(lines)).toString());
    }

    private void giveData() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("state")).resolve("CURRENT"));
    }

    @Test
    void everySettingInTheSourcesOfEtcd_hasATreatment() throws IOException {
        List<List<String>> lines = Files.readAllLines(Path.of("src/test/resources/etcd/settings.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
        assertThat(lines).hasSizeGreaterThan(50);
        for (List<String> line : lines) {
            for (String name : line.subList(2, line.size())) {
                String flag = Settings.ETCD.flag(name);
                assertThat(Settings.names().contains(flag) || rowNames().anyMatch(flag::equals))
                        .as("%s of etcd %s is in a table", name, line.get(0))
                        .isTrue();
                if (!line.get(1).equals("line")) {
                    assertThat(Settings.ETCD.isSwitch(flag))
                            .as(name)
                            .isEqualTo(line.get(1).equals("switch"));
                }
            }
        }
    }

    private static Stream<String> rowNames() {
        return EtcdSettings.rows().stream().flatMap(row -> row.names().stream());
    }

    @Test
    void noSetting_hasTwoTreatments() {
        assertThat(Stream.concat(rowNames(), Settings.names().stream())).doesNotHaveDuplicates();
    }

    @Test
    void docs_haveTheTableOfTreatments() throws IOException {
        String right = EtcdSettings.rows().stream()
                .map(EtcdSettingsTest::row)
                .collect(Collectors.joining("", TABLE_HEAD, "\n"));
        Files.writeString(Path.of("target/etcd-settings.md"), right);
        assertThat(Files.readString(Path.of("../docs/operate/settings.md")))
                .as("docs/operate/settings.md; the right table is now in kvnode/target/etcd-settings.md")
                .contains(right);
    }

    private static String row(EtcdSettings.Row row) {
        String cells;
        if (row.treatment() instanceof SettingTreatment.Renamed renamed) {
            cells = "works | This is an alias for `--" + renamed.setting() + "`";
        } else if (row.treatment() instanceof SettingTreatment.Refused refused) {
            cells = "refused | " + asTableCell(refused.advice());
        } else {
            cells = "ignored | " + ((SettingTreatment.Ignored) row.treatment()).why();
        }
        return row.names().stream().collect(Collectors.joining("`, `", "| `", "` | ")) + cells + " |\n";
    }

    /** The advice continues an error message, so it begins in lower case and has no Markdown. */
    private static String asTableCell(String advice) {
        return Character.toUpperCase(advice.charAt(0)) + advice.substring(1).replaceAll("--[a-z-]+", "`$0`");
    }

    @Test
    @Tag("full")
    void everyRow_asFlagVariableAndLine_getsTheSameTreatment() {
        for (EtcdSettings.Row row : EtcdSettings.rows()) {
            for (String name : row.names()) {
                String variable = "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
                check(row.treatment(), "--" + name, () -> flags("--" + name + "=x"));
                check(row.treatment(), variable, () -> parse(Map.of(variable, "x")));
                check(row.treatment(), name, () -> file(name + ": x"));
            }
        }
    }

    private void check(SettingTreatment treatment, String written, ThrowingCallable start) {
        if (treatment instanceof SettingTreatment.Renamed renamed) {
            assertThatThrownBy(start).hasMessageStartingWith("--" + renamed.setting() + ": \"x\" is not");
        } else if (treatment instanceof SettingTreatment.Refused refused) {
            assertThatThrownBy(start)
                    .hasMessageContaining(written.replace("--", ""))
                    .hasMessageEndingWith(refused.advice());
        } else {
            assertThatCode(start).doesNotThrowAnyException();
            assertThat(sources.warnings()).singleElement().asString().endsWith("are ignored: " + written);
        }
    }

    @Test
    void commandLine_asGoReadsIt_isUnderstood() {
        NodeConfig config =
                flags("-name a --name=b -enable-pprof -listen-client-urls=http://127.0.0.1:1,http://127.0.0.1:1,"
                        + " --logger zap -quota-backend-bytes -1 --initial-cluster b=http://127.0.0.1:2380, --cert-file="
                        + " --experimental-max-learners=2 --max-learners 3 --enable-v2=true --max-txn-ops=0x1_0"
                        + " --experimental-corrupt-check-time=.5m1500000us --client-cert-auth false");
        assertThat(config.name()).isEqualTo("b");
        assertThat(config.listenClientUrls()).extracting(HostPort::port).containsExactly(1);
        assertThat(config.upkeep().quotaBytes()).isZero();
        assertThat(config.upkeep().corruptCheckInterval()).isEqualTo(Duration.ofMillis(31_500));
        assertThat(config.limits().maxLearners()).isEqualTo(3);
        assertThat(config.limits().maxTxnOps()).isEqualTo(16);
        assertThat(config.clientTls()).isEmpty();
        assertThat(sources.warnings()).singleElement().asString().endsWith(": --enable-pprof, --logger, --enable-v2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--logger | --logger needs a value",
                "--name --data-dir x | --name needs a value",
                "--nmae x | --nmae",
                "--client-cert-auth= | is neither",
                "--listen-client-urls=, | must begin with http://",
                "--initial-cluster=, | is not NAME=URL",
                "--corrupt-check-time=9999999999h | is not a time",
                "--max-txn-ops=1.5e0 | is not a whole number",
                "--client-cert-allowed-cn=, | has only commas",
                "--advertise-client-urls=http://u:secret@h:1 | \"http://***@h:1\"",
                "--feature-gates=InitialCorruptCheck | is not NAME=true or NAME=false",
                "--feature-gates=InitialCorruptCheck=yes | is neither",
                "--feature-gates=InitialCoruptCheck=true | \"InitialCoruptCheck\" is not a feature gate",
            })
    void commandLine_thatIsWrong_isRefused(String line, String message) {
        assertThatThrownBy(() -> flags(line)).hasMessageContaining(message);
    }

    @Test
    void refusedValue_thatAFlagReplaces_doesNotCount() {
        parse(Map.of("ETCD_PROXY", "on"), "--proxy=off");
        assertThat(sources.warnings()).singleElement().asString().endsWith("are ignored: --proxy");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETCD_DISCOVERY",
                "ETCD_DISCOVERY_ENDPOINTS",
                "ETCD_ROOT_PASSWORD",
                "ETCD_ROOT_PASSWORD_FILE",
                "ETCD_START_FROM_SNAPSHOT",
                "ETCD_DISASTER_RECOVERY",
                "ETCD_NAME_FILE"
            })
    void variable_thatOthersRelyOn_refusesTheFirstStartAndWarnsWithData(String variable) throws IOException {
        assertThatThrownBy(() -> parse(Map.of(variable, "yes")))
                .isInstanceOf(ConfigException.class)
                .hasMessageMatching(variable + ": .* is not supported: .{10,}");
        giveData();
        parse(Map.of(variable, "yes"));
        assertThat(sources.warnings())
                .singleElement()
                .asString()
                .startsWith("NOT IN EFFECT")
                .contains(variable);
    }

    @Test
    void secrets_areInNoMessage() throws IOException {
        Map<String, String> secrets = Map.of(
                "ETCD_ROOT_PASSWORD", "hunter2",
                "ETCD_DISCOVERY", "https://discovery.example/hunter2",
                "ETCD_DISCOVERY_PASSWORD", "hunter2");
        assertThatThrownBy(() -> parse(secrets)).hasMessageNotContaining("hunter2");
        giveData();
        parse(secrets);
        assertThat(sources.warnings()).hasSize(3).noneMatch(line -> line.contains("hunter2"));
    }

    @Test
    void variablesOfBitnami_thatAskForNothing_areIgnored() {
        parse(Map.of("ETCD_ON_K8S", "yes", "ETCD_START_FROM_SNAPSHOT", "no", "ALLOW_NONE_AUTHENTICATION", "yes"));
        assertThat(sources.warnings()).singleElement().asString().endsWith(": ETCD_ON_K8S, ETCD_START_FROM_SNAPSHOT");
    }

    @Test
    void featureGates_workOrAreNamed() {
        assertThat(flags("--corrupt-check-time=0 --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true,")
                        .upkeep()
                        .corruptCheckInterval())
                .isEqualTo(Duration.ofHours(1));
        assertThat(sources.warnings()).isEmpty();
        assertThat(flags("--corrupt-check-time=0 --feature-gates=LeaseCheckpoint=false,PriorityRequest=true")
                        .upkeep()
                        .corruptCheckInterval())
                .isZero();
        assertThat(sources.warnings())
                .singleElement()
                .asString()
                .endsWith(": LeaseCheckpoint=false, PriorityRequest=true");
    }

    @Test
    void featureGates_inSeveralFlags_addUp() {
        NodeConfig config = flags("--corrupt-check-time=0 --feature-gates=CompactHashCheck=true,LeaseCheckpoint=false"
                + " --feature-gates=LeaseCheckpoint=true");

        assertThat(config.upkeep().corruptCheckInterval()).isEqualTo(Duration.ofHours(1));
        assertThat(sources.warnings()).isEmpty();
    }

    @Test
    void file_asGoAndHelmWriteIt_meansWhatItMeansToEtcd() throws IOException {
        NodeConfig config = file(
                "experimental-watch-progress-notify-interval: 5000000000",
                "corrupt-check-time: 6e+10",
                "quota-backend-bytes: 2.147483648e+09",
                "force-new-cluster: no",
                "cert-file: null",
                "heartbeat-interval: ~",
                "socket-options: {reuse-address: true, reuse-port: yes}",
                "discovery-config: {token: '', client: {endpoints: [], secure: {insecure-transport: true}}}");
        assertThat(config.limits().watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.upkeep().corruptCheckInterval()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config.upkeep().quotaBytes()).isEqualTo(2L << 30);
        assertThatThrownBy(() -> file("corrupt-check-time: 10")).hasMessageContaining("is not a time");
        assertThatThrownBy(() -> file("discovery-config: {client: {endpoints: [a:1]}}"))
                .hasMessageContaining("discovery-endpoints (\"a:1\") is not supported");
    }

    private NodeConfig asEtcd(String... arguments) {
        inPlaceOfEtcd = true;
        return parse(Map.of("KV_ENTRY_POINT", "etcd"), arguments);
    }

    @Test
    void file_withLinesOfOldSamples_startsWithAWarning() throws IOException {
        NodeConfig config = file(
                "Max-Txn-Ops: 7",
                "peer-transport-security: {peer-client-cert-auth: false}",
                "client-transport-security: {ca-file: ca.pem}",
                "---",
                "# nothing more");

        assertThat(config.limits().maxTxnOps()).isEqualTo(7);
        assertThat(sources.warnings()).singleElement().asString().contains("peer-client-cert-auth", "ca-file");
    }

    @Test
    void unknownLine_isAWarningInPlaceOfEtcdOnly() throws IOException {
        String[] lines = {"hearbeat-interval: 200", "labels: [{a: [1]}]", "a: {b: {c: 1}}", "max-txn-ops: 7"};
        assertThatThrownBy(() -> file(lines)).hasMessageContaining("did you mean \"heartbeat-interval\"");

        assertThat(asEtcd("--config-file", directory.resolve("etcd.yml").toString())
                        .limits()
                        .maxTxnOps())
                .isEqualTo(7);
        assertThat(sources.warnings()).hasSize(3).allMatch(line -> line.startsWith("NOT IN EFFECT"));
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot-count, 0, 500000",
        "snapshot-count, 1, 10",
        "max-request-bytes, 18446744073709551615, 67108864",
        "bcrypt-cost, 99, 10",
        "experimental-watch-progress-notify-interval, 5ms, 100ms",
        "corrupt-check-time, -1s, 1h",
        "log-level, INFO, info",
        "tls-max-version, '', TLS1.3",
        "initial-advertise-peer-urls, http://0.0.0.0:2380, http://127.0.0.1:2380"
    })
    void value_thatOnlyEtcdAccepts_isReplacedInItsPlace(String name, String given, String used) {
        assertThat(SettingSources.of(List.of("--" + name + "=" + given), Map.of(), Settings.names())
                        .warnings())
                .isEmpty();

        asEtcd("--" + name + "=" + given);

        assertThat(sources.arguments()).containsExactly("--" + name + "=" + used);
        assertThat(sources.warnings()).singleElement().asString().contains(name + " is " + used + ",");
    }

    @Test
    void mergedLines_atTheTop_areSettingsOrRefused() throws IOException {
        assertThat(file("<<: {max-txn-ops: 7}").limits().maxTxnOps()).isEqualTo(7);
        assertThat(file("max-txn-ops: 8", "<<: {max-txn-ops: 7}").limits().maxTxnOps())
                .isEqualTo(8);
        Path file = Files.writeString(directory.resolve("etcd.yml"), "x: &x {max-txn-ops: 9}\n<<: *x\n");
        assertThat(asEtcd("--config-file", file.toString()).limits().maxTxnOps())
                .isEqualTo(9);

        for (String unreadable :
                List.of("x: &x {client-transport-security: {cert-file: a}}\n<<: *x", "x: &x {name: a}\n<<: [*x]")) {
            Files.writeString(file, unreadable);
            assertThatThrownBy(() -> asEtcd("--config-file", file.toString())).hasMessageContaining("line 2 merges");
        }
    }

    @Test
    void flag_nextToAFile_isInEffectWithAWarning() throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.yml"), "name: a\n");

        assertThat(asEtcd("--config-file", file.toString(), "--max-txn-ops=7")
                        .limits()
                        .maxTxnOps())
                .isEqualTo(7);
        assertThat(sources.warnings())
                .singleElement()
                .asString()
                .startsWith("IN EFFECT")
                .endsWith("--max-txn-ops");
    }

    @Test
    void time_asANumberOfRevisions_turnsCompactionOffAsInEtcd() {
        assertThat(asEtcd("--auto-compaction-mode=revision", "--auto-compaction-retention=1h")
                        .upkeep()
                        .compaction())
                .isEqualTo(new CompactionRule.Off());
        assertThat(sources.warnings()).singleElement().asString().contains("auto-compaction-retention is 0");
    }

    @Test
    void emptyLineOfTheFile_leavesTheSettingToEtcdsVariable() throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.yml"), "max-txn-ops:\n");
        assertThat(parse(Map.of("ETCD_MAX_TXN_OPS", "7", "ETCD_CONFIG_FILE", file.toString()))
                        .limits()
                        .maxTxnOps())
                .isEqualTo(7);
    }

    @Test
    void aliases_standForValuesAndSections() throws IOException {
        Path a = Files.writeString(directory.resolve("a.pem"), "x");
        Path b = Files.writeString(directory.resolve("b.pem"), "x");
        NodeConfig config = file(
                "listen-client-urls: &urls [https://127.0.0.1:1]",
                "advertise-client-urls: *urls",
                "listen-peer-urls: https://127.0.0.1:2",
                "client-transport-security: &tls {cert-file: &a " + a + ", key-file: *a, trusted-ca-file: *a}",
                "peer-transport-security: {cert-file: " + b + ", <<: *tls}");
        assertThat(config.advertiseClientUrls()).extracting(HostPort::port).containsExactly(1);
        assertThat(config.peerTls().orElseThrow().certificate()).isEqualTo(b);
        assertThat(config.peerTls().orElseThrow().key()).isEqualTo(a);
    }

    @Test
    void aliases_thatDoubleInEachLine_areRefused() {
        String[] lines = new String[40];
        lines[0] = "a0: &a0 {x: 1}";
        for (int i = 1; i < lines.length; i++) {
            lines[i] = "a" + i + ": &a" + i + " {x: *a" + (i - 1) + ", y: *a" + (i - 1) + "}";
        }
        assertThatThrownBy(() -> file(lines)).hasMessageContaining("makes more than 10000 settings");
    }

    @Test
    void defaults_inPlaceOfEtcd_areEtcds() {
        inPlaceOfEtcd = true;
        NodeConfig config = flags("--name a --listen-peer-urls http://0.0.0.0:2380");
        assertThat(config.dataDirectory()).hasToString("a.etcd");
        assertThat(config.advertisePeerUrl()).hasToString("http://localhost:2380");
        assertThat(flags("--initial-cluster default=http://localhost:2380").advertisePeerUrl())
                .hasToString("http://localhost:2380");
    }

    /** The default directory is named after the member, so a name that is a path puts it into the test's folder. */
    @Test
    void defaultDirectory_isMissingWhileThatOfKvNodeHasData_isRefusedUntilOneIsChosen() throws IOException {
        inPlaceOfEtcd = true;
        String name = directory.resolve("a").toString();
        Files.createFile(
                Files.createDirectories(Path.of(name + ".lockstep/state")).resolve("CURRENT"));

        assertThatThrownBy(() -> parse(Map.of(), "--name", name))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("give --data-dir " + name + ".lockstep");
        for (String chosen : List.of(name + ".lockstep", name + ".etcd")) {
            assertThat(parse(Map.of(), "--name", name, "--data-dir", chosen).dataDirectory())
                    .hasToString(chosen);
        }
        Files.createDirectory(Path.of(name + ".etcd"));
        assertThat(parse(Map.of(), "--name", name).dataDirectory()).hasToString(name + ".etcd");
    }
}
