package io.lockstep.bench.crowd;

import io.lockstep.bench.http2.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection and token, which it repairs as a good client library does. It moves to the next member if its
 * connection ends, logs in again if its token is refused, and backs off between attempts.
 */
final class Session {
    private static final long FIRST_BACKOFF_MILLIS = 100;
    private static final long MAX_BACKOFF_MILLIS = 1_000;

    private final Crowd crowd;
    private final List<String> endpoints;
    private final FailureCounts failures;
    private int attempts;
    private @Nullable CompletableFuture<Connection> connection;
    private @Nullable CompletableFuture<String> token;

    /** @param endpoints in the order in which this client tries them */
    Session(Crowd crowd, List<String> endpoints, FailureCounts failures) {
        this.crowd = crowd;
        this.endpoints = endpoints;
        this.failures = failures;
    }

    /** Starts a task again whenever it ends. */
    void keepRunning(Function<Connection, CompletableFuture<?>> task) {
        keepRunning(task, FIRST_BACKOFF_MILLIS);
    }

    private void keepRunning(Function<Connection, CompletableFuture<?>> task, long backoffMillis) {
        long beginNanos = System.nanoTime();
        attempt(task).whenComplete((value, failure) -> {
            boolean lasted = System.nanoTime() - beginNanos > TimeUnit.MILLISECONDS.toNanos(MAX_BACKOFF_MILLIS);
            long millis = lasted ? FIRST_BACKOFF_MILLIS : backoffMillis;
            Duration jittered = Duration.ofMillis(ThreadLocalRandom.current().nextLong(millis / 2, millis));
            crowd.after(jittered, () -> keepRunning(task, Math.min(2 * millis, MAX_BACKOFF_MILLIS)));
        });
    }

    /** Runs a task once, after connecting and logging in if necessary. A failure is counted. */
    CompletableFuture<?> attempt(Function<Connection, CompletableFuture<?>> task) {
        return connected().thenCompose(open -> withToken(open, task)).whenComplete((value, failure) -> {
            if (failure != null) {
                failures.add(failure);
            }
        });
    }

    private CompletableFuture<Connection> connected() {
        if (connection == null
                || connection.isCompletedExceptionally()
                || (connection.isDone() && !connection.join().isOpen())) {
            connection = crowd.connect(endpoints.get(attempts++ % endpoints.size()));
        }
        return connection;
    }

    private CompletableFuture<?> withToken(Connection open, Function<Connection, CompletableFuture<?>> task) {
        if (token == null || token.isCompletedExceptionally()) {
            token = Requests.logIn(open);
        }
        CompletableFuture<String> used = token;
        return used.thenCompose(text -> task.apply(open.withToken(text))).whenComplete((value, failure) -> {
            // A watch has only the text of its error. Another task may have replaced the token already.
            if (failure != null
                    && token == used
                    && FailureCounts.textOf(failure).contains("invalid auth token")) {
                token = null;
            }
        });
    }
}
