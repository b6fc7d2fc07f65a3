package io.lockstep.node.rpc.kv;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.CallPhaseTimer.Phase;
import io.lockstep.node.rpc.DirectResponse;
import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.SizedResponse;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One read, from its barrier to its answer. It makes attempts, each on the newest view: first in place if it may be
 * short, then on the read pool, and at last through a file. If there is no memory for its answer, it drops the answer,
 * waits, and reads again. So a read that waits holds neither a thread nor a view. One thread at a time runs it.
 */
final class ReadTask<R> {
    /** How large an answer one attempt at a read may build. A larger answer restarts the read with a higher limit. */
    private enum Extent {
        SHORT,
        IN_SOME_MEMORY,
        /** No limit but the heap. Used for point reads, and for transports that can't send an answer in pieces. */
        IN_MEMORY,
        ON_DISK
    }

    /** The errors of a linearizable read which mean that the leader or the source did not answer. */
    private static final Set<KvError> UNREACHABLE_ERRORS =
            EnumSet.of(KvError.NO_LEADER, KvError.SOURCE_UNREACHABLE, KvError.TIMEOUT);

    private static final StalenessProvider.Proof UP_TO_DATE = () -> 0;

    private final ReadContext context;
    private final NodeServices services;
    private final RpcCall call;
    private final ReadExecutor.Cost cost;
    private final ReadExecutor.Body<R> body;
    private ReadConsistency consistency = ReadConsistency.LINEARIZABLE;
    private boolean refusedIfCorrupt;

    /** Whether this member has caught up since the call came, so that a lack of permission is final. */
    private boolean caughtUp;

    /** Null until the read has to wait, and if it can't share its answer. */
    private SharedReads.@Nullable Member sharing;

    ReadTask(ReadContext context, RpcCall call, ReadExecutor.Cost cost, ReadExecutor.Body<R> body) {
        this.context = context;
        this.services = context.services();
        this.call = call;
        this.cost = cost;
        this.body = body;
    }

    /** Makes the read fail with CORRUPT if this member's state is known to be corrupt. */
    ReadTask<R> unlessCorrupt() {
        refusedIfCorrupt = true;
        return this;
    }

    CompletableFuture<R> linearizable() {
        return after(services.sites().confirmRead(services.readGate().await(call.deadlineNanos())));
    }

    CompletableFuture<R> local(ReadConsistency required) {
        consistency = required;
        return required.minRevision() == 0
                ? start()
                : after(services.readGate().awaitRevision(required.minRevision(), call.deadlineNanos()));
    }

    CompletableFuture<R> after(CompletableFuture<?> barrier) {
        call.phases().enter(Phase.CONFIRMATION);
        call.propagateCancellationTo(barrier);
        return barrier.thenCompose(open -> start());
    }

    private CompletableFuture<R> start() {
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
        SharedReads.Member member = context.shared().join(List.of(body, consistency, call.supportsChunkedResponse()));
        sharing = member;
        // The caller gets a copy, because cancelling the stage itself would skip its action.
        return CompletableFuture.completedFuture(rest)
                .thenCompose(Supplier::get)
                .whenComplete((answer, failure) -> member.leave())
                .copy();
    }

    private CompletableFuture<R> onPool() {
        boolean maySpool = cost != ReadExecutor.Cost.POINT && call.supportsChunkedResponse();
        return context.scans().submit(call, () -> attempt(maySpool ? Extent.IN_SOME_MEMORY : Extent.IN_MEMORY));
    }

    private CompletableFuture<R> throughFile() {
        return services.spooler().enqueue(call, () -> attempt(Extent.ON_DISK));
    }

