package io.lockstep.cli;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Runs a main class from a folder that is not on the class path. The build starts its AOT training runs through this
 * class, because the JVM uses an AOT cache only with the class path that the cache was recorded with.
 */
final class OffClassPathMainRunner {
    private OffClassPathMainRunner() {}

    /** @param arguments the folder, the name of the main class, and its arguments */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        URL folder = Path.of(arguments[0]).toUri().toURL();
        Class.forName(arguments[1], true, new URLClassLoader(new URL[] {folder}))
                .getMethod("main", String[].class)
                .invoke(null, (Object) Arrays.copyOfRange(arguments, 2, arguments.length));
    }
}
