package io.lockstep.bench.lease;

import io.grpc.stub.StreamObserver;
import io.lockstep.api.LeaseGrpc.LeaseStub;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** The keep-alive stream to one endpoint. The pacer sends renewals, and gRPC's threads receive the responses. */
final class KeepAliveStream {
    private final LeaseStub stub;
    private final long firstId;
    private final AtomicLongArray aliveSince;
    private final Renewals renewals;
    /** The send time of each unanswered renewal, by lease number. Guarded by this, like the stream. */
    private final Map<Integer, Long> sent = new HashMap<>();
    /** The leases whose latest renewal was in flight when the stream failed. */
    private final Set<Integer> failed = new HashSet<>();

    private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;
    private boolean over;

    /** The counts of all streams. The pacer and gRPC's threads write them, and the command's thread reads them. */
    static final class Renewals {
        final AtomicLong answered = new AtomicLong();
        final AtomicLong gone = new AtomicLong();
        final AtomicLong late = new AtomicLong();
        final AtomicLong broken = new AtomicLong();
    }

    KeepAliveStream(LeaseStub stub, long firstId, AtomicLongArray aliveSince, Renewals renewals) {
        this.stub = stub;
        this.firstId = firstId;
        this.aliveSince = aliveSince;
        this.renewals = renewals;
    }

    synchronized void renew(int number) {
        if (over) {
            return;
        }
        if (sent.containsKey(number)) {
            renewals.late.incrementAndGet();
            return;
        }
        StreamObserver<LeaseKeepAliveRequest> open = stream;
        if (open == null) {
            open = stub.leaseKeepAlive(new Answers());
            stream = open;
        }
        failed.remove(number);
        sent.put(number, System.nanoTime());
        open.onNext(LeaseKeepAliveRequest.newBuilder().setID(firstId + number).build());
    }

    synchronized void retryFailed() {
        List.copyOf(failed).forEach(this::renew);
    }

    /** Stops renewing. Responses to the renewals in flight are still counted. */
    synchronized void end() {
        over = true;
        if (stream != null) {
            stream.onCompleted();
            stream = null;
        }
    }

    private final class Answers implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse answer) {
            int number = (int) (answer.getID() - firstId);
            Long since;
            synchronized (KeepAliveStream.this) {
                since = sent.remove(number);
            }
            if (answer.getTTL() <= 0) {
                renewals.gone.incrementAndGet();
            } else if (since != null) {
                aliveSince.set(number, since);
                renewals.answered.incrementAndGet();
            }
        }

        @Override
        public void onError(Throwable error) {
            synchronized (KeepAliveStream.this) {
                if (!over) {
                    renewals.broken.incrementAndGet();
                    stream = null;
                    failed.addAll(sent.keySet());
                    sent.clear();
                }
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the server ended the stream"));
        }
    }
}
