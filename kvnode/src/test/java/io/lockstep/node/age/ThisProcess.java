package io.lockstep.node.age;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Structure;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** What this JVM holds and has done, according to Linux and its C library. */
final class ThisProcess {
    private static final Path PROC = Path.of("/proc/self");

    /** Matches the status of a thread of upkeep that runs, or waits for a core or the disk. */
    private static final Pattern BUSY = Pattern.compile("\\((rocksdb|lockstep-(state|merge|archiv|compar)).*\\) [RD]");

    private ThisProcess() {}

    /** The result of {@code mallinfo2}. */
    @Structure.FieldOrder("sizes")
    public static final class Allocations extends Structure implements Structure.ByValue {
        private static final int MAPPED = 4;
        private static final int IN_USE = 7;

        public long[] sizes = new long[10];
    }

    static boolean isMeasurable() {
        try {
            return Files.exists(PROC.resolve("io")) && nativeBytes() > 0;
        } catch (UnsatisfiedLinkError otherLibrary) {
            return false;
        }
    }

    static long nativeBytes() {
        Allocations now = (Allocations)
                NativeLibrary.getInstance("c").getFunction("mallinfo2").invoke(Allocations.class, new Object[0]);
        return now.sizes[Allocations.MAPPED] + now.sizes[Allocations.IN_USE];
    }

    /**
     * The serial collector leaves some garbage in place, except in every fourth full collection. Each collection takes half
     * a second, so the root pom makes all of them thorough. The second one gets what cleaners have released.
     */
    static long heapBytes() {
        int collectionsUntilThorough =
                Integer.parseInt(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                        .getVMOption("MarkSweepAlwaysCompactCount")
                        .getValue());
        long least = Long.MAX_VALUE;
        for (int i = 0; i < Math.max(2, collectionsUntilThorough); i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
        return least;
    }

    static long openFiles() {
        return PROC.resolve("fd").toFile().list().length;
    }

    static Set<String> threads() {
        return Set.copyOf(List.of(PROC.resolve("task").toFile().list()));
    }

    /** Counts files and sockets, whether or not the page cache has spared the disk. */
    static long readBytes() throws IOException {
        return io("rchar: ");
    }

    static long writtenBytes() throws IOException {
        return io("wchar: ");
    }

    private static long io(String label) throws IOException {
        return Files.readAllLines(PROC.resolve("io")).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length())))
                .sum();
    }

    /** Waits for the end of the background work that has begun. */
    static void awaitQuiet() {
        Client.soon()
                .pollInterval(Duration.ofMillis(30))
                .during(Duration.ofMillis(90))
                .until(() -> threads().stream().noneMatch(ThisProcess::isBusy));
    }

    private static boolean isBusy(String thread) {
        try {
            return BUSY.matcher(Files.readString(PROC.resolve("task/" + thread + "/stat")))
                    .find();
        } catch (IOException ended) {
            return false;
        }
    }
}
