package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.NumberedWriteRouter.Need;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.SingleKeyResults;
import io.lockstep.proto.batch.CounterArithmetic;
import io.lockstep.proto.write.AddResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Applies this client's pending additions to one counter, until none is left. Each transaction is conditional on the
 * number being unchanged since it was read. After a conflict with another client, it pauses for a random time (see
 * {@link CasConflictBackoff}), rereads the number and tries again, including any additions that have arrived meanwhile.
 */
final class CounterCasLoop {
    private final ExactlyOnceCaller once;
    private final RpcCaller caller;
    private final CounterAddBatcher.BatchKey batchKey;
    private final CounterAddBatcher.CounterLocation location;
    private final CounterAddBatcher addBatcher;

    /** The additions of the next or current transaction. Only one thread at a time uses the fields of this class. */
    private final List<CounterAddBatcher.Addition> batch = new ArrayList<>();

    /** The number of consecutive conflicts with other clients. */
    private int conflicts;

    private long attemptedNanos;

    CounterCasLoop(ExactlyOnceCaller once, CounterAddBatcher.BatchKey batchKey, CounterAddBatcher addBatcher) {
        this.once = once;
        this.caller = once.caller();
        this.batchKey = batchKey;
        this.location = batchKey.location();
        this.addBatcher = addBatcher;
    }

    void start(List<CounterAddBatcher.Addition> first) {
        batch.addAll(first);
        read();
    }

    private void read() {
        attemptedNanos = System.nanoTime();
        caller.range(GetOptions.DEFAULT.toRequest(location.key())).whenComplete((response, failure) -> {
            if (response == null) {
                fail(failure);
            } else {
                calculate(SingleKeyResults.key(response), response.getHeader().getRevision());
            }
        });
    }

    private void calculate(KeyValue before, long revision) {
        batch.removeIf(each -> each.sum().isDone()); // drop cancelled additions
        long sum;
        try {
            sum = before.getModRevision() == 0 ? 0 : location.number(caller, before.getValue());
        } catch (DefiniteFailure notANumber) {
            fail(notANumber);
            return;
        }
        List<AddResponse> sums = new ArrayList<>();
        for (CounterAddBatcher.Addition each : List.copyOf(batch)) {
            try {
                AddResponse next = CounterArithmetic.add(sum, each.request());
                sum = next.getValue();
                sums.add(next);
            } catch (ArithmeticException overflow) {
                batch.remove(each);
                each.sum().completeExceptionally(location.refusal(caller, String.valueOf(overflow.getMessage())));
            }
        }
        if (sums.stream().noneMatch(AddResponse::getAdded)) {
            succeed(sums, revision);
            return;
        }
        int creator = sums.stream().map(AddResponse::getAdded).toList().indexOf(true);
        long ttl = before.getModRevision() == 0 ? batch.get(creator).request().getTtl() : 0;
        if (ttl == 0) {
            write(before, sums, before.getLease() == 0 ? PutOptions.DEFAULT : PutOptions.DEFAULT.keepLease());
            return;
        }
        ExpiryTimerLease.grantForAdd(caller, ttl).whenComplete((lease, failure) -> {
            if (lease == null) {
                // The other additions may have another TTL, or none.
                batch.remove(creator).sum().completeExceptionally(failure);
                pause();
            } else {
                write(before, sums, PutOptions.DEFAULT.lease(lease));
            }
        });
    }

    private void write(KeyValue before, List<AddResponse> sums, PutOptions options) {
        ByteString sum =
                ByteString.copyFromUtf8(Long.toString(sums.get(sums.size() - 1).getValue()));
        Compare isUnchanged = Compare.modRevision(location.key()).equalTo(before.getModRevision());
        Function<IdempotencyKey, Txn> form = idempotencyKey -> Txn.when(idempotencyKey.isUnchanged(), isUnchanged)
                .then(Op.put(location.key(), sum, options), idempotencyKey.change(ByteString.EMPTY));
        once.runFor(location.key(), Need.OUTCOME, form).whenComplete((written, failure) -> {
            if (written == null) {
                fail(failure);
            } else if (!written.happened()) {
                pause();
            } else {
                succeed(sums, written.revision());
            }
        });
    }

    private void succeed(List<AddResponse> sums, long revision) {
        for (int i = 0; i < sums.size(); i++) {
            batch.get(i)
                    .sum()
                    .complete(sums.get(i).toBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                            .build());
        }
        conflicts = 0;
        next();
    }

    private void pause() {
        long pauseNanos = CasConflictBackoff.pauseNanos(++conflicts, System.nanoTime() - attemptedNanos);
        Runnable again = () -> {
            batch.addAll(addBatcher.take(batchKey));
            read();
        };
        if (caller.balancer().schedule(pauseNanos, again) == null) {
            fail(caller.closed());
        }
    }

    private void fail(Throwable failure) {
        batch.forEach(each -> each.sum().completeExceptionally(failure));
        // Continue in a new task: calls that the client itself refuses fail at once, and would grow the stack.
        if (caller.balancer().schedule(0, this::next) == null) {
            next();
        }
    }

    private void next() {
        batch.clear();
        batch.addAll(addBatcher.takeOrEnd(batchKey));
        if (!batch.isEmpty()) {
            read();
        }
    }
}
