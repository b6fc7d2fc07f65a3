package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaults;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The local nodes that share one folder. A command that changes them holds the folder's lock, so that two concurrent
 * commands can't start a node twice.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    private static final String LOCK_FILE = "lock";
    static final String UNARCHIVED = "the archive may lack the last changes";

    /** Exists until the first start. Only a cluster that the user has just made may start empty next to an archive. */
    private static final String NEW_FILE = "cluster.new";

    private final LocalSite site;
    private final Path directory;
    private final Console console;
    private final @Nullable FileChannel lock;
    private final LocalClusterFile file;

    /** The threads that stop the nodes add to this, and the command's thread reads it. */
    private final Queue<String> unarchived = new ConcurrentLinkedQueue<>();

    private LocalCluster(LocalSite site, Console console, @Nullable FileChannel lock, LocalClusterFile file) {
        this.site = site;
        this.directory = site.directory();
        this.console = console;
        this.lock = lock;
        this.file = file;
    }

    /** Opens the site's cluster for changes, and takes its lock. */
    public static LocalCluster open(LocalSite site, Console console) throws IOException {
        LocalClusterFile file = site.cluster();
        return new LocalCluster(site, console, lock(site.directory()), file);
    }

    /** Opens the site's cluster for reading, without its lock. */
    public static LocalCluster openReadOnly(LocalSite site, Console console) throws IOException {
        return new LocalCluster(site, console, null, site.cluster());
    }

    /**
     * Opens the site's cluster for changes, and creates it if there is none.
     *
     * @param clientPorts the required ports; if empty, an existing cluster keeps its ports and a new one gets the
     *     defaults
     */
    public static LocalCluster openOrCreate(
            LocalSite site, Optional<List<Integer>> clientPorts, List<Integer> defaultPorts, Console console)
            throws IOException {
        Path directory = site.directory();
        Files.createDirectories(directory);
        requireOwn(directory);
        FileChannel lock = lock(directory);
        Optional<LocalClusterFile> found = LocalClusterFile.read(directory);
        boolean others = found.isPresent()
                && clientPorts.isPresent()
                && !clientPorts.get().equals(found.get().clientPorts());
        if (others && neverStarted(directory)) {
            found = Optional.empty(); // it never started, so create it with these ports
        } else if (others) {
            throw new CommandFailed("the cluster in " + directory + " has "
                    + (found.get().size() == 1
                            ? "1 node on client port "
                            : found.get().size() + " nodes on client ports ")
                    + found.get().clientPorts() + ": " + site.command("up")
                    + " starts it as it is; to make another, give a new --dir, or delete this one and its data with "
                    + site.removal());
        }
        if (found.isEmpty()) {
            LocalClusterFile made = new LocalClusterFile(newToken(), clientPorts.orElse(defaultPorts));
            made.write(directory);
            Files.writeString(directory.resolve(NEW_FILE), "");
            // The folder may be inside a git repository, and must not be committed.
            Files.writeString(directory.resolve(".gitignore"), "*\n");
            found = Optional.of(made);
        }
        return new LocalCluster(site, console, lock, found.get());
    }

    /** Refuses a folder with foreign files, since wiping the cluster could delete them. */
    private static void requireOwn(Path directory) throws IOException {
        if (LocalClusterFile.read(directory).isPresent()) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                // Allow lost+found, which every new disk has.
                boolean harmless =
                        List.of(LOCK_FILE, LocalSite.FOLDER, "lost+found").contains(name);
                if (!harmless && !name.startsWith(LocalClusterFile.FILE)) {
                    throw new CommandFailed(directory + " is not empty, and is not a cluster of \"kv up\": it has "
                            + file.getFileName() + "; give a folder of its own with --dir");
                }
            }
        }
    }

    private static boolean neverStarted(Path directory) throws IOException {
        try (DirectoryStream<Path> nodes = Files.newDirectoryStream(directory, "node[0-9]*")) {
            return !nodes.iterator().hasNext();
        }
    }

    private static String newToken() {
        byte[] random = new byte[8];
        new SecureRandom().nextBytes(random);
        return "local-" + HexFormat.of().formatHex(random);
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock taken;
        try {
            taken = channel.tryLock();
        } catch (OverlappingFileLockException sameProcess) {
            taken = null;
        }
        if (taken == null) {
            channel.close();
            throw new CommandFailed(
                    "another kv command is changing the cluster in " + directory + ": wait until it is done");
        }
        return channel;
    }

    public LocalSite site() {
        return site;
    }

    public LocalClusterFile file() {
        return file;
    }

    public List<LocalNode> nodes() {
        List<LocalNode> nodes = new ArrayList<>();
        for (int number = 1; number <= file.size(); number++) {
            nodes.add(new LocalNode(number, directory, file));
        }
        return nodes;
    }

    public LinkFaultFiles faults() {
        return new LinkFaultFiles(directory, file.size());
    }

    /** Returns the nodes that are up and reach a majority under these faults, by their {@link LocalNode#index}. */
    List<Integer> majority(LinkFaults faults) {
        return faults.majority(node -> nodes().get(node).isUp());
    }

    /** @param text {@code 2}, {@code n2} or {@code node2} */
    public LocalNode node(String text) {
        return nodes().get(file.indexOf(text));
    }

    /** Starts the given nodes that are not running, lets the paused ones continue, and returns both. */
    public List<LocalNode> start(List<LocalNode> nodes) throws IOException {
        List<LocalNode> stopped =
                nodes.stream().filter(node -> node.pid().isEmpty()).toList();
        for (LocalNode node : stopped) {
            Optional<String> taken = node.portTaken();
            if (taken.isPresent()) {
                throw new CommandFailed(taken.get() + ": stop it"
                        + (neverStarted(directory)
                                ? ", or choose other ports with " + site.command("up --client-ports PORT,...")
                                : ""));
            }
        }
        LocalArchiveSettings archive = LocalArchiveSettings.in(directory);
        archive.noteIgnoredVariables(console);
        if (Files.deleteIfExists(directory.resolve(NEW_FILE)) && !archive.url().isEmpty()) {
            for (LocalNode node : nodes()) {
                node.allowEmptyStart();
            }
        }
        for (LocalNode node : stopped) {
            if (node.hasCrashed()) {
                console.printLine(node.name() + " ended without \"kv down\" or \"kv kill\": starting it again");
            }
            faults().deleteReceipt(node.index());
            long pid = node.start(console);
            console.printLine(node.name() + " starts: pid " + pid + ", client port " + node.clientPort());
        }
        List<LocalNode> started = new ArrayList<>(stopped);
        for (LocalNode node : nodes) {
            if (node.isPaused()) {
                node.setPaused(false);
                console.printLine(node.name() + " was paused, and continues");
                started.add(node);
            }
        }
        return started;
    }

    /** Stops all nodes gracefully and in parallel, and ends their cuts. Returns how many were running. */
    public int stop() throws IOException {
        List<LocalNode> running =
                nodes().stream().filter(node -> node.pid().isPresent()).toList();
        List<Thread> stopping = new ArrayList<>();
        List<String> killed = Collections.synchronizedList(new ArrayList<>());
        for (LocalNode node : running) {
            Thread thread = new Thread(() -> stopOne(node, killed), "stop-" + node.name());
            thread.start();
            stopping.add(thread);
        }
        for (Thread thread : stopping) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new CommandFailed("interrupted; some nodes may still run: see " + site.command("status"));
            }
        }
        for (LocalNode node : nodes()) {
            node.stop(Duration.ZERO);
        }
        faults().write(LinkFaults.none(file.size()));
        killed.forEach(name -> console.error(
                name + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s and was killed; its data is safe"));
        return running.size();
    }

    /** Returns the leader's warning if {@link #stop} stopped it before it had archived its last changes. */
    Optional<String> unarchived() {
        return Optional.ofNullable(unarchived.peek());
    }

    private void stopOne(LocalNode node, List<String> killed) {
        try {
            LogTail log = new LogTail(node.log());
            log.skipToEnd();
            if (!node.stop(STOP_TIMEOUT)) {
                killed.add(node.name());
            }
            log.newLines().stream()
                    .filter(line -> line.contains(UNARCHIVED))
                    .forEach(line -> unarchived.add(line.substring(line.indexOf(UNARCHIVED))));
        } catch (IOException unwritable) {
            console.error(
                    "cannot stop " + node.name() + " or remove its pid file: " + ExceptionMessages.of(unwritable));
        }
    }

    /** Removes what belongs to the cluster, and the folder if nothing else is in it. The nodes must not run. */
    public void wipe() throws IOException {
        for (LocalNode node : nodes()) {
            if (node.pid().isPresent()) {
                throw new CommandFailed(node.name() + " still runs: nothing was removed");
            }
        }
        for (LocalNode node : nodes()) {
            DurableFiles.delete(node.directory());
        }
        for (String own : List.of(
                "cluster.properties",
                ".gitignore",
                NEW_FILE,
                SharingSiteSetup.MARKER_FILE,
                LocalArchiveSettings.URL_FILE,
                LocalArchiveSettings.KEY_PATH_FILE,
                LOCK_FILE)) {
            Files.deleteIfExists(directory.resolve(own));
        }
        boolean isLast = deleteIfEmpty(directory)
                && !site.isFirst()
                && deleteIfEmpty(site.root().resolve(LocalSite.FOLDER));
        if (isLast) {
            deleteIfEmpty(site.root());
        }
    }

    private static boolean deleteIfEmpty(Path folder) throws IOException {
        try (DirectoryStream<Path> rest = Files.newDirectoryStream(folder)) {
            if (rest.iterator().hasNext()) {
                return false;
            }
        }
        Files.delete(folder);
        return true;
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            giveToCallerOfSudo();
            lock.close();
        }
    }

    /** Under sudo, gives the files to the invoking user, so that the next command works without sudo. */
    private void giveToCallerOfSudo() throws IOException {
        String user = console.environment().getOrDefault("SUDO_UID", "");
        boolean root = "root".equals(System.getProperty("user.name"));
        if (root && user.matches("[1-9]\\d*") && Files.exists(directory)) {
            String owner = user
                    + console.environment("SUDO_GID").map(group -> ":" + group).orElse("");
            new ProcessBuilder("chown", "-hR", owner, directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        }
    }
}
