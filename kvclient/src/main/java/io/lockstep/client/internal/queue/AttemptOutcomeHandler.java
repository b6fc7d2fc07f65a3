package io.lockstep.client.internal.queue;

import io.lockstep.client.WorkQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of an item after an attempt: it is finished, waits for the next attempt, or becomes a dead
 * letter.
 */
record AttemptOutcomeHandler(ClaimedItem item, WorkerSettings settings, RateLimitedWorkerLog log) {
    private static final int MAX_ERROR_CHARS = 1000;
    private static final Duration DELAY_IF_NOT_MOVED = Duration.ofMinutes(5);

    /**
     * Whether the item had used up its attempts before this claim. That happens if the worker of the last attempt never
     * reported its outcome.
     */
    boolean isExhausted() {
        return item.attempt() > settings.attempts();
    }

    /**
     * Moves an exhausted item to the dead letters. Claims after the last attempt don't count as attempts: their workers
     * died before they had moved the item.
     */
    CompletableFuture<?> exhausted() {
        return moveToDeadLetters(settings.attempts(), "the worker died, lost its lease or released the item", null);
    }

    /**
     * Settles the item after the handler has run.
     *
     * @param thrown the handler's exception, or null if it returned normally
     */
    CompletableFuture<?> handled(@Nullable Throwable thrown) {
        if (item.isFinished() || item.isReleased()) {
            if (thrown != null) {
                log.warn(
                        RateLimitedWorkerLog.Kind.ATTEMPT,
                        "the handler failed after it had finished or released its item",
                        thrown);
            }
            return CompletableFuture.completedFuture(null);
        }
        Optional<String> error = thrown == null ? item.unfinished() : Optional.of(thrown.toString());
        if (error.isEmpty()) {
            return item.itemClaim().finish();
        }
        if (item.attempt() >= settings.attempts()) {
            return moveToDeadLetters(item.attempt(), error.get(), thrown);
        }
        log.warn(
                RateLimitedWorkerLog.Kind.ATTEMPT,
                "attempt " + item.attempt() + " of " + settings.attempts() + " failed: " + error.get(),
                thrown);
        return item.itemClaim().postpone(settings.delayAfter(item.attempt()));
    }

    /**
     * Moves the item to the dead letters, if need be with a shorter error. If that fails too, the item stays in its
     * queue. It is delayed only if the cluster has refused the move: an outage is retried until the lease is lost.
     */
    private CompletableFuture<?> moveToDeadLetters(int attempts, String error, @Nullable Throwable thrown) {
        String shortened = start(error, MAX_ERROR_CHARS);
        log.warn(
                RateLimitedWorkerLog.Kind.DEAD_LETTER,
                "an item goes to the dead letters after attempt " + attempts + ": " + shortened,
                thrown);
        return item.itemClaim()
                .moveToDeadLetters(item.value(), new WorkQueue.Failure(attempts, shortened))
                .exceptionallyCompose(tooLarge -> item.itemClaim()
                        .moveToDeadLetters(
                                item.value(),
                                new WorkQueue.Failure(attempts, start(error, QueueKeyLayout.SHORT_ERROR_CHARS))))
                .exceptionallyCompose(failure -> item.itemClaim()
                        .postpone(item.itemClaim().lease().isAlive() ? DELAY_IF_NOT_MOVED : Duration.ZERO)
                        .thenCompose(postponed -> CompletableFuture.failedFuture(failure)));
    }

    private static String start(String text, int chars) {
        return text.substring(0, Math.min(text.length(), chars));
    }
}
