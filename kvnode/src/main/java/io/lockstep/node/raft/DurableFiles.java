package io.lockstep.node.raft;

import io.lockstep.proto.file.Posix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.stream.Stream;

/** Writes the small files that identify a data directory. A crash never leaves one half-written. */
public final class DurableFiles {
    private DurableFiles() {}

    public static void write(Path file, byte[] content) throws IOException {
        Posix.writeDurably(file, content);
    }

    /** Deletes a file, or a directory with all that is in it, if it exists. Follows no link. */
    public static void delete(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(path)) {
            for (Path each : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }

    /** Returns a random number that identifies a disk or a member. It is never 0, which means "none". */
    public static long newNonce() {
        SecureRandom random = new SecureRandom();
        long nonce = 0;
        while (nonce == 0) {
            nonce = random.nextLong();
        }
        return nonce;
    }
}
