package io.lockstep.client;

import io.grpc.Metadata;
import io.lockstep.client.internal.call.TwoListeners;
import org.jspecify.annotations.Nullable;

/**
 * Is notified of each call that has ended, for metrics: {@code KvClientBuilder.listener}. Runs on the thread that ends
 * the call, mostly the event loop: it must not block. Its exceptions are ignored.
 */
@FunctionalInterface
public interface CallListener {
    /** Called once per call, after all attempts and waits. */
    void onCallEnded(CallReport report);

    /** Is notified of the end of one call. */
    @FunctionalInterface
    interface OfOneCall {
        /** @param failure as the caller gets it; null: there was an answer, or the caller has cancelled the call */
        void onCallEnded(CallReport report, @Nullable ClientException failure);
    }

    /**
     * Called when a call begins, on the thread that makes it, for traces and for what counts calls in flight.
     *
     * @param method as grpc names it: {@code etcdserverpb.KV/Range}
     * @param headers what it adds here is sent with each attempt
     * @return is notified when this call has ended; by default, that is {@link #onCallEnded}
     */
    default OfOneCall onCallStarted(String method, Metadata headers) {
        return (report, failure) -> onCallEnded(report);
    }

    /** Both listeners, this one first. */
    default CallListener and(CallListener other) {
        return new TwoListeners(this, other);
    }
}
