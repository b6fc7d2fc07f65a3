package io.lockstep.client;

import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.InProcessMutexTable;
import io.lockstep.client.internal.lock.LeaseKeepAliveLoop;
import io.lockstep.client.internal.lock.ManagedLease;
import io.lockstep.client.internal.once.CounterAddBatcher;
import io.lockstep.client.internal.once.ExactlyOnceCaller;
import io.lockstep.client.internal.once.IdempotencyLeaseProvider;
import java.time.Duration;

/** The components that all views of one client share. Only the timeout in {@code caller} differs between views. */
record ClientComponents(
        RpcCaller caller,
        LeaseKeepAliveLoop keepAliveLoop,
        ManagedLease managedLease,
        InProcessMutexTable mutexTable,
        IdempotencyLeaseProvider leaseProvider,
        CounterAddBatcher addBatcher) {
    /**
     * @param leaseTtl the TTL of the lease that the client manages
     */
    static ClientComponents of(RpcCaller caller, Duration leaseTtl) {
        LeaseKeepAliveLoop keepAliveLoop = new LeaseKeepAliveLoop(caller.balancer());
        return new ClientComponents(
                caller,
                keepAliveLoop,
                new ManagedLease(caller, keepAliveLoop, leaseTtl),
                new InProcessMutexTable(),
                new IdempotencyLeaseProvider(),
                new CounterAddBatcher());
    }

    ClientComponents withTimeout(Duration timeout) {
        return new ClientComponents(
                caller.withTimeout(timeout), keepAliveLoop, managedLease, mutexTable, leaseProvider, addBatcher);
    }

    ExactlyOnceCaller once() {
        return new ExactlyOnceCaller(caller, leaseProvider);
    }

    void close() {
        mutexTable.close();
        BlockingCallAdapter.awaitRelease(managedLease.endUsers());
        keepAliveLoop.close(caller);
        caller.balancer().close();
        caller.callbacks().close();
    }
}
