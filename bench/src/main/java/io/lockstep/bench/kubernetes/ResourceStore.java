package io.lockstep.bench.kubernetes;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LeanConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.ValuePool;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Reads, writes and watches one resource with the requests of the API server. Only the event loop calls this class. */
final class ResourceStore {
    private static final int PAGE_KEYS = 500;
    private static final long PROGRESS_REQUEST_PAUSE_NANOS = 100_000_000;
    /** The modRevision of a missing key. */
    private static final long ABSENT = 0;
    /** No key has this modRevision, because the first write of a cluster gets revision 2. */
    private static final long STALE = 1;

    final WatchCheck watchCheck;
    final Connection.Stream watch;

    private final Resource resource;
    private final LeanConnections members;
    private final ValuePool values;
    private final SplittableRandom random;
    /** An object is {@link #STALE} while a write of it is in flight, so the outcome of every guard is known. */
    private final Map<Integer, Long> modRevisions = new HashMap<>();

    private int puts;
    private long awaitedRevision;
    private long nextRequestNanos = System.nanoTime();

    ResourceStore(Resource resource, LeanConnections members, ValuePool values) {
        this.resource = resource;
        this.members = members;
        this.values = values;
        this.random = new SplittableRandom(resource.ordinal());
        this.watchCheck = new WatchCheck(resource.path);
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder()
                .setKey(resource.prefix())
                .setRangeEnd(resource.prefixEnd())
                .setStartRevision(1)
                .setPrevKv(true)
                .setProgressNotify(true);
        this.watch = members.next().stream(WatchGrpc.getWatchMethod(), request.build(), watchCheck::received);
    }

    /** Updates the objects in turn, and creates those that are missing. */
    CompletableFuture<?> put(long lease) {
        int object = puts++ % resource.objects;
        return write(object, takeModRevision(object), putOf(object, lease));
    }

    /** Tries an update that has lost a race, and so only reads the object. */
    CompletableFuture<?> conflict() {
        int object = anyObject();
        return write(object, STALE, putOf(object, 0));
    }

    /** Deletes an object, or creates it if it is missing. */
    CompletableFuture<?> delete() {
        int object = anyObject();
        long guard = takeModRevision(object);
        RequestOp.Builder delete = RequestOp.newBuilder();
        delete.getRequestDeleteRangeBuilder().setKey(resource.key(object));
        return write(object, guard, guard == ABSENT ? putOf(object, 0) : delete);
    }

    private int anyObject() {
        return random.nextInt(Math.clamp(puts, 1, resource.objects));
    }

    private long takeModRevision(int object) {
        Long known = modRevisions.put(object, STALE);
        return known == null ? ABSENT : known;
    }

    private RequestOp.Builder putOf(int object, long lease) {
        RequestOp.Builder put = RequestOp.newBuilder();
        put.getRequestPutBuilder()
                .setKey(resource.key(object))
                .setValue(values.value(random, resource.valueBytes))
                .setLease(lease);
        return put;
    }

    private CompletableFuture<?> write(int object, long guard, RequestOp.Builder change) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(change);
        txn.addCompareBuilder()
                .setKey(resource.key(object))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(guard);
        if (guard != ABSENT) {
            txn.addFailureBuilder().setRequestRange(resource.get(object));
        }
        return members.next().call(KVGrpc.getTxnMethod(), txn.build()).thenAccept(response -> {
            if (response.getSucceeded() == (guard == STALE)) {
                throw new LoadFailedException(
                        "a transaction on " + resource.key(object).toStringUtf8() + " took the wrong branch");
            }
            if (response.getSucceeded()) {
                long revision = response.getHeader().getRevision();
                modRevisions.put(object, change.hasRequestPut() ? revision : ABSENT);
                watchCheck.acknowledged(revision);
            }
        });
    }

    CompletableFuture<?> get() {
        return members.next()
                .call(KVGrpc.getRangeMethod(), resource.get(anyObject()).build());
    }

    /** Reads all objects in pages, at the revision of the first page. */
    CompletableFuture<?> list() {
        return listFrom(resource.prefix(), 0);
    }

    private CompletableFuture<Void> listFrom(ByteString key, long revision) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(resource.prefixEnd())
                .setLimit(PAGE_KEYS)
                .setRevision(revision)
                .build();
        return members.next().call(KVGrpc.getRangeMethod(), request).thenCompose(page -> {
            if (!page.getMore()) {
                return CompletableFuture.allOf();
            }
            ByteString next = page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1]));
            return listFrom(next, revision == 0 ? page.getHeader().getRevision() : revision);
        });
    }

    /** Gets the current revision, which the watcher then has to reach. The result does not wait for the watcher. */
    CompletableFuture<?> consistentRead() {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(resource.prefix()).setLimit(1).build();
        return members.next()
                .call(KVGrpc.getRangeMethod(), request)
                .thenAccept(response -> awaitedRevision =
                        Math.max(awaitedRevision, response.getHeader().getRevision()));
    }

    void requestProgressIfAwaited() {
        if (watchCheck.revision() < awaitedRevision && System.nanoTime() - nextRequestNanos >= 0) {
            nextRequestNanos = System.nanoTime() + PROGRESS_REQUEST_PAUSE_NANOS;
            watch.requests()
                    .accept(WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
        }
    }

    boolean isCaughtUp() {
        return watchCheck.isComplete() && watchCheck.revision() >= awaitedRevision;
    }
}
