package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.FuzzFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Any input, as a settings file, as flags and as variables, gives a configuration or one of the exceptions that a user can read. */
public final class SettingsFuzzTest {
    /** The fuzzer must not choose a file to read. */
    private static final Pattern NAMES_A_FILE = Pattern.compile("(?i)config.file");

    /** Files, then flags and variables, one a line. Each names the member "n1". */
    public static List<byte[]> samples() {
        return Stream.of(
                        """
                        # etcd's own form
                        name: 'n1'
                        data-dir: "/var/lib/n1"  # here
                        listen-client-urls: http://127.0.0.1:2379,http://[::1]:2379
                        initial-cluster: >-
                          n1=http://127.0.0.1:2380
                        auto-compaction-retention: "1h30m"
                        quota-backend-bytes: 0
                        log-outputs: [stderr]
                        client-transport-security:
                          cert-file:
                          client-cert-auth: false
                        """,
                        "name: n1\r\nelection-timeout: 2000\r\nsite-lease: 10s\r\nauth-token: simple\r\n",
                        """
                        --name=n1
                        --initial-cluster
                        n1=http://127.0.0.1:2380,n2=http://10.0.0.2:2380
                        -snapshot-count=10000
                        --feature-gates=InitialCorruptCheck=true
                        --auto-compaction-mode=revision
                        --auto-compaction-retention=1000
                        --experimental-watch-progress-notify-interval=5s
                        --max-clock-drift=0.5
                        """,
                        "ETCD_NAME=n1\nLOCKSTEP_MAX_REQUEST_BYTES=2097152\nETCD_AUTH_TOKEN_TTL=300\nETCD_ENABLE_V2=false\n")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        namesIn(input);
    }

    /** The member's name, for each way in which the input is a configuration. */
    private static List<String> namesIn(byte[] input) throws IOException {
        List<String> lines = new String(input, StandardCharsets.UTF_8)
                .lines()
                .filter(line ->
                        line.indexOf('\0') < 0 && !NAMES_A_FILE.matcher(line).find())
                .toList();
        Map<String, String> variables = new TreeMap<>();
        lines.stream()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> variables.put(pair[0], pair[1]));
        try (FuzzFolder folder = new FuzzFolder()) {
            List<String> file = List.of("--config-file=" + folder.write("lockstep.yaml", input));
            return Stream.of(name(file, Map.of()), name(lines, Map.of()), name(List.of(), variables))
                    .flatMap(Optional::stream)
                    .toList();
        }
    }

    private static Optional<String> name(List<String> arguments, Map<String, String> variables) {
        try {
            SettingSources sources = SettingSources.of(arguments, variables, Settings.names());
            NodeFlags flags = new NodeFlags();
            CommandLine line = new CommandLine(flags).setExpandAtFiles(false).setDefaultValueProvider(sources);
            line.parseArgs(sources.arguments().toArray(String[]::new));
            // Discovery would look up the fuzzer's names in DNS.
            return line.getCommandSpec()
                                    .findOption(Settings.DISCOVERY_SRV.name())
                                    .getValue()
                            == null
                    ? Optional.of(flags.toConfig().name())
                    : Optional.empty();
        } catch (ConfigException | CommandLine.ParameterException refused) {
            return Optional.empty();
        }
    }

    @Test
    void samples_areConfigurations() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(namesIn(sample))
                    .as(new String(sample, StandardCharsets.UTF_8))
                    .contains("n1");
        }
    }

    @Test
    void file_withAValueThatNoPathCanHold_isRefused() throws IOException {
        for (String file : List.of("name: n\0", "name: \"n\\0\"", "auth-token: \"jwt,pub-key=\\ud800\"")) {
            assertThat(namesIn(file.getBytes(StandardCharsets.UTF_8))).containsOnly("default");
        }
    }
}
