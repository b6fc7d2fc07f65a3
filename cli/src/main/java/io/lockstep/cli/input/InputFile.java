package io.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Input that can be read twice. A pipe or device is first copied into a private, unlinked temporary file. */
public final class InputFile implements AutoCloseable {
    private final FileChannel channel;

    private InputFile(FileChannel channel) {
        this.channel = channel;
    }

    public static InputFile of(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            return new InputFile(FileChannel.open(path));
        }
        if (Files.isDirectory(path)) {
            throw new IOException(path + " is a folder");
        }
        try (InputStream in = Files.newInputStream(path)) {
            return copyOf(in);
        }
    }

    public static InputFile copyOf(InputStream in) throws IOException {
        FileChannel copy = FileChannel.open(
                Files.createTempFile("kv-input", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            in.transferTo(Channels.newOutputStream(copy));
            return new InputFile(copy);
        } catch (IOException | RuntimeException failed) {
            copy.close();
            throw failed;
        }
    }

    /** Returns a stream from the first byte. The caller must not close it. */
    public InputStream fromStart() throws IOException {
        return Channels.newInputStream(channel.position(0));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
