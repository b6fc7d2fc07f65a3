package io.lockstep.client.internal.lock;

import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lease that all mutexes, latches and queue workers of a client share. It is opened on first use, and again after a
 * loss. Thread safe; no call is started under the lock.
 */
public final class ManagedLease {
    private final RpcCaller caller;
    private final LeaseKeepAliveLoop keepAliveLoop;
    private final Duration ttl;

    private final Set<Supplier<CompletableFuture<?>>> users = ConcurrentHashMap.newKeySet();
    private @Nullable KeptAliveLease latest;
    private @Nullable CompletableFuture<KeptAliveLease> opening;

    public ManagedLease(RpcCaller caller, LeaseKeepAliveLoop keepAliveLoop, Duration ttl) {
        this.caller = caller;
        this.keepAliveLoop = keepAliveLoop;
        this.ttl = ttl;
    }

    /**
     * Returns a live lease, at once or on the event loop. If none is granted within the client's timeout, the future
     * fails with a {@code DefiniteFailure}, and the next call tries again. Callers must not revoke the lease, but may
     * cancel the future.
     */
    public CompletableFuture<KeptAliveLease> get() {
        CompletableFuture<KeptAliveLease> shared;
        boolean opens;
        synchronized (this) {
            if (latest != null && latest.isAlive()) {
                return CompletableFuture.completedFuture(latest);
            }
            opens = opening == null;
            shared = opening == null ? new CompletableFuture<>() : opening;
            opening = shared;
        }
        if (opens) {
            KeptAliveLease.open(caller, keepAliveLoop, ttl).whenComplete((lease, failure) -> {
                opened(lease);
                complete(shared, lease, failure);
            });
        }
        CompletableFuture<KeptAliveLease> own = new CompletableFuture<>();
        shared.whenComplete((lease, failure) -> complete(own, lease, failure));
        return own;
    }

    /**
     * Registers a user of the lease, such as a queue worker, that must be stopped before the client revokes the lease.
     * The supplier stops that user, and its future completes when the user has released its locks or items.
     */
    public void addUser(Supplier<CompletableFuture<?>> end) {
        users.add(end);
    }

    public void removeUser(Supplier<CompletableFuture<?>> end) {
        users.remove(end);
    }

    public CompletableFuture<?> endUsers() {
        return CompletableFuture.allOf(users.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new));
    }

    /** Whether the client is closed, or is being closed. */
    boolean isClosed() {
        return keepAliveLoop.isClosed();
    }

    private static void complete(
            CompletableFuture<KeptAliveLease> future, KeptAliveLease lease, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(lease);
        } else {
            future.completeExceptionally(Futures.cause(failure));
        }
    }

    private void opened(@Nullable KeptAliveLease lease) {
        KeptAliveLease before;
        synchronized (this) {
            opening = null;
            if (lease == null) {
                return;
            }
            lease.endWithHistory();
            before = latest;
            latest = lease;
        }
        if (before != null) {
            before.lose(); // first, so that a late renewal can't revive it
            // The cluster may still have the old lease, even with a full TTL after a restart. Its keys block others.
            new LeaseCalls(caller).revoke(before.id());
        }
    }
}