    private CompletableFuture<R> attempt(Extent extent) {
        try {
            if (caughtUp || consistency.isLinearizable()) {
                return readNewestView(extent);
            }
            return context.authorization().retryAfterCatchUp(call, () -> readNewestView(extent), () -> {
                caughtUp = true;
                return start();
            });
        } catch (RuntimeException | Error e) {
            if (e instanceof KvException known && known.error() == KvError.TOO_MANY_REQUESTS) {
                // Other answers are being built on the heap. A file needs none of it.
                if (extent == Extent.IN_SOME_MEMORY && sharing != null) {
                    return throughFile();
                }
                services.admission().report("answer_heap", call.clientId());
            }
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<R> readNewestView(Extent extent) {
        if (call.isCancelled()) {
            throw new KvException.Failed(KvError.CANCELLED);
        }
        if (call.isExpired()) {
            throw new KvException.Failed(KvError.TIMEOUT);
        }
        // Take these before the view. A pause in between can then only overstate the view's age.
        long sequence = sharing == null ? 0 : context.shared().sequence();
        StalenessProvider.Proof proof =
                consistency.isLinearizable() ? UP_TO_DATE : services.staleness().newest();
        try (ReadView view = services.views().acquire()) {
            long ageMillis = proof.ageMillis();
            if (consistency.minRevision() > 0) {
                consistency.requireKnownTo(view.site());
            }
            if (!consistency.allows(ageMillis)) {
                return onBoundExceeded(ageMillis);
            }
            call.phases().enter(Phase.READING);
            context.authorization().checkRead(call, view);
            requireNotCorrupt(view);
            if (extent == Extent.ON_DISK) {
                return spool(view, ageMillis);
            }
            CompletableFuture<R> reused = reuse(view, extent);
            if (reused != null) {
                return reused;
            }
            // Equal reads share an answer on the heap. A lone one saves that copy.
            boolean alone = extent == Extent.IN_SOME_MEMORY && sharing != null && sharing.isAlone();
            RangeRequest plain = alone ? body.plainRange() : null;
            DirectResponse direct = call.directResponse();
            if (plain != null && direct != null && context.directScans().tryAcquire()) {
                try {
                    return readInto(direct, plain, view, ageMillis);
                } finally {
                    context.directScans().release();
                }
            }
            R answer = read(view, header(view, ageMillis), extent);
            if (sharing != null && extent != Extent.SHORT) {
                sharing.offer(new SharedReads.Answer(view, proof, sequence, answer));
            }
            return finish(answer, ageMillis, extent);
        }
    }

    private void requireNotCorrupt(ReadView view) {
        for (AlarmMember alarm : view.alarms()) {
            if (refusedIfCorrupt
                    && alarm.getAlarm() == AlarmType.CORRUPT
                    && alarm.getMemberID() == services.memberId()) {
                throw new KvException.Rejected(KvError.CORRUPT);
            }
        }
    }

    private ResponseHeader header(ReadView view, long ageMillis) {
        return context.headers().of(view, consistency.path(), ageMillis);
    }

    private @Nullable R read(ReadView view, ResponseHeader header, Extent extent) {
        if (extent == Extent.SHORT) {
            return body.readIfShort(view, header);
        }
        return extent == Extent.IN_MEMORY
                ? body.read(view, header)
                : body.readWithin(view, header, services.spooler().heldBytes());
    }

    private CompletableFuture<R> readInto(DirectResponse response, RangeRequest range, ReadView view, long ageMillis) {
        RangeResult rest;
        int bytes = 0;
        boolean reserved = false;
        try {
            rest = view.rangeInto(range, response.open(), services.spooler().heldBytes());
            if (rest != null) {
                bytes = response.finish(
                        rest.toResponse().setHeader(header(view, ageMillis)).build());
                reserved = tryReserve(bytes);
            }
        } finally {
            if (!reserved) {
                response.discard(); // before the next attempt, which may start at once on another thread
            }
        }
        if (rest == null) {
            return shared(this::throughFile);
        }
        return reserved ? served(null, ageMillis) : awaitMemory(bytes, this::onPool);
    }

    /** Continues with the answer of an equal read. Returns null if there is none that satisfies this read. */
    private @Nullable CompletableFuture<R> reuse(ReadView newest, Extent extent) {
        SharedReads.Answer kept = sharing == null ? null : sharing.find(newest);
        if (kept == null || !(body instanceof ReadExecutor.SharedBody<R> equal)) {
            return null;
        }
        long ageMillis = kept.proof().ageMillis();
        if (!consistency.allows(ageMillis)) {
            return null;
        }
        @SuppressWarnings("unchecked") // Equal bodies have the same type of answer.
        R answer = (R) kept.value();
        return finish(
                answer == null ? null : equal.withHeader(answer, header(kept.view(), ageMillis)), ageMillis, extent);
    }

    /** @param answer null if it is too long for this attempt */
    private CompletableFuture<R> finish(@Nullable R answer, long ageMillis, Extent extent) {
        if (answer == null) {
            return shared(extent == Extent.SHORT ? this::onPool : this::throughFile);
        }
        int bytes = SizedResponse.sizeOf(answer);
        return tryReserve(bytes) ? served(answer, ageMillis) : awaitMemory(bytes, this::onPool);
    }

    private CompletableFuture<R> spool(ReadView view, long ageMillis) {
        if (!tryReserve(LargeResponseSpooler.SENDING_BYTES)) {
            return awaitMemory(LargeResponseSpooler.SENDING_BYTES, this::throughFile);
        }
        call.setChunkedResponse(services.spooler()
                .write(call, file -> body.write(view, header(view, ageMillis), file)));
        return served(null, ageMillis);
    }

    private boolean tryReserve(int bytes) {
        ResponseMemory.Reservation memory = call.reservation();
        return memory == null || memory.tryReserve(call, bytes);
    }

    private CompletableFuture<R> awaitMemory(int bytes, Supplier<CompletableFuture<R>> again) {
        return shared(() ->
                Objects.requireNonNull(call.reservation()).await(call, bytes).thenCompose(reserved -> again.get()));
    }

    private CompletableFuture<R> served(@Nullable R answer, long ageMillis) {
        context.metrics().served(consistency.path());
        call.served(consistency.path(), ageMillis);
        return CompletableFuture.completedFuture(answer);
    }

    /**
     * Handles a read whose staleness bound is not met. Falls back to a linearizable read, unless the read must stay
     * local.
     */
    private CompletableFuture<R> onBoundExceeded(long ageMillis) {
        if (consistency.local()) {
            return CompletableFuture.failedFuture(tooStale(ageMillis, "and this read may not ask another member"));
        }
        return new ReadTask<>(context, call, cost, body)
                .unlessCorrupt()
                .linearizable()
                .exceptionallyCompose(failure -> {
                    Throwable cause = KvException.causeOf(failure);
                    return CompletableFuture.failedFuture(
                            cause instanceof KvException.Failed failed && UNREACHABLE_ERRORS.contains(failed.error())
                                    ? tooStale(
                                            services.staleness().newest().ageMillis(),
                                            failed.error().text())
                                    : failure);
                });
    }

    private KvException tooStale(long ageMillis, String why) {
        context.metrics().tooStale();
        String lag = ageMillis == StalenessProvider.UNPROVEN
                ? "its lag is unknown"
                : "it may be up to " + ageMillis + " ms behind";
        return new KvException.Failed(
                KvError.STALENESS_NOT_PROVEN,
                lag + ", but the read allows "
                        + consistency.maxStalenessMillis().orElseThrow() + " ms (" + why + ")");
    }
}
