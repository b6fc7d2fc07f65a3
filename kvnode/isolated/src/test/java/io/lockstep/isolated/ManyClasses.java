package io.lockstep.isolated;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;

/** A program that runs many test classes in a new JVM, and prints what they have left. {@link ManyClassesTest} starts it. */
public final class ManyClasses {
    private static final Duration TIME_TO_END = Duration.ofSeconds(20);

    /** When the running class has got its first response. Only the main thread uses it. */
    private static long servedNanos;

    private ManyClasses() {}

    @Lockstep
    public abstract static class Template {
        @Test
        public void servesAndLosesItsLeader(IsolatedCluster cluster) throws IOException {
            if (!Gateway.at(cluster.endpoint(0)).put().contains("revision")) {
                throw new AssertionError("the put was refused");
            }
            servedNanos = System.nanoTime();
            cluster.link("client");
            cluster.kill(cluster.awaitLeader());
        }
    }

    /** The arguments are the number of classes, and a folder for them. */
    public static void main(String... arguments) throws Exception {
        int classes = Integer.parseInt(arguments[0]);
        ClassLoader loader = compile(classes, Path.of(arguments[1]));
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        Set<String> properties = System.getProperties().stringPropertyNames();
        for (int number = 1; number <= classes; number++) {
            long begunNanos = System.nanoTime();
            EngineTestKit.engine("junit-jupiter")
                    .selectors(DiscoverySelectors.selectClass(loader.loadClass("Case" + number)))
                    .execute()
                    .allEvents()
                    .assertStatistics(events -> events.failed(0).succeeded(3));
            System.out.printf("cluster %d served after %d ms%n", number, (servedNanos - begunNanos) / 1_000_000);
        }
        long deadlineNanos = System.nanoTime() + TIME_TO_END.toNanos();
        while (!threadsBut(threads).isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(50);
        }
        System.out.println("threads: " + threadsBut(threads));
        System.out.println("native code: " + nativeLibraries());
        Set<String> added = new TreeSet<>(System.getProperties().stringPropertyNames());
        added.removeAll(properties);
        System.out.println("properties: " + added);
    }

    private static ClassLoader compile(int classes, Path folder) throws IOException {
        Path source = Files.writeString(
                folder.resolve("Cases.java"),
                IntStream.rangeClosed(1, classes)
                        .mapToObj(number ->
                                "class Case" + number + " extends " + Template.class.getCanonicalName() + " {}")
                        .collect(joining("\n")));
        ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString());
        return new URLClassLoader(new URL[] {folder.toUri().toURL()});
    }

    private static List<String> threadsBut(Set<Thread> known) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !known.contains(thread))
                .filter(thread -> !isOfTheJdk(thread))
                .map(Thread::getName)
                .sorted()
                .toList();
    }

    /** The JDK shares these among all of its users. Those that also run the application's code must not refer to the server. */
    private static boolean isOfTheJdk(Thread thread) {
        return thread.getName().startsWith("process reaper")
                || (thread.getName().matches("CompletableFutureDelayScheduler|ForkJoinPool.commonPool-.*")
                        && !(thread.getContextClassLoader() instanceof ServerClassLoader));
    }

    /** Each load unpacks a library into a file of its own, whose name ends with a random number. */
    private static List<String> nativeLibraries() throws IOException {
        Path maps = Path.of("/proc/self/maps");
        if (!Files.exists(maps)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(maps)) {
            return lines.filter(line -> line.matches(".*/lib(rocksdb|netty).*"))
                    .map(line -> line.replaceAll(".*/| \\(deleted\\)", ""))
                    .distinct()
                    .map(file -> file.replaceAll("(jni|_transport_native).*", ""))
                    .sorted()
                    .toList();
        }
    }
}
