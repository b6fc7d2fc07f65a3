package io.lockstep.harness.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A plain folder. It keeps all data when a process is killed, and cannot simulate a power cut. */
public record FolderDisk(Path folder) implements Disk {

    @Override
    public void create() throws IOException {
        Files.createDirectories(folder);
    }

    @Override
    public Path dataFolder() {
        return folder.resolve("data");
    }
}
