package io.lockstep.harness.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The classes of a node as the JVM has them in memory: with them it starts for little more than half of the CPU. An archive is
 * good for one class path, of jars; with one for another the JVM would not even take its own. The launcher has made one for ours,
 * and tells where it is; without the launcher there is none, which costs time only.
 */
public final class ClassArchive {
    private static final String FLAGS_PROPERTY = "kv.node.shared";
    /** Names the file with the names of the classes. */
    private static final String CLASSES_PROPERTY = "kv.node.classes";

    private static final long MAKE_SECONDS = 60;

    private ClassArchive() {}

    /** What java needs to be told for this class path. */
    public static List<String> flagsFor(String classPath) {
        String flags = System.getProperty(FLAGS_PROPERTY, "");
        return flags.isEmpty() || !classPath.equals(System.getProperty("java.class.path")) ? List.of() : List.of(flags);
    }

    /**
     * Makes one for another class path; takes seconds.
     *
     * @param file is written
     * @return what java needs to be told for it
     */
    public static List<String> make(String classPath, Path file) throws IOException {
        Path classes = Path.of(System.getProperty(CLASSES_PROPERTY, ""));
        if (!Files.isRegularFile(classes)) {
            return List.of();
        }
        String flag = "-XX:SharedArchiveFile=" + file;
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classes,
                        flag,
                        "-cp",
                        classPath)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!java.waitFor(MAKE_SECONDS, TimeUnit.SECONDS)) {
                java.destroyForcibly();
                return List.of();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return java.exitValue() == 0 && Files.exists(file) ? List.of(flag) : List.of();
    }
}
