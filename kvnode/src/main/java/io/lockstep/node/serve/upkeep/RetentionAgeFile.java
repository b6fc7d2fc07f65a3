package io.lockstep.node.serve.upkeep;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link RetentionAgeStore} in a file: 64-bit numbers, followed by their CRC32C as another such number. A damaged
 * file counts as empty.
 */
public final class RetentionAgeFile implements RetentionAgeStore {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionAgeFile.class);

    private final Path file;
    private final BooleanSupplier mayWrite;
    private final Executor thread;
    /**
     * The ages to write next. The clock thread sets them and the writing thread clears them, so at most one task is
     * queued.
     */
    private final AtomicReference<long @Nullable []> next = new AtomicReference<>();
    /** What the file holds. After {@link #read}, only the writing thread uses it. */
    private long[] stored = {};

    /** @param thread runs the writes, one at a time */
    public RetentionAgeFile(Path file, BooleanSupplier mayWrite, Executor thread) {
        this.file = file;
        this.mayWrite = mayWrite;
        this.thread = thread;
    }

    @Override
    public long[] read() {
        try {
            if (Files.exists(file)) {
                stored = decode(Files.readAllBytes(file));
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} can't be read, so the ages of its revisions or leases restart from zero: {}",
                    file,
                    ExceptionMessages.of(e));
        }
        return stored;
    }

    @Override
    public void write(long[] numbers) {
        if (mayWrite.getAsBoolean() && next.getAndSet(numbers) == null) {
            thread.execute(() -> store(Objects.requireNonNull(next.getAndSet(null))));
        }
    }

    private void store(long[] numbers) {
        try {
            if (!Arrays.equals(numbers, stored)) {
                DurableFiles.write(file, encode(numbers));
                stored = numbers;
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

    private static byte[] encode(long[] numbers) {
        int length = numbers.length * Long.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length + Long.BYTES);
        bytes.asLongBuffer().put(numbers);
        CRC32C sum = new CRC32C();
        sum.update(bytes.array(), 0, length);
        return bytes.putLong(length, sum.getValue()).array();
    }

    private static long[] decode(byte[] bytes) throws IOException {
        long[] numbers = new long[Math.max(0, bytes.length / Long.BYTES - 1)];
        ByteBuffer.wrap(bytes).asLongBuffer().get(numbers);
        if (!Arrays.equals(encode(numbers), bytes)) {
            throw new IOException("its checksum is wrong");
        }
        return numbers;
    }
}
