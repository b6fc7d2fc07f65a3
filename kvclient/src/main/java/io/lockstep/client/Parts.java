package io.lockstep.client;

import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.lock.Gates;
import io.lockstep.client.internal.lock.KeepAliver;
import io.lockstep.client.internal.lock.ManagedLease;
import io.lockstep.client.internal.once.Additions;
import io.lockstep.client.internal.once.Marks;
import io.lockstep.client.internal.once.OnceCaller;
import java.time.Duration;

/** The components that all views of one client share. Only the timeout in {@code caller} differs between views. */
record Parts(
        Caller caller,
        KeepAliver keepAliver,
        ManagedLease managedLease,
        Gates gates,
        Marks marks,
        Additions additions) {
    /**
     * @param leaseTtl the TTL of the lease that the client manages
     */
    static Parts of(Caller caller, Duration leaseTtl) {
        KeepAliver keepAliver = new KeepAliver(caller.channels());
        return new Parts(
                caller,
                keepAliver,
                new ManagedLease(caller, keepAliver, leaseTtl),
                new Gates(),
                new Marks(),
                new Additions());
    }

    Parts withTimeout(Duration timeout) {
        return new Parts(caller.withTimeout(timeout), keepAliver, managedLease, gates, marks, additions);
    }

    OnceCaller once() {
        return new OnceCaller(caller, marks);
    }

    void close() {
        gates.close();
        Blocking.awaitRelease(managedLease.endUsers());
        keepAliver.close(caller);
        caller.channels().close();
        caller.callbacks().close();
    }
}
