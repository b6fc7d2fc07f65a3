package io.lockstep.node.rpc.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.ConnectingClients;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords with bcrypt, which is slow on purpose (about 60 ms at cost 10). It has a few
 * low-priority threads and a queue of its own, so a flood of log-ins can hold up only other password work.
 */
public final class PasswordHasher implements AutoCloseable {
    /** The longest password that bcrypt accepts. */
    public static final int MAX_BYTES = 72;

    /** The time limit of a log-in. It may wait for three quarters of it. */
    public static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final int MAX_WAITING = 16_384;
    private static final long MAX_WAITING_BYTES = MemoryPlan.ofThisProcess().scaled(16 << 20);

    private static final int SALT_AND_HASH_CHARS = 53;
    private static final BCrypt.Version VERSION = BCrypt.Version.VERSION_2A;

    private final int cost;
    private final ThreadPoolExecutor threads;
    private final Budget turns;
    private final PasswordWorkQueue queue;
    private final ConnectingClients connecting;
    /**
     * A well-formed hash of no known password. An unknown user's password is checked against it, so that the rejection takes as
     * long as for a known user.
     */
    private final byte[] nobodysHash;

    /**
     * The call that waits for the work.
     *
     * @param requestBytes the memory that it holds meanwhile
     * @param deadlineNanos on the clock of {@link System#nanoTime}
     */
    public record Caller(ClientId client, int requestBytes, long deadlineNanos) {}

    /** Includes the name, because unknown users would otherwise share their checks, which would give them away. */
    private record CheckInputs(
            String user,
            ByteString passwordDigest,
            @Nullable ByteString hash) {}

    /** @param cost 4 to 31: each step doubles the work */
    public PasswordHasher(int cost, AdmissionControl admission) {
        this.cost = cost;
        int count = Math.max(1, MemoryPlan.ofThisProcess().processors() / 2);
        threads = new ThreadPoolExecutor(count, count, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(count), task -> {
            Thread thread = new Thread(task, "lockstep-passwords");
            thread.setDaemon(true);
            thread.setPriority(Thread.MIN_PRIORITY);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
        turns = admission.newBudget("log_ins", new BudgetLimits(count, MAX_WAITING, MAX_WAITING_BYTES, TIMEOUT));
        queue = new PasswordWorkQueue(turns, threads);
        connecting = admission.connectingClients();
        // The cost field alone decides how long verifying takes.
        nobodysHash = ((cost < 10 ? "$2a$0" : "$2a$") + cost + "$" + ".".repeat(SALT_AND_HASH_CHARS))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Hashes a password. Fails with PASSWORD_TOO_LONG or TOO_MANY_REQUESTS. */
    public CompletableFuture<String> hash(String password, Caller caller) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_BYTES) {
            return CompletableFuture.failedFuture(new KvException.Rejected(KvError.PASSWORD_TOO_LONG));
        }
        return queue.run(
                caller,
                () -> new String(
                        BCrypt.with(VERSION, new SecureRandom(), LongPasswordStrategies.none())
                                .hash(cost, bytes),
                        StandardCharsets.US_ASCII));
    }

    /**
     * Whether the password matches the hash. An empty password never does, even though Lockstep 0.1.0 stored hashes of
     * empty passwords. Fails with TOO_MANY_REQUESTS.
     *
     * @param hash null if the user has no password, so that none matches
     */
    public CompletableFuture<Boolean> matches(String user, String password, @Nullable ByteString hash, Caller caller) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        byte[] compared = hash == null ? nobodysHash : hash.toByteArray();
        CompletableFuture<Boolean> result = queue.check(
                caller,
                new CheckInputs(user, ByteString.copyFrom(Sha256.of(bytes)), hash),
                () -> BCrypt.verifyer(VERSION, LongPasswordStrategies.none()).verify(bytes, compared).verified
                        && hash != null
                        && bytes.length > 0
                        && bytes.length <= MAX_BYTES);
        long sinceNanos = System.nanoTime();
        result.whenComplete((right, failure) -> {
            if (failure != null || right) { // a client with a wrong password could renew no lease
                long nowNanos = System.nanoTime();
                connecting.onWaitEnded(nowNanos - sinceNanos, nowNanos);
            }
        });
        return result;
    }

    @Override
    public void close() {
        turns.close(new KvException.Failed(KvError.STOPPED));
        threads.shutdown();
    }
}
