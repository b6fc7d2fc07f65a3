package io.lockstep.node.compat;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.KvNode;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Restores a cluster of one, and starts it in this JVM. */
final class RestoredMember {
    private RestoredMember() {}

    static BackupRestorer into(Path directory, boolean skipDigest, HostPort... source) {
        Map<String, HostPort> cluster = Map.of("default", new HostPort("127.0.0.1", 2380, false));
        return new BackupRestorer(
                "default",
                directory,
                cluster,
                "token",
                0,
                false,
                skipDigest,
                Stream.of(source).map(HostPort::url).toList());
    }

    static KvNode from(Path data, Path directory, HostPort... source) throws IOException {
        into(directory, false, source).from(data);
        return start(directory);
    }

    /** The member moves to a free port. */
    static KvNode start(Path directory) {
        KvNode node = KvNode.start(NodeConfig.embedded(directory).clientUrls().build());
        await().atMost(Duration.ofMinutes(1)).until(() -> node.leaderId() != 0);
        return node;
    }
}
