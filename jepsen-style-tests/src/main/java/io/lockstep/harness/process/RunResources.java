package io.lockstep.harness.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The resources that a run owns on this machine, all derived from one number: a folder, an address range, network
 * namespaces and an interface. Creating the folder claims the number, so two runs never share one. The folder records
 * its owner, so that the next run can clean up after a killed one.
 *
 * <p>Containers may share the temporary folder but not their processes, or their networks but not that folder. So a
 * run removes another's folder only if it can see that the owner is dead, and a network only if the folder has a record
 * of creating it.
 */
public final class RunResources {
    private static final Path ROOT = temporary().resolve("lockstep-jepsen" + UserNamespace.suffix());
    /** The range 198.18.0.0/15 is reserved for network tests. Each run gets one /24 of it. */
    private static final int MAX_RUNS = 512;

    private static final Path NAMESPACES = Path.of("/run/netns");
    private static final String OWNER_FILE = "owner";
    private static final String PID_NAMESPACE_FILE = "pid-namespace";
    private static final String SWITCH_FILE = "switch";

    /** The index of the start time among the fields of /proc/PID/stat, counted from the state field. */
    private static final int START_TIME = 19;

    private final int number;
    private final Path path;

    private RunResources(int number, Path path) {
        this.number = number;
        this.path = path;
    }

