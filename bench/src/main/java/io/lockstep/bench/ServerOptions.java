package io.lockstep.bench;

import io.lockstep.bench.compare.SystemUnderTest;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The JVM options of the servers to start, and the folder for their data. Several commands share them. */
final class ServerOptions {
    /** The launcher's file of JVM options for a node. Without the launcher, the JVM reads an empty file. */
    private static final String JAVA_OPTIONS = "@${sys:kv.node.jvm:-/dev/null}";

    /**
     * The default folder. It differs from the folder of {@code kv up}, because that command refuses a folder with other
     * content.
     */
    private static final String FOLDER = ".lockstep-bench";

    @Option(
            names = "--java-options",
            defaultValue = JAVA_OPTIONS,
            paramLabel = "OPTIONS",
            showDefaultValue = Visibility.NEVER,
            description = "JVM options of each Lockstep node. Default: those of \"kv node\".")
    String javaOptions = "";

    @Option(
            names = "--dir",
            paramLabel = "FOLDER",
            description = "Folder for the servers' data, on the disk that you want to measure.")
    Path folder = Path.of(FOLDER);

    /** Returns the system with this name. A Lockstep gets the JVM options of {@code --java-options}. */
    SystemUnderTest named(String word) {
        return SystemUnderTest.named(word, List.of(javaOptions.trim().split("\\s+", -1)));
    }

    Path folder() {
        return folder.toAbsolutePath();
    }
}
