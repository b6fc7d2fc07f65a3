package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.limit.FairExecutor;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import io.lockstep.node.state.mvcc.PairBuffer;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The entry to the read path, for all services. {@link ReadTask} decides what a read waits for at each consistency
 * level, and when it fails. {@link ResponseBuilder} then builds the response.
 */
public final class ReadExecutor {
    /**
     * The expected cost of a read. A POINT read runs on the current thread, and a SCAN on the read pool. A RANGE starts
     * on the current thread, and restarts on the pool unless it turns out to be short.
     */
    public enum Cost {
        POINT,
        RANGE,
        SCAN
    }

    /** Reads a response from a view, and puts the given header into it. Runs again if the response must wait for memory. */
    @FunctionalInterface
    public interface Body<R> {
        R read(ReadView view, ResponseHeader header);

        /** Returns null if the read would take too long for an event loop. */
        default @Nullable R readIfShort(ReadView view, ResponseHeader header) {
            return null;
        }

        /** Returns null if the response needs more than {@code maxBytes} of memory; {@link #write} is then called. */
        default @Nullable R readWithin(ReadView view, ResponseHeader header, long maxBytes) {
            return read(view, header);
        }

        /** Returns the request if the response is just its range, and can be built in a {@link PairBuffer}. */
        default @Nullable RangeRequest plainRange() {
            return null;
        }

        /** Writes a response of any length to the file. */
        default SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
            throw new UnsupportedOperationException();
        }
    }

    /** A body whose response depends only on the view, and not on the caller. Equal bodies share their responses. */
    public interface SharedBody<R> extends Body<R> {
        R withHeader(R response, ResponseHeader header);
    }

    private final LargeRequestLimiter requests;
    private final ReadContext context;

    public ReadExecutor(
            NodeServices services, ResponseHeaderFactory headers, Authorization authorization, FairExecutor scans) {
        this.requests = new LargeRequestLimiter(services.admission(), "read_requests");
        Semaphore directScans =
                new Semaphore(ResponseMemoryLimits.ofThisProcess().directScans());
        this.context = new ReadContext(
                services, headers, authorization, new ReadMetrics(services), scans, directScans, new SharedReads());
    }

    /** Reads keys with the given consistency. Fails with CORRUPT if this member's state is known to be corrupt. */
    <R> CompletableFuture<R> read(RpcCall call, ReadConsistency consistency, Cost cost, Body<R> body) {
        return requests.during(call, () -> {
            if (!consistency.isLinearizable()) {
                context.services().staleness().asked();
            }
            return task(call, consistency, cost, body).ofKeys().run();
        });
    }

    /**
     * Waits and fails as a read of keys does, with the consistency of the call's metadata. The result is whether that
     * consistency is linearizable.
     */
    public CompletableFuture<Boolean> awaitKeys(RpcCall call) {
        ReadConsistency consistency = ReadConsistency.of(RangeRequest.getDefaultInstance(), call.consistency());
        return read(call, consistency, Cost.POINT, (view, header) -> consistency.isLinearizable());
    }

    /** Reads keys or leases linearizably. At a standby, that includes the writes which its source has acknowledged. */
    public <R> CompletableFuture<R> linearizable(RpcCall call, Cost cost, Body<R> body) {
        return task(call, ReadConsistency.LINEARIZABLE, cost, body).run();
    }

    /** Reads data about keys, such as their conflicts, linearizably and on the read pool. May fail with CORRUPT. */
    public <R> CompletableFuture<R> ofKeys(RpcCall call, Body<R> body) {
        return read(call, ReadConsistency.LINEARIZABLE, Cost.SCAN, body);
    }

    /**
     * Repeats a call's read {@link #ofKeys} once the wait is over. The response is still linearizable, since the newer
     * view has all that the first one had.
     */
    public <R> CompletableFuture<R> repeatAfter(CompletableFuture<?> wait, RpcCall call, Body<R> body) {
        return task(call, ReadConsistency.LINEARIZABLE, Cost.SCAN, body)
                .ofKeys()
                .after(wait);
    }

    /**
     * Reads cluster-local state, such as members and users, linearizably. A standby does not ask its source for this.
     */
    public <R> CompletableFuture<R> ofCluster(RpcCall call, Cost cost, Body<R> body) {
        return task(call, ReadConsistency.LINEARIZABLE, cost, body)
                .after(context.services().readGate().awaitCluster(call.deadlineNanos()));
    }

    /** Reads this node's current state, however stale it is. */
    public <R> CompletableFuture<R> local(RpcCall call, Cost cost, Body<R> body) {
        return task(call, ReadConsistency.STALE, cost, body).run();
    }

    private <R> ReadTask<R> task(RpcCall call, ReadConsistency consistency, Cost cost, Body<R> body) {
        return new ReadTask<>(context, new ReadSpec<>(call, consistency, cost, body));
    }
}
