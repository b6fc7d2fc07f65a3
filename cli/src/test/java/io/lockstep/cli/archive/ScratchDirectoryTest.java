package io.lockstep.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryTest {
    private static Path left(Path folder, String file) throws IOException {
        Files.createFile(Files.createDirectories(folder).resolve(file));
        return folder;
    }

    @Test
    void folderOfAKilledRestore_isRemoved_andOneThatMayBeInUseStays(@TempDir Path temp) throws IOException {
        Path killed = left(temp.resolve("kv-archive1-1"), "lock");
        Path killedElsewhere = left(temp.resolve("tmp/kv-archive2-1"), "lock");
        Path running = left(temp.resolve("kv-archive3-1"), "lock");
        Path ofRelease040 = left(temp.resolve("kv-archive4"), "base");
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        Console console = new KvRun(Map.of("TMPDIR", "tmp"), temp).console(said);

        try (FileChannel held = FileChannel.open(running.resolve("lock"), StandardOpenOption.WRITE)) {
            held.lock();
            try (ScratchDirectory first = new ScratchDirectory(temp, console);
                    ScratchDirectory second = new ScratchDirectory(temp, console)) {
                assertThat(first.path.resolve("lock")).exists();
                assertThat(second.path).exists();
            }
        }

        assertThat(killed).doesNotExist();
        assertThat(killedElsewhere).doesNotExist();
        assertThat(running).exists();
        assertThat(ofRelease040).exists();
        assertThat(said.toString(StandardCharsets.UTF_8)).contains("removed " + killed, ofRelease040 + " holds");
    }
}
