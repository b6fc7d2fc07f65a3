package io.lockstep.node.rpc;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.loops.DaemonThreads;
import io.lockstep.node.mvcc.AnswerFile;
import io.lockstep.node.mvcc.LongAnswer;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers that are too long for memory. They are written to files below the data directory, one at a time on a thread of its own, so that others'
 * reads keep theirs; then each leaves piece by piece as its client takes it. Whoever asks for one meanwhile waits.
 */
public final class LongAnswers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LongAnswers.class);

    /** Between two looks at how much the disk has left. */
    private static final long LOOK_BYTES = 16 << 20;

    private static final long RECHECK_MILLIS = 100;
    private static final long CLOSE_PATIENCE_MILLIS = 2_000;

    /**
     * @param heldBytes a longer answer is written to disk
     * @param maxWaiting calls that wait for their turn; one more is refused
     * @param maxWait until an answer is there, if its client gives it so long
     * @param unreadPatience for a client to take a short answer: see {@code UnreadAnswers}
     * @param maxDiskBytes of all such answers; one that needs more waits until clients have taken others
     * @param minFreeBytes of the disk, which no answer takes: more than what has the node say no to writes
     */
    public record Limits(
            long heldBytes,
            int maxWaiting,
            Duration maxWait,
            Duration unreadPatience,
            long maxDiskBytes,
            long minFreeBytes) {
        /** An answer that is sorted is written twice, and may be 2 GiB long. */
        public static Limits defaults(long minFreeBytes) {
            return new Limits(4 << 20, 1000, Duration.ofSeconds(60), Duration.ofSeconds(60), 4L << 30, minFreeBytes);
        }
    }

    private final Path directory;
    private final Limits limits;
    private final ThreadPoolExecutor thread;
    private final AtomicLong made = new AtomicLong();
    /** Guarded by this: of all files. Added to by the thread that writes, taken from by whoever sent an answer. */
    private long onDisk;

    /** @param directory whose content is removed */
    public LongAnswers(Path directory, Limits limits) throws IOException {
        this.directory = directory;
        this.limits = limits;
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> left = Files.newDirectoryStream(directory)) {
                for (Path file : left) {
                    Files.delete(file);
                }
            }
        }
        thread = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(limits.maxWaiting()),
                task -> DaemonThreads.newThread(task, "lockstep-long-answer"));
        thread.allowCoreThreadTimeOut(true);
    }

    public long heldBytes() {
        return limits.heldBytes();
    }

    public Duration unreadPatience() {
        return limits.unreadPatience();
    }

    /** Has the work done when it is its turn. It gets more time than short answers, as others may be in front of it. */
    public <R> CompletableFuture<R> inTurn(RpcCall call, Supplier<CompletableFuture<R>> work) {
        call.extend(limits.maxWait());
        try {
            return CompletableFuture.supplyAsync(work, thread).thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new KvException.Failed(KvError.ANSWERS_WAIT, limits.maxWaiting() + " wait, which is the limit"));
        }
    }

    /** @param write fills the file; in its turn */
    public LongAnswer write(RpcCall call, Function<AnswerFile, LongAnswer> write) {
        AnswerFile file = open(new Growth(call));
        try {
            LongAnswer answer = write.apply(file);
            answer.sizeBytes();
            return answer;
        } catch (RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private AnswerFile open(Growth growth) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new KvException.Failed(KvError.ANSWER_NOT_WRITTEN, Reason.of(e));
        }
        return AnswerFile.create(directory.resolve(Long.toString(made.incrementAndGet())), growth);
    }

    /** What one file may take; less than 0 when it is gone. */
    private final class Growth implements LongConsumer {
        private final RpcCall call;
        private long lookAgainIn;

        Growth(RpcCall call) {
            this.call = call;
        }

        @Override
        public void accept(long bytes) {
            if (bytes > 0) {
                requireFree(bytes);
                awaitSpace(bytes);
            }
            synchronized (LongAnswers.this) {
                onDisk += bytes;
                LongAnswers.this.notifyAll();
            }
        }

        private void requireFree(long bytes) {
            lookAgainIn -= bytes;
            if (lookAgainIn < 0) {
                lookAgainIn = LOOK_BYTES;
                long free = directory.toFile().getUsableSpace();
                if (free - LOOK_BYTES - bytes < limits.minFreeBytes()) {
                    throw new KvException.Failed(
                            KvError.ANSWER_NOT_WRITTEN,
                            free + " bytes are free, and " + limits.minFreeBytes()
                                    + " must stay so, twice --min-free-bytes");
                }
            }
        }

        /** Those who hold the rest have their answers, and a bounded time to take them. */
        private void awaitSpace(long bytes) {
            synchronized (LongAnswers.this) {
                while (onDisk + bytes > limits.maxDiskBytes()) {
                    if (call.isExpired()) {
                        throw new KvException.Failed(
                                KvError.ANSWER_NOT_WRITTEN,
                                "all such answers may take " + limits.maxDiskBytes() + " bytes of it");
                    }
                    requireWanted();
                    try {
                        LongAnswers.this.wait(RECHECK_MILLIS);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new KvException.Failed(KvError.STOPPED);
                    }
                }
            }
            requireWanted();
        }

        private void requireWanted() {
            if (call.isCancelled()) {
                throw new KvException.Failed(KvError.CANCELLED);
            }
        }
    }

    /** On disk, until clients have taken them. */
    public synchronized long bytes() {
        return onDisk;
    }

    /** Calls that wait for their turn. */
    public int waiting() {
        return thread.getQueue().size();
    }

    /** What is being written reads from the state, so this waits for its end. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("a long answer is still being written {} ms after its end", CLOSE_PATIENCE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
