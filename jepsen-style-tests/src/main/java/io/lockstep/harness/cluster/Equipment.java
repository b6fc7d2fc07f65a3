package io.lockstep.harness.cluster;

import io.lockstep.harness.agent.Agent;
import io.lockstep.harness.agent.SelfStops;
import io.lockstep.harness.disk.Disk;
import io.lockstep.harness.disk.LoopDisk;
import io.lockstep.harness.disk.Syncs;
import io.lockstep.harness.network.Links;
import io.lockstep.harness.process.Gear;
import io.lockstep.harness.process.Preload;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Tool;
import io.lockstep.harness.process.UserNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fault injectors of a cluster: one for each {@link Gear} that needs one. */
public final class Equipment {
    private final Set<Gear> gear;
    private final RunFolder run;
    private @Nullable Links links;
    private @Nullable Clocks clocks;
    private @Nullable Syncs syncs;

    Equipment(Set<Gear> gear, RunFolder run) {
        this.gear = gear;
        this.run = run;
    }

    /** Installs the injectors. Call it after the hosts are up and before the first member starts. */
    void install(int nodes) throws IOException {
        if (gear.contains(Gear.LINKS)) {
            links = new Links(run);
            for (int node = 1; node <= nodes; node++) {
                links.insert(node);
            }
        }
        clocks = gear.contains(Gear.CLOCKS) ? new Clocks(run.path()) : null;
        syncs = gear.contains(Gear.SYNCS) ? new Syncs(run.path()) : null;
    }

    /** @throws IOException if these features need privileges that this process lacks */
    static void require(Set<Gear> gear) throws IOException {
        if (gear.contains(Gear.DISKS) && !UserNamespace.suffix().isEmpty()) {
            throw new IOException("disk faults need root, to mount file systems");
        }
        if (gear.contains(Gear.STANDBY) || gear.contains(Gear.LINKS)) {
            Tool.require(Tool.of(List.of())); // their absence may be the reason for relays
        }
        if (gear.containsAll(Set.of(Gear.STANDBY, Gear.RELAYS))) {
            throw new IOException("two sites need network namespaces, not relays: run as root, without --relays");
        }
        if (gear.containsAll(Set.of(Gear.LINKS, Gear.RELAYS))) {
            throw new IOException("packet faults need network namespaces, not relays: run as root, without --relays");
        }
    }

    Disk disk(String member) throws IOException {
        Disk disk = gear.contains(Gear.DISKS)
                ? new LoopDisk(run.path(), member)
                : new Disk.Folder(run.path().resolve(member));
        disk.create();
        return disk;
    }

    /** Returns the environment variables that a member needs for the cluster's features. */
    Map<String, String> environment(String member) throws IOException {
        Map<String, String> environment = new HashMap<>();
        if (gear.contains(Gear.STEP_STOPS)) {
            environment.put(
                    "JDK_JAVA_OPTIONS",
                    Agent.option(run.path()) + " -D" + SelfStops.PROPERTY + "=" + StepStops.fileOf(run.path(), member));
        }
        List<Preload> libraries = new ArrayList<>();
        if (clocks != null) {
            libraries.add(clocks.library());
        }
        if (syncs != null) {
            libraries.add(syncs.library());
        }
        environment.putAll(Preload.environment(libraries, member));
        return environment;
    }

    public Links links() {
        return had(links, Gear.LINKS);
    }

    public Clocks clocks() {
        return had(clocks, Gear.CLOCKS);
    }

    public Syncs syncs() {
        return had(syncs, Gear.SYNCS);
    }

    static <T> T had(@Nullable T part, Gear needed) {
        if (part == null) {
            throw new IllegalStateException("this cluster was started without " + needed);
        }
        return part;
    }
}
