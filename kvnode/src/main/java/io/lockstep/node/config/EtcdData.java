package io.lockstep.node.config;

import java.nio.file.Files;
import java.nio.file.Path;

/** A data directory that etcd made. Whoever puts Lockstep in etcd's place may keep its settings, and so name it. */
final class EtcdData {
    private EtcdData() {}

    /** @throws ConfigException if the directory is etcd's: nothing was written to it */
    static void refuse(Path directory) {
        Path member = directory.resolve("member");
        if (Files.exists(member.resolve("snap").resolve("db")) || Files.exists(member.resolve("wal"))) {
            throw ConfigException.of(
                    Settings.DATA_DIR.name(),
                    directory,
                    "holds data of etcd, in etcd's own format, and stays as it is: " + advice(directory));
        }
    }

    /** Names a directory within etcd's, since that one is on the right volume and has the right owner. */
    private static String advice(Path directory) {
        Path own = directory.resolve("lockstep");
        if (Files.exists(own.resolve("RESTORED"))) {
            return "it is restored in " + own + ", so make that the --data-dir";
        }
        return "stop etcd, run \"kv snapshot restore " + directory + " --data-dir " + own
                + "\" (for several members, add"
                + " --name and --initial-cluster), and start with that --data-dir. Or have a new cluster follow the running"
                + " etcd with \"kv site follow\" (docs/from-etcd.md)";
    }
}
