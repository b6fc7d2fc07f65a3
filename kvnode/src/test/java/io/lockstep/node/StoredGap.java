package io.lockstep.node;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.restore.BackupRestorer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The part of a {@link StoredSample} that needs feature level 7: a member that was restored from the sample's backup, so
 * that its revisions have a gap, and that has then put one key. It was killed, so one directory has the jump in its log.
 * The other one has the gap in its state, after a clean stop.
 */
final class StoredGap {
    static final List<String> PARTS = List.of("gap-killed", "gap-stopped", "gap.keys");

    private static final String NAME = "r1";
    private static final String TOKEN = "restored";

    private StoredGap() {}

    /** Writes the {@link #PARTS} into the folder, which has the backup. */
    static void write(Path folder) throws IOException {
        Path directory = folder.resolve("gap-stopped");
        HostPort own = freeAddress();
        new BackupRestorer(NAME, directory, Map.of(NAME, own), TOKEN, BackupRestorer.BY_CLOCK, false, false)
                .from(folder.resolve("backup.db"));
        KvNode killed = start(directory, own);
        StoredSample.put(killed.channel(), "after", "the gap", 0);
        Files.write(folder.resolve("gap.keys"), StoredDataTest.keys(killed.channel(), 0));
        killed.faults().crash();
        StoredSample.copy(directory, folder.resolve("gap-killed"));
        try (KvNode stopped = start(directory, own)) {
            StoredDataTest.keys(stopped.channel(), 0);
        }
    }

    /** Starts the member at a new peer address, because its stored one may be in use. */
    static KvNode start(Path directory) throws IOException {
        return start(directory, freeAddress());
    }

    private static KvNode start(Path directory, HostPort own) {
        KvNode node = KvNode.start(NodeConfig.embedded(directory)
                .memberOf(NAME, Map.of(NAME, own.url()), TOKEN)
                .clientUrls()
                .build());
        await().atMost(StoredSites.TIMEOUT).until(node::isLeader);
        return node;
    }

    private static HostPort freeAddress() throws IOException {
        return new HostPort("127.0.0.1", TestPortAllocator.take(), false);
    }
}
