package io.lockstep.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * The resources that processes use.
 *
 * @param cpuSeconds user and system time since the start, summed over all cores
 * @param residentMiB the current resident memory
 * @param writtenBytes the bytes written to disks since the start
 */
public record ProcessUsage(double cpuSeconds, long residentMiB, long writtenBytes) {
    public static final ProcessUsage NONE = new ProcessUsage(0, 0, 0);

    /** Returns the usage of a local process. The values are zero if the process has ended, or if there is no /proc. */
    public static ProcessUsage of(ProcessHandle process) {
        double cpuSeconds = process.info()
                .totalCpuDuration()
                .map(Duration::toMillis)
                .map(millis -> millis / 1_000.0)
                .orElse(0.0);
        return new ProcessUsage(
                cpuSeconds, figure(process, "status", "VmRSS:") >> 10, figure(process, "io", "write_bytes:"));
    }

    private static long figure(ProcessHandle process, String file, String label) {
        Path figures = Path.of("/proc", Long.toString(process.pid()), file);
        try (Stream<String> lines = Files.lines(figures, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.startsWith(label))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException | UncheckedIOException ended) {
            return 0;
        }
    }

    public ProcessUsage plus(ProcessUsage other) {
        return new ProcessUsage(
                cpuSeconds + other.cpuSeconds, residentMiB + other.residentMiB, writtenBytes + other.writtenBytes);
    }
}
