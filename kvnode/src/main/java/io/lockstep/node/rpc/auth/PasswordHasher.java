package io.lockstep.node.rpc.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords with bcrypt, which is slow on purpose (about 60 ms at cost 10). It has a few
 * low-priority threads and a short queue of its own, so a flood of log-ins can hold up only other password work.
 */
public final class PasswordHasher implements AutoCloseable {
    /** The longest password that bcrypt accepts. */
    public static final int MAX_BYTES = 72;

    /** How many passwords may wait for a thread; further ones are rejected as "too many requests". */
    static final int MAX_WAITING = 64;

    private static final BCrypt.Version VERSION = BCrypt.Version.VERSION_2A;

    private final int cost;
    private final ThreadPoolExecutor threads;
    /**
     * The hash of a random password. An unknown user's password is checked against it, so that the rejection takes as
     * long as for a known user.
     */
    private final byte[] nobodysHash;

    /** @param cost 4 to 31: each step doubles the work */
    public PasswordHasher(int cost) {
        this.cost = cost;
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        threads = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), task -> {
                    Thread thread = new Thread(task, "lockstep-passwords");
                    thread.setDaemon(true);
                    thread.setPriority(Thread.MIN_PRIORITY);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        byte[] unguessable = new byte[32];
        new SecureRandom().nextBytes(unguessable);
        // Compute a cheap hash and overwrite its cost field, which alone decides how long verifying takes.
        nobodysHash = BCrypt.with(VERSION).hash(4, unguessable);
        byte[] digits = (cost < 10 ? "0" + cost : "" + cost).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(digits, 0, nobodysHash, 4, 2);
    }

    /**
     * Hashes a password. Fails with PASSWORD_TOO_LONG, TOO_MANY_REQUESTS or TIMEOUT.
     *
     * @param deadlineNanos on the clock of {@link System#nanoTime}; the work is not started after it
     */
    public CompletableFuture<String> hash(String password, long deadlineNanos) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_BYTES) {
            return CompletableFuture.failedFuture(new KvException.Rejected(KvError.PASSWORD_TOO_LONG));
        }
        return onThreads(
                () -> new String(
                        BCrypt.with(VERSION, new SecureRandom(), LongPasswordStrategies.none())
                                .hash(cost, bytes),
                        StandardCharsets.US_ASCII),
                deadlineNanos);
    }

    /**
     * Whether the password matches the hash. An empty password never does, even though Lockstep 0.1.0 stored hashes of
     * empty passwords. Fails with TOO_MANY_REQUESTS or TIMEOUT.
     *
     * @param hash null if the user has no password, so that none matches
     */
    public CompletableFuture<Boolean> matches(String password, @Nullable ByteString hash, long deadlineNanos) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        byte[] compared = hash == null ? nobodysHash : hash.toByteArray();
        return onThreads(
                () -> BCrypt.verifyer(VERSION, LongPasswordStrategies.none()).verify(bytes, compared).verified
                        && hash != null
                        && bytes.length > 0
                        && bytes.length <= MAX_BYTES,
                deadlineNanos);
    }

    private <T> CompletableFuture<T> onThreads(Supplier<T> work, long deadlineNanos) {
        CompletableFuture<T> done = new CompletableFuture<>();
        Runnable task = () -> {
            if (done.isDone()) {
                return; // The caller is gone.
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                done.completeExceptionally(new KvException.Failed(KvError.TIMEOUT));
                return;
            }
            try {
                done.complete(work.get());
            } catch (RuntimeException | Error e) {
                done.completeExceptionally(e);
            }
        };
        try {
            threads.execute(task);
        } catch (RejectedExecutionException full) {
            done.completeExceptionally(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
        }
        return done;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
