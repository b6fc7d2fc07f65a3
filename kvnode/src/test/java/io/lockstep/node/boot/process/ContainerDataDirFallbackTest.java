package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerDataDirFallbackTest {
    @TempDir
    Path folder;

    private Path image;
    private Path chosen;
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void container() {
        image = folder.resolve("image");
        chosen = folder.resolve("chosen");
        variables.put(ContainerDataDirFallback.VARIABLE, image.toString());
        variables.put("ETCD_DATA_DIR", image.toString());
    }

    private static void store(Path directory) throws IOException {
        Files.createFile(Files.createDirectories(directory).resolve("FORMAT"));
    }

    private void assertUsesTheImages(String... arguments) {
        ContainerDataDirFallback data = ContainerDataDirFallback.of(List.of(arguments), variables);
        assertThat(data.environment()).containsEntry("LOCKSTEP_DATA_DIR", image.toString());
        assertThat(data.warnings()).singleElement().asString().contains(image.toString(), chosen.toString());
    }

    private void assertUnchanged(String... arguments) {
        assertThat(ContainerDataDirFallback.of(List.of(arguments), variables))
                .isEqualTo(new ContainerDataDirFallback(variables, List.of()));
    }

    @Test
    void newContainer_withASetting_followsIt() {
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertUnchanged();
    }

    @Test
    void releasedContainer_withoutASetting_isNotWarned() throws IOException {
        store(image);
        assertUnchanged();
    }

    @Test
    void releasedContainer_withASettingsFile_keepsItsData() throws IOException {
        store(image);
        Path file = Files.writeString(folder.resolve("lockstep.yaml"), "data-dir: " + chosen + "\n");
        assertUsesTheImages("--config-file", file.toString());
    }

    @Test
    void releasedContainer_withTheVariableAndVolumeOfEtcd_keepsItsData() throws IOException {
        store(image);
        Files.createDirectories(chosen.resolve("member/wal"));
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertUsesTheImages();
    }

    @Test
    void flagOrOwnVariable_imageHasData_counts() throws IOException {
        store(image);
        variables.put("ETCD_DATA_DIR", chosen.toString());
        assertUnchanged("--data-dir", chosen.toString());
        variables.put("LOCKSTEP_DATA_DIR", chosen.toString());
        assertUnchanged();
    }

    @Test
    void setting_bothHoldData_countsWithAWarning() throws IOException {
        store(image);
        store(chosen);
        variables.put("ETCD_DATA_DIR", chosen.toString());
        ContainerDataDirFallback data = ContainerDataDirFallback.of(List.of(), variables);
        assertThat(data.environment()).isEqualTo(variables);
        assertThat(data.warnings()).singleElement().asString().contains(image + " holds data too");
    }
}
