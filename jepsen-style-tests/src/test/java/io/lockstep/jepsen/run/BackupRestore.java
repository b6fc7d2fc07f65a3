package io.lockstep.jepsen.run;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.restore.BackupRestorer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Restores a backup as {@code kv snapshot restore} does without options, with the classes of a release or of today. */
final class BackupRestore {
    private BackupRestore() {}

    /** @param peers the peer URL of each member, by name */
    static void run(ClassLoader classes, Path backup, Path directory, String name, Map<String, String> peers)
            throws ReflectiveOperationException {
        var parse = classes.loadClass(HostPort.class.getName()).getMethod("parse", String.class, String.class);
        Map<String, Object> cluster = new LinkedHashMap<>();
        for (var peer : peers.entrySet()) {
            cluster.put(peer.getKey(), parse.invoke(null, "initial-cluster", peer.getValue()));
        }
        Class<?> restorer = classes.loadClass(BackupRestorer.class.getName());
        Object restore = restorer.getConstructor(
                        String.class, Path.class, Map.class, String.class, long.class, boolean.class, boolean.class)
                .newInstance(name, directory, cluster, ReleasedNode.TOKEN, BackupRestorer.BY_CLOCK, false, false);
        restorer.getMethod("from", Path.class).invoke(restore, backup);
    }
}
