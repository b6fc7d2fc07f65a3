package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaults;
import io.lockstep.proto.file.PosixFiles;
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
    /** The system property with the path of the launcher, which is used to start nodes. The launcher sets it. */
    static final String PROGRAM = "kv.program";

    static final String SITE_USER = "LOCKSTEP_SITE_USER";
    static final String SITE_PASSWORD_FILE = "LOCKSTEP_SITE_PASSWORD_FILE";
    private static final String SITE_ALLOW_OPEN = "LOCKSTEP_SITE_ALLOW_OPEN";

    private static final String JVM_OPTIONS = "LOCKSTEP_JVM_OPTIONS";

    /**
     * Turns off the optimising compiler on a JVM without stored profiles. That compiler would use two fifths of each
     * node's CPU for more than a minute: at 1,000 puts a second on two cores, a put then takes seconds instead of 35
     * ms. The price is about a third of the peak throughput after some minutes under full load.
     */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    /** The bundled JVM's stored profiles, relative to the launcher's folder. */
    private static final String PROFILES = "../cache/node.aot";

    /** The paths are relative to the node's folder, which is its working directory. */
    private static final String FILES =
            "-Dlockstep.log.file=log/node.log -XX:ErrorFile=log/jvm-crash.log -XX:HeapDumpPath=log";

    private final int number;
    private final Path directory;
    private final LocalClusterFile cluster;

    LocalNode(int number, Path clusterDirectory, LocalClusterFile cluster) {
        this.number = number;
        this.directory = clusterDirectory.resolve(LinkFaultFiles.name(number - 1));
        this.cluster = cluster;
    }

    public int number() {
        return number;
    }

    /** The number from 0, as {@link LinkFaults} has it. */
    public int index() {
        return number - 1;
    }

    public String name() {
        return LinkFaultFiles.name(index());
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

    /** The file for output that bypasses the log, such as a startup error or a JVM crash. */
    private Path console() {
        return directory.resolve("log").resolve("console.log");
    }

    private Path pidFile() {
        return directory.resolve("node.pid");
    }

    /** Returns the node's pid if it is running. */
    public Optional<Long> pid() {
        return PidFile.read(pidFile()).filter(PidFile::isAlive).map(PidFile::pid);
    }

    /** Whether the node's process exists, but is frozen. */
    public boolean isPaused() {
        return pid().filter(Processes::isPaused).isPresent();
    }

    /** Whether the node is running and not paused. */
    public boolean isUp() {
        return pid().isPresent() && !isPaused();
    }

    /** Freezes the node's process or lets it continue, if it has one. */
    public void setPaused(boolean paused) throws IOException {
        Optional<Long> pid = pid();
        if (pid.isPresent() && isPaused() != paused) {
            Processes.setPaused(pid.get(), paused);
        }
    }

    /** Whether the node has died without {@code kv down} or {@code kv kill}. */
    public boolean hasCrashed() {
        return Files.exists(pidFile()) && pid().isEmpty();
    }

    /** Returns a message if one of the node's ports is in use. */
    Optional<String> portTaken() {
        for (int port : List.of(clientPort(), cluster.peerPort(number))) {
            if (!FreePorts.isFree(port)) {
                return Optional.of("port " + port + ", which " + name()
                        + " needs, is taken by another process (\"sudo lsof -i :" + port + "\" shows which)");
            }
        }
        return Optional.empty();
    }

    /** Lets the node bootstrap a cluster although its archive has the history of an earlier one. */
    void allowEmptyStart() throws IOException {
        PosixFiles.createRestrictedDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("data/START_EMPTY"), "");
    }

    /** Starts the node so that it outlives the terminal, and returns its pid. */
    long start(Console console) throws IOException {
        PosixFiles.createRestrictedDirectories(log().resolveSibling(""));
        ProcessBuilder builder = new ProcessBuilder(command())
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(console().toFile());
        Map<String, String> environment = builder.environment();
        String options = environment.getOrDefault(JVM_OPTIONS, "");
        environment.keySet().removeIf(name -> name.matches("(LOCKSTEP_(?!MEMORY_LIMIT$)|ETCD_).*"));
        console.environment(SITE_ALLOW_OPEN).ifPresent(value -> environment.put(SITE_ALLOW_OPEN, value));
        environment.putAll(siteLogIn(console));
        String self = "-D" + LinkFaultFiles.NODE_PROPERTY + "=" + index();
        environment.put(JVM_OPTIONS, String.join(" ", compiler(Path.of(program())), FILES, self, options));
        environment.put(
                "KV_NODES_SHARING_MEMORY",
                Integer.toString(cluster.clientPorts().size()));
        Process process = builder.start();
        PidFile.of(process.pid()).write(pidFile());
        return process.pid();
    }

    /** Returns the variables with which a node logs in at another site. The node runs in its own folder. */
    private static Map<String, String> siteLogIn(Console console) {
        Optional<String> user = console.environment(SITE_USER);
        Optional<Path> file = console.environment(SITE_PASSWORD_FILE).map(console::resolve);
        return user.isPresent() && file.isPresent()
                ? Map.of(
                        SITE_USER,
                        user.get(),
                        SITE_PASSWORD_FILE,
                        file.get().toAbsolutePath().toString())
                : Map.of();
    }

    private List<String> command() throws IOException {
        List<String> command = new ArrayList<>(Processes.detached());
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
        command.addAll(LocalArchiveSettings.in(directory.resolveSibling("")).flags());
        return command;
    }

    /** Returns the JVM option that selects the compiler, or an empty string for the JVM's default. */
    static String compiler(Path program) {
        return Files.exists(program.resolveSibling(PROFILES)) ? "" : QUICK_COMPILER;
    }

    private static String program() throws IOException {
        String program = System.getProperty(PROGRAM, "");
        if (program.isEmpty()) {
            throw new IOException(
                    "the path of the launcher is unknown, so no node can be started: start kv with its launcher");
        }
        return program;
    }

    /**
     * Sends SIGTERM, and SIGKILL if the process is still running after the timeout.
     *
     * @return false if the process had to be killed
     */
    boolean stop(Duration timeout) throws IOException {
        setPaused(false);
        boolean gone = end(false, timeout);
        if (!gone) {
            end(true, Duration.ofSeconds(10));
        }
        Files.deleteIfExists(pidFile());
        return gone;
    }

    /** Sends SIGKILL. Returns the node's pid, or empty if it was not running. */
    public Optional<Long> kill() throws IOException {
        Optional<Long> pid = pid();
        if (pid.isPresent()) {
            end(true, Duration.ofSeconds(10));
        }
        Files.deleteIfExists(pidFile());
        return pid;
    }

    private boolean end(boolean forcibly, Duration timeout) {
        Optional<ProcessHandle> process = pid().flatMap(ProcessHandle::of);
        if (process.isEmpty()) {
            return true;
        }
        try {
            boolean asked =
                    forcibly ? process.get().destroyForcibly() : process.get().destroy();
            if (asked) {
                process.get().onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
            return pid().isEmpty();
        } catch (TimeoutException | ExecutionException stillThere) {
            return pid().isEmpty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the last line that the node printed or logged, which usually says why it exited. */
    String lastLogLine() {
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
            return "its log cannot be read: " + ExceptionMessages.of(unreadable);
        }
        return "its log is empty";
    }
}
