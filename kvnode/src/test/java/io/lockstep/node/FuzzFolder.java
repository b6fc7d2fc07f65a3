package io.lockstep.node;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary folder for one input of a fuzz test, which Jazzer calls without JUnit. */
public record FuzzFolder(Path path) implements AutoCloseable {
    public FuzzFolder() throws IOException {
        this(Files.createTempDirectory("fuzz"));
    }

    public Path write(String name, byte[] content) throws IOException {
        return Files.write(path.resolve(name), content);
    }

    @Override
    public void close() throws IOException {
        DurableFiles.delete(path);
    }
}
