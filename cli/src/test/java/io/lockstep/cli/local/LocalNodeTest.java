package io.lockstep.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalNodeTest {
    @Test
    void compiler_isTheQuickOneAloneUnlessTheBundledJavaHasProfiles(@TempDir Path home) throws IOException {
        Path program = Files.createDirectory(home.resolve("bin")).resolve("kv");
        assertThat(LocalNode.compiler(program)).isEqualTo("-XX:TieredStopAtLevel=1");

        Files.createFile(Files.createDirectory(home.resolve("cache")).resolve("node.aot"));
        assertThat(LocalNode.compiler(program)).isEmpty();
    }
}
