package io.lockstep.leftovers;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Something that a test can start, and must end. */
sealed interface Leftover {
    /** A node of this JVM, known by the system property with which it holds its data directory. */
    record OpenNode(String property) implements Leftover {
        private static final String HELD = "lockstep.data-dir.held.";

        static Stream<Leftover> all() {
            return System.getProperties().stringPropertyNames().stream()
                    .filter(name -> name.startsWith(HELD))
                    .map(OpenNode::new);
        }

        @Override
        public String toString() {
            return "a node that holds its data directory " + property.substring(HELD.length());
        }
    }

    record LiveThread(Thread thread) implements Leftover {
        /** The threads that the JDK and libraries start at their first use, and share among all their users. */
        private static final Pattern SHARED = Pattern.compile(String.join(
                "|",
                "ForkJoinPool.*|CompletableFutureDelayScheduler|process reaper.*|Attach Listener|Keep-Alive-.*",
                "HttpClient-.*", // Java ends them once their client is unreachable
                "Append-Entries-Thread-Send\\d+|JRaft-(Rpc-Closure|Internal-Closure|Group-Default)-Executor-\\d+",
                "surefire-.*|junit-jupiter-timeout-watcher|JFR .*|JNA Cleaner|FailsafeDelayScheduler|UrlChecker-.*",
                "test-clients-.*", // TestLoops
                "lockstep-log", // belongs to the JVM's logging, and not to a node
                "grpc-(default|timer|shared-destroyer|nio)-.*|globalEventExecutor-.*"));

        private static final int FRAMES = 12;

        static Stream<Leftover> all() {
            // Unlike a dump of all stacks, this stops no thread.
            Thread[] threads = new Thread[2 * Thread.activeCount() + 100];
            return Arrays.stream(threads, 0, Thread.enumerate(threads))
                    .filter(thread -> !SHARED.matcher(thread.getName()).matches() && !isOfARelease(thread))
                    .map(LiveThread::new);
        }

        /** Tests of upgrades run nodes of releases, which leave idle threads behind and can't be changed. */
        private static boolean isOfARelease(Thread thread) {
            ClassLoader loader = thread.getContextClassLoader();
            return loader != null && String.valueOf(loader.getName()).startsWith("release ");
        }

        @Override
        public String toString() {
            return Stream.of(thread.getStackTrace())
                    .limit(FRAMES)
                    .map(frame -> "\n      at " + frame)
                    .collect(joining("", "the thread " + thread.getName(), ""));
        }
    }

    record LiveProcess(ProcessHandle process) implements Leftover {
        @Override
        public String toString() {
            return "the process " + process.pid() + " "
                    + process.info().command().orElse("");
        }
    }
}
