package io.lockstep.node.rpc.kv;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.CallPhaseTimer.Phase;
import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.intake.OpenCallLimiter;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read path of all services. A read takes three steps:
 *
 * <ol>
 *   <li>It waits: a linearizable read for a round of {@link io.lockstep.node.serve.read.ReadGate}, a read with a minimum
 *       revision for that revision. Other reads don't wait.
 *   <li>It takes the newest view. A read that is not linearizable first asks how stale this node may be, and compares
 *       that with the requested bound.
 *   <li>It reads from the view: on the current thread if that is cheap, otherwise on the read pool.
 * </ol>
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

    /** Reads an answer from a view, and puts the given header into it. */
    @FunctionalInterface
    public interface Body<R> {
        R read(ReadView view, ResponseHeader header);

        /** Returns null if the read would take too long for an event loop. */
        default @Nullable R readIfShort(ReadView view, ResponseHeader header) {
            return null;
        }

        /** Returns null if the answer needs more than {@code maxBytes} of memory; {@link #write} is then called. */
        default @Nullable R readWithin(ReadView view, ResponseHeader header, long maxBytes) {
            return read(view, header);
        }

        /** Writes an answer of any length to the file. */
        default SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
            throw new UnsupportedOperationException();
        }
    }

    /** How large an answer one attempt at a read may build. A larger answer restarts the read with a higher limit. */
    private enum Extent {
        SHORT,
        IN_SOME_MEMORY,
        /** No limit but the heap. Used for point reads, and for transports that can't send an answer in pieces. */
        IN_MEMORY,
        ON_DISK
    }

    /** One attempt at a read. */
    @FunctionalInterface
    private interface Attempt<R> {
        /** @throws TooLong if the answer exceeds the size limit of this attempt */
        CompletableFuture<R> read(Extent extent);
    }

    /** Signals that an answer exceeds the size limit of its attempt. Nothing has been sent yet. */
    private static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        private TooLong() {
            super(null, null, false, false);
        }
    }

    /** The errors of a linearizable read which mean that the leader or the source did not answer. */
    private static final Set<KvError> UNREACHABLE_ERRORS =
            EnumSet.of(KvError.NO_LEADER, KvError.SOURCE_UNREACHABLE, KvError.TIMEOUT);

    private final NodeServices services;
    private final ResponseHeaderFactory headers;
    private final Authorization authorization;
    private final ReadMetrics metrics;
    private final OpenCallLimiter openCalls;
    private final Executor readPool;
    private final Duration maxQueueWait;
    private final LargeResponseSpooler spooler;

    public ReadExecutor(
            NodeServices services,
            ResponseHeaderFactory headers,
            Authorization authorization,
            ReadMetrics metrics,
            OpenCallLimiter openCalls,
            Executor readPool,
            Duration maxQueueWait) {
        this.services = services;
        this.headers = headers;
        this.authorization = authorization;
        this.metrics = metrics;
        this.openCalls = openCalls;
        this.readPool = readPool;
        this.maxQueueWait = maxQueueWait;
        this.spooler = services.spooler();
    }

    /** Reads keys with the given consistency. Fails with CORRUPT if this member's state is known to be corrupt. */
    <R> CompletableFuture<R> read(RpcCall call, ReadConsistency consistency, Cost cost, Body<R> keys) {
        Body<R> body = new Body<>() {
            @Override
            public R read(ReadView view, ResponseHeader header) {
                requireNotCorrupt(view);
                return keys.read(view, header);
            }

            @Override
            public @Nullable R readIfShort(ReadView view, ResponseHeader header) {
                requireNotCorrupt(view);
                return keys.readIfShort(view, header);
            }

            @Override
            public @Nullable R readWithin(ReadView view, ResponseHeader header, long maxBytes) {
                requireNotCorrupt(view);
                return keys.readWithin(view, header, maxBytes);
            }

            @Override
            public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
                requireNotCorrupt(view);
                return keys.write(view, header, file);
            }
        };
        if (consistency.isLinearizable()) {
            return linearizable(call, cost, body);
        }
        services.staleness().asked();
        if (consistency.minRevision() == 0) {
            return dispatch(call, cost, extent -> readLocal(call, consistency, cost, body, extent));
        }
        CompletableFuture<?> reached =
                services.readGate().awaitRevision(consistency.minRevision(), call.deadlineNanos());
        call.phases().enter(Phase.CONFIRMATION);
        call.propagateCancellationTo(reached);
        return reached.thenCompose(
                there -> dispatch(call, cost, extent -> readLocal(call, consistency, cost, body, extent)));
    }

    private void requireNotCorrupt(ReadView view) {
        for (AlarmMember alarm : view.alarms()) {
            if (alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == services.memberId()) {
                throw new KvException.Rejected(KvError.CORRUPT);
            }
        }
    }

    /** Reads keys or leases linearizably. At a standby, that includes the writes which its source has acknowledged. */
    public <R> CompletableFuture<R> linearizable(RpcCall call, Cost cost, Body<R> body) {
        CompletableFuture<?> gate = services.readGate().await(call.deadlineNanos());
        return afterBarrier(services.sites().confirmRead(gate), call, cost, body);
    }

    /** Reads data about keys, such as their conflicts, linearizably and on the read pool. May fail with CORRUPT. */
    public <R> CompletableFuture<R> ofKeys(RpcCall call, Body<R> body) {
        return read(call, ReadConsistency.LINEARIZABLE, Cost.SCAN, body);
    }

    /**
     * Repeats a call's read {@link #ofKeys} once the wait is over. The answer is still linearizable, since the newer
     * view has all that the first one had.
     */
    public <R> CompletableFuture<R> repeatAfter(CompletableFuture<?> wait, RpcCall call, Body<R> body) {
        return afterBarrier(wait, call, Cost.SCAN, (view, header) -> {
            requireNotCorrupt(view);
            return body.read(view, header);
        });
    }

    /**
     * Reads cluster-local state, such as members and users, linearizably. A standby does not ask its source for this.
     */
    public <R> CompletableFuture<R> ofCluster(RpcCall call, Cost cost, Body<R> body) {
        return afterBarrier(services.readGate().awaitCluster(call.deadlineNanos()), call, cost, body);
    }

    private <R> CompletableFuture<R> afterBarrier(CompletableFuture<?> gate, RpcCall call, Cost cost, Body<R> body) {
        call.phases().enter(Phase.CONFIRMATION);
        call.propagateCancellationTo(gate);
        return gate.thenCompose(open -> dispatch(
                call,
                cost,
                extent ->
                        withView(call, view -> answer(call, view, ReadPath.READ_PATH_LINEARIZABLE, 0, body, extent))));
    }

    /** Reads this node's current state, however stale it is. */
    public <R> CompletableFuture<R> local(RpcCall call, Cost cost, Body<R> body) {
        return dispatch(call, cost, extent -> readLocal(call, ReadConsistency.STALE, cost, body, extent));
    }

    private <R> CompletableFuture<R> readLocal(
            RpcCall call, ReadConsistency consistency, Cost cost, Body<R> body, Extent extent) {
        return authorization.retryAfterCatchUp(
                call,
                () -> readCurrentView(call, consistency, cost, body, extent),
                () -> dispatch(call, cost, again -> readCurrentView(call, consistency, cost, body, again)));
    }

    private <R> CompletableFuture<R> readCurrentView(
            RpcCall call, ReadConsistency consistency, Cost cost, Body<R> body, Extent extent) {
        // Take the staleness proof before the view. A pause between the two can then only overstate the view's age.
        StalenessProvider.Proof proof = services.staleness().newest();
        return withView(call, view -> {
            long ageMillis = proof.ageMillis();
            requireKnown(consistency.minRevision(), view.site());
            return consistency.allows(ageMillis)
                    ? answer(call, view, path(consistency), ageMillis, body, extent)
                    : onBoundExceeded(call, consistency, ageMillis, cost, body);
        });
    }

    /**
     * Rejects a minimum revision that was lost in a promotion. The promoted site has skipped past all revisions of its
     * former source, but lacks the last changes. A session that saw one of them must not silently go back in time.
     * The last skipped revision is the site's own, since it starts there.
     */
    private static void requireKnown(long minRevision, SiteRecord site) {
        if (minRevision > site.getSharedRevision() && minRevision < site.getFirstRevision() - 1) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it has seen revision " + minRevision + " of a site that was lost, of which revision "
                            + site.getSharedRevision() + " was the last to arrive here");
        }
        // A restored or forced cluster has skipped revisions too.
        Timeline newest = site.getTimelinesCount() == 0
                ? Timeline.getDefaultInstance()
                : site.getTimelines(site.getTimelinesCount() - 1);
        if (minRevision > newest.getParentRevision() && minRevision < newest.getFirstRevision() - 1) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it has seen revision " + minRevision + ", but this cluster was recovered from revision "
                            + newest.getParentRevision());
        }
    }

    private static ReadPath path(ReadConsistency consistency) {
        if (consistency.maxStalenessMillis().isPresent()) {
            return ReadPath.READ_PATH_BOUNDED;
        }
        return consistency.minRevision() > 0 ? ReadPath.READ_PATH_MIN_REVISION : ReadPath.READ_PATH_STALE;
    }

    /**
     * Handles a read whose staleness bound is not met. Falls back to a linearizable read, unless the read must stay
     * local.
     */
    private <R> CompletableFuture<R> onBoundExceeded(
            RpcCall call, ReadConsistency consistency, long ageMillis, Cost cost, Body<R> body) {
        if (consistency.local()) {
            return CompletableFuture.failedFuture(
                    tooStale(consistency, ageMillis, "and this read may not ask another member"));
        }
        return linearizable(call, cost, body).exceptionallyCompose(failure -> {
            Throwable cause = KvException.causeOf(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof KvException.Failed failed && UNREACHABLE_ERRORS.contains(failed.error())
                            ? tooStale(
                                    consistency,
                                    services.staleness().newest().ageMillis(),
                                    failed.error().text())
                            : failure);
        });
    }

    private KvException tooStale(ReadConsistency consistency, long ageMillis, String why) {
        metrics.tooStale();
        String lag = ageMillis == StalenessProvider.UNPROVEN
                ? "its lag is unknown"
                : "it may be up to " + ageMillis + " ms behind";
        return new KvException.Failed(
                KvError.STALENESS_NOT_PROVEN,
                lag + ", but the read allows "
                        + consistency.maxStalenessMillis().orElseThrow() + " ms (" + why + ")");
    }

    private <R> CompletableFuture<R> answer(
            RpcCall call, ReadView view, ReadPath path, long ageMillis, Body<R> body, Extent extent) {
        call.phases().enter(Phase.READING);
        authorization.checkRead(call, view);
        ResponseHeader header = headers.of(view, path, ageMillis);
        R answer = switch (extent) {
            case SHORT -> body.readIfShort(view, header);
            case IN_SOME_MEMORY -> body.readWithin(view, header, spooler.heldBytes());
            case IN_MEMORY -> body.read(view, header);
            case ON_DISK -> {
                call.setChunkedResponse(spooler.write(call, file -> body.write(view, header, file)));
                yield null;
            }
        };
        if (answer == null && extent != Extent.ON_DISK) {
            throw new TooLong();
        }
        metrics.served(path);
        call.served(path, ageMillis);
        return CompletableFuture.completedFuture(answer);
    }

    private <R> CompletableFuture<R> dispatch(RpcCall call, Cost cost, Attempt<R> attempt) {
        if (cost == Cost.POINT) {
            return caught(() -> attempt.read(Extent.IN_MEMORY));
        }
        if (cost == Cost.RANGE) {
            try {
                return caught(() -> attempt.read(Extent.SHORT));
            } catch (TooLong e) {
                // The range is not short, so it restarts on the read pool.
            }
        }
        call.phases().enter(Phase.READ_QUEUE);
        long queuedNanos = System.nanoTime();
        long timeoutNanos = call.maxQueueWaitNanos(maxQueueWait);
        try {
            return CompletableFuture.supplyAsync(
                            () -> System.nanoTime() - queuedNanos > timeoutNanos && !call.isExpired()
                                    ? ReadExecutor.<R>tooMany()
                                    : scan(call, attempt),
                            readPool)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            return tooMany();
        }
    }

    private <R> CompletableFuture<R> scan(RpcCall call, Attempt<R> attempt) {
        if (!call.supportsChunkedResponse()) {
            return caught(() -> attempt.read(Extent.IN_MEMORY));
        }
        try {
            return caught(() -> attempt.read(Extent.IN_SOME_MEMORY));
        } catch (TooLong e) {
            call.phases().enter(Phase.READ_QUEUE);
            return spooler.enqueue(call, () -> caught(() -> attempt.read(Extent.ON_DISK)));
        }
    }

    private static <R> CompletableFuture<R> tooMany() {
        return CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
    }

    private static <R> CompletableFuture<R> caught(Supplier<CompletableFuture<R>> read) {
        try {
            return read.get();
        } catch (TooLong e) {
            throw e;
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private <R> CompletableFuture<R> withView(RpcCall call, Function<ReadView, CompletableFuture<R>> read) {
        if (call.isCancelled()) {
            throw new KvException.Failed(KvError.CANCELLED);
        }
        if (call.isExpired()) {
            throw new KvException.Failed(KvError.TIMEOUT);
        }
        if (!openCalls.hasMemory()) {
            throw new KvException.Failed(KvError.TOO_MANY_REQUESTS);
        }
        try (ReadView view = services.views().acquire()) {
            return read.apply(view);
        }
    }
}
