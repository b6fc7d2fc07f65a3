package io.lockstep.proto.file;

import java.io.File;
import java.nio.file.Path;

/** Tells whether a write would fit on a disk. */
public final class FreeSpace {
    /** Covers the file system's metadata, and small files that others write meanwhile. */
    public static final long MARGIN_BYTES = 1 << 20;

    private FreeSpace() {}

    /** Whether this many bytes fit on the disk of an existing path. True if the file system reports no size. */
    public static boolean fits(Path path, long bytes) {
        File file = path.toFile();
        return file.getUsableSpace() >= bytes + MARGIN_BYTES || file.getTotalSpace() == 0;
    }
}
