package io.lockstep.client.internal.call;

import io.lockstep.api.Ack;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.write.TicketResponse;
import io.lockstep.proto.write.Write;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a write is numbered, and chooses its {@link WriteBatchSender}. All ordinary writes of a client share one
 * sender, which keeps them in order. A write that waits for all members or sites borrows a sender of its own, so that
 * it delays no other write. Thread safe.
 */
public final class NumberedWriteRouter {
    /** A batch adds levels to a message, and one that is too deep to parse would fail all its writes. */
    private static final int MAX_NESTED_TXNS = 40;

    /** What a write needs of the cluster. */
    public enum Need {
        /** Where writes can't be numbered, the write is sent as a plain call. */
        NOTHING,
        /**
         * The write can't be sent as a plain call. Where writes can't be numbered, the caller uses its own fallback.
         */
        NUMBERS,
        /** Like {@link #NUMBERS}, and the caller waits for minutes to learn the outcome. */
        OUTCOME,
        /**
         * Like {@link #OUTCOME}, even across a promotion. A standby replicates idempotency keys but not the
         * deduplication table, so the caller uses idempotency keys if there is a standby.
         */
        OUTCOME_ACROSS_SITES;

        boolean waitsForOutcome() {
            return this == OUTCOME || this == OUTCOME_ACROSS_SITES;
        }
    }

    /** Ends a write whose {@link Need} the cluster does not meet. Nothing has happened. It never reaches a user. */
    static final class Unmet extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unmet() {
            super(null, null, false, false);
        }
    }

    private final EndpointBalancer balancer;
    private final boolean enabled;
    private final WriteBatchSender ordered;

    /** The senders that are not borrowed now. The {@link InFlightLimiter} bounds their number. */
    private final Deque<WriteBatchSender> spare = new ConcurrentLinkedDeque<>();

    /** The event loop writes these two fields, and the calling threads read them. */
    private volatile long plainUntilNanos = System.nanoTime();

    private volatile boolean hasStandbys;

    public NumberedWriteRouter(EndpointBalancer balancer, boolean enabled) {
        this.balancer = balancer;
        this.enabled = enabled;
        this.ordered = new WriteBatchSender(balancer, this);
    }

    /** Whether the client's settings allow numbered writes. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Whether the cluster meets the need, as far as this client knows. */
    boolean meet(Need need) {
        return enabled
                && System.nanoTime() - plainUntilNanos >= 0
                && !(need == Need.OUTCOME_ACROSS_SITES && hasStandbys);
    }

    /** Returns null if the call is not to be numbered. */
    @Nullable
    NumberedWrite number(RetryingCall<?, ?> call, Need need) {
        Write write = meet(need) ? BatchMessages.write(call.spec().request()) : null;
        if (write == null
                || BatchMessages.ack(write) == Ack.ACK_ACCEPTED
                || (write.hasTxn() && isDeeper(write.getTxn(), MAX_NESTED_TXNS))) {
            return null;
        }
        WriteBatchSender writer = BatchMessages.mustBeAlone(write)
                ? Objects.requireNonNullElseGet(spare.poll(), () -> new WriteBatchSender(balancer, this))
                : ordered;
        return new NumberedWrite(call, write, need, writer);
    }

    private static boolean isDeeper(TxnRequest txn, int levels) {
        return levels == 0
                || Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .anyMatch(step -> step.hasRequestTxn() && isDeeper(step.getRequestTxn(), levels - 1));
    }

    void ended(NumberedWrite write) {
        if (write.writer() != ordered) {
            spare.push(write.writer());
        }
    }

    void onTicket(TicketResponse ticket) {
        hasStandbys = ticket.getHasStandbys();
    }

    /**
     * Falls back to plain calls for a while: only briefly if the member has the service, since it may be enabled at any
     * moment.
     */
    void unsupported(AttemptFailure why) {
        plainUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(why.isFromServer() ? 1 : 30);
    }
}
