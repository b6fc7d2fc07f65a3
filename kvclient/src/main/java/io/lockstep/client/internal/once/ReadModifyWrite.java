package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Codec;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.NumberedWriteRouter.Need;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.SingleKeyResults;
import io.lockstep.client.internal.call.ValueDecoder;
import io.lockstep.client.internal.call.ValueEncoder;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One read-modify-write of a key. It reads the key, calls the user's function, and writes the result if the key has not
 * changed since that read. After a conflict it starts again; see {@link CasConflictBackoff}. Only one step runs at a time, so
 * most fields need no lock.
 */
public final class ReadModifyWrite<V> {
    private final ExactlyOnceCaller once;
    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final Executor users;
    private final Arguments<V> arguments;
    private final ByteString key;
    private final CompletableFuture<Optional<V>> result = new CompletableFuture<>();

    /**
     * True from the start of a write until it is known not to have happened. The thread that closes the client reads it
     * too.
     */
    private volatile boolean writing;

    private int conflicts;
    private long attemptedNanos;

    /** The arguments of an update. The key does not include the keyspace's prefix. */
    public record Arguments<V>(String key, Codec<V> codec, Function<Optional<V>, Optional<V>> function) {}

    private ReadModifyWrite(ExactlyOnceCaller once, KeyspaceBackend backend, Executor users, Arguments<V> arguments) {
        this.once = once;
        this.caller = once.caller();
        this.backend = backend;
        this.users = users;
        this.arguments = arguments;
        this.key = backend.prefix().addTo(ByteString.copyFromUtf8(arguments.key()));
    }

    /**
     * Starts the update, which completes with the new value. Once the future is cancelled, the function is not called
     * again.
     *
     * @param users runs the user's function and codec
     */
    public static <V> CompletableFuture<Optional<V>> start(
            ExactlyOnceCaller once, KeyspaceBackend backend, Executor users, Arguments<V> arguments) {
        ReadModifyWrite<V> readModifyWrite = new ReadModifyWrite<>(once, backend, users, arguments);
        ExactlyOnceTxn.endWithClient(once.caller(), readModifyWrite.result, () -> readModifyWrite.writing);
        readModifyWrite.read();
        return readModifyWrite.result;
    }

    private void read() {
        if (!result.isDone()) {
            attemptedNanos = System.nanoTime();
            after(
                    caller.range(GetOptions.DEFAULT.toRequest(key)),
                    response -> calculate(
                            SingleKeyResults.key(response), response.getHeader().getRevision()));
        }
    }

    private void calculate(KeyValue before, long revision) {
        backend.observeRevision(revision);
        users.execute(() -> {
            try {
                if (!result.isDone()) {
                    apply(before);
                }
            } catch (Throwable ofTheUser) { // Kotlin's functions throw checked exceptions too
                result.completeExceptionally(ofTheUser);
            }
        });
    }

    private void apply(KeyValue before) {
        Optional<ByteString> old = before.getModRevision() == 0 ? Optional.empty() : Optional.of(before.getValue());
        Optional<V> value = Objects.requireNonNull(
                arguments.function().apply(old.map(this::decode)),
                "the function of an update returned null: return Optional.empty() to delete the key");
        Optional<ByteString> bytes = value.map(each -> ValueEncoder.encode(arguments.codec(), key, each));
        if (bytes.equals(old)) {
            result.complete(value);
        } else if (!result.isDone()) {
            PutOptions options = old.isPresent() ? PutOptions.DEFAULT.keepLease() : PutOptions.DEFAULT;
            write(before, bytes.map(each -> Op.put(key, each, options)).orElseGet(() -> Op.delete(key)), value);
        }
    }

    private V decode(ByteString bytes) {
        return ValueDecoder.decode(arguments.codec(), ByteString.copyFromUtf8(arguments.key()), bytes);
    }

    private void write(KeyValue before, Op change, Optional<V> value) {
        Compare isUnchanged = Compare.modRevision(key).equalTo(before.getModRevision());
        Function<IdempotencyKey, Txn> form = idempotencyKey -> Txn.when(idempotencyKey.isUnchanged(), isUnchanged)
                .then(change, idempotencyKey.change(ByteString.EMPTY))
                .otherwise(Op.get(key));
        writing = true;
        after(once.runFor(key, Need.OUTCOME, form), outcome -> {
            if (outcome.happened()) {
                backend.observeRevision(outcome.revision());
                result.complete(value);
            } else {
                writing = false;
                conflict(outcome.response());
            }
        });
    }

    private void conflict(TxnResponse response) {
        if (++conflicts >= CasConflictBackoff.MAX) {
            result.completeExceptionally(caller.refusal(
                    Status.Code.ABORTED,
                    "the key " + arguments.key() + " was changed during each of " + conflicts
                            + " attempts to update it: check that the function does not write this key itself"));
        } else if (CasConflictBackoff.skipsPause(conflicts)) {
            calculate(SingleKeyResults.key(response, 0), response.getHeader().getRevision());
        } else {
            long pauseNanos = CasConflictBackoff.pauseNanos(conflicts, System.nanoTime() - attemptedNanos);
            caller.balancer().schedule(pauseNanos, this::read);
        }
    }

    private <A> void after(CompletableFuture<A> call, Consumer<A> next) {
        call.thenAccept(next).exceptionally(failure -> {
            result.completeExceptionally(Futures.cause(failure));
            return null;
        });
    }
}
