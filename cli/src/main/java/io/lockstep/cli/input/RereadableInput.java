package io.lockstep.cli.input;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Input that can be read twice. A pipe or a device is copied into a private, unlinked temporary file as it is read. So
 * invalid input is noticed at its first line, and not only when the disk is full.
 */
public final class RereadableInput implements AutoCloseable {
    private final FileChannel channel;
    private final long maxBytes;

    /** The input that is not in the file yet; null after its end. */
    private @Nullable InputStream rest;

    private RereadableInput(FileChannel channel, @Nullable InputStream rest, long maxBytes) {
        this.channel = channel;
        this.rest = rest;
        this.maxBytes = maxBytes;
    }

    public static RereadableInput of(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            return new RereadableInput(FileChannel.open(path), null, 0);
        }
        if (Files.isDirectory(path)) {
            throw new IOException(path + " is a folder");
        }
        return copyOf(Files.newInputStream(path));
    }

    /** The copy may take half of the free space in the temporary folder. */
    public static RereadableInput copyOf(InputStream in) throws IOException {
        return copyOf(in, new File(System.getProperty("java.io.tmpdir")).getUsableSpace() / 2);
    }

    static RereadableInput copyOf(InputStream in, long maxBytes) throws IOException {
        FileChannel copy = FileChannel.open(
                Files.createTempFile("kv-input", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        return new RereadableInput(copy, in, maxBytes);
    }

    /** Returns a stream from the first byte. */
    public InputStream fromStart() throws IOException {
        channel.position(0);
        return Channels.newInputStream(new ReadableByteChannel() {
            @Override
            public int read(ByteBuffer into) throws IOException {
                int bytes = channel.read(into);
                return bytes < 0 && copyMore() ? channel.read(into) : bytes;
            }

            @Override
            public boolean isOpen() {
                return channel.isOpen();
            }

            @Override
            public void close() {}
        });
    }

    private boolean copyMore() throws IOException {
        byte[] piece = new byte[64 << 10];
        int bytes = rest == null ? -1 : rest.read(piece);
        if (bytes < 0) {
            rest = null;
            return false;
        }
        if (channel.size() + bytes > maxBytes) {
            throw new IOException("the input is longer than " + (maxBytes >> 20) + " MiB, half of the free space in "
                    + System.getProperty("java.io.tmpdir") + ": save it elsewhere, and name that file");
        }
        for (ByteBuffer left = ByteBuffer.wrap(piece, 0, bytes); left.hasRemaining(); ) {
            channel.write(left, channel.size());
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
