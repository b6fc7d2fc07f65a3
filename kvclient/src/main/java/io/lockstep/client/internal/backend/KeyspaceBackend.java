package io.lockstep.client.internal.backend;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.ResumableWatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The interface through which a keyspace reaches the cluster. Prefixes and sessions are decorators of it, as in etcd's
 * package {@code namespace}. Any thread may call it, and the futures complete on the event loop.
 *
 * <p>Recipes such as locks and queues use only {@link #prefix} and {@link #observeRevision}. They work with full keys, and need
 * linearizable reads even in a session.
 */
public interface KeyspaceBackend {
    CompletableFuture<RangeResponse> range(RangeRequest request);

    /** Blocks until the consumer has received all chunks. */
    void scan(RangeRequest request, Consumer<RangeResponse> chunks);

    CompletableFuture<PutResponse> put(PutRequest request);

    CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request);

    /**
     * @param request builds the transaction for a prefix. The backend can't add the prefix to a finished request, as
     *     a lock's condition already has its full key
     */
    CompletableFuture<TxnResponse> txn(Function<KeyPrefix, TxnRequest> request);

    ResumableWatch watch(WatchCreateRequest request, WatchListener listener);

    /** Returns the full prefix that this backend adds to each key. */
    KeyPrefix prefix();

    /**
     * Records a revision that the user has observed through a recipe or a watch, so that later reads of a session see
     * at least that revision.
     */
    void observeRevision(long revision);

    /** Returns the same view of the keys, with another caller and so another timeout. */
    KeyspaceBackend with(RpcCaller caller);
}
