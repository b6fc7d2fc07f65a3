package io.lockstep.client;

import io.grpc.Metadata;
import io.lockstep.client.internal.call.CompositeCallListener;
import org.jspecify.annotations.Nullable;

/**
 * A listener for metrics and traces; see {@link KvClientBuilder#listener}. It runs on the thread that ends the call,
 * usually the event loop, so it must not block. Its exceptions are ignored.
 */
@FunctionalInterface
public interface CallListener {
    /** Called once per call, after all attempts and waits. */
    void onCallEnded(CallReport report);

    /** A listener for the end of one call. */
    @FunctionalInterface
    interface OfOneCall {
        /**
         * Called once, when the call has ended.
         *
         * @param failure the exception that the caller gets; null if the call succeeded or was cancelled
         */
        void onCallEnded(CallReport report, @Nullable ClientException failure);
    }

    /**
     * Called on the caller's thread when a call begins. Use it for traces, or to count calls in flight.
     *
     * @param method the full gRPC name, like {@code etcdserverpb.KV/Range}
     * @param headers headers that you add here are sent with each attempt
     * @return the listener for the end of this call; by default it calls {@link #onCallEnded}
     */
    default OfOneCall onCallStarted(String method, Metadata headers) {
        return (report, failure) -> onCallEnded(report);
    }

    /** Returns a listener that notifies this one and then the other. */
    default CallListener and(CallListener other) {
        return new CompositeCallListener(this, other);
    }
}
