package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import picocli.CommandLine;

/**
 * Programs that are compiled against the client of a release: its own examples from the git history, and those of the resource
 * folder {@code released} that were written for it or for an earlier release. The same class files run with that client, and
 * with today's.
 */
final class ReleasedPrograms implements AutoCloseable {
    private static final Path WRITTEN = Path.of("src/test/resources/released");
    private static final String EXAMPLES = "io.lockstep.examples.";
    private static final String CLIENT_SOURCES = "kvclient/src/main/java";
    private static final String EXAMPLE_SOURCES = "kvclient/examples/src/main/java";
    /** They need optional libraries. */
    private static final String ADAPTERS = ".*/client/(jackson3?|micrometer|opentelemetry)/.*";

    private final List<Path> sources;
    private final URLClassLoader withItsClient;
    private final URLClassLoader withTodaysClient;

    /** @param folder receives sources and classes */
    ReleasedPrograms(Release release, Path folder) throws IOException, URISyntaxException {
        String libraries = release.classPath() + File.pathSeparator + jarOf(CommandLine.class);
        unpack(release, Files.createDirectories(folder));
        Path client = compile(javaFiles(folder.resolve(CLIENT_SOURCES)), libraries, folder.resolve("client"));
        String released = client + File.pathSeparator + libraries;
        sources = new ArrayList<>(javaFiles(folder.resolve(EXAMPLE_SOURCES)));
        for (Release earlier : List.of(Release.values()).subList(0, release.ordinal() + 1)) {
            Path written = WRITTEN.resolve(earlier.version);
            if (Files.isDirectory(written)) {
                sources.addAll(javaFiles(written));
            }
        }
        Path programs = compile(sources, released, folder.resolve("programs"));
        withItsClient = new ReleaseClassLoader(release, programs + File.pathSeparator + released);
        withTodaysClient = new URLClassLoader(new URL[] {programs.toUri().toURL()}, new TodayWithoutExamples());
    }

    /** Today's examples have the names of the release's, and must not replace them. */
    private static final class TodayWithoutExamples extends ClassLoader {
        TodayWithoutExamples() {
            super(ReleasedPrograms.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith(EXAMPLES)) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }

    /** Calls a static method of a written program, such as {@code Locker.runLocked}, with the client of the release. */
    Object callWithItsClient(String method, Object... arguments) {
        return call(withItsClient, method, arguments);
    }

    /** Calls a static method of such a program with today's client. */
    Object callWithTodaysClient(String method, Object... arguments) {
        return call(withTodaysClient, method, arguments);
    }

    /** The release's {@code kv example}, with today's client. */
    CommandLine examples() throws ReflectiveOperationException {
        return new CommandLine(withTodaysClient
                .loadClass(EXAMPLES + "ExampleCommand")
                .getConstructor()
                .newInstance());
    }

    /** Fails the test if the programs do not compile against today's client. */
    void compileWithTodaysClient(Path classes) throws IOException {
        compile(sources, System.getProperty("java.class.path"), classes);
    }

    private static Object call(ClassLoader classes, String name, Object... arguments) {
        String[] parts = name.split("\\.", -1);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // The client's libraries find their services through the context class loader.
        thread.setContextClassLoader(classes);
        try {
            Method method = Stream.of(classes.loadClass("released." + parts[0]).getMethods())
                    .filter(each -> each.getName().equals(parts[1]))
                    .findFirst()
                    .orElseThrow();
            return method.invoke(null, arguments);
        } catch (InvocationTargetException e) {
            throw new AssertionError(name + " failed", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("can't call " + name, e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void unpack(Release release, Path folder) throws IOException {
        List<Process> steps = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder("git", "-C", "..", "archive", release.commit, CLIENT_SOURCES, EXAMPLE_SOURCES),
                new ProcessBuilder("tar", "-x", "-C", folder.toString())));
        MachineRequirements.require(
                steps.stream().allMatch(step -> step.onExit().join().exitValue() == 0),
                "the sources of release " + release + " are not in the git history");
    }

    private static List<Path> javaFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".java")
                            && !file.toString().matches(ADAPTERS))
                    .toList();
        }
    }

    private static Path compile(List<Path> sources, String classPath, Path classes) throws IOException {
        List<String> words = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-cp", classPath));
        words.addAll(List.of("-d", Files.createDirectories(classes).toString()));
        sources.forEach(source -> words.add(source.toString()));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, words.toArray(String[]::new));
        assertThat(exitCode).as(messages.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Override
    public void close() throws IOException {
        withItsClient.close();
        withTodaysClient.close();
    }
}
