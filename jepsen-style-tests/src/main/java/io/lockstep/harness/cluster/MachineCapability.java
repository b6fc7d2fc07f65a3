package io.lockstep.harness.cluster;

import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.disk.SlowSyncInjector;
import io.lockstep.harness.network.NamespaceNetwork;
import io.lockstep.harness.network.PacketFaultInjector;
import io.lockstep.harness.network.PartitionableNetwork;
import io.lockstep.harness.network.PeerTraffic;
import io.lockstep.harness.network.SlowLinkInjector;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.CpuLimitInjector;
import io.lockstep.harness.process.PreloadLibrary;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RequiredProgram;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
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
public record MachineCapability(String name, boolean present, String detail) {
    public static final String HOSTS = "hosts";
    public static final String DISKS = "disks";
    public static final String CLOCKS = "clocks";
    public static final String LINKS = "bad links";
    public static final String SLOW_LINKS = "slow links";
    public static final String SLOW_SYNCS = "slow syncs";
    public static final String CPU_LIMITS = "CPU limits";

    /** Tries out partitions, packet faults, slow links and syncs, CPU limits, disk faults and clock faults, which takes a few seconds. */
    public static List<MachineCapability> probe() {
        List<MachineCapability> found = new ArrayList<>();
        for (RequiredProgram tool : RequiredProgram.of(EnumSet.complementOf(EnumSet.of(ClusterFeature.RELAYS)))) {
            found.add(new MachineCapability(
                    tool.program(), !tool.isMissing(), tool.isMissing() ? tool.advice() : "installed"));
        }
        RunResources run;
        try {
            run = RunResources.claim();
        } catch (IOException | RuntimeException e) {
            found.add(new MachineCapability(HOSTS, false, String.valueOf(e.getMessage())));
            return found;
        }
        try {
            found.add(attempt(HOSTS, () -> probeHosts(run)));
            found.add(attempt(SLOW_LINKS, () -> probeSlowLinks(run)));
            found.add(attempt(SLOW_SYNCS, () -> probeSlowSyncs(run)));
            found.add(attempt(CPU_LIMITS, () -> probeCpuLimits(run)));
            found.add(attempt(LINKS, () -> probeLinks(run)));
            found.add(attempt(DISKS, () -> probeDisks(run)));
            found.add(attempt(CLOCKS, () -> probeClocks(run)));
        } finally {
            try {
                run.remove();
            } catch (IOException | RuntimeException e) {
                found.add(new MachineCapability("cleanup", false, String.valueOf(e.getMessage())));
            }
        }
        return found;
    }

    private interface Probe {
        /** Runs the trial, and returns the problems that it found. */
        ProblemList run() throws IOException;
    }

    private static MachineCapability attempt(String name, Probe probe) {
        try {
            ProblemList problems = probe.run();
            String detail = problems.isEmpty() ? "tried, works" : problems.describe();
            return new MachineCapability(name, problems.isEmpty(), detail);
        } catch (IOException | RuntimeException e) {
            return new MachineCapability(name, false, String.valueOf(e.getMessage()));
        }
    }

    private static ProblemList probeHosts(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of()));
        NamespaceNetwork network = new NamespaceNetwork(run, 2);
        network.up();
        List<PartitionableNetwork.Link> links =
                List.of(new PartitionableNetwork.Link(1, 2), new PartitionableNetwork.Link(2, 1));
        network.cut(links);
        List<PartitionableNetwork.Link> open = network.notCut(links);
        network.cut(List.of());
        return ProblemList.unless(open.isEmpty(), "packets pass a cut: " + open);
    }

    /** Tries a packet delay. It uses the hosts that {@link #probeHosts} has created. */
    private static ProblemList probeLinks(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.LINKS)));
        PacketFaultInjector packetFaults = new PacketFaultInjector(run);
        packetFaults.insert(1);
        return packetFaults.inject(1, PacketFaultInjector.PacketFault.DELAY);
    }

    /** Tries a far link, and counts its bytes. It uses the hosts that {@link #probeHosts} has created. */
    private static ProblemList probeSlowLinks(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.SLOW_LINKS)));
        SlowLinkInjector links = new SlowLinkInjector(run, 2);
        PeerTraffic traffic = new PeerTraffic(run, 2);
        SlowLinkInjector.Shape far = SlowLinkInjector.Shape.far(Duration.ofMillis(50));
        links.shape(1, 2, far);
        ProblemList problems = links.verify(1, 2, far).and(links.restore());
        return problems.isEmpty()
                ? ProblemList.unless(traffic.bytesSent(1, 2) != 0, "the switch counts no bytes")
                : problems;
    }

    private static ProblemList probeSlowSyncs(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.RELAYS, ClusterFeature.SLOW_SYNCS)));
        SlowSyncInjector syncs = new SlowSyncInjector(run.path(), 1);
        syncs.delay(1, Duration.ofMillis(1));
        List<String> command = new ArrayList<>(syncs.commandPrefix(1));
        command.addAll(List.of("sync", run.path().toString()));
        Shell.Result result = Shell.attempt(command.toArray(String[]::new));
        return result.ok() ? syncs.restore(1) : ProblemList.of("a delayed sync failed: " + result.output());
    }

    private static ProblemList probeCpuLimits(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.RELAYS, ClusterFeature.CPU_LIMITS)));
        List<String> command =
                new ArrayList<>(CpuLimitInjector.install(run.path(), 1).get(0).commandPrefix());
        command.add("true");
        Shell.Result result = Shell.attempt(command.toArray(String[]::new));
        return ProblemList.unless(result.ok(), "a supervised command failed: " + result.output());
    }

    /** Tries to shift the wall clock of a process that keeps reading it. */
    private static ProblemList probeClocks(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.RELAYS, ClusterFeature.CLOCKS)));
        ClockFaultInjector clocks = new ClockFaultInjector(run.path());
        ProcessBuilder clockReader = new ProcessBuilder("sh", "-c", "while date; do sleep 0.05; done")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        clockReader.environment().putAll(PreloadLibrary.environment(List.of(clocks.library()), HOSTS));
        Process process = clockReader.start();
        try {
            return clocks.setWall(HOSTS, Duration.ofHours(1));
        } finally {
            process.destroyForcibly();
        }
    }

    private static ProblemList probeDisks(RunResources run) throws IOException {
        RequiredProgram.require(RequiredProgram.of(List.of(ClusterFeature.RELAYS, ClusterFeature.DISKS)));
        LoopDeviceDisk disk = new LoopDeviceDisk(run.path(), "probe");
        disk.create();
        Path data = Files.createDirectories(disk.dataFolder());
        disk.beforeCut();
        disk.cutPower();
        ProblemList problems = disk.restorePower().and(disk.fill());
        disk.freeSpace();
        problems = problems.and(disk.freeze());
        disk.thaw();
        problems = problems.and(disk.makeReadOnly());
        disk.repair();
        Files.deleteIfExists(data);
        return problems;
    }
}
