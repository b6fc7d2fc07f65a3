package io.lockstep.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManPageGeneratorTest {
    @TempDir
    Path folder;

    @Test
    void manual_hasAPageForEachCommand_withItsOptionsAndTheServers() throws IOException {
        ManPageGenerator.main(new String[] {folder.toString(), "2026-01-31"});

        assertThat(page("kv")).contains("kv\\-get(1)", "kv up   ").doesNotContain("kv\\-compaction(1)");
        assertThat(page("kv-get"))
                .startsWith(".TH KV-GET 1 2026-01-31 ")
                .contains(".B kv get [OPTIONS] KEY [END]\n")
                .contains("\n.TP\n\\fB\\-w\\fR, \\fB\\-\\-write\\-out\\fR=FORMAT\n")
                .contains("Print keys and values as \\ex68\\ex69.");
        assertThat(page("kv-node"))
                .contains("\\fB\\-\\-data\\-dir\\fR=DIR\nThe directory in which the node stores all its data.");
        assertThat(page("kv-snapshot")).contains(".SH SNAPSHOT RESTORE\n", "\\fB\\-\\-bump\\-revision\\fR=N");
        assertThat(page("kv-lease").split("The user to log in as\\.", -1))
                .as("common options once")
                .hasSize(2);
        assertThat(Files.readString(folder.resolve("completions/kv.bash"))).contains("--data-dir", "complete -F");
    }

    /** man drops what it takes for a request, and warns of an empty line. */
    @Test
    void manual_hasNoLineThatManMisreads() throws IOException {
        ManPageGenerator.main(new String[] {folder.toString(), "2026-01-31"});

        try (Stream<Path> pages = Files.list(folder.resolve("man/man1"))) {
            for (Path page : pages.toList()) {
                List<String> lines = Files.readAllLines(page);
                assertThat(lines).as(page.toString()).noneMatch(String::isBlank);
                assertThat(lines)
                        .filteredOn(line -> line.startsWith(".") || line.startsWith("'"))
                        .as(page.toString())
                        .allMatch(line -> line.matches("\\.(TH|SH|TP|PP|B|br|nh|ad|nf|fi)( .*)?"));
            }
        }
    }

    private String page(String name) throws IOException {
        return Files.readString(folder.resolve("man/man1/" + name + ".1"));
    }
}
