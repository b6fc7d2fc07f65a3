package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Caller;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Starts transactions that happen at most once, see {@link OnceTxn}. */
public record OnceCaller(Caller caller, Marks marks) {
    /**
     * Completes on the event loop with the mark as the transaction has left it; empty: a condition did not hold, and nothing
     * has happened or will.
     *
     * @param markPrefix the prefix of the keys of its marks
     * @param form makes the transaction. It has the condition {@link Mark#isUnchanged}, and whatever it does if its
     *     conditions hold, it takes the step {@link Mark#change}
     * @param isNeeded whether to try again after a definite failure that passes
     */
    public CompletableFuture<Optional<KeyValue>> run(
            ByteString markPrefix, Function<Mark, Txn> form, BooleanSupplier isNeeded) {
        return new OnceTxn(this, markPrefix, form, isNeeded).start();
    }
}
