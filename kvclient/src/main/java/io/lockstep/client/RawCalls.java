package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.conflict.ResolveRequestSender;
import io.lockstep.client.internal.keys.ChunkedRangeScan;
import io.lockstep.client.internal.keys.RevisionAtTimeLookup;
import io.lockstep.client.internal.once.TtlPut;
import io.lockstep.client.internal.stream.ResumableWatch;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.range.PageHeader;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.SharesGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Calls on keys with etcd's own messages, for tools that need every field. Applications use {@link KvClient#keys}.
 * Retries, failures and futures work as in an {@link AsyncKeyspace}. Thread safe.
 *
 * <p>Each response is returned as the server has sent it. So a tool that sets {@code ack} must check the header's
 * {@code ack_missing}, as any gRPC client must.
 */
public final class RawCalls {
    private final RpcCaller caller;

    RawCalls(RpcCaller caller) {
        this.caller = caller;
    }

    /** Reads keys. */
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return caller.forUser(caller.range(request));
    }

    /**
     * Reads one page of a range. It may have fewer keys than the limit although {@code more} is set, and {@code count}
     * may leave out the keys after it. A response of more than {@code maxBytes} is dropped unread, and the call fails
     * with {@code RESOURCE_EXHAUSTED}. Skipping many deleted keys takes several calls, each with the whole
     * timeout. Cancelling the future does not end them.
     *
     * @throws IllegalArgumentException if {@code maxBytes} is not positive
     */
    public CompletableFuture<RangeResponse> page(RangeRequest request, int maxBytes) {
        if (maxBytes <= 0) {
            throw new IllegalArgumentException("maxBytes " + maxBytes + ": must be positive");
        }
        return caller.forUser(PageHeader.read(request, rest -> caller.page(rest, maxBytes)));
    }

    /** Reads keys from this member only. The call is tried once. */
    public CompletableFuture<RangeResponse> range(Endpoint member, RangeRequest request) {
        requireNonNull(member, "member");
        requireNonNull(request, "request");
        return caller.forUser(caller.range(member, request));
    }

    /**
     * Reads a range of any length in chunks, as {@link Keyspace#scan(String, GetOptions, Consumer)} does, and blocks
     * until the range ends. There is at least one chunk. Each chunk has the next keys, and the header, {@code count}
     * and {@code more} of the whole response.
     */
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        requireNonNull(chunks, "chunks");
        ChunkedRangeScan.run(caller, caller::range, request, chunks);
    }

    /** Writes a key. */
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return caller.forUser(TtlPut.send(caller, request));
    }

    /** Deletes keys. */
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        requireNonNull(request, "request");
        return caller.forUser(caller.delete(request));
    }

    /** Runs a transaction. */
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return caller.forUser(caller.txn(request));
    }

    /** Finds a time in the history, as {@link Keyspace#revisionAt} does. The response has a revision, or candidates. */
    public CompletableFuture<RevisionAtResponse> revisionAt(RevisionAtRequest request) {
        return caller.forUser(RevisionAtTimeLookup.send(caller, request));
    }

    /** Looks up a lease. With {@code min_revision}, any member that has this revision answers. */
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
        return caller.forUser(caller.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request, request.getMinRevision() > 0));
    }

    /** Reads one page of the open conflicts of shared keys. */
    public CompletableFuture<ConflictsResponse> conflicts(ConflictsRequest request) {
        requireNonNull(request, "request");
        return caller.forUser(caller.read(SharesGrpc.getConflictsMethod(), request));
    }

    /** Replaces all versions of a shared key with one new version. */
    public CompletableFuture<ResolveResponse> resolve(ResolveRequest request) {
        requireNonNull(request, "request");
        return caller.forUser(ResolveRequestSender.send(caller, request));
    }

    /**
     * Starts a watch, and waits for it as {@link Keyspace#watch(String, Consumer)} does. The client sets the watch id
     * and handles fragments itself.
     *
     * @param request the keys and the start revision; revision 0 starts with the next write
     */
    public Watch watch(WatchCreateRequest request, WatchListener listener) {
        requireNonNull(listener, "listener");
        return new Watch(BlockingCallAdapter.call(
                delivery -> ResumableWatch.start(caller, request, listener).startedOrClosed()));
    }
}
