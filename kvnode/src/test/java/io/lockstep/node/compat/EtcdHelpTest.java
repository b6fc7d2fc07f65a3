package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every flag that a real etcd lists is one of Lockstep's, or has a fate. */
@Tag("full")
class EtcdHelpTest {
    private static final Pattern FLAG = Pattern.compile("(?m)^\\h+--([a-z0-9-]+)");

    @Test
    void everyFlagInTheHelpOfEtcd_isKnown() throws IOException {
        List<Path> binaries = Stream.concat(
                        EtcdBinary.find().stream(),
                        Stream.ofNullable(System.getenv("NEWEST_ETCD_BIN")).map(Path::of))
                .toList();
        assumeTrue(!binaries.isEmpty(), "needs etcd: set ETCD_BIN");
        for (Path binary : binaries) {
            Process etcd = new ProcessBuilder(binary.toString(), "--help")
                    .redirectErrorStream(true)
                    .start();
            String help = new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            List<String> flags = FLAG.matcher(help)
                    .results()
                    .map(flag -> "-" + flag.group(1) + "=")
                    .toList();
            assertThat(flags).hasSizeGreaterThan(80);
            // A flag that is not recognised is handed on as it was, with its single dash.
            assertThat(SettingSources.of(flags, Map.of(), Settings.names()).arguments())
                    .as("flags of %s", binary)
                    .allMatch(argument -> argument.startsWith("--"));
        }
    }
}
