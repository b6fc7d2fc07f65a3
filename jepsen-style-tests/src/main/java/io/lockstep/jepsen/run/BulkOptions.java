package io.lockstep.jepsen.run;

import io.lockstep.harness.server.ServerKind;
import java.nio.file.Path;

/**
 * The settings of a {@link BulkRun}.
 *
 * @param keys how many keys to write, each once
 * @param away whether to partition one node for the first half of the writes, so that it needs a snapshot
 * @param results the folder for the members' logs
 */
public record BulkOptions(ServerKind server, int keys, int valueBytes, boolean away, Path results) {
    public BulkOptions {
        if (keys < 1 || keys > 20_000_000) {
            throw new IllegalArgumentException("--keys must be 1 to 20000000, not " + keys);
        }
        if (valueBytes < 16 || valueBytes > 65_536) {
            throw new IllegalArgumentException("--value-bytes must be 16 to 65536, not " + valueBytes);
        }
    }
}
