package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JitCompilerPriorityTest {
    @TempDir
    Path threads;

    private void thread(int id, String name, int nice) throws IOException {
        Files.writeString(
                Files.createDirectory(threads.resolve(Integer.toString(id))).resolve("stat"),
                id + " (" + name + ") S 1 7 7 0 -1 4194368 9 0 0 0 5 1 0 0 20 " + nice + " 40 0 123");
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "15, 19", "-20, 0"})
    void arguments_nameOnlyTheOptimisingCompiler_andNeverRaiseIt(int nice, String lowered) throws IOException {
        thread(7, "C1 CompilerThre", nice);
        thread(8, "C2 CompilerThre", nice);
        Files.createDirectory(threads.resolve("9")); // has ended

        assertThat(JitCompilerPriority.arguments(threads)).containsExactly(lowered, "-p", "8");
    }

    @Test
    void arguments_withoutThatCompiler_areNone() throws IOException {
        thread(7, "C1 CompilerThre", 0);

        assertThat(JitCompilerPriority.arguments(threads)).isEmpty();
    }
}
