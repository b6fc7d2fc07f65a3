package io.lockstep.jepsen.participant;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lockstep.harness.process.Pause;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A client that is busy with something else, now and then and for long: what it is told piles up at the server. */
final class Dozing implements ClientInterceptor {
    private static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** For more than a stream holds while it passes for ready. */
    private static final long ASLEEP_NANOS = TimeUnit.SECONDS.toNanos(12);

    private static final long STEP_MILLIS = 20;

    private final BooleanSupplier mayDoze;

    /** @param mayDoze false: it wakes up at once */
    Dozing(BooleanSupplier mayDoze) {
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

    /** Nothing more is taken from the network before an answer has been listened to. */
    private final class Dozer<A> extends SimpleForwardingClientCallListener<A> {
        private long wokeNanos = System.nanoTime();

        Dozer(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onMessage(A answer) {
            if (System.nanoTime() - wokeNanos > AWAKE_NANOS) {
                long fellAsleepNanos = System.nanoTime();
                while (mayDoze.getAsBoolean() && System.nanoTime() - fellAsleepNanos < ASLEEP_NANOS) {
                    Pause.millis(STEP_MILLIS);
                }
                wokeNanos = System.nanoTime();
            }
            super.onMessage(answer);
        }
    }
}