    /**
     * Resolves symbolic links, because the kernel lists mounts by their real paths and {@link #remove} must find them.
     */
    private static Path temporary() {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return folder.toRealPath();
        } catch (IOException missing) {
            return folder.toAbsolutePath();
        }
    }

    /** Cleans up after dead runs, then claims a free number. */
    public static RunResources claim() throws IOException {
        return claim(NAMESPACES);
    }

    /** A run with another temporary folder shows only in its namespaces, so this run must avoid their numbers. */
    static synchronized RunResources claim(Path namespaces) throws IOException {
        Files.createDirectories(ROOT);
        try (FileChannel lock = lockFile()) {
            lock.lock();
            removeAbandoned(Set.of());
            return claimFreeNumber(namespaces);
        }
    }

    private static RunResources claimFreeNumber(Path namespaces) throws IOException {
        int first = new SplittableRandom().nextInt(MAX_RUNS);
        for (int attempt = 0; attempt < MAX_RUNS; attempt++) {
            int number = (first + attempt) % MAX_RUNS;
            Path path = ROOT.resolve(String.valueOf(number));
            RunResources run = new RunResources(number, path);
            if (Files.exists(namespaces.resolve(run.namespace("sw")))) {
                continue;
            }
            try {
                Files.createDirectory(path);
            } catch (FileAlreadyExistsException taken) {
                continue;
            }
            Files.writeString(path.resolve(OWNER_FILE), self());
            // This file comes last, so a folder that has it also has a complete owner.
            Files.writeString(path.resolve(PID_NAMESPACE_FILE), pidNamespace());
            return run;
        }
        throw new IOException("all run numbers under " + ROOT + " are in use: remove the folders of finished runs");
    }

    /** Returns how a folder names this process as its owner. */
    static String self() throws IOException {
        long pid = ProcessHandle.current().pid();
        return pid + " " + startOf(pid);
    }

    /** Identifies the set of processes within which this process's IDs have a meaning. */
    private static String pidNamespace() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip() + " "
                + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
    }

    /**
     * Only one run at a time claims a number or cleans up. Otherwise, two would fail on each other's deletions, or one
     * would remove a folder that another has just claimed. Closing the channel releases its lock. A file lock excludes
     * only other processes, so the callers are also synchronized.
     */
    private static FileChannel lockFile() throws IOException {
        return FileChannel.open(ROOT.resolve("sweep.lock"), CREATE, WRITE);
    }

    /**
     * Removes what dead runs have left behind.
     *
     * @param dead owners that are known to be dead, although the kernel may still list them
     */
    static synchronized void sweep(Set<String> dead) throws IOException {
        try (FileChannel lock = lockFile()) {
            lock.lock();
            removeAbandoned(dead);
        }
    }

    private static void removeAbandoned(Set<String> dead) throws IOException {
        List<Path> folders;
        try (Stream<Path> list = Files.list(ROOT)) {
            folders = list.filter(path -> path.getFileName().toString().matches("\\d+"))
                    .toList();
        }
        for (Path folder : folders) {
            if (isAbandoned(folder, dead)) {
                new RunResources(Integer.parseInt(folder.getFileName().toString()), folder).remove();
            }
        }
    }

    /** Returns whether the folder's owner is certainly dead. A living owner may remove the folder at any moment. */
    static boolean isAbandoned(Path folder, Set<String> dead) throws IOException {
        String owner = read(folder.resolve(OWNER_FILE));
        String[] pidAndStart = owner.split(" ");
        return pidAndStart.length == 2
                && read(folder.resolve(PID_NAMESPACE_FILE)).equals(pidNamespace())
                && (dead.contains(owner)
                        || !startOf(Long.parseLong(pidAndStart[0])).equals(pidAndStart[1]));
    }

    /** Returns an empty string if the file is missing. */
    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException none) {
            return "";
        }
    }

    /**
     * Returns a process's start time in ticks since boot, or "never" if there is no such process. Unlike
     * {@link ProcessHandle.Info#startInstant()}, this value does not change when the wall clock is set.
     */
    private static String startOf(long pid) throws IOException {
        Path file = Path.of("/proc/" + pid + "/stat");
        try {
            String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[START_TIME];
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw e;
            }
            return "never";
        }
    }

    public Path path() {
        return path;
    }

    /** Returns the name of a network namespace. The host is {@code sw} for the switch, or a node such as {@code n1}. */
    public String namespace(String host) {
        return "lj-" + number + "-" + host;
    }

    /** Creates the switch's namespace, which claims the names of this run's network. Fails if another run has them. */
    public void createSwitch() {
        Shell.run("ip", "netns", "add", namespace("sw"));
        try {
            Files.writeString(path.resolve(SWITCH_FILE), switchInode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String switchInode() throws IOException {
        return Files.getAttribute(NAMESPACES.resolve(namespace("sw")), "unix:ino")
                .toString();
    }

    private boolean ownsNetwork() throws IOException {
        try {
            return switchInode().equals(read(path.resolve(SWITCH_FILE)));
        } catch (NoSuchFileException none) {
            return false;
        }
    }

    /**
     * Returns the option with which nsenter runs a command on this host. "ip netns exec" won't do: it gives the process
     * private copies of all mounts, so no disk of any run could be unmounted while the process lives.
     */
    public String inside(String host) {
        return "--net=/run/netns/" + namespace(host);
    }

    /** The interface in the root namespace through which clients reach the nodes. */
    public String clientInterface() {
        return "lj-" + number;
    }

    public String address(int host) {
        return "198." + (18 + number / 256) + "." + number % 256 + "." + host;
    }

    /** Returns a host's address on the loopback, for runs without network namespaces. */
    public String loopback(int host) {
        return "127." + (18 + number / 256) + "." + number % 256 + "." + host;
    }

    /** Kills the run's processes, unmounts its disks, and removes its namespaces and files. */
    public void remove() throws IOException {
        ProcessTree.killAll(path);
        ProcessHandle.allProcesses().filter(this::isOurs).forEach(ProcessHandle::destroyForcibly);
        List<String> namespaces = ownsNetwork() ? namespaces() : List.of();
        for (String namespace : namespaces) {
            for (String pid :
                    Shell.attempt("ip", "netns", "pids", namespace).output().split("\\s+")) {
                if (pid.matches("\\d+")) {
                    Shell.attempt("kill", "-KILL", pid);
                }
            }
        }
        for (Path mount : mounts()) {
            unmount(mount);
        }
        if (!namespaces.isEmpty()) {
            Shell.attempt("ip", "link", "del", clientInterface());
            namespaces.forEach(namespace -> Shell.attempt("ip", "netns", "del", namespace));
        }
        DurableFiles.delete(path);
    }

    /** A process belongs to this run if one of its arguments is a path in the run's folder. */
    private boolean isOurs(ProcessHandle process) {
        try {
            // ProcessHandle.Info has no arguments if the command line is long.
            byte[] line = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline"));
            return new String(line, StandardCharsets.UTF_8).contains("\0" + path + "/");
        } catch (IOException ended) {
            return false;
        }
    }

    /** The switch sorts last, so that its name protects the others until they are removed. */
    private List<String> namespaces() {
        String prefix = namespace("");
        return Shell.attempt("ip", "netns", "list")
                .output()
                .lines()
                .map(line -> line.split(" ")[0])
                .filter(name -> name.startsWith(prefix))
                .sorted()
                .toList();
    }

    private List<Path> mounts() throws IOException {
        return Files.readAllLines(Path.of("/proc/mounts")).stream()
                .map(line -> Path.of(line.split(" ")[1]))
                .filter(mount -> mount.startsWith(path))
                .toList();
    }

    /** Unmounts a file system. Retries for a while, because a process that was just killed can still hold the mount. */
    public static void unmount(Path mount) {
        Shell.attempt("fsfreeze", "-u", mount.toString()); // a frozen file system can't be unmounted
        Shell.Result result = Wait.poll(
                Duration.ofSeconds(10), 50, () -> Shell.attempt("umount", mount.toString()), Shell.Result::ok);
        if (!result.ok()) {
            throw new IllegalStateException("cannot unmount " + mount + ": " + result.output());
        }
    }
}
