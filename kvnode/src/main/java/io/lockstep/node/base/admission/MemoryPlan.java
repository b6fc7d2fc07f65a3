package io.lockstep.node.base.admission;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.lockstep.node.base.BundledProperties;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.Properties;
import java.util.function.ToLongFunction;

/**
 * How this process's memory is divided, and what follows from that for budgets and threads. The launcher divides the
 * limit before Java starts ({@code lib/memory-plan.sh}). An embedded node has its application's heap and direct memory.
 *
 * <p>Members may have different plans, so the outcome of a log entry must never depend on one.
 *
 * @param limitBytes the limit of the container, or else the machine's memory
 * @param storageBytes RocksDB's block cache, which includes the memtables
 */
public record MemoryPlan(long limitBytes, long heapBytes, long directBytes, long storageBytes) {
    private static final long MIB = 1 << 20;

    /** The launcher uses the same file. */
    private static final Properties SIZES = BundledProperties.read(MemoryPlan.class, "memory-sizes.properties");

    /** The smallest supported member. */
    public static final MemoryPlan SMALLEST = bundled("smallest");

    /** From this plan on, every budget has its full size. */
    public static final MemoryPlan FULL = bundled("full");

    /** Classes, compiled code, stacks, and the working memory of the JVM and of RocksDB. */
    private static final long OTHER_NATIVE_BYTES = 150 * MIB;

    /** The part of any heap that is kept for replicated tables, one command and one background job. */
    private static final long RESERVED_HEAP_BYTES = 104 * MIB;

    private static final long MIN_STORAGE_BYTES = 16 * MIB;
    private static final long BYTES_PER_PROCESSOR = 256 * MIB;

    private static final MemoryPlan OF_THIS_PROCESS = read();

    public static MemoryPlan ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    private static MemoryPlan bundled(String plan) {
        ToLongFunction<String> bytes = part -> Long.parseLong(SIZES.getProperty(plan + "_" + part)) * MIB;
        return new MemoryPlan(
                bytes.applyAsLong("limit"),
                bytes.applyAsLong("heap"),
                bytes.applyAsLong("direct"),
                bytes.applyAsLong("storage"));
    }

    private static MemoryPlan read() {
        long limit = property("lockstep.memory.limitMiB").orElseGet(MemoryPlan::limitThatJavaSees);
        long heap = jvmOption("MaxHeapSize").orElseGet(Runtime.getRuntime()::maxMemory);
        long storage =
                property("lockstep.memory.storageMiB").orElse(limit < FULL.limitBytes ? limit / 8 : FULL.storageBytes);
        return new MemoryPlan(
                limit,
                heap,
                jvmOption("MaxDirectMemorySize").orElseGet(Runtime.getRuntime()::maxMemory),
                Math.max(MIN_STORAGE_BYTES, storage));
    }

    private static Optional<Long> property(String name) {
        return Optional.ofNullable(Integer.getInteger(name)).map(mebibytes -> mebibytes * MIB);
    }

    private static long limitThatJavaSees() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : FULL.limitBytes;
    }

    private static Optional<Long> jvmOption(String name) {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(jvm -> Long.parseLong(jvm.getVMOption(name).getValue()))
                    .filter(bytes -> bytes > 0);
        } catch (IllegalArgumentException notHotSpot) {
            return Optional.empty();
        }
    }

    /** Whether the limit is too small for the full sizes. */
    public boolean isReduced() {
        return limitBytes < FULL.limitBytes;
    }

    /**
     * Returns the heap of which the budgets of clients are shares. Those add up to more than the whole, so a reduced plan
     * offers only what is not reserved.
     */
    public long budgetedHeapBytes() {
        return isReduced()
                ? Math.max(heapBytes / 3, heapBytes - RESERVED_HEAP_BYTES)
                : Runtime.getRuntime().maxMemory();
    }

    /** Like {@link #scaled}, for a documented limit of clients, which only a reduced plan lowers. */
    public int reduced(int full) {
        return isReduced() ? (int) scaled(full) : full;
    }

    /**
     * Returns this plan's size for a queue or cache on the heap. It shrinks faster than the heap, since the reserved
     * part does not shrink: the smallest member gets a quarter.
     */
    public long scaled(long fullBytes) {
        double share = (double) (heapBytes - RESERVED_HEAP_BYTES) / (FULL.heapBytes - RESERVED_HEAP_BYTES);
        return (long) (fullBytes * Math.max(0.25, Math.min(1, share)));
    }

    /** Returns the number of processors to size thread pools for. Each busy thread has buffers of its own. */
    public int processors() {
        return processors(Runtime.getRuntime().availableProcessors());
    }

    int processors(int available) {
        return isReduced() ? (int) Math.min(available, Math.max(2, limitBytes / BYTES_PER_PROCESSOR)) : available;
    }

    /** Returns the line for the log. */
    public String describe() {
        return "memory: limit %s, heap %s, direct buffers %s, RocksDB %s"
                .formatted(text(limitBytes), text(heapBytes), text(directBytes), text(storageBytes));
    }

    /** Returns why a member with this plan may run out of memory, and what to do. */
    public Optional<String> warning(long maxRequestBytes) {
        if (limitBytes < SMALLEST.limitBytes) {
            return Optional.of("the limit is too small, so the node may be killed under load: raise it to "
                    + text(SMALLEST.limitBytes));
        }
        if (heapBytes < SMALLEST.heapBytes) {
            return Optional.of("the heap is too small for the largest commands: set -Xmx" + SMALLEST.heapBytes / MIB
                    + "m or more in LOCKSTEP_JVM_OPTIONS");
        }
        if (isReduced() && maxRequestBytes > directBytes / 8) {
            return Optional.of("requests of " + text(maxRequestBytes) + " may not fit: raise the limit to "
                    + text(FULL.limitBytes) + ", or set --max-request-bytes=" + directBytes / 8 + " on all members");
        }
        long neededBytes = heapBytes + directBytes + storageBytes + OTHER_NATIVE_BYTES;
        return neededBytes <= limitBytes
                ? Optional.empty()
                : Optional.of("with the JVM itself that is " + text(neededBytes) + ", so the node may be killed under"
                        + " load: raise the limit, or remove the sizes from your JVM options");
    }

    private static String text(long bytes) {
        return bytes / MIB + " MiB";
    }
}
