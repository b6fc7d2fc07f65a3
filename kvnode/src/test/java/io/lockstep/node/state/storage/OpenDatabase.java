package io.lockstep.node.state.storage;

import java.nio.file.Path;

/** A small state database for one test. */
public record OpenDatabase(StorageMemory memory, Database database) implements AutoCloseable {
    public static OpenDatabase in(Path folder) {
        StorageMemory memory = new StorageMemory(8 << 20, 4 << 20);
        return new OpenDatabase(memory, Database.open(folder.resolve("db"), memory));
    }

    @Override
    public void close() {
        database.close();
        memory.close();
    }
}
