package io.lockstep.bench.compare;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LeanConnections;
import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.client.ClientTls;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ChildJvmCommand;
import io.lockstep.harness.server.CdsArchive;
import io.lockstep.harness.server.EtcdServer;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.PatchCompiler;
import io.lockstep.harness.server.ServerKind;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A system that can be measured, and how its members are started. */
public interface SystemUnderTest extends LoopbackCluster.Servers {
    /** The prefix of a name that selects Lockstep with more JVM options. */
    String LOCKSTEP_WITH = "lockstep=";

    /** The prefix of a name that selects Lockstep with a patch. */
    String PATCHED = "patched=";

    /** The prefix of a name that selects an unpacked tarball. */
    String INSTALLED = "installed=";

    @Override
    default int members() {
        return 3;
    }

    @Override
    default boolean answers(String endpoint) {
        try (LoadClient client = connect(new LoadSpec.Target(List.of(endpoint), 1))) {
            return client.isServed();
        }
    }

    /** Opens the connections through which a load calls the members. */
    default GrpcConnections connect(LoadSpec.Target target) {
        return new GrpcConnections(target);
    }

    /** Opens the connections of a comparison: one to each endpoint, from the cheapest client that there is. */
    default LeanConnections connectLean(List<String> endpoints) {
        return new LeanConnections(endpoints, null);
    }

    /** Returns the files with which a client calls the members; empty without TLS. */
    default Optional<ClientTls> clientTls() {
        return Optional.empty();
    }

    /** Returns the number of the leader, from 0. */
    default int leaderOf(LoopbackCluster cluster) {
        try (GrpcConnections members = connect(LoadSpec.Target.of(cluster.endpoints(), 1))) {
            return members.awaitLeader();
        }
    }

    default boolean hasJitCompiler() {
        return true;
    }

    /** A member from the class path has no launcher, so this chooses its compiler as the launcher would. */
    default SystemUnderTest withCompilerFor(int millicores) {
        return this;
    }

    /** The given options come last, so they win. */
    private static List<String> compilerFor(int millicores, List<String> javaOptions) {
        List<String> quick = List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=0.1");
        return millicores >= 1_000
                ? javaOptions
                : Stream.concat(quick.stream(), javaOptions.stream()).toList();
    }

    /** Whether it is a real cluster, which has a leader, a history and watches. */
    default boolean hasFollowers() {
        return true;
    }

    /** A real etcd with its defaults, including fsync, except for a quota that no benchmark reaches. */
    record Etcd(Path binary, String version) implements SystemUnderTest {
        /** The largest quota that etcd recommends. */
        private static final long QUOTA_BYTES = 8L << 30;

        private static final Pattern ETCD_VERSION = Pattern.compile("etcd Version: (\\S+)");

        static Etcd of(Path binary) {
            if (!Files.isExecutable(binary)) {
                throw new IllegalArgumentException(binary + " is not an executable file");
            }
            return new Etcd(binary, askVersion(binary));
        }

        private static String askVersion(Path binary) {
            try {
                Process process = new ProcessBuilder(binary.toString(), "--version")
                        .redirectErrorStream(true)
                        .start();
                String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (output.contains("Lockstep Version")) {
                    throw new IllegalArgumentException(
                            binary + " is Lockstep in etcd's place: set ETCD_BIN to a real etcd");
                }
                Matcher matcher = ETCD_VERSION.matcher(output);
                if (!matcher.find()) {
                    throw new IllegalArgumentException(binary + " is not etcd: --version prints no etcd version");
                }
                return matcher.group(1);
            } catch (IOException e) {
                throw new IllegalArgumentException(binary + " can't be run: " + e.getMessage(), e);
            }
        }

        @Override
        public String label() {
            return "etcd " + version;
        }

        @Override
        public boolean hasJitCompiler() {
            return false;
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> command =
                    new ArrayList<>(List.of(binary.toAbsolutePath().toString()));
            command.addAll(launch.flags());
            command.addAll(List.of("--quota-backend-bytes", Long.toString(QUOTA_BYTES), "--log-level", "error"));
            return command;
        }
    }

    /** Lockstep from the class path of this process, started as {@code kv node} starts it, with fsync. */
    record Lockstep(String label, List<String> javaOptions) implements SystemUnderTest {
        public Lockstep {
            javaOptions = List.copyOf(javaOptions);
            if (!LockstepServer.isPresent()) {
                throw new IllegalArgumentException(LockstepServer.MAIN_CLASS + " is not on the class path");
            }
        }

        @Override
        public SystemUnderTest withCompilerFor(int millicores) {
            return new Lockstep(label, compilerFor(millicores, javaOptions));
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> command = new ArrayList<>(java());
            if (!javaOptions.contains("-cp")) {
                command.addAll(CdsArchive.flagsFor(classPath()));
            }
            command.addAll(javaOptions);
            command.add(LockstepServer.MAIN_CLASS);
            command.addAll(launch.flags());
            return command;
        }
    }

    /**
     * Lockstep from an unpacked tarball of any release, with that tarball's Java, options and caches.
     *
     * @param javaOptions more JVM options for the launcher; empty for none
     */
    record Installed(Path home, String javaOptions) implements SystemUnderTest {
        private static final String LAUNCHER = "bin/kv";

        public Installed {
            home = home.toAbsolutePath().normalize();
            if (!Files.isExecutable(home.resolve(LAUNCHER))) {
                throw new IllegalArgumentException(
                        home + " has no " + LAUNCHER + ": name the folder of an unpacked tarball");
            }
        }

