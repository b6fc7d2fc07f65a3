package io.lockstep.client;

import java.util.List;

/**
 * A write with {@link Ack#ALL} or {@link Ack#SITES} is committed, but some members or sites have not confirmed it in
 * time. Don't repeat the write: they receive it later, unless the site that has it is lost first.
 *
 * <p>A transaction throws this even if its conditions did not hold, because it may be the repetition of one that has
 * happened. {@link #result} says which steps have run.
 *
 * <p>This is no {@link ClientException}, so that code which repeats failed calls does not repeat this one.
 */
public final class UnconfirmedWrite extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient TxnResult result;

    private UnconfirmedWrite(TxnResult result) {
        super((result.succeeded() ? "the write is " : "a condition did not hold, so only otherwise() has run; it is ")
                + result.acked() + "; don't repeat it: it arrives there later");
        this.result = result;
    }

    /** Returns the revision of the write, and the members or sites that have not confirmed it. */
    public Acked acked() {
        return result.acked();
    }

    /** Returns the result of the transaction. A put counts as a transaction that has succeeded and read nothing. */
    public TxnResult result() {
        return result;
    }

    static TxnResult requireConfirmed(TxnResult result) {
        if (!result.acked().missing().isEmpty()) {
            throw new UnconfirmedWrite(result);
        }
        return result;
    }

    static Acked requireConfirmed(Acked acked) {
        return requireConfirmed(new TxnResult(true, List.of(), acked)).acked();
    }
}
