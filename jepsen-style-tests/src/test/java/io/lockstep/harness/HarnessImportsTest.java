package io.lockstep.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class HarnessImportsTest {
    @Test
    void harness_usesNeitherTheFaultTestsNorTheLab() throws IOException {
        Path sources = Path.of("src/main/java/io/lockstep/harness");
        List<Path> files;
        try (Stream<Path> all = Files.walk(sources)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            assertThat(Files.readAllLines(file))
                    .as(file.toString())
                    .noneMatch(line -> line.contains("io.lockstep.jepsen") || line.contains("io.lockstep.lab"));
        }
    }
}
