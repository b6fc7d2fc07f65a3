package io.lockstep.bench.slow;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.harness.server.ServerKind;
import java.util.List;

/** Lets the clusters of the fault tests start a system with the same command line as the other benchmarks. */
record MeasuredServer(SystemUnderTest system, List<String> extraFlags) implements ServerKind {
    private static final Snapshots OF_LOCKSTEP = new Snapshots(
            List.of("--snapshot-count=10", "--log-margin=0"), 30, "lockstep_snapshot_install_duration_seconds_count");

    MeasuredServer {
        if (!(system instanceof SystemUnderTest.Lockstep
                || system instanceof SystemUnderTest.Patched
                || system instanceof SystemUnderTest.Installed
                || system instanceof SystemUnderTest.Etcd)) {
            throw new IllegalArgumentException(
                    "--situations can't measure " + system.label() + ": choose lockstep, installed=FOLDER or etcd");
        }
    }

    MeasuredServer underCpuLimit(int millicores) {
        return new MeasuredServer(system.withCompilerFor(millicores), extraFlags);
    }

    boolean isEtcd() {
        return system instanceof SystemUnderTest.Etcd;
    }

    @Override
    public String name() {
        return system.label();
    }

    /** Returns nothing, because {@link #command} takes the program from the system. */
    @Override
    public List<String> program() {
        return List.of();
    }

    @Override
    public List<String> command(Launch launch) {
        return new SystemUnderTest.Wrapped(List.of(), system, extraFlags).command(launch);
    }

    @Override
    public Snapshots snapshots() {
        if (!(system instanceof SystemUnderTest.Etcd etcd)) {
            return OF_LOCKSTEP;
        }
        String catchUp = etcd.version().startsWith("3.5.")
                ? "--experimental-snapshot-catchup-entries=1"
                : "--snapshot-catchup-entries=1";
        return new Snapshots(List.of("--snapshot-count=10", catchUp), 30, "etcd_network_snapshot_receive_success");
    }

    @Override
    public MeasuredServer with(List<String> flags) {
        return new MeasuredServer(system, ServerKind.merged(extraFlags, flags));
    }
}
