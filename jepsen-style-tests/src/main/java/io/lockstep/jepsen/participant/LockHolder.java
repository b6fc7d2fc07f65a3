package io.lockstep.jepsen.participant;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.Compare;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.lock.UnlockRequest;
import io.lockstep.harness.process.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Repeatedly takes a lock, makes a few fenced writes, and releases the lock. Now and then it sleeps until it has lost
 * the lock, and then writes anyway. Each holder has one thread.
 */
final class LockHolder implements Runnable {
    private static final long DEADLINE_MILLIS = 1_500;
    /** The deadline for acquiring the lock, which includes waiting for other holders. */
    private static final long LOCK_DEADLINE_MILLIS = 3_000;

    private static final int MAX_WRITES = 5;
    private static final int WRITE_PAUSE_MILLIS = 40;
    private static final int ONE_IN_SO_MANY_SLEEPS = 6;
    private static final int RETRY_MILLIS = 200;

    private final String name;
    private final String protectedKey;
    private final List<Channel> members;
    private final BooleanSupplier keepGoing;
    private final SplittableRandom random;
    private final List<LockHold> holds = new ArrayList<>(); // written by this thread, read after it has ended

    /** @param protectedKey the key that only the holder of the lock may write */
    LockHolder(
            String name,
            String protectedKey,
            List<Channel> members,
            BooleanSupplier keepGoing,
            SplittableRandom random) {
        this.name = name;
        this.protectedKey = protectedKey;
        this.members = List.copyOf(members);
        this.keepGoing = keepGoing;
        this.random = random;
    }

    List<LockHold> holds() {
        return holds;
    }

    private Channel anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private KVGrpc.KVBlockingStub keys() {
        return KVGrpc.newBlockingStub(anyMember()).withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(anyMember()).withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run() {
        while (keepGoing.getAsBoolean()) {
            long leaseSentNanos = System.nanoTime();
            try {
                long lease = leases().leaseGrant(LeaseGrantRequest.newBuilder()
                                .setTTL(LockHold.TTL_SECONDS)
                                .build())
                        .getID();
                hold(lease, leaseSentNanos);
            } catch (StatusRuntimeException e) {
                Wait.millis(RETRY_MILLIS); // the grant or the lock failed, so there is nothing to record
            }
        }
    }

    private void hold(long lease, long leaseSentNanos) {
        ByteString key = LockGrpc.newBlockingStub(anyMember())
                .withDeadlineAfter(LOCK_DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                .lock(LockRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setLease(lease)
                        .build())
                .getKey();
        long acquiredNanos = System.nanoTime();
        RangeResponse own = keys().range(RangeRequest.newBuilder().setKey(key).build());
        if (own.getKvsCount() == 0) {
            return; // the lease has ended already
        }
        long token = own.getKvs(0).getCreateRevision();
        if (random.nextInt(ONE_IN_SO_MANY_SLEEPS) == 0) {
            Wait.millis(TimeUnit.SECONDS.toMillis(LockHold.TTL_SECONDS + 1));
        }
        List<LockHold.Write> writes = new ArrayList<>();
        for (int left = 1 + random.nextInt(MAX_WRITES); left > 0; left--) {
            Wait.millis(random.nextInt(WRITE_PAUSE_MILLIS));
            String value = token + "." + writes.size();
            writes.add(new LockHold.Write(value, write(key, token, value)));
        }
        long releaseSentNanos = System.nanoTime();
        holds.add(new LockHold(name, token, leaseSentNanos, acquiredNanos, releaseSentNanos, writes));
        release(key, lease);
    }

    /** Writes the protected key, on the condition that this holder's lock key still exists. */
    private LockHold.Outcome write(ByteString lockKey, long token, String value) {
        TxnRequest guarded = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(lockKey)
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setCreateRevision(token)
                        .setResult(Compare.CompareResult.EQUAL))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(protectedKey))
                                .setValue(ByteString.copyFromUtf8(value))))
                .build();
        try {
            return keys().txn(guarded).getSucceeded() ? LockHold.Outcome.DONE : LockHold.Outcome.REFUSED;
        } catch (StatusRuntimeException e) {
            return LockHold.Outcome.UNKNOWN;
        }
    }

    /** Releases the lock: half of the time with an unlock call, and otherwise just by revoking the lease. */
    private void release(ByteString key, long lease) {
        if (random.nextBoolean()) {
            LockGrpc.newBlockingStub(anyMember())
                    .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                    .unlock(UnlockRequest.newBuilder().setKey(key).build());
        }
        leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }
}
