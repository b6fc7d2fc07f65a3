package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ImageDataDirGuardTest {
    @TempDir
    Path folder;

    private Path image;
    private Path chosen;
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void container() {
        image = folder.resolve("image");
        chosen = folder.resolve("chosen");
        variables.put(ImageDataDirGuard.VARIABLE, image.toString());
        variables.put("ETCD_DATA_DIR", image.toString());
    }

    private static void store(Path directory) throws IOException {
        Files.createFile(Files.createDirectories(directory).resolve("FORMAT"));
    }

    private void configure(String... arguments) {
        NodeProcess process = new NodeProcess(variables);
        CommandLine line = new CommandLine(process);
        line.parseArgs(process.prepare(line, List.of(arguments)));
        process.config();
    }

    private void assertRefused(String... arguments) {
        assertThatThrownBy(() -> configure(arguments))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("move the content of " + image + " to " + chosen);
    }

    private void assertStarts(String... arguments) {
        assertThatNoException().isThrownBy(() -> configure(arguments));
    }

    @Test
    void newContainer_withASetting_starts() {
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertStarts();
    }

    @Test
    void dataOfTheImage_withoutASetting_starts() throws IOException {
        store(image);
        assertStarts();
    }

    @Test
    void dataOfTheImage_withASettingsFile_isRefusedUntilItIsMoved() throws IOException {
        store(image);
        Path file = Files.writeString(folder.resolve("lockstep.yaml"), "data-dir: " + chosen + "\n");
        assertRefused("--config-file", file.toString());

        Files.move(image, chosen);
        assertStarts("--config-file", file.toString());
    }

    @Test
    void dataOfTheImage_withTheVariableAndVolumeOfEtcd_isRefused() throws IOException {
        store(image);
        Files.createDirectories(chosen.resolve("member/wal"));
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertRefused();
    }

    @Test
    void dataOfTheImage_withAFlagOrOwnVariable_starts() throws IOException {
        store(image);
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertStarts("--data-dir", chosen.toString());
        variables.put("LOCKSTEP_DATA_DIR", chosen.toString());
        assertStarts();
    }

    @Test
    void setting_bothHoldData_starts() throws IOException {
        store(image);
        store(chosen);
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertStarts();
    }
}
