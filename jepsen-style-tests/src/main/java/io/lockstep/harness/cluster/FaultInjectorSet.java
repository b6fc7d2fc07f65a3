package io.lockstep.harness.cluster;

import io.lockstep.harness.agent.ClassPathAgent;
import io.lockstep.harness.agent.ReadPauseInjector;
import io.lockstep.harness.disk.FsyncFaultInjector;
import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.disk.NodeDisk;
import io.lockstep.harness.disk.SlowSyncInjector;
import io.lockstep.harness.network.HostNames;
import io.lockstep.harness.network.PacketFaultInjector;
import io.lockstep.harness.network.PeerPortFirewall;
import io.lockstep.harness.network.PeerTraffic;
import io.lockstep.harness.network.SlowLinkInjector;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.CpuLimitInjector;
import io.lockstep.harness.process.PreloadLibrary;
import io.lockstep.harness.process.RequiredProgram;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.UserNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fault injectors of a cluster: one for each {@link ClusterFeature} that needs one. */
public final class FaultInjectorSet {
    private final Set<ClusterFeature> features;
    private final RunResources run;
    private @Nullable PacketFaultInjector packetFaults;
    private @Nullable ClockFaultInjector clocks;
    private @Nullable FsyncFaultInjector fsyncFaults;
    private @Nullable SlowSyncInjector slowSyncs;
    private @Nullable SlowLinkInjector slowLinks;
    private @Nullable PeerTraffic traffic;
    private @Nullable PeerPortFirewall firewall;
    private @Nullable HostNames names;
    private @Nullable List<CpuLimitInjector> cpuLimits;

    FaultInjectorSet(Set<ClusterFeature> features, RunResources run) {
        this.features = features;
        this.run = run;
    }

    /** Installs the injectors. Call it after the hosts are up and before the first member starts. */
    void install(int nodes) throws IOException {
        if (features.contains(ClusterFeature.LINKS)) {
            packetFaults = new PacketFaultInjector(run);
            for (int node = 1; node <= nodes; node++) {
                packetFaults.insert(node);
            }
        }
        if (features.contains(ClusterFeature.SLOW_LINKS)) {
            slowLinks = new SlowLinkInjector(run, nodes);
            traffic = new PeerTraffic(run, nodes);
        }
        firewall = features.contains(ClusterFeature.FIREWALLS) ? new PeerPortFirewall(run) : null;
        names = features.contains(ClusterFeature.NAMES) ? new HostNames(run, nodes) : null;
        slowSyncs = features.contains(ClusterFeature.SLOW_SYNCS) ? new SlowSyncInjector(run.path(), nodes) : null;
        cpuLimits = features.contains(ClusterFeature.CPU_LIMITS) ? CpuLimitInjector.install(run.path(), nodes) : null;
        clocks = features.contains(ClusterFeature.CLOCKS) ? new ClockFaultInjector(run.path()) : null;
        fsyncFaults = features.contains(ClusterFeature.SYNCS) ? new FsyncFaultInjector(run.path()) : null;
    }

    /** @throws IOException if these features need privileges that this process lacks */
    static void require(Set<ClusterFeature> features) throws IOException {
        if (features.contains(ClusterFeature.DISKS) && !UserNamespace.suffix().isEmpty()) {
            throw new IOException("disk faults need root, to mount file systems");
        }
        boolean hasPacketFaults =
                features.contains(ClusterFeature.LINKS) || features.contains(ClusterFeature.SLOW_LINKS);
        boolean hasDialFaults =
                Stream.of(ClusterFeature.FIREWALLS, ClusterFeature.NAMES).anyMatch(features::contains);
        if (features.contains(ClusterFeature.STANDBY) || hasPacketFaults || hasDialFaults) {
            RequiredProgram.require(RequiredProgram.of(List.of())); // their absence may be the reason for relays
        }
        if (features.containsAll(Set.of(ClusterFeature.STANDBY, ClusterFeature.RELAYS))) {
            throw new IOException("two sites need network namespaces, not relays: run as root, without --relays");
        }
        if (hasPacketFaults && features.contains(ClusterFeature.RELAYS)) {
            throw new IOException("packet faults need network namespaces, not relays: run as root, without --relays");
        }
        if (hasDialFaults && features.contains(ClusterFeature.RELAYS)) {
            throw new IOException(
                    "firewalls and host names need network namespaces, not relays: run as root, without --relays");
        }
    }

    NodeDisk disk(String member) throws IOException {
        NodeDisk disk = features.contains(ClusterFeature.DISKS)
                ? new LoopDeviceDisk(run.path(), member)
                : new NodeDisk.Folder(run.path().resolve(member));
        disk.create();
        return disk;
    }

    /** Returns the prefix of a node's command: that of its host, followed by what the cluster's features need. */
    List<String> commandPrefix(int node, List<String> hostPrefix) {
        List<String> prefix = new ArrayList<>(hostPrefix);
        if (slowSyncs != null) {
            prefix.addAll(slowSyncs.commandPrefix(node));
        }
        return prefix;
    }

    /** Returns the environment variables that a member needs for the cluster's features. */
    Map<String, String> environment(String member) throws IOException {
        Map<String, String> environment = new HashMap<>();
        List<String> jvmOptions = new ArrayList<>();
        if (features.contains(ClusterFeature.STEP_STOPS)) {
            jvmOptions.add(ClassPathAgent.option(run.path()));
            jvmOptions.add("-D" + ReadPauseInjector.PROPERTY + "=" + ReadPauseController.fileOf(run.path(), member));
        }
        if (names != null) {
            jvmOptions.add(names.jvmOption());
        }
        if (!jvmOptions.isEmpty()) {
            environment.put("JDK_JAVA_OPTIONS", String.join(" ", jvmOptions));
        }
        List<PreloadLibrary> libraries = new ArrayList<>();
        if (clocks != null) {
            libraries.add(clocks.library());
        }
        if (fsyncFaults != null) {
            libraries.add(fsyncFaults.library());
        }
        environment.putAll(PreloadLibrary.environment(libraries, member));
        return environment;
    }

    public PacketFaultInjector packetFaults() {
        return installed(packetFaults, ClusterFeature.LINKS);
    }

    public ClockFaultInjector clocks() {
        return installed(clocks, ClusterFeature.CLOCKS);
    }

    public FsyncFaultInjector fsyncFaults() {
        return installed(fsyncFaults, ClusterFeature.SYNCS);
    }

    public SlowSyncInjector slowSyncs() {
        return installed(slowSyncs, ClusterFeature.SLOW_SYNCS);
    }

    public SlowLinkInjector slowLinks() {
        return installed(slowLinks, ClusterFeature.SLOW_LINKS);
    }

    public PeerTraffic traffic() {
        return installed(traffic, ClusterFeature.SLOW_LINKS);
    }

    public PeerPortFirewall firewall() {
        return installed(firewall, ClusterFeature.FIREWALLS);
    }

    public HostNames names() {
        return installed(names, ClusterFeature.NAMES);
    }

    public CpuLimitInjector cpuLimit(int node) {
        return installed(cpuLimitOrNull(node), ClusterFeature.CPU_LIMITS);
    }

    @Nullable
    CpuLimitInjector cpuLimitOrNull(int node) {
        return cpuLimits == null ? null : cpuLimits.get(node - 1);
    }

    static <T> T installed(@Nullable T part, ClusterFeature needed) {
        if (part == null) {
            throw new IllegalStateException("this cluster was started without " + needed);
        }
        return part;
    }
}
