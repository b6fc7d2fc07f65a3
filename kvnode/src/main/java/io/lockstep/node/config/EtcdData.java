package io.lockstep.node.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognises a data directory that etcd wrote. An operator who replaces etcd by Lockstep and keeps the settings will
 * pass such a directory.
 */
final class EtcdData {
    private EtcdData() {}

    /**
     * Only reads the directory.
     *
     * @throws ConfigException if it is etcd's data directory, or the subdirectory "member" of one
     */
    static void refuse(Path directory, String name, Map<String, HostPort> members) {
        for (Path member : new Path[] {directory.resolve("member"), directory}) {
            boolean hasLog = !member.equals(directory) && Files.exists(member.resolve("wal"));
            if (hasLog || Files.exists(member.resolve("snap").resolve("db"))) {
                throw ConfigException.of(
                        Settings.DATA_DIR.name(),
                        directory,
                        "holds data of etcd, in etcd's own format, and stays as it is: "
                                + advice(directory, member, options(name, members)));
            }
        }
    }

    /**
     * Advises a restore into a subdirectory of etcd's directory, which is on the right volume and has the right owner.
     */
    private static String advice(Path directory, Path member, String options) {
        Path own = directory.resolve("lockstep");
        File restored = own.resolve("RESTORED").toFile();
        String restore = "run \"kv snapshot restore " + directory + " --data-dir " + own + options + "\""
                + (options.isEmpty() ? "" : " (all members need a copy of the same directory)")
                + ", and start with that --data-dir";
        if (!restored.exists()) {
            return "stop etcd, " + restore
                    + ". Or have a new cluster follow the running etcd with \"kv site follow\" (docs/operate/from-etcd.md)";
        }
        return lastWrite(member.resolve("wal")) > restored.lastModified()
                ? "etcd has run since it was restored in " + own
                        + ", which may lack its newest writes: move that away, " + restore
                : "it is restored in " + own + ", so make that the --data-dir";
    }

    /** Returns the flags that a restore needs so that the members form one cluster, and not one cluster each. */
    private static String options(String name, Map<String, HostPort> members) {
        return members.size() <= 1
                ? ""
                : new TreeMap<>(members)
                        .entrySet().stream()
                                .map(member -> member.getKey() + "="
                                        + member.getValue().url())
                                .collect(Collectors.joining(",", " --name " + name + " --initial-cluster ", ""));
    }

    private static long lastWrite(Path log) {
        return Stream.ofNullable(log.toFile().listFiles())
                .flatMap(Stream::of)
                .mapToLong(File::lastModified)
                .max()
                .orElse(0);
    }
}
