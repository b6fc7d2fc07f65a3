package io.lockstep.bench.load;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A client of the system under load: starts operations asynchronously, and reports the outcome of each. */
public abstract class LoadClient implements AutoCloseable {
    private static final long RESPONSE_MILLIS = 1_000;

    /**
     * Receives the outcome of a call: a response and OK, or only an error status. Runs on an I/O thread, or on the
     * thread that started the call. {@link LeanConnections} leave out the responses that no load reads.
     */
    public interface Completion {
        void done(@Nullable Message response, Status status);
    }

    /** Selects the connection for calls that are not bound to one. Any thread increments it. */
    private final AtomicInteger turn = new AtomicInteger();

    abstract int connections();

    /** @param connection the index of the connection, from 0 */
    abstract void start(int connection, Operation operation, Completion completion);

    /** Starts an operation on the next connection, in round-robin order. */
    final void start(Operation operation, Completion completion) {
        start(Math.floorMod(turn.getAndIncrement(), connections()), operation, completion);
    }

    /** Whether the system serves a linearizable read within a second. */
    public final boolean isServed() {
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        start(
                OperationSource.get(LoadSpec.KeySpec.key(0), false),
                (response, status) -> served.complete(status.isOk()));
        return served.completeOnTimeout(false, RESPONSE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public abstract void close();
}
