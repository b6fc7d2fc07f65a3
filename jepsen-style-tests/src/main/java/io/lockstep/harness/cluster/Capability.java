package io.lockstep.harness.cluster;

import io.lockstep.harness.disk.LoopDisk;
import io.lockstep.harness.network.Hosts;
import io.lockstep.harness.network.Links;
import io.lockstep.harness.network.Network;
import io.lockstep.harness.process.Gear;
import io.lockstep.harness.process.Preload;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/**
 * One thing that the fault tests need, and whether a trial on this machine showed that it works.
 *
 * @param detail what is missing, or what was seen
 */
public record Capability(String name, boolean present, String detail) {
    public static final String HOSTS = "hosts";
    public static final String DISKS = "disks";
    public static final String CLOCKS = "clocks";
    public static final String LINKS = "bad links";

    /** Tries out partitions, packet faults, disk faults and clock faults, which takes a few seconds. */
    public static List<Capability> probe() {
        List<Capability> found = new ArrayList<>();
        for (Tool tool : Tool.of(EnumSet.complementOf(EnumSet.of(Gear.RELAYS)))) {
            found.add(
                    new Capability(tool.program(), !tool.isMissing(), tool.isMissing() ? tool.advice() : "installed"));
        }
        RunFolder run;
        try {
            run = RunFolder.claim();
        } catch (IOException | RuntimeException e) {
            found.add(new Capability(HOSTS, false, String.valueOf(e.getMessage())));
            return found;
        }
        try {
            found.add(attempt(HOSTS, () -> probeHosts(run)));
            found.add(attempt(LINKS, () -> probeLinks(run)));
            found.add(attempt(DISKS, () -> probeDisks(run)));
            found.add(attempt(CLOCKS, () -> probeClocks(run)));
        } finally {
            try {
                run.remove();
            } catch (IOException | RuntimeException e) {
                found.add(new Capability("cleanup", false, String.valueOf(e.getMessage())));
            }
        }
        return found;
    }

    private interface Probe {
        /** Returns the problem, or an empty string if the trial worked. */
        String run() throws IOException;
    }

    private static Capability attempt(String name, Probe probe) {
        try {
            String problem = probe.run();
            return new Capability(name, problem.isEmpty(), problem.isEmpty() ? "tried, works" : problem);
        } catch (IOException | RuntimeException e) {
            return new Capability(name, false, String.valueOf(e.getMessage()));
        }
    }

    private static String probeHosts(RunFolder run) throws IOException {
        Tool.require(Tool.of(List.of()));
        Network network = new Network(run, 2);
        network.up();
        List<Hosts.Link> links = List.of(new Hosts.Link(1, 2), new Hosts.Link(2, 1));
        network.cut(links);
        List<Hosts.Link> open = network.notCut(links);
        network.cut(List.of());
        return open.isEmpty() ? "" : "packets pass a cut: " + open;
    }

    /** Tries a packet delay. It uses the hosts that {@link #probeHosts} has created. */
    private static String probeLinks(RunFolder run) throws IOException {
        Tool.require(Tool.of(List.of(Gear.LINKS)));
        Links links = new Links(run);
        links.insert(1);
        return links.trouble(1, Links.Trouble.DELAY);
    }

    /** Tries to shift the wall clock of a process that keeps reading it. */
    private static String probeClocks(RunFolder run) throws IOException {
        Tool.require(Tool.of(List.of(Gear.RELAYS, Gear.CLOCKS)));
        Clocks clocks = new Clocks(run.path());
        ProcessBuilder looks = new ProcessBuilder("sh", "-c", "while date; do sleep 0.05; done")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        looks.environment().putAll(Preload.environment(List.of(clocks.library()), HOSTS));
        Process process = looks.start();
        try {
            return clocks.setWall(HOSTS, Duration.ofHours(1));
        } finally {
            process.destroyForcibly();
        }
    }

    private static String probeDisks(RunFolder run) throws IOException {
        Tool.require(Tool.of(List.of(Gear.RELAYS, Gear.DISKS)));
        LoopDisk disk = new LoopDisk(run.path(), "probe");
        disk.create();
        Path data = Files.createDirectories(disk.dataFolder());
        disk.beforeCut();
        disk.cutPower();
        String problems = disk.restorePower() + disk.fill();
        disk.empty();
        problems += disk.freeze();
        disk.thaw();
        problems += disk.breakDown();
        disk.repair();
        Files.deleteIfExists(data);
        return problems;
    }
}
