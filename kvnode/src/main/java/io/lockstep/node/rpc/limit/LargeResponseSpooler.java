package io.lockstep.node.rpc.limit;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes responses that are too large for memory to files in the data directory, from which they are sent as fast as
 * their clients read. A dedicated thread writes one response at a time, so that the read pool stays free for other reads.
 */
public final class LargeResponseSpooler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LargeResponseSpooler.class);

    /** The disk's free space is checked each time this many bytes have been written. */
    private static final long BYTES_PER_SPACE_CHECK = 16 << 20;

    private static final long RECHECK_MILLIS = 100;

    /**
     * Limits on the responses that are written to disk.
     *
     * @param heldBytes a response above this size is written to disk
     * @param maxWaiting how many calls may wait for the writing thread; further ones are rejected
     * @param maxWait how long such a call may wait for the thread, and then for disk space
     * @param unreadTimeout how long a client may take to read a short response; see {@code SlowClients}
     * @param maxDiskBytes the total size of all files; at this limit, writing waits until clients have read other
     *     responses
     * @param minFreeBytes the disk space that must stay free; more than the threshold at which the node rejects writes
     */
    public record Limits(
            long heldBytes,
            int maxWaiting,
            Duration maxWait,
            Duration unreadTimeout,
            long maxDiskBytes,
            long minFreeBytes) {

        /** The default disk limit is 4 GiB, because a response may be 2 GiB long, and a sorted one is written twice. */
        public static Limits defaults(long minFreeBytes) {
            return new Limits(
                    ResponseMemoryLimits.MAX_HELD_BYTES,
                    10_000,
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(60),
                    4L << 30,
                    minFreeBytes);
        }
    }

    private final Path directory;
    private final Limits limits;
    private final ThreadPoolExecutor thread;
    private final FairExecutor turns;

    /** Whose response lacks disk space. Written by the writing thread, read by the one that drops unread responses. */
    private volatile @Nullable ClientId waitingForSpace;

    private final AtomicLong made = new AtomicLong();
    /** The size of all files. Guarded by this: the writing thread adds, and the threads that send responses subtract. */
    private long onDisk;

    /** @param directory holds the files; anything left in it is deleted */
    public LargeResponseSpooler(Path directory, Limits limits, AdmissionControl admission) throws IOException {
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
                new ArrayBlockingQueue<>(1),
                task -> DaemonThreads.newThread(task, "lockstep-long-answer"));
        thread.allowCoreThreadTimeOut(true);
        turns = new FairExecutor(
                admission.newBudget("long_answers", new BudgetLimits(1, limits.maxWaiting(), limits.maxWait())),
                thread);
    }

    public long heldBytes() {
        return limits.heldBytes();
    }

    public Duration unreadTimeout() {
        return limits.unreadTimeout();
    }

    /** Queues the work for the writing thread, and extends the call's deadline to allow for writing. */
    public <R> CompletableFuture<R> enqueue(RpcCall call, Supplier<CompletableFuture<R>> work) {
        call.extend(limits.maxWait());
        // The inner future keeps the work's own failures apart from a refusal by the queue.
        return turns.submit(call, () -> CompletableFuture.completedFuture(work.get()))
                .exceptionally(failure -> CompletableFuture.failedFuture(
                        KvException.causeOf(failure) instanceof KvException
                                ? new KvException.Failed(
                                        KvError.ANSWERS_WAIT,
                                        "at most " + limits.maxWaiting() + " may wait, for "
                                                + limits.maxWait().toSeconds() + " s")
                                : failure))
                .thenCompose(Function.identity());
    }

    /** Creates a file and lets {@code write} fill it. Must run within {@link #enqueue}. */
    public SpilledResponse write(RpcCall call, Function<ResponseSpillFile, SpilledResponse> write) {
        ResponseSpillFile file = open(new Growth(call));
        try {
            SpilledResponse response = write.apply(file);
            response.sizeBytes();
            return response;
        } catch (RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private ResponseSpillFile open(Growth growth) {
        try {
            PosixFiles.createRestrictedDirectories(directory);
        } catch (IOException e) {
            throw new KvException.Failed(KvError.ANSWER_NOT_WRITTEN, ExceptionMessages.of(e));
        }
        return ResponseSpillFile.create(directory.resolve(Long.toString(made.incrementAndGet())), growth);
    }

    /**
     * Accounts for the growth of one file, and enforces the disk limits. Gets a negative number when the file is
     * deleted.
     */
    private final class Growth implements LongConsumer {
        private final RpcCall call;
        private long bytesUntilSpaceCheck;

        Growth(RpcCall call) {
            this.call = call;
        }

        @Override
        public void accept(long bytes) {
            if (bytes > 0) {
                requireFree(bytes);
                awaitSpace(bytes);
            }
            synchronized (LargeResponseSpooler.this) {
                onDisk += bytes;
                LargeResponseSpooler.this.notifyAll();
            }
        }

        private void requireFree(long bytes) {
            bytesUntilSpaceCheck -= bytes;
            if (bytesUntilSpaceCheck < 0) {
                bytesUntilSpaceCheck = BYTES_PER_SPACE_CHECK;
                long free = directory.toFile().getUsableSpace();
                if (free - BYTES_PER_SPACE_CHECK - bytes < limits.minFreeBytes()) {
                    throw new KvException.Failed(
                            KvError.ANSWER_NOT_WRITTEN,
                            free + " bytes are free, and " + limits.minFreeBytes()
                                    + " must stay free, twice --min-free-bytes");
                }
            }
        }

        /**
         * Waits for space. The other files are complete and their clients have a time limit, so their space will be
         * released.
         */
        private void awaitSpace(long bytes) {
            synchronized (LargeResponseSpooler.this) {
                while (onDisk + bytes > limits.maxDiskBytes()) {
                    if (call.isExpired()) {
                        throw new KvException.Failed(
                                KvError.ANSWER_NOT_WRITTEN,
                                "all such answers may take " + limits.maxDiskBytes() + " bytes of it");
                    }
                    requireWanted();
                    waitingForSpace = call.clientId();
                    try {
                        LargeResponseSpooler.this.wait(RECHECK_MILLIS);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new KvException.Failed(KvError.STOPPED);
                    } finally {
                        waitingForSpace = null;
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

    public Optional<ClientId> waitingForSpace() {
        return Optional.ofNullable(waitingForSpace);
    }

    /** Returns the size of all responses that are on disk. */
    public synchronized long bytes() {
        return onDisk;
    }

    /** Returns how many calls wait for the writing thread. */
    public int waiting() {
        return turns.waiting();
    }

    /** Stops the writing thread and waits for it, because it reads from the state, which is closed next. */
    @Override
    public void close() {
        DaemonThreads.stop(thread, LOG);
    }
}
