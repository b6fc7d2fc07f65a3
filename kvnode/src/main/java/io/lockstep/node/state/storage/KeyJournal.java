package io.lockstep.node.state.storage;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.ObjIntConsumer;

/** A list of keys in a temporary file, each with a tag of one signed byte. One thread uses an instance. */
public final class KeyJournal implements AutoCloseable {
    private static final int HEAD_BYTES = 1 + Integer.BYTES;

    private final Path file;
    private final FileChannel channel;
    private final DataOutputStream out;
    private long end;

    KeyJournal(Path directory) {
        try {
            file = Files.createTempFile(directory, SstIngestWriter.PREFIX, "");
            channel = FileChannel.open(file, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw failure(directory, e);
        }
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    }

    public void add(byte[] key, int tag) {
        try {
            out.writeByte(tag);
            out.writeInt(key.length);
            out.write(key);
            end += HEAD_BYTES + key.length;
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** Returns the position after the last key. The first key has the position 0. */
    public long end() {
        return end;
    }

    /** Visits the keys from a position on, in the order in which they were added. The visitor must not add any. */
    public void forEach(long from, ObjIntConsumer<byte[]> visitor) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            out.flush();
            in.skipNBytes(from);
            for (long position = from; position < end; ) {
                int tag = in.readByte();
                byte[] key = new byte[in.readInt()];
                in.readFully(key);
                position += HEAD_BYTES + key.length;
                visitor.accept(key, tag);
            }
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    /** Drops the keys from a position on. */
    public void truncate(long position) {
        try {
            out.flush();
            channel.truncate(position);
            end = position;
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    private static UncheckedIOException failure(Path path, IOException cause) {
        return new UncheckedIOException("cannot use " + path + ", is the disk full? " + cause.getMessage(), cause);
    }
}
