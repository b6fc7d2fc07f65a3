package io.lockstep.node.rpc.lock;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the deletion of a key whose waiter has left. The client may keep the key's lease alive, and then the key
 * would block its queue for good. Any thread may call.
 */
final class LockCleanupRetrier {
    private static final Logger LOG = LoggerFactory.getLogger(LockCleanupRetrier.class);

    /** The memory for deletions that are being repeated. */
    static final int MAX_BYTES = MemoryPlan.ofThisProcess().reduced(16 << 20);

    /** With the longest pause, these take more than an hour. */
    static final int MAX_ATTEMPTS = 1000;

    private static final int OVERHEAD_BYTES = 512;
    private static final long PAUSE_STEP_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 5000;

    private final LongFunction<Executor> afterMillis;

    /** Updated by the threads that complete the deletions. */
    private final Semaphore freeBytes = new Semaphore(MAX_BYTES);

    LockCleanupRetrier(LongFunction<Executor> afterMillis) {
        this.afterMillis = afterMillis;
    }

    /**
     * Starts a deletion, which must be idempotent.
     *
     * @return completes normally after the first attempt, whatever its outcome
     */
    CompletableFuture<Void> run(int keyBytes, Supplier<CompletableFuture<?>> deletion) {
        int bytes = OVERHEAD_BYTES + keyBytes;
        return attempt(deletion).thenAccept(settled -> {
            if (settled) {
                return;
            }
            if (freeBytes.tryAcquire(bytes)) {
                repeat(deletion, bytes, 1);
            } else {
                warn("other such keys use all " + MAX_BYTES + " bytes");
            }
        });
    }

    private void repeat(Supplier<CompletableFuture<?>> deletion, int bytes, int attempts) {
        if (attempts == MAX_ATTEMPTS) {
            freeBytes.release(bytes);
            warn(attempts + " attempts have failed");
            return;
        }
        afterMillis
                .apply(Math.min(MAX_PAUSE_MILLIS, attempts * PAUSE_STEP_MILLIS))
                .execute(() -> {
                    attempt(deletion).thenAccept(settled -> {
                        if (settled) {
                            freeBytes.release(bytes);
                        } else {
                            repeat(deletion, bytes, attempts + 1);
                        }
                    });
                });
    }

    /** Completes with false if the deletion has failed, and another attempt may succeed. */
    private static CompletableFuture<Boolean> attempt(Supplier<CompletableFuture<?>> deletion) {
        try {
            return deletion.get().handle((done, failure) -> failure == null || !isTransient(failure));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(!isTransient(e));
        }
    }

    private static boolean isTransient(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException known
                && (!(known instanceof KvException.Rejected) || known.error() == KvError.AUTH_OLD_REVISION)
                && known.error() != KvError.STOPPED;
    }

    private static void warn(String why) {
        LOG.warn(
                "the key of a client that left a lock or election is not deleted, and stays until its lease ends: {}",
                why);
    }
}
