package io.lockstep.node.base.layout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataDirEntryTest {
    private static final Path PAGE = Path.of("../docs/operate/data-directory.md");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    @Test
    void page_namesExactlyTheEntriesOfTheTable() throws IOException {
        List<Path> named = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> NAME.matcher(line.split("\\|", -1)[1]).results())
                .map(name -> name.group(1))
                .filter(name -> !name.matches("state/db-N/.*|NEXT.tmp/|" + DataDirEntry.BEFORE_RECOVERY + ".*"))
                .map(Path::of)
                .toList();

        assertThat(named)
                .containsExactlyInAnyOrderElementsOf(Stream.of(DataDirEntry.values())
                        .map(entry -> entry.in(Path.of("")))
                        .toList());
    }

    @Test
    void named_knowsOnlyTheTopLevel_alsoWhileAFileIsWritten() {
        assertThat(DataDirEntry.named(Path.of("data/FORMAT"))).contains(DataDirEntry.FORMAT);
        assertThat(DataDirEntry.named(Path.of("data/RESTORED.tmp"))).contains(DataDirEntry.RESTORED);
        assertThat(DataDirEntry.named(Path.of("data/log"))).isEmpty();
        assertThat(DataDirEntry.named(Path.of("data/old-state"))).isEmpty();
    }
}
