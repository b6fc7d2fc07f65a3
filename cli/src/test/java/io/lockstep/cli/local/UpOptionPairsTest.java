package io.lockstep.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.OptionPairs;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each option of {@code kv up} has its effect, or is refused before anything starts. */
final class UpOptionPairsTest {
    @TempDir
    Path temp;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    private Console console(Map<String, String> variables) {
        return new KvRun(variables, temp).console(said);
    }

    @Test
    void pairs_thatCannotCombine_areRefused() {
        new OptionPairs("up", """
                --dir here
                --site a                 | --share: name it, as in --site b
                --nodes 3                | --client-ports: give one for each of 3
                --client-ports 1
                --wait 1s
                --share s/               | --archive: name it, as in --site b
                --conflicts keep         | --site: needs --share | --archive: needs --share
                --archive a
                --archive-key-file key   | --archive: can't be read | --nodes: needs --archive URL
                """).check(temp);
        assertThat(temp).isEmptyDirectory();
    }

    /** The site has the archive /a with the key /k. A dash is an option that is not given. */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, -, /v, --archive=/a --archive-key-file=/k",
                "/b, -, '', --archive=/b --archive-key-file=/k",
                "/a, -, /v, --archive=/a --archive-key-file=/v",
                "/a, /o, /v, --archive=/a --archive-key-file=/o",
                "/b, '', /v, --archive=/b",
                "s3:bucket, '', '', --archive=s3:bucket",
                "'', -, /v, ''"
            })
    void key_staysUntilItIsReplaced(String url, String key, String variable, String flags) {
        Console console = console(Map.of("LOCKSTEP_ARCHIVE_KEY_FILE", variable));

        assertThat(String.join(
                        " ",
                        new LocalArchiveSettings("/a", "/k")
                                .with(url, key, console)
                                .flags()))
                .isEqualTo(flags);
    }

    @Test
    void variables_thatTheNodesDoNotGet_areNamed() {
        new LocalArchiveSettings("/a", "")
                .noteIgnoredVariables(
                        console(Map.of("LOCKSTEP_ARCHIVE_KEY_FILE", "/v", "LOCKSTEP_ARCHIVE_RETENTION", "30d")));

        assertThat(said.toString(StandardCharsets.UTF_8)).contains("not encrypted", "RETENTION has no effect");
    }

    @Test
    void archive_ofAnotherSite_isRefused() throws IOException {
        Path first = Files.createDirectory(temp.resolve(LocalClusterFile.FOLDER));
        new LocalClusterFile("token", List.of(1)).write(first);
        new LocalArchiveSettings("/a", "").write(first);

        assertThat(new KvRun(Map.of(), temp)
                        .run("up", "--site", "b", "--archive", "/a")
                        .err())
                .contains("site a archives there");
    }
}
