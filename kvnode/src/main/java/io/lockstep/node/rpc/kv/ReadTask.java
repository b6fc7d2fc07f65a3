package io.lockstep.node.rpc.kv;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.ResponseBuilder.Result;
import io.lockstep.node.rpc.metrics.CallPhaseTimer.Phase;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One read, at its consistency level. Every read is answered from this node's own copy of the data. The levels differ
 * in what the read waits for first, and so in whether a partitioned node can answer.
 *
 * <pre>
 * level         waits for                              fails if
 * ------------  -------------------------------------  ---------------------------------------------------------------
 * linearizable  the leader's commit index, confirmed   no leader with a majority answers (NO_LEADER)
 *               by a majority, to be applied here
 *
 * minimum       that revision to be applied here;      the cluster lacks it too (FUTURE_REVISION), or lost it in a
 * revision      nothing if it already is               failover or a recovery (OTHER_CLUSTER); this node lacks it and
 *                                                      reaches no leader (NO_LEADER)
 *
 * bounded       nothing if this node can prove the     the bound is not proven, and the linearizable read gets no
 * staleness     bound; otherwise the read becomes      response, or is forbidden because the request is also
 *               linearizable                           "serializable" (both STALENESS_NOT_PROVEN)
 *
 * stale         nothing                                never for its age, which the response reports if it is known
 * </pre>
 *
 * <p>A read with both a minimum revision and a bound must meet both. Any read fails if its deadline passes (TIMEOUT), if
 * its caller lacks the permission, or if the node is overloaded or stopping.
 *
 * <p>A member that has received no data yet would report every key as missing, so its reads of keys become linearizable.
 *
 * <p>With several sites, a linearizable read needs more. A standby also waits for the newest revision of the site that
 * it follows (or fails with SOURCE_UNREACHABLE). A leading site fails the read if another has taken over
 * (SITE_SUPERSEDED), or if its site lease has run out (SITE_UNCONFIRMED).
 *
 * <p>After the wait, the {@link ResponseBuilder} calls {@link #attempt}, and again if the response needs another thread
 * or more memory. Each attempt takes the newest view and repeats the checks. One thread at a time runs a read.
 */
final class ReadTask<R> {
    /** The errors of a linearizable read which mean that the leader or the source did not answer. */
    private static final Set<KvError> UNREACHABLE_ERRORS =
            EnumSet.of(KvError.NO_LEADER, KvError.SOURCE_UNREACHABLE, KvError.TIMEOUT);

    private static final StalenessProvider.Proof UP_TO_DATE = () -> 0;

    private final ReadContext context;
    private final NodeServices services;
    private final RpcCall call;
    private final ReadSpec<R> read;
    private final ReadConsistency consistency;
    private final ResponseBuilder<R> responseBuilder;
    private boolean readsKeys;

    /** Whether this member has caught up since the call came, so that a lack of permission is final. */
    private boolean caughtUp;

    ReadTask(ReadContext context, ReadSpec<R> read) {
        this.context = context;
        this.services = context.services();
        this.read = read;
        this.call = read.call();
        this.consistency = read.consistency();
        this.responseBuilder = new ResponseBuilder<>(context, read, this::attempt);
    }

    /** Marks a read of keys, which fails if this member is corrupt, or less protected than its source. */
    ReadTask<R> ofKeys() {
        readsKeys = true;
        return this;
    }

    /** Waits for what the read's level requires, and then reads. */
    CompletableFuture<R> run() {
        if (consistency.isLinearizable()) {
            CompletableFuture<?> commitIndexApplied = services.readGate().await(call.deadlineNanos());
            return after(services.sites().confirmRead(commitIndexApplied));
        }
        if (consistency.minRevision() > 0) {
            return after(services.readGate().awaitRevision(consistency.minRevision(), call.deadlineNanos()));
        }
        return responseBuilder.start(); // stale, or with a bound that each attempt checks
    }

    /** Reads once the barrier opens, and fails if the barrier fails. */
    CompletableFuture<R> after(CompletableFuture<?> barrier) {
        call.phases().enter(Phase.CONFIRMATION);
        call.propagateCancellationTo(barrier);
        return barrier.thenCompose(open -> responseBuilder.start());
    }

    /** A node that lags may lack a new token or permission. So it tries to catch up once before it rejects a user. */
    private CompletableFuture<R> attempt() {
        if (caughtUp || consistency.isLinearizable()) {
            return readNewestView();
        }
        return context.authorization().retryAfterCatchUp(call, this::readNewestView, () -> {
            caughtUp = true;
            return responseBuilder.start();
        });
    }

    private CompletableFuture<R> readNewestView() {
        requireCallerWaiting();
        // Take the proof before the view. A pause in between can then only overstate the view's age.
        StalenessProvider.Proof proof =
                consistency.isLinearizable() ? UP_TO_DATE : services.staleness().newest();
        try (ReadView view = services.views().acquire()) {
            long ageMillis = proof.ageMillis();
            if (consistency.minRevision() > 0) {
                consistency.requireKnownTo(view.site());
            }
            if (!consistency.allows(ageMillis)) {
                return onBoundExceeded(ageMillis);
            }
            boolean isEmpty = view.revision() <= TimelineLists.EMPTY;
            if (readsKeys && isEmpty && view.appliedIndex() == 0 && !consistency.isLinearizable()) {
                return runLinearizable();
            }
            call.phases().enter(Phase.READING);
            context.authorization().checkRead(call, view);
            requireNotCorrupt(view);
            if (!isEmpty && (readsKeys || call.rule() == AccessRule.KEYS)) {
                services.sites().keyRefusal(view.site()).ifPresent(refusal -> {
                    throw refusal;
                });
            }
            return respond(responseBuilder.build(view, proof, ageMillis));
        }
    }

    /**
     * Handles a read whose staleness bound is not met. Falls back to a linearizable read, unless the read must stay
     * local.
     */
    private CompletableFuture<R> onBoundExceeded(long ageMillis) {
        if (consistency.local()) {
            return CompletableFuture.failedFuture(tooStale(ageMillis, "and this read may not ask another member"));
        }
        return runLinearizable().exceptionallyCompose(failure -> {
            Throwable cause = KvException.causeOf(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof KvException.Failed failed && UNREACHABLE_ERRORS.contains(failed.error())
                            ? tooStale(
                                    services.staleness().newest().ageMillis(),
                                    failed.error().text())
                            : failure);
        });
    }

    private CompletableFuture<R> runLinearizable() {
        return new ReadTask<>(context, read.asLinearizable()).ofKeys().run();
    }

    private KvException tooStale(long ageMillis, String why) {
        context.metrics().tooStale();
        String lag = ageMillis == StalenessProvider.UNPROVEN
                ? "its lag is unknown"
                : "it may be up to " + ageMillis + " ms behind";
        return new KvException.Failed(
                KvError.STALENESS_NOT_PROVEN,
                lag + ", but the read allows "
                        + consistency.maxStalenessMillis().orElseThrow() + " ms (" + why + ")");
    }

    private void requireCallerWaiting() {
        if (call.isCancelled()) {
            throw new KvException.Failed(KvError.CANCELLED);
        }
        if (call.isExpired()) {
            throw new KvException.Failed(KvError.TIMEOUT);
        }
    }

    private void requireNotCorrupt(ReadView view) {
        for (AlarmMember alarm : view.alarms()) {
            if (readsKeys && alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == services.memberId()) {
                throw new KvException.Rejected(KvError.CORRUPT);
            }
        }
    }

    private CompletableFuture<R> respond(Result<R> result) {
        if (result instanceof Result.Built<R> built) {
            recordServed(built.ageMillis());
            return CompletableFuture.completedFuture(built.response());
        }
        if (result instanceof Result.AttachedToCall<R> attached) {
            recordServed(attached.ageMillis());
            return CompletableFuture.completedFuture(null); // the transport takes the bytes from the call
        }
        return ((Result.Deferred<R>) result).nextAttempt();
    }

    private void recordServed(long ageMillis) {
        context.metrics().served(consistency.path());
        call.served(consistency.path(), ageMillis);
    }
}
