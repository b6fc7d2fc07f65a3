package io.lockstep.bench.lease;

import io.grpc.stub.StreamObserver;
import io.lockstep.api.LeaseGrpc.LeaseStub;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The keep-alive stream to one endpoint. The pacer sends renewals, and gRPC's threads receive the responses. */
final class KeepAliveStream {
    private final LeaseStub stub;
    private final long firstId;
    private final AtomicLong renewals;
    /** The numbers of the leases whose renewal is in flight. Guarded by this, like the stream. */
    private final Set<Integer> sent = new HashSet<>();
    /** The leases whose latest renewal was in flight when the stream failed. */
    private final Set<Integer> failed = new HashSet<>();

    private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;

    /** @param renewals counts the successful renewals */
    KeepAliveStream(LeaseStub stub, long firstId, AtomicLong renewals) {
        this.stub = stub;
        this.firstId = firstId;
        this.renewals = renewals;
    }

    synchronized void renew(int number) {
        if (!sent.add(number)) {
            return;
        }
        StreamObserver<LeaseKeepAliveRequest> open = stream;
        if (open == null) {
            open = stub.leaseKeepAlive(new Responses());
            stream = open;
        }
        failed.remove(number);
        open.onNext(LeaseKeepAliveRequest.newBuilder().setID(firstId + number).build());
    }

    synchronized void retryFailed() {
        List.copyOf(failed).forEach(this::renew);
    }

    private final class Responses implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            synchronized (KeepAliveStream.this) {
                sent.remove((int) (response.getID() - firstId));
            }
            if (response.getTTL() > 0) {
                renewals.incrementAndGet();
            }
        }

        @Override
        public void onError(Throwable error) {
            synchronized (KeepAliveStream.this) {
                stream = null;
                failed.addAll(sent);
                sent.clear();
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the server ended the stream"));
        }
    }
}
