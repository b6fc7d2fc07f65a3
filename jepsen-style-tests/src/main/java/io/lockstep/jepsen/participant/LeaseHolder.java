package io.lockstep.jepsen.participant;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.client.KeepAliveCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Takes one lease after another, each with two keys. It keeps a lease alive for a while through random members, then
 * revokes it or lets it expire, and tries to renew it once more after its end. A faithful holder instead keeps its
 * lease for as long as it can. Each holder has one thread.
 */
final class LeaseHolder implements Runnable {
    private static final long TTL_SECONDS = 3;
    /**
     * The TTL for a holder that keeps its lease as long as it can. It is long enough to survive the restart of a
     * member, even on a busy machine.
     */
    private static final long FAITHFUL_TTL_SECONDS = 8;

    private static final long DEADLINE_MILLIS = 1_500;
    private static final int RENEW_MILLIS = 700;
    private static final int MAX_RENEWALS = 8;
    private static final int GONE_WITHIN_MILLIS = 12_000;
    private static final int RETRY_MILLIS = 200;

    private final boolean faithful;
    private final String prefix;
    private final List<Channel> members;
    private final Predicate<String> isGone;
    private final BooleanSupplier keepGoing;
    private final SplittableRandom random;
    private final List<LeaseLifetime> lifetimes = new ArrayList<>(); // written by this thread, read after it has ended

    /** @param isGone returns whether a watch has seen the deletion of a key */
    LeaseHolder(
            boolean faithful,
            String prefix,
            List<Channel> members,
            Predicate<String> isGone,
            BooleanSupplier keepGoing,
            SplittableRandom random) {
        this.faithful = faithful;
        this.prefix = prefix;
        this.members = List.copyOf(members);
        this.isGone = isGone;
        this.keepGoing = keepGoing;
        this.random = random;
    }

    List<LeaseLifetime> lifetimes() {
        return lifetimes;
    }

    private Channel anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    @Override
    public void run() {
        while (keepGoing.getAsBoolean()) {
            try {
                live();
            } catch (StatusRuntimeException e) {
                // The grant failed, so there is nothing to record.
                Wait.millis(RETRY_MILLIS);
            }
        }
    }

    private void live() {
        long sentNanos = System.nanoTime();
        LeaseGrantResponse granted = LeaseGrpc.newBlockingStub(anyMember())
                .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setTTL(faithful ? FAITHFUL_TTL_SECONDS : TTL_SECONDS)
                        .build());
        List<LeaseLifetime.Renewal> renewals = new ArrayList<>();
        renewals.add(new LeaseLifetime.Renewal(sentNanos, System.nanoTime(), granted.getTTL()));
        long id = granted.getID();
        List<String> keys = List.of(prefix + Long.toHexString(id) + "/a", prefix + Long.toHexString(id) + "/b");
        boolean attached = put(keys, id);
        int most = faithful ? Integer.MAX_VALUE : random.nextInt(MAX_RENEWALS);
        for (int count = 0;
                count < most && keepGoing.getAsBoolean() && last(renewals).alive();
                count++) {
            Wait.millis(RENEW_MILLIS);
            renew(id).ifPresent(renewals::add);
        }
        Long revokeSentNanos = !faithful && random.nextInt(4) == 0 ? revoke(id) : null;
        for (int waited = 0; waited < GONE_WITHIN_MILLIS && !isGone.test(keys.get(0)) && keepGoing.getAsBoolean(); ) {
            Wait.millis(RETRY_MILLIS);
            waited += RETRY_MILLIS;
        }
        if (isGone.test(keys.get(0))) {
            renew(id).ifPresent(renewals::add);
        }
        lifetimes.add(new LeaseLifetime(id, keys, attached, renewals, revokeSentNanos));
    }

    private static LeaseLifetime.Renewal last(List<LeaseLifetime.Renewal> renewals) {
        return renewals.get(renewals.size() - 1);
    }

    private boolean put(List<String> keys, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (String key : keys) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setLease(lease)));
        }
        try {
            KVGrpc.newBlockingStub(anyMember())
                    .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                    .txn(txn.build());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** Revokes a lease, and returns when the request was sent. Even a failed request may have taken effect. */
    private Long revoke(long lease) {
        long sentNanos = System.nanoTime();
        try {
            LeaseGrpc.newBlockingStub(anyMember())
                    .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                    .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        } catch (StatusRuntimeException e) {
            // The lease will expire instead.
        }
        return sentNanos;
    }

    /** Sends one keep-alive. Returns empty if no answer came in time. */
    private Optional<LeaseLifetime.Renewal> renew(long lease) {
        long sentNanos = System.nanoTime();
        return KeepAliveCall.send(anyMember(), lease, DEADLINE_MILLIS)
                .map(seconds -> new LeaseLifetime.Renewal(sentNanos, System.nanoTime(), seconds));
    }
}
