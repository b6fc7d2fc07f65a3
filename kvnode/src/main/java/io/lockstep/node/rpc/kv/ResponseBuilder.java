package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.metrics.CallPhaseTimer.Phase;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.OffHeapResponse;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response of one read, and chooses the thread and the memory for that. It makes attempts: first in place if
 * the response may be short, then on the read pool, and at last through a file. If there is no memory for a response, it
 * drops the response, waits, and reads again. So a read that waits holds neither a thread nor a view.
 *
 * <p>Each attempt goes through the {@link ReadTask}, which checks a view and passes it to {@link #build}. One thread at a
 * time runs a read.
 */
final class ResponseBuilder<R> {
    /** The outcome of one attempt. An age is that of the response's view, which is older if an equal read built it. */
    sealed interface Result<R> {
        /** The response is a message on the heap. */
        record Built<R>(R response, long ageMillis) implements Result<R> {}

        /** The call holds the serialised response, in direct buffers or in a file. */
        record AttachedToCall<R>(long ageMillis) implements Result<R> {}

        /** The response is too long for this attempt, or must wait for memory. Another attempt is queued. */
        record Deferred<R>(CompletableFuture<R> nextAttempt) implements Result<R> {}
    }

    /** How large a response one attempt at a read may build. A larger response restarts the read with a higher limit. */
    private enum Extent {
        SHORT,
        IN_BOUNDED_MEMORY,
        /** No limit but the heap. Used for point reads, and for transports that can't send a response in pieces. */
        IN_MEMORY,
        ON_DISK
    }

    private final ReadContext context;
    private final NodeServices services;
    private final RpcCall call;
    private final ReadExecutor.Cost cost;
    private final ReadExecutor.Body<R> body;
    private final ReadConsistency consistency;
    private final Supplier<CompletableFuture<R>> checkAndBuild;

    /** The limit of the current attempt. */
    private Extent extent = Extent.SHORT;

    /** What {@link SharedReads#sequence} returned before the current attempt took its view. */
    private long sequence;

    /** Null until the read has to wait, and if it can't share its response. */
    private SharedReads.@Nullable Member sharing;

    /** @param checkAndBuild runs once for each attempt, and calls {@link #build} if the newest view may be read */
    ResponseBuilder(ReadContext context, ReadSpec<R> read, Supplier<CompletableFuture<R>> checkAndBuild) {
        this.context = context;
        this.services = context.services();
        this.call = read.call();
        this.cost = read.cost();
        this.body = read.body();
        this.consistency = read.consistency();
        this.checkAndBuild = checkAndBuild;
    }

    /** Makes the first attempt. The read must have passed its barrier. */
    CompletableFuture<R> start() {
        return switch (cost) {
            case POINT -> attempt(Extent.IN_MEMORY);
            case RANGE -> attempt(Extent.SHORT);
            case SCAN -> shared(this::onPool);
        };
    }

    /** Runs the rest of the read, which has to wait, together with equal reads. */
    private CompletableFuture<R> shared(Supplier<CompletableFuture<R>> rest) {
        call.phases().enter(Phase.READ_QUEUE);
        if (sharing != null || !(body instanceof ReadExecutor.SharedBody)) {
            return rest.get();
        }
        SharedReads.Member member = context.shared().join(List.of(body, consistency, call.offHeap() != null));
        sharing = member;
        // The caller gets a copy, because cancelling the stage itself would skip its action.
        return CompletableFuture.completedFuture(rest)
                .thenCompose(Supplier::get)
                .whenComplete((response, failure) -> member.leave())
                .copy();
    }

    private CompletableFuture<R> onPool() {
        boolean maySpool = cost != ReadExecutor.Cost.POINT && call.offHeap() != null;
        return context.scans().submit(call, () -> attempt(maySpool ? Extent.IN_BOUNDED_MEMORY : Extent.IN_MEMORY));
    }

    private CompletableFuture<R> throughFile() {
        return services.spooler().enqueue(call, () -> attempt(Extent.ON_DISK));
    }

    private CompletableFuture<R> attempt(Extent limit) {
        extent = limit;
        sequence = sharing == null ? 0 : context.shared().sequence();
        try {
            return checkAndBuild.get();
        } catch (RuntimeException | Error e) {
            if (e instanceof KvException known && known.error() == KvError.TOO_MANY_REQUESTS) {
                // Other responses are being built on the heap. A file needs none of it.
                if (limit == Extent.IN_BOUNDED_MEMORY && sharing != null) {
                    return throughFile();
                }
                services.admission().report("answer_heap", call.clientId());
            }
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Builds the response from a view that has passed the read's checks, within the limit of the current attempt. */
    Result<R> build(ReadView view, StalenessProvider.Proof proof, long ageMillis) {
        if (extent == Extent.ON_DISK) {
            return spool(view, ageMillis);
        }
        SharedReads.Response kept = sharing == null ? null : sharing.find(view);
        if (kept != null && body instanceof ReadExecutor.SharedBody<R> equal) {
            long keptAgeMillis = kept.proof().ageMillis();
            if (consistency.allows(keptAgeMillis)) {
                return reuse(kept, equal, keptAgeMillis);
            }
        }
        // Equal reads share a response on the heap. A lone one saves that copy.
        boolean alone = extent == Extent.IN_BOUNDED_MEMORY && sharing != null && sharing.isAlone();
        RangeRequest plain = alone ? body.plainRange() : null;
        OffHeapResponse direct = call.offHeap();
        if (plain != null
                && direct != null
                && direct.hasBuffers()
                && context.directScans().tryAcquire()) {
            try {
                return readInto(direct, plain, view, ageMillis);
            } finally {
                context.directScans().release();
            }
        }
        return readOntoHeap(view, proof, ageMillis);
    }

    private Result<R> readOntoHeap(ReadView view, StalenessProvider.Proof proof, long ageMillis) {
        R response = readIfItFits(view, header(view, ageMillis));
        if (sharing != null && extent != Extent.SHORT) {
            sharing.offer(new SharedReads.Response(view, proof, sequence, response));
        }
        return response == null ? retryWithHigherLimit() : reserveFor(response, ageMillis);
    }

    private @Nullable R readIfItFits(ReadView view, ResponseHeader header) {
        if (extent == Extent.SHORT) {
            return body.readIfShort(view, header);
        }
        return extent == Extent.IN_MEMORY
                ? body.read(view, header)
                : body.readWithin(view, header, services.spooler().heldBytes());
    }

    private Result<R> readInto(OffHeapResponse response, RangeRequest range, ReadView view, long ageMillis) {
        RangeResult rest;
        int bytes = 0;
        boolean reserved = false;
        try {
            rest = view.rangeInto(range, response.open(), services.spooler().heldBytes());
            if (rest != null) {
                bytes = response.finish(
                        rest.toResponse().setHeader(header(view, ageMillis)).build());
                reserved = call.tryReserve(bytes);
            }
        } finally {
            if (!reserved) {
                response.discard(); // before the next attempt, which may start at once on another thread
            }
        }
        if (rest == null) {
            return retryWithHigherLimit();
        }
        return reserved ? new Result.AttachedToCall<>(ageMillis) : awaitMemory(bytes, this::onPool);
    }

    /** Continues with the outcome of an equal read. */
    private Result<R> reuse(SharedReads.Response kept, ReadExecutor.SharedBody<R> equal, long ageMillis) {
        @SuppressWarnings("unchecked") // Equal bodies have the same type of response.
        R response = (R) kept.value();
        return response == null
                ? retryWithHigherLimit()
                : reserveFor(equal.withHeader(response, header(kept.view(), ageMillis)), ageMillis);
    }

    private Result<R> spool(ReadView view, long ageMillis) {
        if (!call.tryReserve(ResponseMemoryLimits.FILE_SENDING_BYTES)) {
            return awaitMemory(ResponseMemoryLimits.FILE_SENDING_BYTES, this::throughFile);
        }
        Objects.requireNonNull(call.offHeap())
                .setFile(services.spooler().write(call, file -> body.write(view, header(view, ageMillis), file)));
        return new Result.AttachedToCall<>(ageMillis);
    }

    private ResponseHeader header(ReadView view, long ageMillis) {
        return context.headers().of(view, consistency.path(), ageMillis);
    }

    private Result<R> reserveFor(R response, long ageMillis) {
        int bytes = SizedResponse.sizeOf(response);
        return call.tryReserve(bytes) ? new Result.Built<>(response, ageMillis) : awaitMemory(bytes, this::onPool);
    }

    private Result<R> retryWithHigherLimit() {
        return new Result.Deferred<>(shared(extent == Extent.SHORT ? this::onPool : this::throughFile));
    }

    private Result<R> awaitMemory(int bytes, Supplier<CompletableFuture<R>> again) {
        return new Result.Deferred<>(shared(() -> call.awaitMemory(bytes).thenCompose(reserved -> again.get())));
    }
}
