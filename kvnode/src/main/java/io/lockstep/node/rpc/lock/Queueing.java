package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.Ack;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.AckedWrites;
import io.lockstep.node.rpc.kv.LeaseService;
import io.lockstep.node.rpc.kv.Reads;
import io.lockstep.node.rpc.kv.RequestChecks;
import io.lockstep.node.watch.WatchHub;
import io.lockstep.proto.log.Command;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The queue behind locks and elections. It follows etcd's recipe, so that clients of etcd and ours can queue for the same name: each puts a
 * key of its own below the name, attached to a lease, and the oldest key has its turn. Each waits only for the key before its own to be
 * deleted, so that the end of a turn wakes one client and not all.
 *
 * <p>The older keys are read from this node's own state, which may lag. That is safe: a key that is gone stays gone, since a key that is
 * created later is newer than one's own. Only the last read, whether one's own key still exists, is linearizable.
 *
 * <p>The Java client's own locks follow the same recipe ({@code QueuePlace}) and share no code: they continue at another member when this
 * one dies.
 */
public final class Queueing {
    /** The TTL of the lease that a caller without one gets, as in etcd. Nobody keeps that lease alive. */
    private static final long OWN_LEASE_SECONDS = 60;

    private final RequestChecks checks;
    private final AckedWrites writes;
    private final Reads reads;
    private final LeaseService leases;
    private final WatchHub watches;
    private final long limitNanos;

    public Queueing(RequestChecks checks, AckedWrites writes, Reads reads, LeaseService leases, Bounds bounds) {
        this.checks = checks;
        this.writes = writes;
        this.reads = reads;
        this.leases = leases;
        this.watches = bounds.watches();
        this.limitNanos = bounds.stepTimeout().toNanos();
    }

    /**
     * @param watches notifies of deleted keys
     * @param stepTimeout of each single read and write. The wait for one's turn has no limit except the client's own
     */
    public record Bounds(WatchHub watches, Duration stepTimeout) {}

    /** A part of the call with a time limit of its own. */
    RpcCall step(RpcCall call) {
        return call.another(limitNanos);
    }

    /** The given lease, or a new one. */
    CompletableFuture<Long> lease(long named, RpcCall call) {
        return named != 0 ? CompletableFuture.completedFuture(named) : leases.grantAny(OWN_LEASE_SECONDS, call);
    }

    static ByteString prefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    /** The key for a lease. Its id is printed as in Go, a negative one with its sign. */
    static ByteString key(ByteString name, long lease) {
        String id = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return prefix(name).concat(ByteString.copyFromUtf8(id));
    }

    /** The end of the range of a prefix, which ends with a slash. */
    static ByteString endOf(ByteString prefix) {
        return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
    }

    static RangeRequest.Builder oldest(ByteString prefix) {
        return RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(endOf(prefix))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(1);
    }

    static Compare created(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }

