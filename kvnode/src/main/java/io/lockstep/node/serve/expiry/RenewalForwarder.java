package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.CommandProposer;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.RenewLeases;
import io.lockstep.proto.log.RenewedLeases;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to renew leases, so that a keep-alive does not have to wait for the disk or the apply thread of a
 * follower. The leader responds only after it has applied the renewal. Responding at the commit would be too early,
 * because the log may contain the lease's expiry before the renewal.
 *
 * <p>Unlike a write, a renewal can safely be executed twice. This class therefore resends a renewal whenever the leader
 * changes or a connection breaks.
 *
 * <p>The leader declines the request if its site is not allowed to renew leases. The
 * follower then proposes the renewal like an ordinary write, and waits until it has applied the renewal itself. If the
 * follower checked the user's permissions against an outdated state, the leader checks them again.
 *
 * <p>A renewal is retried during an election instead of failing, because etcd's C++ client stops renewing after its
 * first error. However, a member that cannot reach any other member fails the renewal early, so that the client has
 * time to switch to another member.
 *
 * <p>Any thread may call this class.
 */
public final class RenewalForwarder {
    public static final String KIND = "renew";

    /** How many batches may wait for their results. Further ones are refused with {@code TOO_MANY_REQUESTS}. */
    static final int MAX_OPEN = 256;

    /** Returned instead of a TTL if the user no longer has permission for the lease. */
    static final long DENIED = -1;

    private static final Set<KvError> TRANSIENT = Set.of(
            KvError.NO_LEADER,
            KvError.LEADER_CHANGED,
            KvError.TOO_MANY_REQUESTS,
            KvError.TIMEOUT,
            KvError.TIMEOUT_LEADER_FAILED,
            KvError.TIMEOUT_CONNECTION_LOST);

    private final LeaseCluster cluster;
    private final CommandProposer proposer;

    /** Callers add renewals, the threads that learn the results remove them, and the clock thread resends them. */
    private final Set<Renewal> open = ConcurrentHashMap.newKeySet();

    public RenewalForwarder(LeaseCluster cluster, CommandProposer proposer) {
        this.cluster = cluster;
        this.proposer = proposer;
    }

    /** See {@link KeepAliveBatcher.Renewer}. */
    public CompletableFuture<RenewedLeases> renew(List<KeepAlive> leases, long deadlineNanos) {
        if (open.size() >= MAX_OPEN) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
        }
        Renewal renewal = new Renewal(leases, deadlineNanos);
        open.add(renewal);
        renewal.result.whenComplete((renewed, failure) -> open.remove(renewal));
        renewal.sendIfNeeded();
        return renewal.result;
    }

    /** Resends renewals, and ends those whose time is up. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        for (Renewal renewal : open) {
            if (nowNanos - renewal.deadlineNanos >= 0) {
                renewal.result.completeExceptionally(new KvException.Unknown(KvError.TIMEOUT));
            } else {
                renewal.sendIfNeeded();
            }
        }
    }

    /** Answers a follower that believes this node is the leader. */
    public CompletableFuture<ByteString> answer(ByteString payload, long nowNanos) {
        if (!cluster.heardLeadership().self()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        try {
            RenewRequest request = RenewRequest.parseFrom(payload);
            Set<KeepAlive> denied = cluster.denied(request);
            List<KeepAlive> allowed = request.getKeepAlivesList().stream()
                    .filter(each -> !denied.contains(each))
                    .toList();
            return propose(allowed, nowNanos + KeepAliveBatches.TIMEOUT_NANOS)
                    .thenApply(renewed -> withDenials(request, denied, renewed).toByteString());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static RenewedLeases withDenials(RenewRequest request, Set<KeepAlive> denied, RenewedLeases renewed) {
        Iterator<Long> ttls = renewed.getTtlsList().iterator();
        RenewedLeases.Builder all = RenewedLeases.newBuilder();
        request.getKeepAlivesList().forEach(each -> all.addTtls(denied.contains(each) ? DENIED : ttls.next()));
        return all.build();
    }

    private CompletableFuture<RenewedLeases> propose(List<KeepAlive> leases, long deadlineNanos) {
        List<Long> ids = leases.stream().map(KeepAlive::getLease).toList();
        Command.Builder command =
                Command.newBuilder().setRenewLeases(RenewLeases.newBuilder().addAllLeases(ids));
        return proposer.propose(command, deadlineNanos).thenApply(result -> {
            result.requireAccepted();
            return (RenewedLeases) Objects.requireNonNull(result.response());
        });
    }

    private static boolean isLeaderLoss(Throwable failure) {
        return KvException.causeOf(failure) instanceof KvException why
                && TRANSIENT.contains(why.error())
                && why.error() != KvError.TOO_MANY_REQUESTS;
    }

    private static RenewedLeases parse(ByteString response) {
        try {
            return RenewedLeases.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The renewal of one batch of leases. Any attempt may complete it successfully, but only the latest attempt may
     * fail it.
     */
    private final class Renewal {
        private final List<KeepAlive> leases;
        private final long deadlineNanos;
        private final CompletableFuture<RenewedLeases> result = new CompletableFuture<>();

        /**
         * Where the latest attempt went: to a leader, or to this node's proposer ({@link RaftLeadership#NONE}); null if
         * another is needed. The caller and the clock thread set it, and the thread that learns of a failure clears it.
         */
        private final AtomicReference<@Nullable RaftLeadership> target = new AtomicReference<>();

        Renewal(List<KeepAlive> leases, long deadlineNanos) {
            this.leases = leases;
            this.deadlineNanos = deadlineNanos;
        }

        void sendIfNeeded() {
            RaftLeadership heard = cluster.heardLeadership();
            // Without a leader, the proposer waits for one as long as it does for a write.
            boolean local = heard.self() || heard.leaderId() == 0;
            RaftLeadership next = local ? RaftLeadership.NONE : heard;
            RaftLeadership last = target.get();
            if (next.equals(last) || !target.compareAndSet(last, next)) {
                return;
            }
            if (local) {
                proposeHere(next);
            } else {
                forward(next);
            }
        }

        private void forward(RaftLeadership leader) {
            RenewRequest request = cluster.renewRequest(leases);
            Duration timeout = Duration.ofNanos(KeepAliveBatches.TIMEOUT_NANOS);
            cluster.call(leader.leaderId(), KIND, request.toByteString(), timeout)
                    .thenApply(RenewalForwarder::parse)
                    .whenComplete((renewed, failure) -> {
                        if (failure == null) {
                            result.complete(renewed);
                        } else if (KvException.causeOf(failure) instanceof KvException why
                                && TRANSIENT.contains(why.error())) {
                            target.compareAndSet(leader, null);
                        } else if (!result.isDone()) {
                            proposeHere(leader);
                        }
                    });
        }

        private void proposeHere(RaftLeadership attempt) {
            propose(leases, deadlineNanos).whenComplete((renewed, failure) -> {
                if (failure == null) {
                    result.complete(renewed);
                } else if (isLeaderLoss(failure) && cluster.reachableVoters() > 0) {
                    target.compareAndSet(attempt, null);
                } else if (attempt.equals(target.get())) {
                    result.completeExceptionally(KvException.causeOf(failure));
                }
            });
        }
    }
}
