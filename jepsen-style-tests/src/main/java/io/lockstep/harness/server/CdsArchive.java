package io.lockstep.harness.server;

import io.lockstep.harness.process.ChildJvmCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Class data sharing (CDS) archives, with which a node starts in little more than half the CPU time. An archive fits
 * exactly one class path of jars; with the wrong archive the JVM does not even use its default one. The launcher
 * creates an archive for its own class path and passes it in a system property. Without the launcher, nodes only start
 * more slowly.
 */
public final class CdsArchive {
    private static final String FLAGS_PROPERTY = "kv.node.shared";
    /** The system property with the path of the class list. */
    private static final String CLASSES_PROPERTY = "kv.node.classes";

    private static final long MAKE_SECONDS = 60;

    private CdsArchive() {}

    /** Returns the JVM flags that use the launcher's archive, or none if the archive does not fit this class path. */
    public static List<String> flagsFor(String classPath) {
        String flags = System.getProperty(FLAGS_PROPERTY, "");
        return flags.isEmpty() || !classPath.equals(System.getProperty("java.class.path")) ? List.of() : List.of(flags);
    }

    /**
     * Creates an archive for another class path, which takes a few seconds.
     *
     * @param file where to write the archive
     * @return the JVM flags that use the archive, or none if it could not be created
     */
    public static List<String> make(String classPath, Path file) throws IOException {
        Path classes = Path.of(System.getProperty(CLASSES_PROPERTY, ""));
        if (!Files.isRegularFile(classes)) {
            return List.of();
        }
        String flag = "-XX:SharedArchiveFile=" + file;
        Process java = new ProcessBuilder(ChildJvmCommand.command(
                        "-Xshare:dump", "-XX:SharedClassListFile=" + classes, flag, "-cp", classPath))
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