    static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    static RequestOp get(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    static RangeRequest.Builder one(ByteString key) {
        return RangeRequest.newBuilder().setKey(key);
    }

    CompletableFuture<TxnResponse> txn(TxnRequest.Builder txn, RpcCall call) {
        TxnRequest request = txn.build();
        checks.txn(request);
        checks.size(request);
        return writes.submit(Command.newBuilder().setTxn(request), Ack.ACK_QUORUM, call)
                .thenApply(done -> done.responseOr(TxnResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    CompletableFuture<AckedWrites.Done> delete(ByteString key, RpcCall call) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        checks.deleteRange(request);
        return writes.submit(Command.newBuilder().setDeleteRange(request), Ack.ACK_QUORUM, call);
    }

    /**
     * A place in a queue.
     *
     * @param created the revision that created its key: the lowest has its turn
     * @param taken the revision at which this call got the place. A lease has one place, and a later call may have taken it over since
     * @param first whether it was the first in the queue at that revision
     * @param header of that revision
     */
    record Place(ByteString name, ByteString key, long created, long taken, boolean first, ResponseHeader header) {}

    /** Gets a place for the lease, or takes over the one that it has. If the caller is cancelled meanwhile, the place is released. */
    CompletableFuture<Place> enqueue(ByteString name, ByteString value, long lease, RpcCall call) {
        ByteString key = key(name, lease);
        TxnRequest.Builder enqueue = TxnRequest.newBuilder()
                .addSuccess(put(key, value, lease))
                .addSuccess(get(one(key)))
                .addSuccess(get(oldest(prefix(name))));
        // Not cancelled with the call: the outcome for the key must be known.
        return txn(enqueue, step(call)).thenCompose(queued -> {
            long created = kv(queued, 1).getCreateRevision();
            boolean first = kv(queued, 2).getCreateRevision() == created;
            Place place = new Place(name, key, created, queued.getHeader().getRevision(), first, queued.getHeader());
            return call.isCancelled()
                    ? leave(place, call, new KvException.Failed(KvError.CANCELLED))
                    : CompletableFuture.completedFuture(place);
        });
    }

    private static KeyValue kv(TxnResponse answer, int step) {
        return answer.getResponses(step).getResponseRange().getKvs(0);
    }

    /**
     * Releases the place if this call has created it, and no other call with the same lease has taken it over since: that one may hold the
     * lock by it. Always fails with the reason.
     */
    private <R> CompletableFuture<R> leave(Place place, RpcCall call, Throwable why) {
        if (place.created() != place.taken()) {
            return CompletableFuture.failedFuture(why);
        }
        Compare mine = Compare.newBuilder()
                .setKey(place.key())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(place.taken())
                .build();
        TxnRequest.Builder delete = TxnRequest.newBuilder()
                .addCompare(mine)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(place.key())));
        return txn(delete, step(call))
                .handle((left, unused) -> null)
                .thenCompose(unused -> CompletableFuture.failedFuture(why));
    }

    /** The key with the header of the read; empty if it does not exist. */
    record Look(ResponseHeader header, Optional<KeyValue> found) {}

    CompletableFuture<Look> look(RangeRequest.Builder range, RpcCall call) {
        RangeRequest request = range.build();
        RpcCall read = step(call);
        read.asks(AccessRule.KEYS, request);
        CompletableFuture<Look> look = reads.linearizable(
                read,
                Reads.Cost.SCAN,
                (view, header) -> new Look(
                        header,
                        view.range(request).toResponse().getKvsList().stream().findFirst()));
        call.follow(look);
        return look;
    }

    /**
     * Waits without a time limit until there is no older key than one's own, and then checks that one's own still exists. If that fails, or
     * if the call is cancelled, the place is released.
     *
     * @return the header of the last read of one's own key, or of the revision at which it was the first
     */
    CompletableFuture<ResponseHeader> turn(Place place, RpcCall call) {
        CompletableFuture<ResponseHeader> turn = place.first()
                ? CompletableFuture.completedFuture(place.header())
                : new Turn(prefix(place.name()), place.created(), call)
                        .await()
                        .thenCompose(first -> look(one(place.key()), call))
                        .thenApply(look -> headerIfThere(place, look));
        return turn.thenApply(header -> {
                    if (call.isCancelled()) {
                        throw new KvException.Failed(KvError.CANCELLED); // nobody would use the turn
                    }
                    return header;
                })
                .exceptionallyCompose(failure -> {
                    boolean expired = KvException.causeOf(failure) instanceof KvException known
                            && known.error() == KvError.SESSION_EXPIRED;
                    return expired ? CompletableFuture.failedFuture(failure) : leave(place, call, failure);
                });
    }

    private static ResponseHeader headerIfThere(Place place, Look look) {
        if (look.found().isEmpty() || look.found().get().getCreateRevision() != place.created()) {
            throw new KvException.Rejected(KvError.SESSION_EXPIRED);
        }
        return look.header();
    }

    /** Finds the key before one's own, waits until it is deleted, and repeats that until there is none. */
    private final class Turn {
        private final ByteString prefix;
        private final long revision;
        private final RpcCall call;

        Turn(ByteString prefix, long revision, RpcCall call) {
            this.prefix = prefix;
            this.revision = revision;
            this.call = call;
        }

        private record Before(long atRevision, Optional<ByteString> key) {}

        CompletableFuture<Void> await() {
            RangeRequest olderOnes = RangeRequest.newBuilder()
                    .setKey(prefix)
                    .setRangeEnd(endOf(prefix))
                    .setMaxCreateRevision(revision - 1)
                    .setSortTarget(RangeRequest.SortTarget.CREATE)
                    .setSortOrder(RangeRequest.SortOrder.DESCEND)
                    .setLimit(1)
                    .setKeysOnly(true)
                    .build();
            RpcCall read = step(call);
            read.asks(AccessRule.KEYS, olderOnes);
            CompletableFuture<Before> looked = reads.local(
                    read,
                    Reads.Cost.SCAN,
                    (view, header) -> new Before(
                            view.revision(),
                            view.range(olderOnes).toResponse().getKvsList().stream()
                                    .map(KeyValue::getKey)
                                    .findFirst()));
            call.follow(looked);
            return looked.thenApply(this::awaitDeletion).thenCompose(Function.identity());
        }

        private CompletableFuture<Void> awaitDeletion(Before before) {
            if (before.key().isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> changed = KeyWatch.next(
                    watches,
                    WatchCreateRequest.newBuilder()
                            .setKey(before.key().get())
                            .setStartRevision(before.atRevision() + 1)
                            .addFilters(WatchCreateRequest.FilterType.NOPUT)
                            .build());
            call.follow(changed);
            return changed.thenCompose(gone -> await());
        }
    }
}
