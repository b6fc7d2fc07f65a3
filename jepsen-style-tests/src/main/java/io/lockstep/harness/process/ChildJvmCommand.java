package io.lockstep.harness.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the commands that start a child JVM from the same Java installation as this one. */
public final class ChildJvmCommand {
    /**
     * The system property with the launcher's options for this Java version. Without them, a newer Java prints warnings
     * and rejects the start cache.
     */
    private static final String OPTIONS = "kv.java.options";

    private ChildJvmCommand() {}

    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        String options = System.getProperty(OPTIONS, "");
        if (!options.isEmpty()) {
            command.addAll(List.of(options.split(" ")));
            command.add("-D" + OPTIONS + "=" + options);
        }
        command.addAll(List.of(arguments));
        return List.copyOf(command);
    }
}
