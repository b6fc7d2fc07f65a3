package io.lockstep.isolated;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts a JVM with the tests' class path, for what happens only once in a process. */
final class ChildJvm {
    private ChildJvm() {}

    /** @param arguments options of the JVM, the main class and its arguments */
    static ProcessBuilder of(Path temporary, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }
}
