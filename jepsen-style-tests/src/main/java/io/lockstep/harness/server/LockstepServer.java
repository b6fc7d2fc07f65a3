package io.lockstep.harness.server;

import io.lockstep.harness.process.ChildJvmCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A Lockstep server, started by its launcher or as a main class on a class path. */
public record LockstepServer(List<String> program, List<String> extraFlags, String plantedBug) implements ServerKind {
    public static final String MAIN_CLASS = "io.lockstep.node.Main";
    /** The system property with the server's class path. By default the server uses the class path of this JVM. */
    public static final String CLASS_PATH_PROPERTY = "lockstep.server.classpath";

    /**
     * JRaft keeps the log back to the second newest snapshot. These settings keep the log short enough that a
     * partitioned member soon needs a snapshot, but long enough that the member needs no second snapshot after
     * installing the first.
     */
    private static final Snapshots SNAPSHOTS = new Snapshots(
            List.of("--snapshot-count=200", "--log-margin=100"),
            600,
            "lockstep_snapshot_install_duration_seconds_count");

    public LockstepServer {
        program = List.copyOf(program);
        extraFlags = List.copyOf(extraFlags);
    }

    public static LockstepServer onClassPath(List<String> extraFlags) {
        return onClassPath(classPath(), CdsArchive.flagsFor(classPath()), extraFlags);
    }

    public static String classPath() {
        return System.getProperty(CLASS_PATH_PROPERTY, System.getProperty("java.class.path"));
    }

    /**
     * Returns a server with a small heap and the serial collector, because three servers share a small machine with the
     * clients.
     *
     * @param archiveFlags the flags from {@link CdsArchive} for exactly this class path
     */
    public static LockstepServer onClassPath(String classPath, List<String> archiveFlags, List<String> extraFlags) {
        List<String> program = new ArrayList<>(ChildJvmCommand.command(
                "-Xmx256m",
                "-XX:MetaspaceSize=128m", // a smaller value causes a full GC during the start
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseTransparentHugePages",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // verification slows down each of the many starts
                "-Dio.netty.jfr.enabled=false",
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true"));
        program.addAll(archiveFlags);
        program.addAll(List.of("-cp", classPath, MAIN_CLASS));
        return new LockstepServer(program, extraFlags, "");
    }

    /** Returns a server that is started with {@code kv node}, by this launcher. */
    public static LockstepServer byLauncher(Path launcher, List<String> extraFlags) {
        return new LockstepServer(List.of(launcher.toAbsolutePath().toString(), "node"), extraFlags, "");
    }

    @Override
    public LockstepServer with(List<String> flags) {
        return new LockstepServer(program, ServerKind.merged(extraFlags, flags), plantedBug);
    }

    /** Returns the command that runs {@code kv} of the same build. */
    public List<String> kv() {
        List<String> command = new ArrayList<>(program.subList(0, program.size() - 1));
        if (file().isEmpty()) {
            command.add("io.lockstep.cli.Kv");
        }
        return command;
    }

    public LockstepServer withPlantedBug(String name) {
        return new LockstepServer(program, extraFlags, name);
    }

    @Override
    public Optional<Path> file() {
        return program.contains(MAIN_CLASS) ? Optional.empty() : Optional.of(Path.of(program.get(0)));
    }

    @Override
    public Snapshots snapshots() {
        return SNAPSHOTS;
    }

    /** Returns whether the server's main class is on this JVM's class path, or another class path was configured. */
    public static boolean isPresent() {
        return System.getProperty(CLASS_PATH_PROPERTY) != null
                || LockstepServer.class.getClassLoader().getResource(MAIN_CLASS.replace('.', '/') + ".class") != null;
    }

    @Override
    public boolean provesStaleness() {
        return true;
    }

    @Override
    public String name() {
        return "lockstep";
    }
}
