package io.lockstep.client.internal.lock;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.Registration;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key in the store until it is closed. It reads the key once a second, and writes it again if necessary. Unlike
 * a watch, that needs no special case for a compaction, a restore or a promotion.
 *
 * <p>The key has a lease of its own, so closing only revokes that lease. A revocation can't delete a key that another
 * process has taken over, and a delayed put can't bring the key back afterwards.
 */
public final class RegisteredKey implements Registration {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RpcCaller caller;
    private final LeaseKeepAliveLoop keepAliveLoop;
    private final PutRequest put;
    private final Duration ttl;

    /** The event loop sets this and then reads {@code closed}. The closing thread does the opposite, so one revokes it. */
    private volatile @Nullable KeptAliveLease lease;

    private volatile boolean closed;

    /**
     * The own lease that the key last had. The cluster may keep it after the client has lost it. Only the checks use this
     * field and the next, and they run one after another.
     */
    private long attachedLeaseId;

    private @Nullable String reported;

    /** @param put has the full key, and no lease */
    public RegisteredKey(RpcCaller caller, LeaseKeepAliveLoop keepAliveLoop, PutRequest put, Duration ttl) {
        this.caller = caller;
        this.keepAliveLoop = keepAliveLoop;
        this.put = put;
        this.ttl = ttl;
    }

    /** Writes the key for the first time. If the future fails or is cancelled, the registration is closed. */
    public CompletableFuture<PutResponse> start() {
        CompletableFuture<PutResponse> first = write();
        first.whenComplete((_, failure) -> {
            if (failure == null) {
                checkLater();
            } else {
                stop();
            }
        });
        return first;
    }

    private void checkLater() {
        caller.balancer().schedule(PERIOD_NANOS, () -> {
            if (isOpen()) {
                check().whenComplete((_, failure) -> {
                    if (failure == null) {
                        reported = null;
                    } else {
                        report(Futures.cause(failure));
                    }
                    checkLater();
                });
            }
        });
    }

    private CompletableFuture<?> check() {
        RangeRequest read = RangeRequest.newBuilder().setKey(put.getKey()).build();
        // The read starts inside a stage, so that an exception of a user's interceptor does not end the checks.
        return CompletableFuture.completedFuture(read)
                .thenCompose(caller::range)
                .thenCompose(found -> needsWrite(found) ? write() : CompletableFuture.completedFuture(null));
    }

    /** A key under somebody else's lease stays as it is. Otherwise two processes would overwrite each other forever. */
    private boolean needsWrite(RangeResponse found) {
        KeyValue stored = found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
        KeptAliveLease own = lease;
        if (own != null && stored.getLease() == own.id()) {
            attachedLeaseId = own.id(); // The response to the put may have been lost.
            return !own.isAlive() || !stored.getValue().equals(put.getValue());
        }
        return stored.getLease() == 0 || stored.getLease() == attachedLeaseId;
    }

    private CompletableFuture<PutResponse> write() {
        return liveLease().thenCompose(this::writeUnder);
    }

    private CompletableFuture<PutResponse> writeUnder(KeptAliveLease own) {
        if (closed) {
            own.revoke();
            return CompletableFuture.failedFuture(new CancellationException());
        }
        return caller.put(put.toBuilder().setLease(own.id()).build()).whenComplete((_, failure) -> {
            if (failure == null) {
                attachedLeaseId = own.id();
            } else if (isLeaseMissing(Futures.cause(failure))) {
                own.leave(); // Only the next renewal would notice, which may be much later.
            }
        });
    }

    private CompletableFuture<KeptAliveLease> liveLease() {
        KeptAliveLease own = lease;
        if (own != null && own.isAlive()) {
            return CompletableFuture.completedFuture(own);
        }
        if (own != null) {
            own.leave(); // A late renewal must not revive it.
        }
        return KeptAliveLease.open(caller, keepAliveLoop, ttl).thenApply(opened -> lease = opened);
    }

    /** Reports a refusal once. An outage and a lost lease are ordinary, and a later check repairs them. */
    private void report(Throwable failure) {
        boolean isOrdinary = isLeaseMissing(failure) || new IdempotentTxnRetrier(caller).isTransient(failure);
        String text = "the client can't keep the key \"" + put.getKey().toStringUtf8()
                + "\" registered, and keeps trying: " + failure.getMessage();
        if (!isOrdinary && isOpen() && !text.equals(reported)) {
            reported = text;
            caller.listenerExecutor()
                    .execute(() -> WatchEventDispatcher.report(new IllegalStateException(text, failure)));
        }
    }

    private static boolean isLeaseMissing(Throwable failure) {
        return failure instanceof ClientException known && known.code() == Status.Code.NOT_FOUND;
    }

    private boolean isOpen() {
        return !closed && !keepAliveLoop.isClosed();
    }

    /** Ends the checks and revokes the lease. The future completes when the revocation has succeeded or failed. */
    public CompletableFuture<?> stop() {
        closed = true;
        KeptAliveLease own = lease;
        return own == null ? CompletableFuture.completedFuture(null) : own.revoke();
    }

    @Override
    public void close() {
        BlockingCallAdapter.awaitRelease(stop());
    }

    @Override
    public String toString() {
        return "Registration[" + TextFormat.escapeBytes(put.getKey()) + (closed ? ", closed]" : "]");
    }
}
