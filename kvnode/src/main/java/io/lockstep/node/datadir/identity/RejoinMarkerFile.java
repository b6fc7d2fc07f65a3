package io.lockstep.node.datadir.identity;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A marker file that makes a node with an empty directory join a running cluster, although its settings still tell it
 * to bootstrap one. It has one line for the role, and one for each URL.
 *
 * @param learner whether the replaced member was a learner, in case the replacement is interrupted after its removal
 * @param peerUrls the peer URLs of the other members
 */
public record RejoinMarkerFile(boolean learner, List<String> peerUrls) {
    private static final String LEARNER = "learner";
    private static final String VOTER = "voter";

    public RejoinMarkerFile {
        peerUrls = List.copyOf(peerUrls);
    }

    public static Optional<RejoinMarkerFile> in(Path directory) throws IOException {
        if (!DataDirEntry.REJOIN.isIn(directory)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(DataDirEntry.REJOIN.in(directory));
        return Optional.of(new RejoinMarkerFile(
                lines.contains(LEARNER), lines.stream().skip(1).toList()));
    }

    public void write(Path directory) throws IOException {
        String text = (learner ? LEARNER : VOTER) + "\n" + String.join("\n", peerUrls) + "\n";
        DurableFiles.write(DataDirEntry.REJOIN.in(directory), text.getBytes(StandardCharsets.UTF_8));
    }

    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(DataDirEntry.REJOIN.in(directory));
    }
}
