package io.lockstep.harness.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;

/**
 * Compiles only the files that a patch changes, into a jar that goes first on the server's class path. This takes
 * seconds instead of a full build. A patch must not change a constant, because the compiler has copied its value into
 * other classes.
 */
public final class PatchCompiler {
    private static final String CHANGED = "+++ b/";
    private static final String SOURCES = "sources";
    private static final long PATCH_SECONDS = 20;

    private PatchCompiler() {}

    /**
     * @param patch a file inside the project that it changes
     * @param folder a new folder for the changed sources and their classes
     * @param classPath the server's class path
     * @return the jar
     * @throws IOException if the patch no longer applies, or does not compile
     */
    public static Path jar(Path patch, Path folder, String classPath) throws IOException {
        Path sources = folder.resolve(SOURCES);
        Path classes = Files.createDirectories(folder.resolve("classes"));
        Path project = projectOf(patch);
        List<String> arguments = new ArrayList<>(List.of(
                "-nowarn", "-proc:none", "-parameters", "--release", "25", "-cp", classPath, "-d", classes.toString()));
        for (String file : changedBy(patch)) {
            Path copy = sources.resolve(file);
            Files.createDirectories(copy.getParent());
            if (Files.exists(project.resolve(file))) {
                Files.copy(project.resolve(file), copy);
            }
            arguments.add(copy.toString());
        }
        apply(patch.toAbsolutePath(), folder);
        for (String file : changedBy(patch)) {
            if (Files.exists(project.resolve(file))
                    && Files.mismatch(project.resolve(file), sources.resolve(file)) < 0) {
                throw new IOException(patch.getFileName() + " was not applied to " + file);
            }
        }
        JavaCompiler compiler = javax.tools.ToolProvider.getSystemJavaCompiler();
        if (compiler == null || compiler.run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IOException(patch.getFileName() + " does not compile; the lines above say why");
        }
        Path jar = folder.resolve("patched.jar");
        int packed = ToolProvider.findFirst("jar")
                .map(tool -> tool.run(System.out, System.err, "cf", jar.toString(), "-C", classes.toString(), "."))
                .orElse(-1);
        if (packed != 0) {
            throw new IOException(patch.getFileName() + " can't be packed: is this a JDK?");
        }
        return jar;
    }

    private static List<String> changedBy(Path patch) throws IOException {
        try (Stream<String> lines = Files.lines(patch)) {
            return lines.filter(line -> line.startsWith(CHANGED))
                    .map(line -> line.substring(CHANGED.length()).strip())
                    .toList();
        }
    }

    private static Path projectOf(Path patch) throws IOException {
        return Stream.iterate(patch.toAbsolutePath().getParent(), folder -> folder != null, Path::getParent)
                .filter(folder -> Files.isDirectory(folder.resolve("kvnode/src/main")))
                .findFirst()
                .orElseThrow(() -> new IOException(patch + " does not lie in the project's sources"));
    }

    private static void apply(Path patch, Path folder) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("git", "apply", "-C1", patch.toString())
                .directory(folder.resolve(SOURCES).toFile())
                .redirectErrorStream(true);
        // Otherwise git would find an enclosing repository and silently change nothing. The path must be absolute.
        builder.environment()
                .put("GIT_CEILING_DIRECTORIES", folder.toAbsolutePath().toString());
        Process git = builder.start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (!git.waitFor(PATCH_SECONDS, TimeUnit.SECONDS) || git.exitValue() != 0) {
                throw new IOException(patch.getFileName() + " does not apply any more: " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
