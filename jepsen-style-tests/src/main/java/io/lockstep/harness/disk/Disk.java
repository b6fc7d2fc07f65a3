package io.lockstep.harness.disk;

import io.lockstep.harness.process.RunFolder;
import java.io.IOException;
import java.nio.file.Path;

/** Where a node keeps its data. */
public sealed interface Disk permits FolderDisk, LoopDisk {

    void create() throws IOException;

    Path dataFolder();

    /** Deletes all data. */
    default void clear() throws IOException {
        RunFolder.deleteTree(dataFolder());
    }
}
