package io.lockstep.jepsen.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.PatchCompiler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Finding a planted bug takes minutes, so every build checks only that each patch still applies and compiles. */
@Tag("full")
final class PatchedClassesTest {
    private static final Path PROJECT = Path.of("").toAbsolutePath().getParent();

    @TempDir
    private Path folder;

    @TestFactory
    Stream<DynamicTest> everyMistake_canStillBePlanted() throws IOException {
        List<Mutant> mutants = Mutant.all(PROJECT.resolve("jepsen-style-tests/mutants"));
        return mutants.stream()
                .map(mutant -> DynamicTest.dynamicTest(
                        mutant.name(),
                        () -> assertThatCode(() -> PatchCompiler.jar(
                                        mutant.patch(), folder.resolve(mutant.name()), LockstepServer.classPath()))
                                .doesNotThrowAnyException()));
    }

    /** As {@code kv jepsen mutants} does it. */
    @Test
    void jar_relativeFolderInARepository_isChanged() throws IOException {
        Path here = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "patched");
        Mutant any = Mutant.all(PROJECT.resolve("jepsen-style-tests/mutants")).get(0);

        assertThat(here).isRelative();
        assertThat(PatchCompiler.jar(any.patch(), here, LockstepServer.classPath()))
                .exists();
    }
}
