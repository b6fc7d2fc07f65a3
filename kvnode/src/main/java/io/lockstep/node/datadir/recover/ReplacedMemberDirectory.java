package io.lockstep.node.datadir.recover;

import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.identity.RejoinMarkerFile;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The data directory of a member that is replaced while the rest of its cluster runs. */
public record ReplacedMemberDirectory(Path directory) {
    /** Returns the member whose data it holds; empty if it has no data, or the identity file is damaged. */
    public Optional<DataDirIdentity.Owner> owner() {
        try {
            return DataDirIdentity.owner(directory);
        } catch (IOException | RaftStartException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Prepares the directory for a new member, and returns the folder with the old data; empty if there was none. Safe to
     * repeat after an interruption.
     *
     * @param removal removes the old member from the cluster. If it throws, the data stays, so the member can still start
     */
    public Optional<Path> clear(RejoinMarkerFile marker, Runnable removal) throws IOException {
        DirectorySwap swap = new DirectorySwap(directory);
        swap.data();
        try (DataDirectory _ = DataDirectory.open(directory)) {
            try {
                marker.write(directory);
                removal.run();
                return swap.clear(ClusterRecovery.newToken(Instant.now()));
            } finally {
                DataDirectory.keepOwner(directory);
            }
        }
    }
}
