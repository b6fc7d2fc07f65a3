package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.forward.LeaseAges;
import io.lockstep.proto.site.SiteRecord;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the lease ages on this member consistent with those on the leader, and excludes outages from them. The
 * <em>age</em> of a lease is the time since its grant or last renewal. An <em>outage</em> is a period in which no
 * client could renew a lease.
 *
 * <p>A member cannot tell whether the whole cluster had an outage, or whether only the member itself was unavailable.
 * After a restart, a pause or a partition, it therefore underestimates the ages. If it then became the leader, it would
 * expire leases late. To correct this, a follower catches up with the log after each outage, and then asks the leader
 * for the ages.
 *
 * <p>Adopting the leader's ages never expires a lease early. Each age refers to one specific renewal, and at least that
 * much time has really passed since the renewal. If the leader does not answer, the follower keeps its own ages.
 *
 * <p>The clock thread calls this class periodically. Requests and responses from other members may arrive on any
 * thread.
 */
public final class LeaseAgeSync {
    public static final String KIND = "lease-ages";

    /** Limits a response to about 250 kB. The response contains the leases that are due to expire first. */
    static final int MAX_AGES = 10_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A slow follower asks for the ages repeatedly. This pause limits the responses to it to about 25 kB per second.
     */
    private static final long PAUSE_PER_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * The pause after a lost response. A link that drops large packets loses the response, and also the keep-alives
     * that are queued behind it, so retries must be rare.
     */
    private static final long PAUSE_AFTER_LOSS_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LeaseClock clock;
    private final LeaseCluster cluster;
    private final LeaseExtender extender;

    /** Whether the last question was answered. Used only by the clock thread, as are the next two fields. */
    private CompletableFuture<Boolean> answered = CompletableFuture.completedFuture(false);

    private boolean outageSinceQuestion;
    private long nextQuestionNanos;

    /** Written by the clock thread, read by the event loops that answer. */
    private volatile long tickedNanos;

    /**
     * Until this time, only a new outage triggers another request. Written by the thread that learns that a response
     * was lost, and read by the clock thread.
     */
    private volatile long nextRetryNanos;

    public LeaseAgeSync(LeaseClock clock, LeaseCluster cluster, Duration heartbeatInterval, long nowNanos) {
        this.clock = clock;
        this.cluster = cluster;
        this.extender = new LeaseExtender(clock, cluster, heartbeatInterval, nowNanos);
        this.nextQuestionNanos = nowNanos;
        this.tickedNanos = nowNanos;
        this.nextRetryNanos = nowNanos;
    }

    public LeaseExtender extender() {
        return extender;
    }

    /**
     * Must run before {@link LeaseExpirer#onTick}. Otherwise the expirer would count a pause of this process towards
     * the ages of the leases.
     */
    public void onTick(long nowNanos) {
        LogProgress progress = cluster.progress();
        long outageNanos = extender.onTick(progress, nowNanos);
        tickedNanos = nowNanos;
        outageSinceQuestion |= outageNanos > 0;
        boolean follows = progress.hasLeader() && !progress.leadership().self();
        if (follows && outageNanos == 0 && isQuestionDue(nowNanos)) {
            ask(progress.leadership(), nowNanos);
        }
    }

    private boolean isQuestionDue(long nowNanos) {
        return answered.isDone()
                && (outageSinceQuestion || (!answered.join() && nowNanos - nextRetryNanos >= 0))
                && nowNanos - nextQuestionNanos >= 0
                && clock.leases() > 0;
    }

    private void ask(RaftLeadership leader, long nowNanos) {
        outageSinceQuestion = false;
        nextQuestionNanos = nowNanos + Math.max(PAUSE_NANOS, PAUSE_PER_AGE_NANOS * Math.min(clock.leases(), MAX_AGES));
        answered = cluster.catchUp(nowNanos + TIMEOUT.toNanos())
                .thenCompose(there -> call(leader, nowNanos))
                .thenAccept(this::adopt)
                .handle((adopted, failure) -> failure == null
                        || (KvException.causeOf(failure) instanceof KvException why && why.error() == KvError.STOPPED));
    }

    private CompletableFuture<ByteString> call(RaftLeadership leader, long nowNanos) {
        return cluster.call(leader.leaderId(), KIND, ByteString.EMPTY, TIMEOUT).whenComplete((ages, failure) -> {
            if (failure != null && KvException.causeOf(failure) instanceof KvException.Unknown) {
                nextRetryNanos = nowNanos + PAUSE_AFTER_LOSS_NANOS;
            }
        });
    }

    private void adopt(ByteString response) {
        LeaseAges ages;
        try {
            ages = LeaseAges.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
        if (ages.getEpoch() == cluster.site().getEpoch()) {
            for (LeaseAges.Age age : ages.getAgesList()) {
                clock.backdate(
                        new Lease(age.getLease(), age.getTtlSeconds(), age.getGrant(), age.getRenewals()),
                        clock.nowNanos() - TimeUnit.MILLISECONDS.toNanos(age.getAgeMillis()));
            }
        }
    }

    /** Answers a follower's question. A standby reports no ages, because it sees no renewals. */
    public CompletableFuture<ByteString> answer(long nowNanos) {
        if (nowNanos - tickedNanos > PAUSE_NANOS) {
            // This process was paused, and the ages include that time until the next tick.
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.TIMEOUT));
        }
        SiteRecord site = cluster.site();
        LeaseAges.Builder ages = LeaseAges.newBuilder().setEpoch(site.getEpoch());
        clock.forEachAge(
                site.getRole() == SiteRecord.Role.LEADS ? MAX_AGES : 0,
                (lease, ageNanos) -> ages.addAges(LeaseAges.Age.newBuilder()
                        .setLease(lease.id())
                        .setTtlSeconds(lease.ttlSeconds())
                        .setGrant(lease.grant())
                        .setRenewals(lease.renewals())
                        .setAgeMillis(TimeUnit.NANOSECONDS.toMillis(ageNanos))));
        return CompletableFuture.completedFuture(ages.build().toByteString());
    }
}
