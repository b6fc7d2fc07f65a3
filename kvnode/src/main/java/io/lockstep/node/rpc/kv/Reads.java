package io.lockstep.node.rpc.kv;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.mvcc.AnswerFile;
import io.lockstep.node.mvcc.LongAnswer;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.node.rpc.LongAnswers;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.Staleness;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.intake.OpenCalls;
import io.lockstep.proto.site.SiteRecord;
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
 * The way of every read: await the gate, or the revision, or nothing; take the proof of how stale this node may be, then
 * the newest view; read. The kinds of read differ by what they await, and bounded ones by a comparison.
 */
public final class Reads {
    /** What a read costs: a point read runs where it is, a scan on the read pool, and a range too, unless it turns out short. */
    public enum Cost {
        POINT,
        RANGE,
        SCAN
    }

    /** What is read, and the header that its answer gets. */
    @FunctionalInterface
    public interface Body<R> {
        R read(ReadView view, ResponseHeader header);

        /** @return null: that would take a while */
        default @Nullable R readIfShort(ReadView view, ResponseHeader header) {
            return null;
        }

        /** @return null: the answer takes more memory than that, and can be written */
        default @Nullable R readWithin(ReadView view, ResponseHeader header, long maxBytes) {
            return read(view, header);
        }

        /** An answer of any length. */
        default LongAnswer write(ReadView view, ResponseHeader header, AnswerFile file) {
            throw new UnsupportedOperationException();
        }
    }

    /** How far an attempt at a read goes before it gives up, and the next one is made. */
    private enum Extent {
        SHORT,
        IN_SOME_MEMORY,
        /** As far as there is memory: for callers that take an answer as a whole. */
        IN_MEMORY,
        ON_DISK
    }

    /** How a read is carried out. */
    @FunctionalInterface
    private interface Attempt<R> {
        /** @throws TooLong if it goes further */
        CompletableFuture<R> read(Extent extent);
    }

