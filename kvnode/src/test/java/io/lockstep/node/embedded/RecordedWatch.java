package io.lockstep.node.embedded;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.ArrayList;
import java.util.List;

/** All events of a site from its first revision on, by one watch that never restarts. */
final class RecordedWatch implements StreamObserver<WatchResponse>, AutoCloseable {
    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

    private final StreamObserver<WatchRequest> requests;
    /** Guarded by itself: the connection adds, the test reads. */
    private final List<Event> events = new ArrayList<>();

    private String end = "";

    RecordedWatch(Channel channel) {
        requests = WatchGrpc.newStub(channel).watch(this);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ALL_KEYS)
                        .setRangeEnd(ALL_KEYS)
                        .setStartRevision(2))
                .build());
    }

    @Override
    public void onNext(WatchResponse response) {
        synchronized (events) {
            events.addAll(response.getEventsList());
            if (response.getCanceled()) {
                end = "cancelled: " + response.getCancelReason() + ", compacted " + response.getCompactRevision();
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        synchronized (events) {
            end = failure.toString();
        }
    }

    @Override
    public void onCompleted() {}

    List<Event> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    long revision() {
        synchronized (events) {
            return events.isEmpty() ? 1 : events.get(events.size() - 1).getKv().getModRevision();
        }
    }

    /** Empty: the watch is open. */
    String end() {
        synchronized (events) {
            return end;
        }
    }

    @Override
    public void close() {
        requests.onCompleted();
    }
}
