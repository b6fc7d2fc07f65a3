package io.lockstep.node.identity;

import io.lockstep.node.raft.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that records that this member bootstrapped its cluster with release 0.3.0 or later. Such a cluster has no
 * older release to go back to, so it uses timelines from the start. The file holds the member id and the revision at
 * that time.
 */
public final class BootstrapMark {
    private static final String FILE = "BOOTSTRAPPED";

    private BootstrapMark() {}

    /**
     * Returns the revision at which this member bootstrapped its cluster. Returns 0 if the member joined a running
     * cluster, or if an older release bootstrapped the cluster. Must be called before the Raft group starts.
     */
    public static long revision(Path directory, NodeIdentity identity, long revision) throws IOException {
        Path file = directory.resolve(FILE);
        String member = Long.toHexString(identity.memberId()) + " ";
        boolean hasLog = Files.exists(directory.resolve("raft").resolve("log"));
        // Only the members that bootstrapped the cluster have incarnation 0.
        if (!hasLog && identity.address().incarnation() == 0) {
            DurableFiles.write(file, (member + revision + "\n").getBytes(StandardCharsets.UTF_8));
        }
        String text = Files.exists(file) ? Files.readString(file).strip() : "";
        return text.matches(member + "\\d{1,18}") ? Long.parseLong(text.substring(member.length())) : 0;
    }
}
