package io.lockstep.jepsen.participant;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lockstep.harness.process.Wait;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Simulates a slow client, which now and then stops reading for a long time, so its events pile up at the server. */
final class SlowConsumerInterceptor implements ClientInterceptor {
    private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The pause is long enough for the events to overflow the stream's buffers. */
    private static final long ASLEEP_NANOS = TimeUnit.SECONDS.toNanos(12);

    private static final long STEP_MILLIS = 20;

    private final BooleanSupplier mayDoze;

    /** @param mayDoze returns false to end the pause at once */
    SlowConsumerInterceptor(BooleanSupplier mayDoze) {
        this.mayDoze = mayDoze;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Dozer<>(listener), headers);
            }
        };
    }

    /** Blocks in the listener. gRPC requests the next message only after the listener returns. */
    private final class Dozer<A> extends SimpleForwardingClientCallListener<A> {
        private long wokeNanos = System.nanoTime();

        Dozer(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onMessage(A response) {
            if (System.nanoTime() - wokeNanos > AWAKE_NANOS) {
                long fellAsleepNanos = System.nanoTime();
                while (mayDoze.getAsBoolean() && System.nanoTime() - fellAsleepNanos < ASLEEP_NANOS) {
                    Wait.millis(STEP_MILLIS);
                }
                wokeNanos = System.nanoTime();
            }
            super.onMessage(response);
        }
    }
}
