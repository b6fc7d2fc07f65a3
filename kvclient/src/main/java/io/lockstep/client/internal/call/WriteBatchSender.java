package io.lockstep.client.internal.call;

import io.grpc.Status;
import io.lockstep.client.Endpoint;
import io.lockstep.client.internal.batch.WriteBatchSequencer;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.TicketResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of a {@link WriteBatchSequencer}, one attempt at a time. Each write keeps its own deadline and its own
 * {@link RetryPlan}, which learns of every failed attempt of its batch.
 *
 * <p>The calling threads and the event loops share the lock. Calls are ended outside it, because that takes the lock of
 * the {@link InFlightLimiter}, under which writes are added here.
 */
final class WriteBatchSender {
    private final EndpointBalancer balancer;
    private final NumberedWriteRouter writers;
    private final WriteBatchSequencer<NumberedWrite> sequence =
            new WriteBatchSequencer<>(() -> UUID.randomUUID().toString());

    /** True during an attempt, while its end is handled, and in the pause after it. */
    private boolean busy;

    private boolean pausing;
    private @Nullable BatchAttempt<?, ?> inFlight;

    /** The endpoint at which an attempt has timed out since the last response. */
    private @Nullable Endpoint silent;

    /** Fails the writes whose deadlines pass while they are queued, or share an attempt that lasts longer. */
    private @Nullable ScheduledFuture<?> timer;

    private long timerNanos;

    WriteBatchSender(EndpointBalancer balancer, NumberedWriteRouter writers) {
        this.balancer = balancer;
        this.writers = writers;
        balancer.register(this::close);
    }

    /** Queues the write, which fixes its order among the writes. The caller must call {@link #wake} next. */
    synchronized void add(NumberedWrite write) {
        if (busy || !sequence.queue().isEmpty()) {
            watch(write);
        }
        sequence.queue().add(write);
    }

    /** Starts an attempt, unless one is in flight or nobody waits. */
    void wake() {
        BatchAttempt<?, ?> next;
        synchronized (this) {
            WriteBatchSequencer.Batch<NumberedWrite> batch = busy ? null : sequence.next(System.nanoTime());
            if (batch == null) {
                return;
            }
            busy = true;
            next = BatchAttempt.of(this, batch, silent);
            inFlight = next;
            batch.writes().stream().filter(next::outlasts).forEach(this::watch);
        }
        if (balancer.isClosed()) {
            endAll();
        } else {
            next.start();
        }
    }

    void answered(TicketResponse ticket, BatchResponse response) {
        writers.onTicket(ticket);
        List<NumberedWrite> writes;
        synchronized (this) {
            writes = sequence.open();
            sequence.answered(response.getResultsCount(), ticket.getTicket(), System.nanoTime());
            inFlight = null;
            silent = null;
        }
        for (int at = 0; at < response.getResultsCount(); at++) {
            writes.get(at).call().answered(response.getResults(at), response.getHeader());
        }
        if (ticket.getHasStandbys()) {
            sendOtherwise(write -> write.need() == NumberedWriteRouter.Need.OUTCOME_ACROSS_SITES);
        }
        release();
    }

    /** @param unsupported whether the endpoint can't serve numbered writes */
    void failed(EndpointChannel channel, RetryPlan.Failed attempt, boolean unsupported) {
        AttemptFailure failure = attempt.failure();
        List<NumberedWrite> affected;
        boolean inDoubt;
        synchronized (this) {
            inFlight = null;
            silent = failure.code() == Status.Code.DEADLINE_EXCEEDED ? channel.endpoint() : silent;
            if (failure.effect() == AttemptFailure.Effect.UNKNOWN) {
                sequence.markInDoubt();
            }
            boolean requeued = unsupported ? sequence.dropTicket() : sequence.renewsAfter(failure.text());
            affected = requeued
                    ? List.of()
                    : sequence.open().stream().filter(write -> !write.isDone()).toList();
            inDoubt = sequence.isInDoubt();
        }
        if (unsupported) {
            writers.unsupported(failure);
            sendOtherwise(write -> true);
        }
        RetryPlan.Failed reported = inDoubt ? attempt.with(failure.inDoubt()) : attempt;
        if (!affected.isEmpty()) {
            balancer.failed(channel, reported.failure(), RetryingCall.Kind.WRITE);
        }
        pause(affected.stream()
                .mapToLong(write -> write.call().pauseAfter(reported))
                .filter(nanos -> nanos >= 0)
                .min()
                .orElse(0));
    }

    private void sendOtherwise(Predicate<NumberedWrite> which) {
        take(which).forEach(write -> write.call().sendUnnumbered());
    }

    private synchronized List<NumberedWrite> take(Predicate<NumberedWrite> which) {
        List<NumberedWrite> taken = new ArrayList<>();
        sequence.queue().removeIf(write -> which.test(write) && taken.add(write));
        return taken;
    }

    /** Continues in a new task even without a pause, so that the stack does not grow. */
    private void pause(long nanos) {
        synchronized (this) {
            pausing = true;
        }
        if (balancer.schedule(nanos, this::endPause) == null || balancer.isClosed()) {
            endPause();
        }
    }

    private void endPause() {
        synchronized (this) {
            if (!pausing) {
                return;
            }
            pausing = false;
        }
        release();
    }

    private void release() {
        synchronized (this) {
            busy = false;
        }
        wake();
    }

    private void watch(NumberedWrite write) {
        long deadlineNanos = write.call().deadlineNanos();
        if (timer == null || deadlineNanos - timerNanos < 0) {
            if (timer != null) {
                timer.cancel(false);
            }
            timerNanos = deadlineNanos;
            timer = balancer.schedule(deadlineNanos - System.nanoTime(), this::endOverdue);
        }
    }

    private void endOverdue() {
        List<NumberedWrite> unsent;
        List<NumberedWrite> sent = new ArrayList<>();
        synchronized (this) {
            timer = null;
            unsent = take(write -> write.call().leftNanos() <= 0);
            sequence.queue().forEach(this::watch);
            for (NumberedWrite write : sequence.open()) {
                if (inFlight != null && inFlight.outlasts(write)) {
                    if (write.call().leftNanos() > 0) {
                        watch(write);
                    } else {
                        sent.add(write);
                    }
                }
            }
        }
        unsent.forEach(write -> write.call().waitedTooLong());
        sent.forEach(write -> write.call().abandon(Status.Code.DEADLINE_EXCEEDED, AttemptFailure.NOT_IN_TIME));
    }

    /** Removes a cancelled write. Cancels the attempt too, if nobody else waits for it. */
    void cancelled() {
        take(NumberedWrite::isDone);
        cancelIfUnwanted();
    }

    private void cancelIfUnwanted() {
        BatchAttempt<?, ?> attempt;
        synchronized (this) {
            attempt = inFlight;
        }
        if (attempt != null) {
            attempt.cancelIfUnwanted();
        }
    }

    private void close() {
        take(write -> true).forEach(write -> write.call().clientClosed());
        cancelIfUnwanted();
        endPause();
    }

    /** Fails all writes of a closed client. No attempt is in flight. */
    private void endAll() {
        List<NumberedWrite> inDoubt;
        synchronized (this) {
            inFlight = null;
            inDoubt = sequence.dropTicket() ? List.of() : sequence.open();
        }
        inDoubt.forEach(write -> write.call().abandon(Status.Code.CANCELLED, "the client was closed"));
        take(write -> true).forEach(write -> write.call().clientClosed());
        release();
    }
}
