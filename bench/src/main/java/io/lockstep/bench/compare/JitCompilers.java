package io.lockstep.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The JIT compilers of some processes at one moment, as Linux shows them.
 *
 * @param ticks the CPU time of each compiler thread; empty on other systems
 * @param busy whether one of them runs or waits for a core. A thread with a low priority can have much work and use
 *     almost no CPU time
 */
record JitCompilers(Map<Path, Long> ticks, boolean busy) {
    private static final double TICKS_PER_SECOND = 100;

    /** The index of the user time in a thread's {@code stat}, counted from its state. The system time follows. */
    private static final int USER_TIME = 11;

    /** Reads the compilers of these members, and those of this process. */
    static JitCompilers of(List<ProcessHandle> members) {
        return read(Stream.concat(members.stream(), Stream.of(ProcessHandle.current()))
                .map(process -> Path.of("/proc", Long.toString(process.pid()), "task"))
                .toList());
    }

    static JitCompilers read(List<Path> threadFolders) {
        Map<Path, Long> ticks = new HashMap<>();
        boolean busy = false;
        for (Path folder : threadFolders) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(folder)) {
                for (Path thread : threads) {
                    String stat = statOf(thread);
                    if (stat.contains(" CompilerThre")) {
                        String[] fields =
                                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                        busy |= fields[0].equals("R");
                        ticks.put(thread, Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]));
                    }
                }
            } catch (IOException | DirectoryIteratorException e) {
                // This is not Linux, or a member has ended, which its cluster reports.
            }
        }
        return new JitCompilers(ticks, busy);
    }

    private static String statOf(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    /** Subtracts thread by thread, because a JVM may end an idle compiler thread. */
    double cpuSecondsSince(JitCompilers before) {
        return ticks.entrySet().stream()
                        .mapToLong(thread -> thread.getValue() - before.ticks.getOrDefault(thread.getKey(), 0L))
                        .sum()
                / TICKS_PER_SECOND;
    }
}
