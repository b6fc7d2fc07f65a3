package io.lockstep.lab;

import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Collects the facts about a run that the page lists: machine, server, seed, and what could not be measured. */
final class RunMetadataCollector {
    private static final Duration CALL = Duration.ofSeconds(5);

    private final LabRunner.Options options;
    private final boolean inProcess;
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final List<String> gaps = new ArrayList<>();

    RunMetadataCollector(LabRunner.Options options, boolean inProcess) {
        this.options = options;
        this.inProcess = inProcess;
        facts.put("date", ZonedDateTime.now().format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm z", Locale.ROOT)));
        facts.put("load of the machine before", load());
        facts.put("seed", String.valueOf(options.seed()));
    }

    /** Records that a part could not be measured. The page shows the other parts, and names this one. */
    void missing(String what, Exception why) {
        gaps.add(what + " (" + String.valueOf(why.getMessage()).replace('\n', ' ') + ")");
    }

    void ready(LabCluster labCluster, long beganNanos) {
        StatusResponse status = MaintenanceGrpc.newBlockingStub(labCluster.channel(1))
                .withDeadlineAfter(CALL)
                .status(StatusRequest.getDefaultInstance());
        facts.put("members", labCluster.isolation());
        facts.put("server", "Lockstep " + status.getLockstepVersion() + ", API of etcd " + status.getVersion());
        facts.put("cluster ready after", NumberFormatter.millis((System.nanoTime() - beganNanos) / 1e6));
    }

    LabResults.RunMetadata of(Observations observed, long beganNanos) {
        Runtime runtime = Runtime.getRuntime();
        facts.put("machine", processor() + ", " + runtime.availableProcessors() + " processors, " + memory());
        facts.put(
                "system",
                System.getProperty("os.name") + " " + System.getProperty("os.version") + ", Java "
                        + System.getProperty("java.version"));
        facts.put(
                "calls",
                NumberFormatter.count(observed.samples().size()) + ", of which "
                        + NumberFormatter.count(observed.samples().stream()
                                .filter(sample -> sample.sentNanos() < observed.originNanos())
                                .count())
                        + " before the time line began, to warm the servers up");
        facts.put("longest delay in sending a call", NumberFormatter.millis(observed.latestNanos() / 1e6));
        facts.put("whole run", NumberFormatter.millis((System.nanoTime() - beganNanos) / 1e6));
        return new LabResults.RunMetadata(options.command(), inProcess, facts, gaps);
    }

    private static String processor() {
        return line("/proc/cpuinfo", "model name", System.getProperty("os.arch"));
    }

    /** Returns the system's load average. */
    private static String load() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        return load < 0 ? "unknown" : String.format(Locale.ROOT, "%.1f", load);
    }

    private static String memory() {
        String kib = line("/proc/meminfo", "MemTotal", "").replaceAll("\\D", "");
        return kib.isEmpty() ? "memory unknown" : Math.round(Long.parseLong(kib) / 1048576.0) + " GiB of memory";
    }

    private static String line(String file, String name, String otherwise) {
        try {
            return Files.readAllLines(Path.of(file)).stream()
                    .filter(line -> line.startsWith(name))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse(otherwise);
        } catch (IOException unreadable) {
            return otherwise;
        }
    }
}
