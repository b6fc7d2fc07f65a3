package io.lockstep.node.datadir.identity;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that records that this member bootstrapped its cluster. Such a cluster has no older release to go back to, so
 * it uses the feature level of the bootstrapping release from the start.
 *
 * @param revision the revision at that time; 0 if there is no file, as at a member that joined a running cluster
 * @param level the feature level of the release; 0 if there is no file, or if release 0.3.0 wrote it
 */
public record BootstrapMarkerFile(long revision, int level) {
    /** Reads the file, after writing it if the member is new. Must be called before the Raft group starts. */
    public static BootstrapMarkerFile of(Path directory, NodeIdentity identity, long revision) throws IOException {
        Path file = DataDirEntry.BOOTSTRAPPED.in(directory);
        String member = Long.toHexString(identity.memberId()) + " ";
        boolean hasLog = DataDirEntry.LOG.isIn(directory);
        // Only the members that bootstrapped the cluster have incarnation 0.
        if (!hasLog && identity.address().incarnation() == 0) {
            String line = member + revision + " " + FeatureLevel.SUPPORTED + "\n";
            DurableFiles.write(file, line.getBytes(StandardCharsets.UTF_8));
        }
        String text = Files.exists(file) ? Files.readString(file).strip() : "";
        Matcher line = Pattern.compile(member + "(\\d{1,18})(?: (\\d{1,4}))?").matcher(text);
        if (!line.matches()) {
            return new BootstrapMarkerFile(0, 0);
        }
        return new BootstrapMarkerFile(
                Long.parseLong(line.group(1)), line.group(2) == null ? 0 : Integer.parseInt(line.group(2)));
    }
}
