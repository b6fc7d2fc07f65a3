package io.lockstep.lab;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.Ack;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.harness.process.Pacer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;

/**
 * The workload: one client for each member and setting. A client sends at fixed times without waiting for responses. If
 * it waited, it would send least when the cluster is at its worst, and the figures would look too good. A call fails
 * after one second, which bounds the calls in flight.
 *
 * <p>A client calls only its own member. A session read asks for the revision of the newest quorum write that the next
 * member in order has acknowledged.
 */
final class OpenLoopLoadGenerator implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofSeconds(1);
    static final int CALLS_PER_SECOND = 20;
    private static final ByteString READ_KEY = ByteString.copyFromUtf8("lab/price");
    private static final int VALUE_BYTES = 100;
    private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos() / CALLS_PER_SECOND;
    private static final int PERIODS_PER_RECONNECT = 6;

    private final LabCluster labCluster;
    private final Queue<CallSample> samples = new ConcurrentLinkedQueue<>();
    /** The revision of the newest acknowledged quorum write at each member, from 1. Written by gRPC's threads. */
    private final AtomicLongArray written = new AtomicLongArray(LabCluster.NODES + 1);

    private final ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
    /** In the order in which they call within a period. */
    private final List<Client> clients = new ArrayList<>();

    private final Pacer pacer = new Pacer("lab-traffic", CALLS_PER_SECOND, this::sendPeriod);
    /** When the most recent failed or late call ended. Written by gRPC's threads, read by the caller's. */
    private volatile long lastFailureNanos = System.nanoTime();
    /** Written by the pacer's thread, read after it ended. */
    private long latestNanos;

    /** @param offsetNanos when the client calls, counted from the beginning of each period */
    private record Client(ConsistencyOrAckLevel level, int node, long offsetNanos) {}

    /** One call of one client. */
    private record Turn(ConsistencyOrAckLevel level, int node, int sequence) {}

    private OpenLoopLoadGenerator(LabCluster labCluster, long seed) {
        this.labCluster = labCluster;
        SplittableRandom random = new SplittableRandom(seed);
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.values()) {
            for (int node = 1; node <= LabCluster.NODES; node++) {
                clients.add(new Client(level, node, random.nextLong(PERIOD_NANOS)));
            }
        }
        clients.sort(Comparator.comparingLong(Client::offsetNanos));
    }

    static OpenLoopLoadGenerator start(LabCluster labCluster, long seed) {
        OpenLoopLoadGenerator load = new OpenLoopLoadGenerator(labCluster, seed);
        load.pacer.start();
        return load;
    }

    private void sendPeriod(long number, long beginNanos) throws InterruptedException {
        if (number % PERIODS_PER_RECONNECT == 0) {
            labCluster.reconnect();
        }
        for (Client client : clients) {
            long dueNanos = beginNanos + client.offsetNanos();
            Pacer.sleepUntil(dueNanos);
            latestNanos = Math.max(latestNanos, System.nanoTime() - dueNanos);
            send(new Turn(client.level(), client.node(), (int) number));
        }
    }

    private void send(Turn turn) {
        KVGrpc.KVStub stub = KVGrpc.newStub(labCluster.channel(turn.node())).withDeadlineAfter(DEADLINE);
        switch (turn.level()) {
            case STALE -> read(stub, turn, range().setSerializable(true));
            case BOUNDED -> read(stub, turn, range().setMaxStalenessMillis(ConsistencyOrAckLevel.BOUND_MILLIS));
            case SESSION -> read(stub, turn, range().setMinRevision(written.get(turn.node() % LabCluster.NODES + 1)));
            case LINEARIZABLE -> read(stub, turn, range());
            case ACCEPTED -> write(stub, turn, Ack.ACK_ACCEPTED);
            case QUORUM -> write(stub, turn, Ack.ACK_QUORUM);
            case ALL -> write(stub, turn, Ack.ACK_ALL);
        }
    }

    private static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(READ_KEY);
    }

    private void read(KVGrpc.KVStub stub, Turn turn, RangeRequest.Builder request) {
        stub.range(request.build(), new CallRecorder<>(turn, request.getMinRevision(), RangeResponse::getHeader));
    }

    private void write(KVGrpc.KVStub stub, Turn turn, Ack ack) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(CallSample.key(turn.level(), turn.node(), turn.sequence())))
                .setValue(value)
                .setAck(ack)
                .build();
        stub.put(request, new CallRecorder<>(turn, 0, PutResponse::getHeader));
    }

    /** Records the outcome of a call. It is created just before the call is sent, and takes the send time then. */
    private final class CallRecorder<A> implements StreamObserver<A> {
        private final Turn turn;
        private final long asked;
        private final Function<A, ResponseHeader> headerOf;
        private final long sentNanos = System.nanoTime();

        CallRecorder(Turn turn, long asked, Function<A, ResponseHeader> headerOf) {
            this.turn = turn;
            this.asked = asked;
            this.headerOf = headerOf;
        }

        @Override
        public void onNext(A response) {
            note(System.nanoTime(), CallSample.Result.ANSWERED, headerOf.apply(response));
        }

        @Override
        public void onError(Throwable failure) {
            boolean timedOut = Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
            CallSample.Result result = timedOut ? CallSample.Result.TIMED_OUT : CallSample.Result.REFUSED;
            note(System.nanoTime(), result, ResponseHeader.getDefaultInstance());
        }

        @Override
        public void onCompleted() {}

        /** @param header empty if the call has failed */
        private void note(long endedNanos, CallSample.Result result, ResponseHeader header) {
            boolean known = !header.hasRevisionKnown() || header.getRevisionKnown();
            if (turn.level() == ConsistencyOrAckLevel.QUORUM) {
                written.accumulateAndGet(turn.node(), header.getRevision(), Math::max);
            }
            CallSample sample = new CallSample(
                    turn.level(),
                    turn.node(),
                    turn.sequence(),
                    asked,
                    sentNanos,
                    endedNanos,
                    result,
                    known ? header.getRevision() : 0,
                    header.hasStalenessMillis() ? header.getStalenessMillis() : CallSample.UNPROVEN,
                    header.getServed(),
                    header.getAckMissingCount());
            if (!sample.inTime()) {
                lastFailureNanos = sample.endedNanos();
            }
            samples.add(sample);
        }
    }

    /** Whether every call of the last two seconds was answered in time. */
    boolean isKeepingUp() {
        return System.nanoTime() - lastFailureNanos > 2 * DEADLINE.toNanos();
    }

    /** Stops sending, waits until every call has ended, and returns the samples. */
    List<CallSample> finish() throws InterruptedException {
        pacer.stop();
        Thread.sleep(DEADLINE.plusMillis(200).toMillis()); // every call is over by its deadline
        return new ArrayList<>(samples);
    }

    /** Returns the longest delay with which the lab itself sent a call. Valid after {@link #finish}. */
    long latestNanos() {
        return latestNanos;
    }

    @Override
    public void close() {
        pacer.close();
    }
}
