package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.response.ResponseMemory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a client that observes an election. The client gets the current leader, then each value that the leader
 * proclaims, then the next leader. If nobody leads, the stream waits. The end of a leadership is not reported.
 *
 * <p>The stream starts with a linearizable read of its own, and then follows {@link ElectionObservations}. It holds
 * no value while it waits for its client or for memory, and resumes from history.
 *
 * <p>Starts on the stream's event loop, and continues on the thread that completes each read or watch, one at a time.
 */
final class ElectionObserveStream implements StreamListener<LeaderRequest> {
    private final StreamCall<LeaderResponse> call;
    private final LockWaitQueue queues;
    private final ElectionObservations observations;
    private final Authorization authorization;

    /** Cancelled at the end of the stream, together with the current read or wait. */
    private final RpcCall work;

    /** Counts the connection's copy of a value. */
    private final ResponseMemory.Reservation memory;

    /** Whether the stream waits for its client. Set by the thread that sends, and cleared by the one that resumes. */
    private final AtomicBoolean paused = new AtomicBoolean();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private ByteString prefix = ByteString.EMPTY;
    private ElectionObservations.@Nullable Known known;

    /** A revision at which {@link #known} held. */
    private long revision;

    ElectionObserveStream(
            StreamCall<LeaderResponse> call,
            LockWaitQueue queues,
            ElectionObservations observations,
            Authorization authorization) {
        this.call = call;
        this.queues = queues;
        this.observations = observations;
        this.authorization = authorization;
        this.work = call.beginRequest();
        this.memory = Objects.requireNonNull(work.reservation());
        call.whenOver(this::stop);
    }

    @Override
    public CompletableFuture<?> onRequest(LeaderRequest request) {
        prefix = LockWaitQueue.prefix(request.getName());
        queues.admit(call.opened(), () -> {
                    awaitChange();
                    return ended;
                })
                .whenComplete((done, refusal) -> {
                    if (refusal != null) {
                        call.fail(refusal);
                    }
                });
        return StreamRpc.DONE;
    }

    private void awaitChange() {
        if (work.isCancelled()) {
            return;
        }
        CompletableFuture<List<LockWaitQueue.KeyLookup>> states;
        if (known == null) {
            states = queues.readKey(LockWaitQueue.oldest(prefix), work).thenApply(this::admitted);
        } else {
            states = observations.next(known, revision);
            work.propagateCancellationTo(states);
        }
        endIfFails(states.thenAccept(this::send));
    }

    private void endIfFails(CompletableFuture<?> step) {
        step.whenComplete((sent, failure) -> {
            if (failure != null && !work.isCancelled()) {
                call.fail(failure);
            }
        });
    }

    /** The first read has admitted the caller, which needs the permission for that read as long as it observes. */
    private List<LockWaitQueue.KeyLookup> admitted(LockWaitQueue.KeyLookup first) {
        work.setRequest(work.rule(), LockWaitQueue.oldest(prefix).build());
        call.setPermissionCheck(() -> authorization.checkNow(work));
        return List.of(first);
    }

    private void send(List<LockWaitQueue.KeyLookup> states) {
        for (LockWaitQueue.KeyLookup state : states) {
            if (!call.isReady()) {
                break;
            }
            if (known == null || state.header().getRevision() > revision) {
                if (!reserveOrWait(state.sizeBytes())) {
                    return;
                }
                KeyValue leader = state.found().orElse(KeyValue.getDefaultInstance());
                known = new ElectionObservations.Known(prefix, leader.getKey(), leader.getModRevision());
                revision = state.header().getRevision();
                if (state.found().isPresent()) {
                    call.send(LeaderResponse.newBuilder()
                            .setHeader(state.header())
                            .setKv(leader)
                            .build());
                }
            }
        }
        paused.set(true);
        onReady();
    }

    /** Returns false if there is no memory for the response. The stream then looks for it again once there is. */
    private boolean reserveOrWait(int bytes) {
        if (bytes <= ResponseMemory.SMALL_BYTES) {
            return true;
        }
        if (work.tryReserve(bytes)) {
            memory.sendingChunk(work.clientId(), bytes);
            return true;
        }
        endIfFails(work.awaitMemory(bytes).thenRun(this::awaitChange));
        return false;
    }

    @Override
    public void onReady() {
        if (call.isReady() && paused.compareAndSet(true, false)) {
            memory.release();
            awaitChange();
        }
    }

    @Override
    public void onEnd() {
        stop();
    }

    private void stop() {
        work.cancel();
        ended.complete(null);
    }
}
