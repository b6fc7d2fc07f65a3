package io.lockstep.node.state.storage;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.loops.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * Prefetches the current versions of several keys into the row cache, in parallel.
 *
 * <p><b>Problem.</b> A put reads the version that it replaces. If the data exceeds the file cache, the apply thread
 * would wait for the disk once for each put, although a disk serves many reads at once.
 *
 * <p><b>Why it is safe.</b> The threads only read, and the apply thread waits for them. So the database is neither
 * written nor closed meanwhile, and the queue holds at most one task for each thread.
 */
public final class RowPrefetcher implements AutoCloseable {
    private static final int THREADS = 8;
    private static final int IDLE_SECONDS = 10;

    private final ThreadPoolExecutor threads;

    /** Starts no thread before it is needed. */
    public RowPrefetcher() {
        this(new DaemonThreads("lockstep-read-ahead-"));
    }

    RowPrefetcher(ThreadFactory factory) {
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(THREADS), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Blocks until all keys are read. Apply thread only. */
    public void read(Database database, List<ByteString> keys) {
        AtomicInteger next = new AtomicInteger();
        Runnable reader = () -> {
            try {
                for (int index = next.getAndIncrement(); index < keys.size(); index = next.getAndIncrement()) {
                    database.current(keys.get(index).toByteArray());
                }
            } catch (StorageException unreadable) {
                // The command that needs this row fails in the same way.
            }
        };
        List<CompletableFuture<Void>> others = start(reader, Math.min(THREADS, keys.size() - 1));
        try {
            reader.run();
        } finally {
            CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new)).join();
        }
    }

    private List<CompletableFuture<Void>> start(Runnable reader, int count) {
        List<CompletableFuture<Void>> started = new ArrayList<>();
        try {
            while (started.size() < count) {
                started.add(CompletableFuture.runAsync(reader, threads));
            }
        } catch (OutOfMemoryError | RejectedExecutionException noThread) {
            // The process may be at its limit of threads. Fewer readers only take longer.
        }
        return started;
    }

    @Override
    public void close() {
        DaemonThreads.finish(threads, LoggerFactory.getLogger(RowPrefetcher.class));
    }
}
