package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every flag that a real etcd lists is one of Lockstep's, or has a fate. */
@Tag("full")
class EtcdHelpTest {
    private static final Pattern FLAG = Pattern.compile("(?m)^\\h+--([a-z0-9-]+)");

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "V3_7"})
    void everyFlagInTheHelpOfEtcd_isKnown(Series series) throws IOException {
        Path binary = EtcdBinary.orSkip(series);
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