        /** Parses a folder that JVM options may follow. The folder may contain spaces. */
        static Installed parse(String text) {
            String[] parts = text.split(" +(?=-\\S)", 2);
            return new Installed(Path.of(parts[0]), parts.length == 1 ? "" : parts[1]);
        }

        @Override
        public String label() {
            return home.getFileName() + (javaOptions.isEmpty() ? "" : "*");
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> environment =
                    javaOptions.isEmpty() ? List.of() : List.of("env", "LOCKSTEP_JVM_OPTIONS=" + javaOptions);
            return Stream.of(environment, List.of(home.resolve(LAUNCHER).toString(), "node"), launch.flags())
                    .flatMap(List::stream)
                    .toList();
        }
    }

    /**
     * Lockstep with a patched server, to find an upper limit or to try out an idea.
     *
     * @param patch a file inside the project's source tree
     */
    record Patched(Path patch, List<String> javaOptions) implements SystemUnderTest {
        public Patched {
            javaOptions = List.copyOf(javaOptions);
            if (!Files.isReadable(patch)) {
                throw new IllegalArgumentException(patch + " is not a file that can be read");
            }
        }

        @Override
        public String label() {
            return patch.getFileName().toString().replace(".patch", "");
        }

        @Override
        public SystemUnderTest withCompilerFor(int millicores) {
            return new Patched(patch, compilerFor(millicores, javaOptions));
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> options = new ArrayList<>(javaOptions);
            options.addAll(List.of(
                    "-cp", patched(launch.dataFolder().resolveSibling("patched")) + File.pathSeparator + classPath()));
            return new Lockstep(label(), options).command(launch);
        }

        /** Compiles the patch into a jar, once for all members. The jar is removed with their data. */
        private Path patched(Path folder) {
            try {
                Path jar = folder.resolve("patched.jar");
                return Files.exists(jar) ? jar : PatchCompiler.jar(patch, folder, classPath());
            } catch (IOException e) {
                throw new LoadFailedException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** The null server, in one process. */
    record Null() implements SystemUnderTest {
        @Override
        public String label() {
            return "null";
        }

        @Override
        public int members() {
            return 1;
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            List<String> command = new ArrayList<>(java());
            command.add("io.lockstep.bench.BenchCommand");
            command.addAll(List.of(
                    "null-server", "--port", Integer.toString(launch.member().clientPort())));
            return command;
        }

        @Override
        public boolean hasFollowers() {
            return false;
        }
    }

    /** A system whose command line has a prefix, such as {@code taskset}, or extra flags at its end. */
    record Wrapped(List<String> before, SystemUnderTest system, List<String> after) implements SystemUnderTest {
        @Override
        public String label() {
            return system.label();
        }

        @Override
        public int members() {
            return system.members();
        }

        @Override
        public SystemUnderTest withCompilerFor(int millicores) {
            return new Wrapped(before, system.withCompilerFor(millicores), after);
        }

        @Override
        public List<String> command(ServerKind.Launch launch) {
            return Stream.of(before, system.command(launch), after)
                    .flatMap(List::stream)
                    .toList();
        }

        @Override
        public GrpcConnections connect(LoadSpec.Target target) {
            return system.connect(target);
        }

        @Override
        public LeanConnections connectLean(List<String> endpoints) {
            return system.connectLean(endpoints);
        }
    }

    /** Returns the command that starts a JVM with the class path of this process. */
    private static List<String> java() {
        return ChildJvmCommand.command("-cp", classPath());
    }

    /** Surefire starts tests with a jar that only points to the class path, and puts the real one in a property. */
    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /**
     * Returns the system with this name: lockstep, lockstep=OPTIONS (with more JVM options), installed=FOLDER,
     * patched=FILE, null, etcd (from ETCD_BIN, or else the PATH) or etcd=BINARY.
     *
     * @throws IllegalArgumentException if there is no such system
     */
    public static SystemUnderTest named(String word, List<String> javaOptions) {
        if (word.equals("lockstep")) {
            return new Lockstep(word, javaOptions);
        } else if (word.startsWith(LOCKSTEP_WITH)) {
            List<String> all = new ArrayList<>(javaOptions);
            all.addAll(List.of(word.substring(LOCKSTEP_WITH.length()).trim().split("\\s+", -1)));
            return new Lockstep("lockstep*", all);
        } else if (word.startsWith(PATCHED)) {
            return new Patched(Path.of(word.substring(PATCHED.length())), javaOptions);
        } else if (word.startsWith(INSTALLED)) {
            return Installed.parse(word.substring(INSTALLED.length()));
        } else if (word.equals("archiving")) {
            // The members run in their cluster's folder, so this relative path gives them all the same archive.
            return new Wrapped(List.of(), new Lockstep(word, javaOptions), List.of("--archive=archive"));
        } else if (word.equals("null")) {
            return new Null();
        } else if (word.equals("etcd")) {
            return Etcd.of(etcdBinary());
        } else if (word.startsWith("etcd=")) {
            return Etcd.of(Path.of(word.substring("etcd=".length())));
        }
        throw new IllegalArgumentException(
                "unknown system " + word
                        + ": choose from lockstep, lockstep=OPTIONS, installed=FOLDER, patched=FILE, archiving, etcd, etcd=BINARY and null");
    }

    private static Path etcdBinary() {
        String configured = System.getenv("ETCD_BIN");
        if (configured != null && !configured.isBlank()) {
            return Path.of(configured);
        }
        return EtcdServer.find()
                .orElseThrow(() ->
                        new IllegalArgumentException("no etcd to compare with; set ETCD_BIN or put one on the PATH"));
    }
}
