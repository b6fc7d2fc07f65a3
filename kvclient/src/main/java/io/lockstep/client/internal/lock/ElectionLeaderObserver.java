package io.lockstep.client.internal.lock;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds and follows the leader of an election, which is its oldest participant. The server's election service is
 * unsuitable: like etcd's, it mistakes other keys for leaders, and never reports that there is no leader.
 *
 * <p>The observer reads the leader, notifies the listener, waits for a change, and reads again. These actions never
 * overlap, so a slow listener skips states.
 */
public final class ElectionLeaderObserver {
    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final WaiterKeyLayout layout;

    /**
     * The election at a revision, with full keys.
     *
     * @param oldest the oldest participant, if there is one
     * @param leader the same, unless it holds another kind of lock, for which all candidates wait
     */
    private record Seen(@Nullable KeyValue oldest, @Nullable KeyValue leader, long revision) {}

    public ElectionLeaderObserver(RpcCaller caller, KeyspaceBackend backend, String name) {
        this.caller = caller;
        this.backend = backend;
        this.layout = new WaiterKeyLayout(backend.prefix().name(name));
    }

    /** Reads the current leader. The future completes on the event loop. */
    public CompletableFuture<Optional<io.lockstep.client.KeyValue>> find() {
        return Futures.map(read(), this::show);
    }

    private Optional<io.lockstep.client.KeyValue> show(Seen seen) {
        backend.observeRevision(seen.revision());
        return Optional.ofNullable(seen.leader())
                .map(backend.prefix()::removeFrom)
                .map(io.lockstep.client.KeyValue::of);
    }

    private CompletableFuture<Seen> read() {
        RangeRequest oldest = GetOptions.DEFAULT
                .range(layout.all().end())
                .sort(SortTarget.CREATE, SortOrder.ASCEND)
                .limit(1)
                .toRequest(layout.all().key());
        return caller.range(oldest).thenCompose(found -> {
            long revision = found.getHeader().getRevision();
            if (!found.getMore() || isCaller(found.getKvs(0))) {
                return CompletableFuture.completedFuture(seen(found.getKvsList(), revision));
            }
            return WaiterScan.run(caller, oldest, revision, this::isCaller)
                    .thenApply(callers -> seen(callers, revision))
                    .exceptionallyCompose(failure -> WaiterScan.isOutdated(Futures.cause(failure))
                            ? read()
                            : CompletableFuture.failedFuture(failure));
        });
    }

    private boolean isCaller(KeyValue found) {
        return layout.is(found, MutualExclusionRule.HOLDERS);
    }

    private Seen seen(List<KeyValue> found, long revision) {
        KeyValue oldest = found.stream()
                .filter(this::isCaller)
                .min(Comparator.comparingLong(KeyValue::getCreateRevision))
                .orElse(null);
        boolean leads = oldest != null && layout.is(oldest, Set.of(WaiterKeyLayout.Kind.LOCK));
        return new Seen(oldest, leads ? oldest : null, revision);
    }

    /** Notifies the listener until the returned task is run, the client is closed, or the cluster refuses a request. */
    public Runnable follow(Consumer<Optional<io.lockstep.client.KeyValue>> listener, Consumer<ClientException> ended) {
        Following following = new Following(listener, ended);
        following.readLeader();
        return following::close;
    }

    private final class Following {
        private final Consumer<Optional<io.lockstep.client.KeyValue>> listener;
        private final Consumer<ClientException> ended;
        private final KeyChangeWait changeWait = new KeyChangeWait(caller);
        private final PendingOperation<Void> operation = PendingOperation.start(caller);

        /** The state that the listener saw last. Successive listener threads write and read it. */
        private volatile @Nullable Seen shown;

        Following(Consumer<Optional<io.lockstep.client.KeyValue>> listener, Consumer<ClientException> ended) {
            this.listener = listener;
            this.ended = ended;
            operation.result().whenComplete((done, failure) -> changeWait.end());
        }

        void close() {
            operation.result().complete(null);
        }

        void readLeader() {
            if (operation.isDone()) {
                return;
            }
            read().whenComplete((seen, failure) -> {
                if (seen != null) {
                    caller.listenerExecutor().execute(() -> deliver(seen));
                } else if (Futures.cause(failure) instanceof ClientException known && isRefusal(known)) {
                    end(known);
                } else {
                    caller.balancer().restart(this::readLeader);
                }
            });
        }

        private boolean isRefusal(ClientException failure) {
            return failure.code() != Status.Code.CANCELLED && !new IdempotentTxnRetrier(caller).isTransient(failure);
        }

        private void end(ClientException failure) {
            if (operation.result().complete(null)) {
                caller.listenerExecutor().execute(() -> ended.accept(failure));
            }
        }

        private void deliver(Seen seen) {
            Seen before = shown;
            shown = seen;
            try {
                if (!operation.isDone() && (before == null || !Objects.equals(before.leader(), seen.leader()))) {
                    listener.accept(show(seen));
                }
            } catch (RuntimeException mistake) {
                WatchEventDispatcher.report(mistake);
            } finally {
                await(seen);
            }
        }

        private void await(Seen seen) {
            KeyRange watched = seen.oldest() == null
                    ? layout.all()
                    : KeyRange.single(seen.oldest().getKey());
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(watched.key())
                    .setRangeEnd(watched.end())
                    .setStartRevision(seen.revision() + 1)
                    .build();
            changeWait.until(
                    request,
                    event -> seen.oldest() != null || isCaller(event.getKv()),
                    this::readLeader,
                    reason -> end(caller.refusal(Status.Code.FAILED_PRECONDITION, reason)));
        }
    }
}
