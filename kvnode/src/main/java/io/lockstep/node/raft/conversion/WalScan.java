package io.lockstep.node.raft.conversion;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Reads one of RocksDB's write-ahead logs up to the first damage.
 *
 * <p>The file consists of 32 KiB blocks. A write is one fragment, or several if it crosses a block boundary. Each
 * fragment begins with its checksum, length and type (whole, first, middle, last). A write's first fragment also holds
 * its sequence number, which distinguishes a real write from a copy of one inside a user's value.
 */
final class WalScan {
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;
    private static final int SEQUENCE_BYTES = 8;
    private static final int CHECKSUM_MASK = 0xa282ead8;

    private static final int WHOLE = 1;
    private static final int FIRST = 2;
    private static final int MIDDLE = 3;
    private static final int LAST = 4;

    /**
     * The result of scanning a file.
     *
     * @param wholeBytes the offset up to which all writes are intact
     * @param bytes the length of the file; more than {@code wholeBytes} if a write is damaged or truncated
     * @param continuesAfterDamage whether a later write follows the damaged one
     */
    record Outcome(long wholeBytes, long bytes, boolean continuesAfterDamage) {
        boolean isWhole() {
            return wholeBytes == bytes;
        }
    }

    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final long bytes;
    /** The offset of the write that is being read. Everything before it is intact. */
    private long writeStart;

    private boolean insideWrite;
    private boolean damaged;
    /** The sequence number of the last write whose first fragment is intact. */
    private long lastSequence;

    private WalScan(long bytes) {
        this.bytes = bytes;
    }

    static Outcome read(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            WalScan scan = new WalScan(channel.size());
            return scan.read(channel);
        }
    }

    private Outcome read(FileChannel channel) throws IOException {
        for (long start = 0; start < bytes; start += BLOCK_BYTES) {
            fill(channel, start);
            int damagedAt = damaged ? 0 : readFragments(start);
            if (damaged && laterWriteBegins(damagedAt)) {
                return new Outcome(writeStart, bytes, true);
            }
        }
        return new Outcome(insideWrite || damaged ? writeStart : bytes, bytes, false);
    }

    private void fill(FileChannel channel, long start) throws IOException {
        block.clear();
        while (block.hasRemaining() && channel.read(block, start + block.position()) > 0) {
            // A read may return less than was asked for.
        }
        block.flip();
    }

    /** Reads the fragments of a block, and returns the offset of the first damaged one, or else the end of the last. */
    private int readFragments(long start) {
        int at = 0;
        while (at + HEADER_BYTES <= block.limit()) {
            int type = block.get(at + 6);
            if (!isIntact(at) || (type == MIDDLE || type == LAST) != insideWrite) {
                return damagedAt(start, at);
            }
            if (!insideWrite) {
                writeStart = start + at;
            }
            if ((type == WHOLE || type == FIRST) && lengthAt(at) >= SEQUENCE_BYTES) {
                lastSequence = block.getLong(at + HEADER_BYTES);
            }
            insideWrite = type == FIRST || type == MIDDLE;
            at += HEADER_BYTES + lengthAt(at);
        }
        // A remainder that is shorter than a header is padding at the end of a block, but damage at the end of the
        // file.
        return block.limit() < BLOCK_BYTES && at < block.limit() ? damagedAt(start, at) : at;
    }

    private int damagedAt(long start, int at) {
        damaged = true;
        if (!insideWrite) {
            writeStart = start + at;
        }
        return at;
    }

    private boolean laterWriteBegins(int from) {
        for (int at = from; at + HEADER_BYTES <= block.limit(); at++) {
            int type = block.get(at + 6);
            int end = at + HEADER_BYTES + lengthAt(at);
            boolean plausible = type == WHOLE || (type == FIRST && end == BLOCK_BYTES);
            if (plausible && end <= block.limit() && isLater(at) && isIntact(at)) {
                return true;
            }
        }
        return false;
    }

    private boolean isLater(int at) {
        if (lengthAt(at) < SEQUENCE_BYTES) {
            return block.get(at + 6) == FIRST;
        }
        long sequence = block.getLong(at + HEADER_BYTES);
        // A real write has a higher sequence number than the last one, but not higher by more than the file's size:
        // each change takes more than a byte.
        return sequence > lastSequence && (lastSequence == 0 || sequence < lastSequence + bytes);
    }

    private int lengthAt(int at) {
        return Short.toUnsignedInt(block.getShort(at + 4));
    }

    private boolean isIntact(int at) {
        int length = lengthAt(at);
        if (at + HEADER_BYTES + length > block.limit()) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(block.array(), at + 6, 1 + length);
        int value = (int) crc.getValue();
        return Integer.rotateRight(value, 15) + CHECKSUM_MASK == block.getInt(at);
    }
}
