package io.lockstep.bench.profile;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import one.convert.Arguments;
import one.convert.FlameGraph;

/** The CPU time of several processes, by stack trace. */
public final class CpuProfile {
    /** Matches the numbers in thread names. Removing them merges the threads of a pool, and of different members. */
    private static final String NUMBERS = "( tid=\\d+)|(-?\\b[0-9a-f]*\\d[0-9a-f]*\\b)";

    /** Matches the path of a native library. Netty and RocksDB unpack theirs under a new name at each start. */
    private static final String LIBRARY = "/[^;]*/(lib[a-z_]+)[^;/]*\\.so[^;]*";

    /** Matches frames that the flame graph omits: those that run a thread's tasks or enter the kernel. */
    private static final String PLUMBING =
            ";(java/lang/Thread\\.run|java/util/concurrent/(ThreadPool|FutureTask|Executors)|io/netty/util/concurrent/"
                    + "|io/netty/util/internal/Thread|com/lmax/disruptor/BatchEventProcessor|do_syscall_64|__x64_sys|entry_SYS)[^;]*";

    private static final String PACKAGE = "(?<=;)([a-z0-9_]+/)+(?=[A-Z])";

    /** Frames below this share of the time are too narrow to see. */
    private static final String LEAST_PERCENT = "0.15";

    private final Map<String, Long> microsByStack = new TreeMap<>();

    /**
     * Adds the stacks of one process.
     *
     * @param role the root frame of these stacks; processes with the same role are merged
     * @param stacks lines of the form {@code [thread];function;function count}, as async-profiler writes them
     */
    void add(String role, List<String> stacks, int microsEach) {
        for (String line : stacks) {
            int end = line.lastIndexOf(' ');
            int functions = line.indexOf(';');
            String thread = line.substring(0, functions < 0 ? end : functions).replaceAll(NUMBERS, "");
            String calls = functions < 0 ? "" : line.substring(functions, end).replaceAll(LIBRARY, "$1");
            String stack = role + ";" + thread + calls;
            microsByStack.merge(stack, Long.parseLong(line.substring(end + 1)) * microsEach, Long::sum);
        }
    }

    public double seconds() {
        return microsByStack.values().stream().mapToLong(Long::longValue).sum() / 1e6;
    }

    /** Returns the CPU seconds spent in each category. */
    public Map<CpuCategory, Double> byCategory() {
        Map<CpuCategory, Double> seconds = new EnumMap<>(CpuCategory.class);
        microsByStack.forEach((stack, micros) ->
                seconds.merge(CpuCategory.of(stack.substring(stack.indexOf(';') + 1)), micros / 1e6, Double::sum));
        return seconds;
    }

    /** Writes the flame graph as an HTML page. A frame's width is its time, and its callees are below it. */
    public void writeFlameGraph(String title, Path page) throws IOException {
        FlameGraph graph = new FlameGraph(new Arguments("--inverted", "--title", title, "--minwidth", LEAST_PERCENT));
        graph.parseCollapsed(new StringReader(microsByStack.entrySet().stream()
                .map(stack -> stack.getKey().replaceAll(PLUMBING, "").replaceAll(PACKAGE, "") + " " + stack.getValue())
                .collect(Collectors.joining("\n"))));
        try (OutputStream out = Files.newOutputStream(page)) {
            graph.dump(out);
        }
    }
}
