package io.lockstep.client;

import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.lock.KeepAliver;
import io.lockstep.client.internal.once.Additions;
import io.lockstep.client.internal.once.Marks;
import io.lockstep.client.internal.once.OnceCaller;
import java.time.Duration;

/** What all views of one client share, and the timeout of one of them. */
record Parts(Caller caller, KeepAliver keepAliver, Marks marks, Additions additions) {
    Parts(Caller caller) {
        this(caller, new KeepAliver(caller.channels()), new Marks(), new Additions());
    }

    Parts withTimeout(Duration timeout) {
        return new Parts(caller.withTimeout(timeout), keepAliver, marks, additions);
    }

    OnceCaller once() {
        return new OnceCaller(caller, marks);
    }

    void close() {
        keepAliver.close();
        caller.channels().close();
        caller.callbacks().close();
    }
}
