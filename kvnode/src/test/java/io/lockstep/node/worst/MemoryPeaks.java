package io.lockstep.node.worst;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.function.Executable;

/**
 * Samples this JVM's live heap and anonymous resident memory, and prints their peaks in MiB as the cells of a table.
 * A sample of the heap needs a full collection, so a short peak can be missed. The heap's limit catches those.
 */
final class MemoryPeaks {
    static final String HEADER =
            "| input | step | live heap | RssAnon | live heap on replay | RssAnon on replay |\n|---|---|---|---|---|---|";

    private static final Pattern RSS_ANON = Pattern.compile("RssAnon:\\s*(\\d+)");
    private static final long SAMPLE_MILLIS = Sizes.FULL ? 20 : 500;
    private static final long RESOLUTION_BYTES = 4 << 20;

    /** The sampler's collections take at most a fifth of the time. */
    private static final int COLLECTION_SPACING = 5;

    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final String input;
    private final PrintStream table;
    private final long ballastBytes;
    private long maxResidentMib;

    /** Guarded by this, as are the next three fields. The script's thread and the sampler use them. */
    private boolean measuring;

    private long nextCollectionNanos = System.nanoTime();
    private long heapBytes;
    private long residentMib;

    MemoryPeaks(String input, PrintStream table, long ballastBytes) {
        this.input = input;
        this.table = table;
        this.ballastBytes = ballastBytes;
    }

    void beginRow(String step) {
        table.printf("%n| %s | %s |", input, step);
    }

    void measure(Executable step) throws Throwable {
        begin();
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
        try {
            sampler.scheduleWithFixedDelay(this::sample, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            step.execute();
        } finally {
            sampler.shutdown();
        }
        end();
    }

    private synchronized void begin() {
        measuring = true;
        heapBytes = 0;
        residentMib = 0;
    }

    private synchronized void end() {
        sample();
        measuring = false;
        table.printf(" %s | %d |", Sizes.FULL ? Long.toString((heapBytes - ballastBytes) >> 20) : "", residentMib);
        maxResidentMib = Math.max(maxResidentMib, residentMib);
    }

    /** Returns the peak of all steps. */
    long maxResidentMib() {
        return maxResidentMib;
    }

    private synchronized void sample() {
        try {
            Matcher status = RSS_ANON.matcher(Files.readString(Path.of("/proc/self/status")));
            assertThat(status.find()).isTrue();
            residentMib = Math.max(residentMib, Long.parseLong(status.group(1)) >> 10);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long survivedBytes = pools.stream()
                .filter(pool -> !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
        long now = System.nanoTime();
        if (survivedBytes > heapBytes + RESOLUTION_BYTES && now - nextCollectionNanos > 0) {
            sampleHeap();
            nextCollectionNanos = now + COLLECTION_SPACING * (System.nanoTime() - now);
        }
    }

    /** Does nothing at the scaled-down sizes, where the collections would cost more than the inputs. */
    synchronized void sampleHeap() {
        Runtime heap = Runtime.getRuntime();
        if (measuring && Sizes.FULL && heap.totalMemory() - heap.freeMemory() > heapBytes + RESOLUTION_BYTES) {
            System.gc();
            heapBytes = Math.max(
                    heapBytes,
                    pools.stream()
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
    }
}
