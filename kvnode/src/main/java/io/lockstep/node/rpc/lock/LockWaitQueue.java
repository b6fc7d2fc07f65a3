package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.Ack;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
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
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.LeaseService;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.RequestValidator;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue behind locks and elections. It follows etcd's recipe, so that etcd's clients and ours can queue for the
 * same name. Each client puts its own key below the name, attached to a lease, and the oldest key has its turn. A
 * client waits only for the deletion of one older key ({@link LockQueueOrder}), so a release rarely wakes more
 * than one client.
 *
 * <p>The older keys are read from this node's own state, which may lag. That is safe, because a deleted key can only
 * come back as a newer one. Only the last read, which checks that the client's own key still exists, is linearizable.
 *
 * <p>The Java client's {@code LockQueueEntry} follows the same recipe, but shares no code: it works through the client's
 * API and repeats its steps at another member after a failure, whereas this class reads local views within one call.
 */
public final class LockWaitQueue {
    /** The TTL of the lease that a caller without one gets, as in etcd. Nobody keeps that lease alive. */
    private static final long OWN_LEASE_SECONDS = 60;

    private final RequestValidator validator;
    private final AckLevelWriter writes;
    private final ReadExecutor reads;
    private final LeaseService leases;
    private final WatchHub watches;
    private final Authorization authorization;
    private final LargeRequestLimiter requests;
    private final long limitNanos;
    private final LockCleanupRetrier cleanups = new LockCleanupRetrier(
            millis -> CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run));

    /** The queues that have waiters at this member, by prefix. Updated by the threads that start and end waits. */
    private final Map<ByteString, LockQueueOrder> orders = new ConcurrentHashMap<>();

    public LockWaitQueue(
            RequestValidator validator, AckLevelWriter writes, ReadExecutor reads, LeaseService leases, Bounds bounds) {
        this.validator = validator;
        this.writes = writes;
        this.reads = reads;
        this.leases = leases;
        this.watches = bounds.watches();
        this.authorization = bounds.authorization();
        this.requests = bounds.requests();
        this.limitNanos = bounds.stepTimeout().toNanos();
    }

    /**
     * @param watches reports deleted keys
     * @param authorization ends a wait whose caller has lost its permission
     * @param stepTimeout the time limit of each single read and write. Only the client's deadline limits the wait for a
     *     turn
     */
    public record Bounds(
            WatchHub watches, Authorization authorization, Duration stepTimeout, LargeRequestLimiter requests) {}

    /** Runs a call that has no time limit, and so may outlast its token, if there is memory for its request. */
    <R> CompletableFuture<R> admit(RpcCall call, Supplier<CompletableFuture<R>> work) {
        call.keepLogin();
        return requests.during(call, work);
    }

    /** Starts one read or write of the call, with a time limit of its own. */
    RpcCall step(RpcCall call) {
        return call.subCall(limitNanos);
    }

    /** Returns the given lease, or grants a new one if its id is 0. */
    CompletableFuture<Long> lease(long named, RpcCall call) {
        return named != 0 ? CompletableFuture.completedFuture(named) : leases.grantAny(OWN_LEASE_SECONDS, call);
    }

    static ByteString prefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    /** Returns the key with which a lease queues for a name. As in Go, a negative id is printed with its sign. */
    static ByteString key(ByteString name, long lease) {
        String id = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return prefix(name).concat(ByteString.copyFromUtf8(id));
    }

    /** Returns the range end for a prefix that ends with a slash. */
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

    static RangeRequest.Builder one(ByteString key) {
        return RangeRequest.newBuilder().setKey(key);
    }

    CompletableFuture<TxnResponse> txn(TxnRequest.Builder txn, RpcCall call) {
        return txn(txn, Command.newBuilder(), call);
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest.Builder txn, Command.Builder command, RpcCall call) {
        TxnRequest request = txn.build();
        validator.txn(request);
        validator.size(request);
        return writes.submit(command.setTxn(request), Ack.ACK_QUORUM, call)
                .thenApply(done -> done.responseOr(TxnResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    CompletableFuture<AckLevelWriter.AckedWrite> delete(ByteString key, RpcCall call) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        validator.deleteRange(request);
        return writes.submit(Command.newBuilder().setDeleteRange(request), Ack.ACK_QUORUM, call);
    }

    /**
     * A place in a queue.
     *
     * @param created the revision that created its key; the place with the lowest one has its turn
     * @param taken the revision at which this call got the place. A lease has only one place, which a later call may
     *     take over
     * @param alone whether the queue was empty before {@code taken}
     * @param header the response header at {@code taken}
     * @param user who took the place; empty if auth was off
     */
    record Place(
            ByteString name,
            ByteString key,
            long created,
            long taken,
            boolean alone,
            ResponseHeader header,
            String user) {}

    /**
     * Queues the lease, or takes over the place that it already has. Releases the place if the call is cancelled
     * meanwhile.
     */
    CompletableFuture<Place> enqueue(ByteString name, ByteString value, long lease, RpcCall call) {
        ByteString key = key(name, lease);
        RequestOp.Builder put = put(key, value, lease).toBuilder();
        put.getRequestPutBuilder().setPrevKv(true);
        TxnRequest.Builder enqueue =
                TxnRequest.newBuilder().addSuccess(isEmpty(prefix(name))).addSuccess(put);
        // Cancelling the call does not cancel this write. Its outcome must be known, so that a key that it created can
        // be deleted. After an unknown outcome the key stays: it may be that of another call, which holds the lock.
        RpcCall write = step(call);
        return txn(enqueue, write).thenCompose(queued -> {
            PutResponse written = queued.getResponses(1).getResponsePut();
            long created = written.hasPrevKv()
                    ? written.getPrevKv().getCreateRevision()
                    : queued.getHeader().getRevision();
            boolean alone = queued.getResponses(0).getResponseTxn().getSucceeded();
            Place place = new Place(
                    name,
                    key,
                    created,
                    queued.getHeader().getRevision(),
                    alone,
                    queued.getHeader(),
                    write.clientId().user());
            return call.isCancelled()
                    ? leave(place, call, new KvException.Failed(KvError.CANCELLED))
                    : CompletableFuture.completedFuture(place);
        });
    }

    /** A comparison stops at the first key, whereas a count would make the apply thread walk the whole queue. */
    private static RequestOp isEmpty(ByteString prefix) {
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder()
                        .addCompare(created(prefix, 0).toBuilder().setRangeEnd(endOf(prefix))))
                .build();
    }

    /**
     * Releases the place, and then fails with {@code why}. The place is kept if a later call with the same lease has
     * taken it over. If an earlier call has created it, that call may hold the lock. The place is then released only
     * while an older key exists, which proves that it has never had its turn.
     */
    private <R> CompletableFuture<R> leave(Place place, RpcCall call, Throwable why) {
        Compare mine = Compare.newBuilder()
                .setKey(place.key())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(place.taken())
                .build();
        RequestOp deletion = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(place.key()))
                .build();
        TxnRequest.Builder delete = TxnRequest.newBuilder()
                .addCompare(mine)
                .addSuccess(place.created() == place.taken() ? deletion : unlessFirst(place, deletion));
        // The retries must not keep the original call and its request in memory.
        RpcCall caller = call.detached();
        // The deletion needs no permission. Otherwise the key of a waiter that has lost its permission would block the
        // queue.
        Command byCluster =
                Command.newBuilder().setUser(place.user()).setByCluster(true).build();
        return cleanups.run(place.key().size(), () -> txn(delete, byCluster.toBuilder(), step(caller)))
                .thenCompose(_ -> CompletableFuture.failedFuture(why));
    }

    /** The comparison stops at the first older key. */
    private static RequestOp unlessFirst(Place place, RequestOp operation) {
        ByteString prefix = prefix(place.name());
        Compare.Builder noneIsOlder = created(prefix, place.created() - 1).toBuilder()
                .setRangeEnd(endOf(prefix))
                .setResult(Compare.CompareResult.GREATER);
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addCompare(noneIsOlder).addFailure(operation))
                .build();
    }

    /** The result of reading one key: the header, and the key if it exists. */
    record KeyLookup(ResponseHeader header, Optional<KeyValue> found) implements SizedResponse {
        @Override
        public int sizeBytes() {
            return found.map(KeyValue::getSerializedSize).orElse(0);
        }
    }

    private record KeyRead(RangeRequest request) implements ReadExecutor.SharedBody<KeyLookup> {
        @Override
        public KeyLookup read(ReadView view, ResponseHeader header) {
            return new KeyLookup(
                    header,
                    view.range(request).toResponse().getKvsList().stream().findFirst());
        }

        @Override
        public KeyLookup withHeader(KeyLookup response, ResponseHeader header) {
            return new KeyLookup(header, response.found());
        }
    }

    CompletableFuture<KeyLookup> readKey(RangeRequest.Builder range, RpcCall call) {
        RangeRequest request = range.build();
        RpcCall read = step(call);
        read.setRequest(call.rule(), request);
        CompletableFuture<KeyLookup> lookup = reads.linearizable(
                read,
                request.getRangeEnd().isEmpty() ? ReadExecutor.Cost.POINT : ReadExecutor.Cost.SCAN,
                new KeyRead(request));
        return cancelWith(call, read, lookup);
    }

    /** Makes a cancellation of the call end this step, so that the step leaves its queue. */
    private static <R> CompletableFuture<R> cancelWith(RpcCall call, RpcCall step, CompletableFuture<R> work) {
        work.whenComplete((done, failure) -> step.cancel());
        call.propagateCancellationTo(work);
        return work;
    }

    /**
     * Waits until no key is older than the place's key, and then checks that this key still exists. There is no time
     * limit. If the wait fails, the call is cancelled or its caller loses its permission, the place is released.
     *
     * @return the header of that last check, or the place's own header if it was alone from the start
     */
    CompletableFuture<ResponseHeader> awaitTurn(Place place, RpcCall call) {
        CompletableFuture<ResponseHeader> turn = place.alone()
                ? CompletableFuture.completedFuture(place.header())
                : awaitTurnWhilePermitted(place, call);
        return turn.thenApply(header -> {
                    if (call.isCancelled()) {
                        throw new KvException.Failed(KvError.CANCELLED); // The caller has gone, so release its place.
                    }
                    return header;
                })
                .exceptionallyCompose(failure -> {
                    boolean expired = KvException.causeOf(failure) instanceof KvException known
                            && known.error() == KvError.SESSION_EXPIRED;
                    return expired ? CompletableFuture.failedFuture(failure) : leave(place, call, failure);
                });
    }

    private CompletableFuture<ResponseHeader> awaitTurnWhilePermitted(Place place, RpcCall call) {
        RpcCall wait = step(call);
        wait.setRequest(AccessRule.KEYS, keysOf(place));
        CompletableFuture<ResponseHeader> turn = awaitOlderKeys(place, wait)
                .thenCompose(first -> readKey(one(place.key()), wait))
                .thenApply(keyLookup -> {
                    ResponseHeader header = headerIfThere(place, keyLookup);
                    authorization.checkNow(wait);
                    return header;
                });
        authorization.failWhenDenied(wait, turn);
        return cancelWith(call, wait, turn);
    }

    /** Returns a request that needs the same permissions as taking the place. */
    private static TxnRequest keysOf(Place place) {
        return TxnRequest.newBuilder()
                .addSuccess(isEmpty(prefix(place.name())))
                .addSuccess(put(place.key(), ByteString.EMPTY, 0))
                .build();
    }

    private static ResponseHeader headerIfThere(Place place, KeyLookup keyLookup) {
        if (keyLookup.found().isEmpty() || keyLookup.found().get().getCreateRevision() != place.created()) {
            throw new KvException.Rejected(KvError.SESSION_EXPIRED);
        }
        return keyLookup.header();
    }

    private CompletableFuture<Void> awaitOlderKeys(Place place, RpcCall call) {
        ByteString prefix = prefix(place.name());
        LockQueueOrder order =
                orders.compute(prefix, (_, old) -> (old == null ? new LockQueueOrder(prefix) : old).addWaiter());
        return awaitOlderKeys(place, order, call)
                .whenComplete((first, failure) ->
                        orders.computeIfPresent(prefix, (_, same) -> same.removeWaiter() ? same : null));
    }

    /** Waits for the deletion of an older key in the queue, again and again until there is none. */
    private CompletableFuture<Void> awaitOlderKeys(Place place, LockQueueOrder order, RpcCall call) {
        RpcCall read = step(call);
        read.setRequest(AccessRule.KEYS, oldest(prefix(place.name())).build());
        CompletableFuture<Optional<WatchCreateRequest>> older =
                reads.local(read, ReadExecutor.Cost.RANGE, new PredecessorRead(order, place.created()));
        return cancelWith(call, read, older).thenCompose(deletion -> {
            if (deletion.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<?> deleted = OneShotWatch.next(watches, deletion.get());
            call.propagateCancellationTo(deleted);
            return deleted.thenCompose(gone -> awaitOlderKeys(place, order, call));
        });
    }

    /** Finds the deletion to wait for. Most turns need no scan, and so no thread of the read pool. */
    private record PredecessorRead(LockQueueOrder order, long created)
            implements ReadExecutor.Body<Optional<WatchCreateRequest>> {
        @Override
        public Optional<WatchCreateRequest> read(ReadView view, ResponseHeader header) {
            return order.predecessor(created, view).map(key -> deletionOf(key, view.revision()));
        }

        @Override
        @SuppressWarnings("NullableOptional")
        public @Nullable Optional<WatchCreateRequest> readIfShort(ReadView view, ResponseHeader header) {
            return order.isKnownToBeFirst(created, view) ? Optional.empty() : null;
        }
    }

    private static WatchCreateRequest deletionOf(ByteString key, long afterRevision) {
        return WatchCreateRequest.newBuilder()
                .setKey(key)
                .setStartRevision(afterRevision + 1)
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
    }
}
