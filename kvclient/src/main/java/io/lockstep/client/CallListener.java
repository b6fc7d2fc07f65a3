package io.lockstep.client;

import io.grpc.Metadata;
import io.lockstep.client.internal.call.TwoListeners;
import org.jspecify.annotations.Nullable;

/**
 * A listener for metrics and traces, see {@link KvClientBuilder#listener}. It runs on the thread that ends
 * the call, mostly the event loop: it must not block. Its exceptions are ignored.
 */
@FunctionalInterface
public interface CallListener {
    /** Called once per call, after all attempts and waits. */
    void onCallEnded(CallReport report);

    /** A listener for the end of one call. */
    @FunctionalInterface
    interface OfOneCall {
        /** @param failure as the caller gets it; null: there was an answer, or the caller has cancelled the call */
        void onCallEnded(CallReport report, @Nullable ClientException failure);
    }

    /**
     * Called when a call begins, on the thread that makes it, for traces and for counting calls in flight.
     *
     * @param method as grpc names it: {@code etcdserverpb.KV/Range}
     * @param headers headers that you add here are sent with each attempt
     * @return the listener for the end of this call; by default it calls {@link #onCallEnded}
     */
    default OfOneCall onCallStarted(String method, Metadata headers) {
        return (report, failure) -> onCallEnded(report);
    }

    /** Returns a listener that notifies this one and then the other. */
    default CallListener and(CallListener other) {
        return new TwoListeners(this, other);
    }
}
