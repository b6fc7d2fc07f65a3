package io.lockstep.jepsen.nemesis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Damage to one file, with the data that is needed to undo it. The damage and its repair are synced, because the
 * next fault may cut the power.
 *
 * @param original the bytes that the file had from the offset {@code at} on
 */
record FileCorruption(Path file, long at, byte[] original, long sizeAfter) {
    /** The mask of the bit to flip. */
    private static final int BIT = 0x10;

    private static final int MAX_ZEROS = 1 << 20;

    enum Way {
        /** One bit is flipped. */
        FLIP,
        /** The file is truncated. */
        CUT
    }

    /** @param where the position in the file, from 0 (start) to 1 (end of its data: a log may end with zeros) */
    static FileCorruption inflict(Path file, Way way, double where) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long at = (long) (endOfData(channel) * where);
            ByteBuffer original = ByteBuffer.allocate(way == Way.CUT ? (int) (channel.size() - at) : 1);
            channel.read(original, at);
            if (way == Way.CUT) {
                channel.truncate(at);
            } else {
                channel.write(ByteBuffer.wrap(new byte[] {(byte) (original.get(0) ^ BIT)}), at);
            }
            channel.force(true);
            return new FileCorruption(file, at, original.array(), channel.size());
        }
    }

    private static long endOfData(FileChannel channel) throws IOException {
        long from = Math.max(0, channel.size() - MAX_ZEROS);
        ByteBuffer tail = ByteBuffer.allocate((int) (channel.size() - from));
        int end = channel.read(tail, from);
        while (end > 0 && tail.get(end - 1) == 0) {
            end--;
        }
        return from + end;
    }

    /** Undoes the damage, unless the file has been deleted or has changed its size since. */
    void repair() throws IOException {
        if (Files.exists(file) && Files.size(file) == sizeAfter) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(original), at);
                channel.force(true);
            }
        }
    }
}
