package io.lockstep.harness.disk;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where a node keeps its data. */
public sealed interface NodeDisk permits NodeDisk.Folder, LoopDeviceDisk {

    void create() throws IOException;

    Path dataFolder();

    /** Deletes all data. */
    default void clear() throws IOException {
        DurableFiles.delete(dataFolder());
    }

    /** A plain folder. It keeps all data when a process is killed, and cannot simulate a power cut. */
    record Folder(Path folder) implements NodeDisk {

        @Override
        public void create() throws IOException {
            Files.createDirectories(folder);
        }

        @Override
        public Path dataFolder() {
            return folder.resolve("data");
        }
    }
}
