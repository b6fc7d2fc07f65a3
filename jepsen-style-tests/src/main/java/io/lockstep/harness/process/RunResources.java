package io.lockstep.harness.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The resources that a run owns on this machine, all derived from one number: a folder, an address range, network
 * namespaces and an interface. Creating the folder claims the number, so two runs never share one. The folder records
 * its owner, so that the next run can clean up after a killed one.
 */
public final class RunResources {
    private static final Path ROOT = temporary().resolve("lockstep-jepsen" + UserNamespace.suffix());
    /** The range 198.18.0.0/15 is reserved for network tests. Each run gets one /24 of it. */
    private static final int MAX_RUNS = 512;

    private static final Duration UNOWNED_AFTER = Duration.ofMinutes(1);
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
        return claim(Path.of("/run/netns"));
    }

    /** A run with another temporary folder shows only in its namespaces, which this run would otherwise remove. */
    static RunResources claim(Path namespaces) throws IOException {
        Files.createDirectories(ROOT);
        sweep(Set.of());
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
            Files.writeString(path.resolve("owner"), self());
            return run;
        }
        throw new IOException("all run numbers under " + ROOT + " are in use: remove the folders of finished runs");
    }

    /** Returns how a folder names this process as its owner. */
    static String self() {
        long pid = ProcessHandle.current().pid();
        return pid + " " + startOf(pid);
    }

    /**
     * Removes what dead runs have left behind. Only one run on this machine cleans up at a time: two would fail on each
     * other's deletions, and the slower one could remove a folder that a third run has just claimed. A file lock
     * excludes only other processes, so the method is also synchronized.
     *
     * @param dead owners that are known to be dead, although the kernel may still list them
     */
    static synchronized void sweep(Set<String> dead) throws IOException {
        try (FileChannel lock = FileChannel.open(ROOT.resolve("sweep.lock"), CREATE, WRITE)) {
            lock.lock(); // closing the channel releases the lock
            List<Path> folders;
            try (Stream<Path> list = Files.list(ROOT)) {
                folders = list.filter(path -> path.getFileName().toString().matches("\\d+"))
                        .toList();
            }
            for (Path folder : folders) {
                if (isAbandoned(folder) || dead.contains(ownerOf(folder))) {
                    new RunResources(Integer.parseInt(folder.getFileName().toString()), folder).remove();
                }
            }
        }
    }

    /** Whether the folder exists and its owner is dead. A living owner may create or remove it at any moment. */
    static boolean isAbandoned(Path folder) throws IOException {
        try {
            String[] owner = ownerOf(folder).split(" ");
            if (owner.length == 2) {
                return !startOf(Long.parseLong(owner[0])).equals(owner[1]);
            }
            // The folder names no owner. Its owner may be about to write the owner file, or may have just deleted it,
            // so go by the folder's age.
            Instant changed = Files.getLastModifiedTime(folder).toInstant();
            return changed.plus(UNOWNED_AFTER).isBefore(Instant.now());
        } catch (NoSuchFileException removed) {
            return false;
        }
    }

    /** The owner's process id and start time; empty if the folder names no owner. */
    private static String ownerOf(Path folder) throws IOException {
        try {
            return Files.readString(folder.resolve("owner"));
        } catch (NoSuchFileException none) {
            return "";
        }
    }

    /**
     * Returns a process's start time in ticks since boot, or "never" if there is no such process. Unlike
     * {@link ProcessHandle.Info#startInstant()}, this value does not change when the wall clock is set.
     */
    private static String startOf(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[START_TIME];
        } catch (IOException e) {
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
        for (String namespace : namespaces()) {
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
        Shell.attempt("ip", "link", "del", clientInterface());
        for (String namespace : namespaces()) {
            Shell.attempt("ip", "netns", "del", namespace);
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

    private List<String> namespaces() {
        String prefix = namespace("");
        return Shell.attempt("ip", "netns", "list")
                .output()
                .lines()
                .map(line -> line.split(" ")[0])
                .filter(name -> name.startsWith(prefix))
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
