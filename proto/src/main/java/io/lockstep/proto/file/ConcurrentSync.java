package io.lockstep.proto.file;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Fsyncs many files at once. One after the other, a snapshot's files would take minutes on a slow disk. */
public final class ConcurrentSync {
    private static final int MAX_THREADS = 32;

    private ConcurrentSync() {}

    /** Blocks until all these files and folders are on disk, in any order. */
    public static void syncAll(List<Path> paths) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(MAX_THREADS, task -> new Thread(task, "lockstep-sync"));
        try {
            for (Future<Path> sync :
                    threads.invokeAll(paths.stream().map(ConcurrentSync::syncOf).toList())) {
                sync.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while syncing files");
        } finally {
            threads.shutdown();
        }
    }

    private static Callable<Path> syncOf(Path path) {
        return () -> {
            PosixFiles.sync(path);
            return path;
        };
    }
}
