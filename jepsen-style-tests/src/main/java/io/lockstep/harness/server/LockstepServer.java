package io.lockstep.harness.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Our server: by its launcher, or as a main class on a class path. */
public record LockstepServer(List<String> program, List<String> extraFlags, String mistake) implements ServerKind {
    public static final String MAIN_CLASS = "io.lockstep.node.Main";
    /** System property: the class path to run the server from, if not our own. */
    public static final String CLASS_PATH_PROPERTY = "lockstep.server.classpath";

    /**
     * JRaft keeps the log since the last snapshot but one. While a member is away, enough must be written that it needs a snapshot; while it
     * gets one, so little that it does not need the next. Several writes may share a log entry.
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
        return onClassPath(classPath(), ClassArchive.flagsFor(classPath()), extraFlags);
    }

    /** Where the server's classes are. */
    public static String classPath() {
        return System.getProperty(CLASS_PATH_PROPERTY, System.getProperty("java.class.path"));
    }

    /**
     * Three of these share a small machine with the clients: a small heap, and a collector without threads of its own.
     *
     * @param archiveFlags of {@link ClassArchive}, for this very class path
     */
    public static LockstepServer onClassPath(String classPath, List<String> archiveFlags, List<String> extraFlags) {
        List<String> program = new ArrayList<>();
        program.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        program.addAll(List.of(
                "-Xmx256m",
                "-XX:MetaspaceSize=128m", // with less, the first full collection comes during the start
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseTransparentHugePages",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // costs time at each of the many starts
                "-Dio.netty.jfr.enabled=false",
                "-Dcom.google.protobuf.use_unsafe_pre22_gencode=true"));
        program.addAll(archiveFlags);
        program.addAll(List.of("-cp", classPath, MAIN_CLASS));
        return new LockstepServer(program, extraFlags, "");
    }

    /** The launcher at the top of the project. */
    public static LockstepServer byLauncher(Path launcher, List<String> extraFlags) {
        return new LockstepServer(List.of(launcher.toAbsolutePath().toString(), "node"), extraFlags, "");
    }

    @Override
    public LockstepServer with(List<String> flags) {
        return new LockstepServer(program, ServerKind.merged(extraFlags, flags), mistake);
    }

    public LockstepServer withMistake(String name) {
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

    /** True if the server's main class is on our class path, or a class path was named. */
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
