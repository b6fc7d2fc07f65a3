package io.lockstep.node.storage;

import com.google.protobuf.ByteString;
import io.lockstep.node.loops.DaemonThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Brings the current versions of several keys into the row cache at the same time.
 *
 * <p><b>Problem.</b> A put reads the version that it replaces. Beyond the file cache, the apply thread would wait for
 * the disk once for each put, although a disk serves many reads at once.
 *
 * <p><b>Why it is safe.</b> The threads only read, and the apply thread waits for them. So no write and no close of the
 * database comes between, and the queue holds one task for each thread at most.
 */
public final class ReadAhead implements AutoCloseable {
    private static final int THREADS = 8;
    private static final int IDLE_SECONDS = 10;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(THREADS),
            new DaemonThreads("lockstep-read-ahead-"));

    /** Starts no thread before it is needed. */
    public ReadAhead() {
        threads.allowCoreThreadTimeOut(true);
    }

    /** Blocks until all keys are read. Apply thread only. */
    public void read(Database database, List<ByteString> keys) {
        AtomicInteger next = new AtomicInteger();
        Runnable reader = () -> {
            try {
                for (int index = next.getAndIncrement(); index < keys.size(); index = next.getAndIncrement()) {
                    var unused = database.current(keys.get(index).toByteArray());
                }
            } catch (StorageException unreadable) {
                // The command that needs this row fails in the same way.
            }
        };
        List<CompletableFuture<Void>> others = Stream.generate(() -> CompletableFuture.runAsync(reader, threads))
                .limit(Math.max(0, Math.min(THREADS, keys.size() - 1)))
                .toList();
        try {
            reader.run();
        } finally {
            CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new)).join();
        }
    }

    @Override
    public void close() {
        DaemonThreads.finish(threads, LoggerFactory.getLogger(ReadAhead.class));
    }
}
