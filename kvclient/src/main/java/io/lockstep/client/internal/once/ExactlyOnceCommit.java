package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Ack;
import io.lockstep.client.ClientException;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.NumberedWriteRouter.Need;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a user's transaction exactly once. The transaction is nested in an {@link ExactlyOnceTxn}, and each of its branches
 * writes a different value into the {@link IdempotencyKey}. So if the response is lost, that key still shows which branch has run
 * and at which revision, and the {@link RepeatableTxnReads} are repeated as of that revision.
 */
public final class ExactlyOnceCommit {
    private static final ByteString THEN = ByteString.copyFromUtf8("then");
    private static final ByteString OTHERWISE = ByteString.copyFromUtf8("otherwise");

    private final RpcCaller caller;
    private final Txn txn;
    private final RepeatableTxnReads ofThen;
    private final RepeatableTxnReads ofOtherwise;

    private ExactlyOnceCommit(RpcCaller caller, Txn txn, TxnRequest request) {
        this.caller = caller;
        this.txn = txn;
        this.ofThen = RepeatableTxnReads.of(request.getSuccessList());
        this.ofOtherwise = RepeatableTxnReads.of(request.getFailureList());
    }

    /**
     * Starts the transaction. The future completes on the event loop.
     *
     * @param txn a transaction whose keys already include the keyspace's prefix
     */
    public static CompletableFuture<TxnResult> start(ExactlyOnceCaller once, KeyspaceBackend backend, Txn txn) {
        TxnRequest request = txn.toRequest();
        if (!RpcCaller.mayWrite(request)) {
            return Futures.map(backend.txn(prefix -> request), TxnResult::of);
        }
        ExactlyOnceCommit exactlyOnceCommit = new ExactlyOnceCommit(once.caller(), txn, request);
        CompletableFuture<TxnResult> result = once.runFor(
                        firstWritten(request), Need.OUTCOME_ACROSS_SITES, exactlyOnceCommit::form)
                .thenCompose(exactlyOnceCommit::answer)
                .thenApply(response -> {
                    backend.observeRevision(response.getHeader().getRevision());
                    return TxnResult.of(backend.prefix().removeFrom(response));
                });
        ExactlyOnceTxn.endWithClient(once.caller(), result);
        return result;
    }

    private static ByteString firstWritten(TxnRequest request) {
        RequestOp write = RepeatableTxnReads.leaves(request)
                .filter(step -> !step.hasRequestRange())
                .findFirst()
                .orElseThrow();
        return write.hasRequestPut()
                ? write.getRequestPut().getKey()
                : write.getRequestDeleteRange().getKey();
    }

    private Txn form(IdempotencyKey idempotencyKey) {
        Op noting = Op.txn(
                txn.ack(Ack.QUORUM).then(idempotencyKey.change(THEN)).otherwise(idempotencyKey.change(OTHERWISE)));
        return ExactlyOnceTxn.withAckOf(
                txn, Txn.when(idempotencyKey.isUnchanged()).then(noting));
    }

    /** Returns the response of the user's transaction, and reconstructs it if it was lost. */
    private CompletableFuture<TxnResponse> answer(TxnOutcome outcome) {
        boolean held = outcome.note().equals(THEN);
        return steps(outcome, held ? ofThen : ofOtherwise)
                .thenApply(steps -> steps.toBuilder()
                        .setHeader(outcome.header())
                        .setSucceeded(held)
                        .build());
    }

    private CompletableFuture<TxnResponse> steps(TxnOutcome outcome, RepeatableTxnReads reads) {
        if (outcome.response().getSucceeded()) {
            return CompletableFuture.completedFuture(
                    outcome.response().getResponses(0).getResponseTxn());
        }
        if (reads.isEmpty()) {
            return CompletableFuture.completedFuture(TxnResponse.getDefaultInstance());
        }
        return caller.txn(reads.repeated(outcome.revision()))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withoutReads(outcome, failure)));
    }

    /**
     * Reports a committed transaction whose reads are lost as an unknown outcome, since a definite failure would invite
     * the caller to commit again.
     */
    private static Throwable withoutReads(TxnOutcome outcome, Throwable failure) {
        if (!(Futures.cause(failure) instanceof ClientException known)) {
            return failure;
        }
        String why = "the steps of \"" + outcome.note().toStringUtf8() + "\" have run at revision " + outcome.revision()
                + ", so don't commit them again; the answer was lost, and the reads could not be repeated: "
                + known.getMessage();
        return AttemptFailure.unknown(known.code(), why).toException(known.made());
    }
}
