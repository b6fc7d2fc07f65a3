package io.lockstep.cli.local;

import io.lockstep.cli.command.ClusterFile;
import io.lockstep.proto.failure.Reason;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One node of the local cluster: its folder, its ports, its process. */
public final class LocalNode {
    /** System property: the program that runs a node as "kv node" does; its launcher sets it. */
    static final String PROGRAM = "kv.program";

    private static final String JVM_OPTIONS = "LOCKSTEP_JVM_OPTIONS";

    /**
     * Without stored profiles the optimising compiler takes two fifths of each node's CPU for more than a minute, which a small
     * machine does not have: at 1,000 puts a second on two cores a put took seconds at first, and takes 35 ms without. After some
     * minutes under full load it is ahead by about a third.
     */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    /** What the bundled Java learned in its rehearsal, seen from the program's folder. */
    private static final String PROFILES = "../cache/node.aot";

    /** Seen from the node's folder, where it runs. */
    private static final String FILES =
            "-Dlockstep.log.file=log/node.log -XX:ErrorFile=log/jvm-crash.log -XX:HeapDumpPath=log";

    private final int number;
    private final Path directory;
    private final ClusterFile cluster;

    LocalNode(int number, Path clusterDirectory, ClusterFile cluster) {
        this.number = number;
        this.directory = clusterDirectory.resolve("node" + number);
        this.cluster = cluster;
    }

    public int number() {
        return number;
    }

    public String name() {
        return "node" + number;
    }

    public int clientPort() {
        return cluster.clientPort(number);
    }

    public String endpoint() {
        return "127.0.0.1:" + clientPort();
    }

    Path directory() {
        return directory;
    }

    /** The node's log, which it rotates itself. */
    public Path log() {
        return directory.resolve("log").resolve("node.log");
    }

    /** What the process prints past its log: why it refuses to start, or how the JVM died. */
    private Path console() {
        return directory.resolve("log").resolve("console.log");
    }

    private Path pidFile() {
        return directory.resolve("node.pid");
    }

    /** The process, if it runs. */
    public Optional<Long> pid() {
        return PidFile.read(pidFile()).filter(PidFile::isAlive).map(PidFile::pid);
    }

    /** Whether it was started and ended without our doing. */
    public boolean isStale() {
        return Files.exists(pidFile()) && pid().isEmpty();
    }

    /** Why this node cannot have its ports, if it cannot. */
    Optional<String> portTaken() {
        for (int port : List.of(clientPort(), cluster.peerPort(number))) {
            if (!FreePorts.isFree(port)) {
                String owner = ProcFs.listener(port)
                        .map(process -> "by pid " + process.pid() + " (" + process.command() + ")")
                        .orElse("by a process that this user cannot see");
                return Optional.of("port " + port + ", which " + name() + " needs, is taken " + owner);
            }
        }
        return Optional.empty();
    }

    /** Starts the process in a session of its own, so that it outlives the terminal. @return its pid */
    long start() throws IOException {
        Files.createDirectories(log().getParent());
        ProcessBuilder builder = new ProcessBuilder(command())
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(console().toFile());
        Map<String, String> environment = builder.environment();
        String options = environment.getOrDefault(JVM_OPTIONS, "");
        environment.keySet().removeIf(name -> name.startsWith("LOCKSTEP_") || name.startsWith("ETCD_"));
        environment.put(JVM_OPTIONS, String.join(" ", compiler(Path.of(program())), FILES, options));
        Process process = builder.start();
        PidFile.of(process.pid()).write(pidFile());
        return process.pid();
    }

    private List<String> command() throws IOException {
        List<String> command = new ArrayList<>();
        command.add("setsid");
        command.add(program());
        command.add("node");
        String client = "http://" + endpoint();
        String peer = "http://127.0.0.1:" + cluster.peerPort(number);
        command.addAll(List.of("--name", name()));
        command.addAll(List.of("--data-dir", directory.resolve("data").toString()));
        command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
        command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
        command.addAll(List.of("--initial-cluster", cluster.initialCluster()));
        command.addAll(List.of("--initial-cluster-state", "new", "--initial-cluster-token", cluster.token()));
        return command;
    }

    /** The option that chooses it; empty: Java's own choice. */
    static String compiler(Path program) {
        return Files.exists(program.resolveSibling(PROFILES)) ? "" : QUICK_COMPILER;
    }

    private static String program() throws IOException {
        String program = System.getProperty(PROGRAM, "");
        if (program.isEmpty()) {
            throw new IOException("what runs a node is unknown: start kv with its launcher");
        }
        return program;
    }

    /**
     * Ends the process: asks it first, and takes the right to go on away after {@code patience}.
     *
     * @return false when it had to be killed
     */
    boolean stop(Duration patience) throws IOException {
        boolean gone = end(false, patience);
        if (!gone) {
            end(true, Duration.ofSeconds(10));
        }
        Files.deleteIfExists(pidFile());
        return gone;
    }

    /** As a crash ends it: the process does not learn of it. @return the pid that it had, or empty if none ran */
    public Optional<Long> kill() throws IOException {
        Optional<Long> pid = pid();
        if (pid.isPresent()) {
            end(true, Duration.ofSeconds(10));
        }
        Files.deleteIfExists(pidFile());
        return pid;
    }

    private boolean end(boolean forcibly, Duration patience) {
        Optional<ProcessHandle> process = pid().flatMap(ProcessHandle::of);
        if (process.isEmpty()) {
            return true;
        }
        try {
            boolean asked =
                    forcibly ? process.get().destroyForcibly() : process.get().destroy();
            if (asked) {
                process.get().onExit().get(patience.toMillis(), TimeUnit.MILLISECONDS);
            }
            return pid().isEmpty();
        } catch (TimeoutException | ExecutionException stillThere) {
            return pid().isEmpty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The last line that it printed or logged, to say why it ended. */
    String lastWords() {
        try {
            for (Path file : List.of(console(), log())) {
                List<String> lines = LogTail.lastLines(file, 20);
                for (int i = lines.size() - 1; i >= 0; i--) {
                    if (!lines.get(i).isBlank() && !lines.get(i).startsWith("\tat ")) {
                        return lines.get(i).strip();
                    }
                }
            }
        } catch (IOException unreadable) {
            return "its log cannot be read: " + Reason.of(unreadable);
        }
        return "its log is empty";
    }
}
