package io.lockstep.proto.file;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Replaces small files so that a crash never leaves one half-written, and deletes folders. */
public final class DurableFiles {
    /** The name suffix of a file or folder that is still being written. */
    public static final String UNFINISHED = ".tmp";

    /** Writes the content of a file. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private DurableFiles() {}

    /** Writes a small file to disk. After a power cut it has its old content, or all of the new. */
    public static void write(Path file, byte[] content) throws IOException {
        write(file, out -> out.write(content));
    }

    /** The same for content that is written in pieces. */
    public static void write(Path file, Content content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + UNFINISHED);
        try (OutputStream out = Files.newOutputStream(temporary)) {
            content.writeTo(out);
        }
        PosixFiles.sync(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        PosixFiles.syncName(file);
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
}
