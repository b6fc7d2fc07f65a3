package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The settings file that comes with the packages, which is made of the table of settings. */
class SampleFileTest {
    private static final Path SAMPLE = Path.of("../cli/src/main/conf/lockstep.yaml");
    private static final int LINE_LENGTH = 100;

    @TempDir
    Path directory;

    @Test
    void sample_hasEverySettingWithItsDefaultAndHelp() throws IOException {
        String right = """
                # Settings of a node: kv node --config-file FILE
                #
                # Each line shows a default. To change one, remove the "#" before it. Flags and LOCKSTEP_...
                # variables override this file.
                #
                # By default all history is kept, until writes are refused at the quota. For a new cluster, we
                # suggest "auto-compaction-retention: 72h", unless its client compacts, as Kubernetes does.
                """
                + Settings.all().stream()
                        .filter(setting -> !setting.equals(Settings.CONFIG_FILE))
                        .map(SampleFileTest::lines)
                        .collect(Collectors.joining());
        Path made = Files.writeString(Path.of("target/lockstep.yaml"), right);
        assertThat(Files.readString(SAMPLE))
                .as("cli/src/main/conf/lockstep.yaml; the right one is now in kvnode/" + made + ": copy it there")
                .isEqualTo(right);
    }

    private static String lines(Setting<?> setting) {
        String words = setting.standardWords() == null ? "" : " Default: " + setting.standardWords() + ".";
        String text = (setting.description() + words).replaceAll("--(?=[a-z])", "");
        // Where a line has as many words as it takes.
        String comment =
                ("# " + text).replaceAll("(?=.{" + LINE_LENGTH + "})(.{1," + (LINE_LENGTH - 1) + "}) ", "$1\n# ");
        String value = setting.standardText() == null ? "" : " " + setting.standardText();
        return "\n" + comment + "\n#" + setting.name() + ":" + value + "\n";
    }

    @Test
    void sample_asItIsAndWithEveryLine_meansTheDefaults() throws IOException {
        String sample = Files.readString(SAMPLE);
        String everyLine = sample.replaceAll("(?m)^#(?=[a-z])", "");
        assertThat(everyLine.lines().filter(line -> line.startsWith("name:"))).hasSize(1);
        assertThat(config(sample)).isEqualTo(config("")).isEqualTo(config(everyLine));
    }

    private NodeConfig config(String file) throws IOException {
        String path =
                Files.writeString(directory.resolve("lockstep.yaml"), file).toString();
        SettingSources sources = SettingSources.of(List.of("--config-file", path), Map.of(), Settings.names());
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags).setDefaultValueProvider(sources).parseArgs("--config-file", path);
        assertThat(sources.warnings()).isEmpty();
        return flags.toConfig();
    }
}
