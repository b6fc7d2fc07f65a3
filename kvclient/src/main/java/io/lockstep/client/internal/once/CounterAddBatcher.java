package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.NumberedWriteRouter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.batch.CounterArithmetic;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import io.lockstep.proto.write.WritesGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Adds to counters exactly once. Where the cluster has no call for that, it uses transactions with idempotency keys.
 *
 * <p>One such transaction at a time is in flight for each counter. Additions that arrive meanwhile wait, and share the
 * next transaction. Thread safe.
 */
public final class CounterAddBatcher {
    private static final String CANNOT_ADD = "lockstep: cannot add to the key: its value ";

    /** For each counter with a transaction in flight, the additions that wait for the next transaction. */
    private final Map<BatchKey, List<Addition>> waiting = new HashMap<>();

    /**
     * Where a counter is stored.
     *
     * @param name the counter's name in messages
     */
    public record CounterLocation(ByteString key, String name) {
        /**
         * @throws DefiniteFailure if the stored value is not a number
         */
        long number(RpcCaller caller, ByteString value) {
            try {
                return CounterArithmetic.number(value);
            } catch (ArithmeticException other) {
                throw refusal(caller, String.valueOf(other.getMessage()));
            }
        }

        ClientException refusal(RpcCaller caller, String why) {
            return caller.refusal(Status.Code.FAILED_PRECONDITION, sentence(why));
        }

        private String sentence(String why) {
            return "the counter " + name + " " + why;
        }
    }

    /** Additions share a transaction only if they have the same timeout. */
    record BatchKey(CounterLocation location, Duration timeout) {}

    /** One pending addition. Its future completes on the event loop. */
    record Addition(AddRequest request, CompletableFuture<AddResponse> sum) {}

    public CompletableFuture<AddResponse> add(
            ExactlyOnceCaller once, CounterLocation location, AddRequest.Builder addition) {
        AddRequest request = addition.setKey(location.key()).build();
        CompletableFuture<Optional<AddResponse>> call =
                once.caller().numbered(WritesGrpc.getAddMethod(), request, NumberedWriteRouter.Need.NUMBERS);
        return Futures.orElse(
                Futures.cancelling(
                        call,
                        call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(named(failure, location)))),
                () -> once.caller().calls().writers().isEnabled()
                        ? addWithIdempotencyKeys(once, location, request)
                        : Futures.orElse(
                                refuseIfShared(once.caller(), location),
                                () -> addWithIdempotencyKeys(once, location, request)));
    }

    /**
     * A member refuses {@code add} below a shared prefix, but can't recognize the transaction that replaces it. Completes
     * with empty unless the counter is known to be shared; etcd has no such call.
     */
    private static CompletableFuture<Optional<AddResponse>> refuseIfShared(RpcCaller caller, CounterLocation location) {
        ShareStatusRequest request =
                ShareStatusRequest.newBuilder().setSerializable(true).build();
        return caller.localRead(SharesGrpc.getStatusMethod(), request).handle((status, failure) -> {
            if (failure == null
                    && status.getSharesList().stream()
                            .anyMatch(each ->
                                    location.key().startsWith(each.getShare().getPrefix()))) {
                throw caller.refusal(
                        Status.Code.INVALID_ARGUMENT,
                        location.sentence("is below a shared prefix, where " + CounterArithmetic.NOT_SHARED));
            }
            return Optional.empty();
        });
    }

    /** Rewords the server's error about a value, so that it matches the error of the fallback with idempotency keys. */
    private static Throwable named(Throwable failure, CounterLocation location) {
        return Futures.cause(failure) instanceof DefiniteFailure refused
                        && refused.reason().startsWith(CANNOT_ADD)
                ? AttemptFailure.ofClient(
                                refused.code(),
                                location.sentence(refused.reason().substring(CANNOT_ADD.length())))
                        .toException(refused.made())
                : failure;
    }

    private CompletableFuture<AddResponse> addWithIdempotencyKeys(
            ExactlyOnceCaller once, CounterLocation location, AddRequest request) {
        if (once.caller().balancer().isClosed()) {
            return CompletableFuture.failedFuture(once.caller().closed());
        }
        Addition addition = new Addition(request, new CompletableFuture<>());
        ExactlyOnceTxn.endWithClient(once.caller(), addition.sum());
        BatchKey batchKey = new BatchKey(location, once.caller().timeout());
        synchronized (this) {
            List<Addition> others = waiting.get(batchKey);
            if (others != null) {
                others.add(addition);
                return addition.sum();
            }
            waiting.put(batchKey, new ArrayList<>());
        }
        new CounterCasLoop(once, batchKey, this).start(List.of(addition));
        return addition.sum();
    }

    /** Removes and returns the additions that are waiting for this counter. */
    synchronized List<Addition> take(BatchKey batchKey) {
        List<Addition> taken = waiting.getOrDefault(batchKey, List.of());
        waiting.put(batchKey, new ArrayList<>());
        return taken;
    }

    /**
     * Like {@link #take}. If no addition is waiting, the counter becomes idle, and the next addition starts a new
     * batch.
     */
    synchronized List<Addition> takeOrEnd(BatchKey batchKey) {
        List<Addition> taken = take(batchKey);
        if (taken.isEmpty()) {
            waiting.remove(batchKey);
        }
        return taken;
    }
}
