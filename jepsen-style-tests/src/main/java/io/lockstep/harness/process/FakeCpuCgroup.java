package io.lockstep.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Shows a CPU limit to a process as a container would, without enforcing it. In the process's own mount namespace, a
 * folder of plain files covers the mount of the CPU controller. Where no such namespace is allowed, the process only
 * sees fewer processors.
 */
final class FakeCpuCgroup {
    private static final long PERIOD_MICROS = 100_000;
    /** The fifth word of a line of mountinfo is the mount point. */
    private static final String MOUNT_POINT = "(?m)^(?:\\S+ ){4}(\\S+) .* - ";

    private static final Pattern V1_MOUNT = Pattern.compile(MOUNT_POINT + "cgroup .*\\bcpu\\b");
    private static final Pattern V2_MOUNT = Pattern.compile(MOUNT_POINT + "cgroup2 ");

    /** The namespace drops its copies of other members' disks, since they would keep a disk mounted in a power cut. */
    private static final String MOUNT_SCRIPT = """
            cat /proc/self/mounts | while read -r device disk _; do
              case $device:$disk in *:"$0") ;; /dev/loop*/n[0-9] | /dev/loop*/probe) umount -cnl "$disk" ;; esac
            done
            mount -n --bind "$0.cgroup" "$1" && shift && exec "$@"
            """;

    private FakeCpuCgroup() {}

    /** Writes the files next to the member's folder or disk, and returns a prefix that execs a command. */
    static List<String> commandPrefix(Path memberFolder, long millicores) throws IOException {
        long processors = (millicores + 999) / 1_000;
        List<String> prefix = new ArrayList<>(
                List.of("env", "GOMAXPROCS=" + processors, "JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=" + processors));
        String mounts = Files.readString(Path.of("/proc/self/mountinfo"));
        Optional<String> v1 = find(V1_MOUNT, mounts);
        long quotaMicros = millicores * PERIOD_MICROS / 1_000;
        Path folder = Files.createDirectories(Path.of(memberFolder + ".cgroup"));
        if (v1.isPresent()) {
            Files.writeString(folder.resolve("cpu.cfs_quota_us"), quotaMicros + "\n");
            Files.writeString(folder.resolve("cpu.cfs_period_us"), PERIOD_MICROS + "\n");
        } else {
            Files.writeString(folder.resolve("cpu.max"), quotaMicros + " " + PERIOD_MICROS + "\n");
        }
        v1.or(() -> find(V2_MOUNT, mounts))
                .map(mountPoint -> mountPrefix(memberFolder, mountPoint))
                .filter(FakeCpuCgroup::works)
                .ifPresent(prefix::addAll);
        return prefix;
    }

    private static Optional<String> find(Pattern mount, String mounts) {
        return mount.matcher(mounts).results().map(found -> found.group(1)).findFirst();
    }

    private static List<String> mountPrefix(Path memberFolder, String mountPoint) {
        String namespaces = UserNamespace.isRoot() ? "-m" : "-rm";
        return List.of(
                "unshare",
                namespaces,
                "--propagation=private",
                "sh",
                "-c",
                MOUNT_SCRIPT,
                memberFolder.toString(),
                mountPoint);
    }

    private static boolean works(List<String> prefix) {
        return Shell.attempt(Stream.concat(prefix.stream(), Stream.of("true")).toArray(String[]::new))
                .ok();
    }
}
