package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the Debian package's unit with what the manual asks of a node. No test can run systemd itself. */
final class ServiceUnitTest {
    private static List<String> values(String name) throws IOException {
        return Files.readAllLines(Path.of("../dist/src/main/debian/lockstep.service")).stream()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    /** A later line overrides an earlier one, and the denied group "@privileged" contains "@chown". */
    @Test
    void filter_allowsChown_whichJavaNeedsForJcmd() throws IOException {
        assertThat(values("SystemCallFilter").getLast()).doesNotStartWith("~").contains("@chown");
    }

    /** A node exits with 2 if its host name does not resolve, or if its certificate or its disk is missing. */
    @Test
    void restart_isPreventedOnlyForANodeThatMustNotContinue() throws IOException {
        assertThat(values("RestartPreventExitStatus")).containsExactly("3");
        assertThat(values("StartLimitIntervalSec")).containsExactly("0");
    }

    @Test
    void sandbox_letsTheNodeWriteToAnArchiveInAFolder() throws IOException {
        assertThat(values("ProtectSystem")).containsExactly("full");
    }

    @Test
    void profile_isWrittenToTheNodesWorkingDirectory() throws IOException {
        assertThat(Path.of("../docs/operate/monitoring.md"))
                .content()
                .contains("filename=node.jfr", values("WorkingDirectory").getLast());
    }
}
