package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageTest {
    @Test
    void filesIn_whileTheNodeDeletesThem_listsThemAll(@TempDir Path data) throws IOException {
        Path state = Files.createDirectory(data.resolve("state"));
        List<File> tables = List.of(
                Files.createFile(state.resolve("1.sst")).toFile(),
                Files.createFile(state.resolve("2.sst")).toFile());
        List<File> seen = new ArrayList<>();

        Damage.filesIn(data.toFile()).forEach(file -> {
            seen.add(file);
            if (file.isFile()) {
                tables.forEach(table -> assertThat(table.delete()).isTrue());
            }
        });

        assertThat(seen).containsExactlyInAnyOrderElementsOf(tables);
    }
}
