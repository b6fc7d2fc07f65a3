package io.lockstep.node;

import io.lockstep.node.config.Founding;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file that names the backup from which a member's state was restored. Its content goes into the cluster id. So
 * sessions can distinguish a restored cluster from the original. And a founder that was not restored, or was restored
 * from another backup, can't be part of the new cluster.
 */
final class RestoreMark {
    private static final String FILE = "RESTORED";

    private RestoreMark() {}

    static Founding founders(NodeConfig config) throws IOException {
        return Founding.of(config.initialCluster(), config.clusterToken(), read(config.dataDirectory()));
    }

    private static String read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file)
                ? Files.readString(file, StandardCharsets.UTF_8).strip()
                : "";
    }

    static void write(Path directory, String origin) throws IOException {
        DurableFiles.write(directory.resolve(FILE), (origin + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
