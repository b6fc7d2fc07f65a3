package io.lockstep.harness.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the commands that start another JVM of the same Java as this one. */
public final class ChildJvmCommand {
    /** The launcher's options for this Java. Without them, a newer one prints warnings and refuses the start cache. */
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
