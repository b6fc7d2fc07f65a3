package io.lockstep.client.internal.keys;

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
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.stream.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * How a keyspace reaches the cluster. A prefix and a session are decorators of it, as in etcd's package {@code namespace}. Any thread
 * may call it, and the futures complete on the event loop.
 *
 * <p>Recipes use only {@link #prefix} and {@link #saw}. They work with stored keys, and need linearizable reads also in a session.
 */
public interface Port {
    CompletableFuture<RangeResponse> range(RangeRequest request);

    /** Blocks until the consumer has got all chunks. */
    void scan(RangeRequest request, Consumer<RangeResponse> chunks);

    CompletableFuture<PutResponse> put(PutRequest request);

    CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request);

    /** @param request adds the prefix itself, because the condition of a lock has its whole key already */
    CompletableFuture<TxnResponse> txn(Function<Prefix, TxnRequest> request);

    WatchStream watch(WatchCreateRequest request, WatchListener listener);

    /** Returns all that this port puts before a key. */
    Prefix prefix();

    /** Notes a revision that the user has learned of through a recipe or a watch. */
    void saw(long revision);

    /** Returns the same view of the keys, whose calls this caller starts. */
    Port with(Caller caller);
}
