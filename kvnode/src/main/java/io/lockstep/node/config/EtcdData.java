package io.lockstep.node.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A data directory that etcd made. Whoever puts Lockstep in etcd's place may keep its settings, and so name it. */
final class EtcdData {
    private EtcdData() {}

    /** @throws ConfigException if the directory is etcd's, or the directory "member" in it: nothing was written to it */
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

    /** Names a directory within etcd's, since that one is on the right volume and has the right owner. */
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

    /** Without these options, each member would become a cluster of its own. */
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