    /** Ends the attempt to answer with a shorter read. Nothing of it was sent. */
    private static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        private TooLong() {
            super(null, null, false, false);
        }
    }

    /** Why a bound can't be proven, where others would have to be asked. */
    private static final Set<KvError> NOBODY_ANSWERS =
            EnumSet.of(KvError.NO_LEADER, KvError.SOURCE_UNREACHABLE, KvError.TIMEOUT);

    private final NodeServices services;
    private final Headers headers;
    private final Authorization authorization;
    private final ReadMetrics metrics;
    private final OpenCalls openCalls;
    private final Executor readPool;
    private final Duration maxQueueWait;
    private final LongAnswers longAnswers;

    public Reads(
            NodeServices services,
            Headers headers,
            Authorization authorization,
            ReadMetrics metrics,
            OpenCalls openCalls,
            Executor readPool,
            Duration maxQueueWait) {
        this.services = services;
        this.headers = headers;
        this.authorization = authorization;
        this.metrics = metrics;
        this.openCalls = openCalls;
        this.readPool = readPool;
        this.maxQueueWait = maxQueueWait;
        this.longAnswers = services.longAnswers();
    }

    /** A read of keys: none from a member that is known to hold others than the rest of the cluster. */
    <R> CompletableFuture<R> read(RpcCall call, ReadDial dial, Cost cost, Body<R> keys) {
        Body<R> body = new Body<>() {
            @Override
            public R read(ReadView view, ResponseHeader header) {
                requireSound(view);
                return keys.read(view, header);
            }

            @Override
            public @Nullable R readIfShort(ReadView view, ResponseHeader header) {
                requireSound(view);
                return keys.readIfShort(view, header);
            }

            @Override
            public @Nullable R readWithin(ReadView view, ResponseHeader header, long maxBytes) {
                requireSound(view);
                return keys.readWithin(view, header, maxBytes);
            }

            @Override
            public LongAnswer write(ReadView view, ResponseHeader header, AnswerFile file) {
                requireSound(view);
                return keys.write(view, header, file);
            }
        };
        if (dial.isLinearizable()) {
            return linearizable(call, cost, body);
        }
        services.staleness().asked();
        if (dial.minRevision() == 0) {
            return on(call, cost, extent -> here(call, dial, cost, body, extent));
        }
        CompletableFuture<?> reached = services.readGate().awaitRevision(dial.minRevision(), call.deadlineNanos());
        call.follow(reached);
        return reached.thenCompose(there -> on(call, cost, extent -> here(call, dial, cost, body, extent)));
    }

    private void requireSound(ReadView view) {
        for (AlarmMember alarm : view.alarms()) {
            if (alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == services.memberId()) {
                throw new KvException.Rejected(KvError.CORRUPT);
            }
        }
    }

    /** Of keys and leases. */
    public <R> CompletableFuture<R> linearizable(RpcCall call, Cost cost, Body<R> body) {
        return behind(services.readGate().await(call.deadlineNanos()), call, cost, body);
    }

    /** Of what this cluster decides about itself: as linearizable, whatever happens to the source of a standby. */
    public <R> CompletableFuture<R> ofCluster(RpcCall call, Cost cost, Body<R> body) {
        return behind(services.readGate().awaitCluster(call.deadlineNanos()), call, cost, body);
    }

    private <R> CompletableFuture<R> behind(CompletableFuture<?> gate, RpcCall call, Cost cost, Body<R> body) {
        call.follow(gate);
        return gate.thenCompose(open -> on(
                call,
                cost,
                extent ->
                        withView(call, view -> answer(call, view, ReadPath.READ_PATH_LINEARIZABLE, 0, body, extent))));
    }

    /** On this node's state as it is: as old as it may be. */
    public <R> CompletableFuture<R> local(RpcCall call, Cost cost, Body<R> body) {
        return on(call, cost, extent -> here(call, ReadDial.STALE, cost, body, extent));
    }

    private <R> CompletableFuture<R> here(RpcCall call, ReadDial dial, Cost cost, Body<R> body, Extent extent) {
        return authorization.caughtUp(
                call,
                () -> asItIs(call, dial, cost, body, extent),
                () -> on(call, cost, again -> asItIs(call, dial, cost, body, again)));
    }

    private <R> CompletableFuture<R> asItIs(RpcCall call, ReadDial dial, Cost cost, Body<R> body, Extent extent) {
        // In this order: whatever holds this thread up in between only makes the age greater.
        Staleness.Proof proof = services.staleness().newest();
        return withView(call, view -> {
            long ageMillis = proof.ageMillis();
            requireKnown(dial.minRevision(), view.site());
            return dial.allows(ageMillis)
                    ? answer(call, view, path(dial), ageMillis, body, extent)
                    : lagging(call, dial, ageMillis, cost, body);
        });
    }

    /**
     * After a promotion the state is past every revision of the former source, and yet lacks its last changes: a session that has seen one
     * of those must not go back in time without a word.
     */
    private static void requireKnown(long minRevision, SiteRecord site) {
        if (minRevision > site.getSharedRevision() && minRevision < site.getFirstRevision()) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it has seen revision " + minRevision + " of a site that was lost, of which revision "
                            + site.getSharedRevision() + " was the last to arrive here");
        }
    }

    private static ReadPath path(ReadDial dial) {
        if (dial.maxStalenessMillis().isPresent()) {
            return ReadPath.READ_PATH_BOUNDED;
        }
        return dial.minRevision() > 0 ? ReadPath.READ_PATH_MIN_REVISION : ReadPath.READ_PATH_STALE;
    }

    /** Not lagging at all meets every bound, if the caller allows to ask the others. */
    private <R> CompletableFuture<R> lagging(RpcCall call, ReadDial dial, long ageMillis, Cost cost, Body<R> body) {
        if (dial.local()) {
            return CompletableFuture.failedFuture(tooStale(dial, ageMillis, "and this read may use no other"));
        }
        return linearizable(call, cost, body).exceptionallyCompose(failure -> {
            Throwable cause = KvException.causeOf(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof KvException.Failed failed && NOBODY_ANSWERS.contains(failed.error())
                            ? tooStale(
                                    dial,
                                    services.staleness().newest().ageMillis(),
                                    failed.error().text())
                            : failure);
        });
    }

    private KvException tooStale(ReadDial dial, long ageMillis, String why) {
        metrics.tooStale();
        String proven = ageMillis == Staleness.UNPROVEN ? "nothing is proven" : ageMillis + " ms are proven";
        return new KvException.Failed(
                KvError.STALENESS_NOT_PROVEN,
                proven + ", " + dial.maxStalenessMillis().orElseThrow() + " ms were asked for (" + why + ")");
    }

    private <R> CompletableFuture<R> answer(
            RpcCall call, ReadView view, ReadPath path, long ageMillis, Body<R> body, Extent extent) {
        authorization.judge(call, view);
        ResponseHeader header = headers.of(view, path, ageMillis);
        R answer = switch (extent) {
            case SHORT -> body.readIfShort(view, header);
            case IN_SOME_MEMORY -> body.readWithin(view, header, longAnswers.heldBytes());
            case IN_MEMORY -> body.read(view, header);
            case ON_DISK -> {
                call.answerInPieces(longAnswers.write(call, file -> body.write(view, header, file)));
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

    private <R> CompletableFuture<R> on(RpcCall call, Cost cost, Attempt<R> attempt) {
        if (cost == Cost.POINT) {
            return caught(() -> attempt.read(Extent.IN_MEMORY));
        }
        if (cost == Cost.RANGE) {
            try {
                return caught(() -> attempt.read(Extent.SHORT));
            } catch (TooLong e) {
                // Then it is a scan.
            }
        }
        long queuedNanos = System.nanoTime();
        long patienceNanos = call.patienceNanos(maxQueueWait);
        try {
            return CompletableFuture.supplyAsync(
                            () -> System.nanoTime() - queuedNanos > patienceNanos && !call.isExpired()
                                    ? Reads.<R>tooMany()
                                    : scan(call, attempt),
                            readPool)
                    .thenCompose(Function.identity());
        } catch (RejectedExecutionException e) {
            return tooMany();
        }
    }

    private <R> CompletableFuture<R> scan(RpcCall call, Attempt<R> attempt) {
        if (!call.canTakePieces()) {
            return caught(() -> attempt.read(Extent.IN_MEMORY));
        }
        try {
            return caught(() -> attempt.read(Extent.IN_SOME_MEMORY));
        } catch (TooLong e) {
            return longAnswers.inTurn(call, () -> caught(() -> attempt.read(Extent.ON_DISK)));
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
        if (!openCalls.hasRoom()) {
            throw new KvException.Failed(KvError.TOO_MANY_REQUESTS);
        }
        try (ReadView view = services.views().acquire()) {
            return read.apply(view);
        }
    }
}
