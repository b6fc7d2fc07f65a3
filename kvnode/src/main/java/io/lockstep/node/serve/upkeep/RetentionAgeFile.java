package io.lockstep.node.serve.upkeep;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link RetentionAgeStore} that is backed by a file. The file contains a sequence of 64-bit numbers, followed by
 * their CRC32C checksum, which is also stored as a 64-bit number. A damaged file is treated as empty.
 */
public final class RetentionAgeFile implements RetentionAgeStore {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionAgeFile.class);

    private final Path file;
    private final BooleanSupplier mayWrite;
    private final Executor thread;
    /** The next write. The clock thread sets it and the writing thread clears it, so at most one task is queued. */
    private final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

    /** What the file holds; null if that is not kept. After the first read, only the writing thread uses it. */
    private long @Nullable [] stored = {};

    /** @param thread runs the writes, one at a time */
    public RetentionAgeFile(Path file, BooleanSupplier mayWrite, Executor thread) {
        this.file = file;
        this.mayWrite = mayWrite;
        this.thread = thread;
    }

    @Override
    public long[] read() {
        LongStream.Builder found = LongStream.builder();
        readRecords(1, record -> found.add(record.get()));
        long[] numbers = found.build().toArray();
        stored = numbers;
        return numbers;
    }

    /** Verifies the file, and then visits its numbers in records of this length, without holding them all. */
    void readRecords(int length, Consumer<LongBuffer> visitor) {
        try {
            if (Files.exists(file)) {
                scan(length, record -> {});
                scan(length, visitor);
                stored = Files.size(file) > Long.BYTES ? null : new long[0];
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} can't be read, so the ages of its revisions or leases restart from zero: {}",
                    file,
                    ExceptionMessages.of(e));
        }
    }

    private void scan(int length, Consumer<LongBuffer> visitor) throws IOException {
        byte[] record = new byte[length * Long.BYTES];
        CRC32C sum = new CRC32C();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            long left = Files.size(file) - Long.BYTES;
            for (; left >= record.length; left -= record.length) {
                in.readFully(record);
                sum.update(record);
                visitor.accept(ByteBuffer.wrap(record).asLongBuffer());
            }
            if (left != 0 || in.readLong() != sum.getValue()) {
                throw new IOException("its checksum is wrong");
            }
        }
    }

    @Override
    public void write(long[] numbers) {
        writePages(() -> List.of(numbers).iterator());
    }

    /** Like {@link #write}, for more numbers than should be in memory. The writing thread fetches the pages. */
    void writePages(Supplier<Iterator<long[]>> pages) {
        if (mayWrite.getAsBoolean() && next.getAndSet(() -> store(pages.get())) == null) {
            thread.execute(() -> Objects.requireNonNull(next.getAndSet(null)).run());
        }
    }

    private void store(Iterator<long[]> pages) {
        long[] first = pages.hasNext() ? pages.next() : new long[0];
        boolean isAll = !pages.hasNext();
        try {
            if (!isAll || !Arrays.equals(first, stored)) {
                DurableFiles.write(file, out -> encode(first, pages, out));
                stored = isAll ? first : null;
            }
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                LOG.warn(
                        "{} can't be written, so a restart will delay automatic compaction or lease expiry: {}",
                        file,
                        ExceptionMessages.of(e));
            }
        }
    }

    private static void encode(long[] first, Iterator<long[]> rest, OutputStream out) throws IOException {
        CheckedOutputStream summed = new CheckedOutputStream(out, new CRC32C());
        summed.write(bytes(first));
        while (rest.hasNext()) {
            summed.write(bytes(rest.next()));
        }
        out.write(bytes(summed.getChecksum().getValue()));
    }

    private static byte[] bytes(long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
        bytes.asLongBuffer().put(numbers);
        return bytes.array();
    }
}
