package io.lockstep.bench.slow;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.harness.server.ServerKind;
import java.util.List;
import java.util.stream.Stream;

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

    /** A member from the class path has no launcher, so this chooses its compiler as the launcher would. */
    MeasuredServer underCpuLimit(int millicores) {
        if (millicores >= 1_000) {
            return this;
        }
        SystemUnderTest limited = system;
        if (system instanceof SystemUnderTest.Lockstep own) {
            limited = new SystemUnderTest.Lockstep(own.label(), withQuickCompiler(own.javaOptions()));
        } else if (system instanceof SystemUnderTest.Patched patched) {
            limited = new SystemUnderTest.Patched(patched.patch(), withQuickCompiler(patched.javaOptions()));
        }
        return new MeasuredServer(limited, extraFlags);
    }

    /** The given options come last, so they win. */
    private static List<String> withQuickCompiler(List<String> javaOptions) {
        return Stream.concat(
                        Stream.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.1"), javaOptions.stream())
                .toList();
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
