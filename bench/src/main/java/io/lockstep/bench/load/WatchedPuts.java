package io.lockstep.bench.load;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.PutResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Gives each key a watcher. A put ends once it is acknowledged and its event has arrived, and fails without that event. */
public final class WatchedPuts extends LoadClient {
    private static final int WATCHERS_PER_STREAM = 100;
    private static final long CREATE_SECONDS = 120;
    private static final long EVENT_SECONDS = 5;

    private final GrpcConnections connections;
    private final CountDownLatch created;

    /** By revision. A put's response and its event may arrive in either order, and the first one adds the entry. */
    private final Map<Long, CompletableFuture<Status>> events = new ConcurrentHashMap<>();

    /** Waits until all watchers are created. Closing this object closes the connections. */
    public WatchedPuts(GrpcConnections connections, LoadSpec.KeySpec keys) throws InterruptedException {
        this.connections = connections;
        this.created = new CountDownLatch(keys.count());
        for (int first = 0; first < keys.count(); first += WATCHERS_PER_STREAM) {
            StreamObserver<WatchRequest> stream = WatchGrpc.newStub(connections.channel(first / WATCHERS_PER_STREAM))
                    .watch(new Responses());
            for (int key = first; key < Math.min(keys.count(), first + WATCHERS_PER_STREAM); key++) {
                stream.onNext(WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder().setKey(LoadSpec.KeySpec.key(keys.prefix(), key)))
                        .build());
            }
        }
        if (!created.await(CREATE_SECONDS, TimeUnit.SECONDS)) {
            connections.close();
            throw new LoadFailedException(created.getCount() + " of " + keys.count()
                    + " watchers were not created within " + CREATE_SECONDS + " s");
        }
    }

    @Override
    int connections() {
        return connections.connections();
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        connections.start(connection, operation, (response, status) -> {
            if (!(response instanceof PutResponse put)) {
                completion.done(null, status);
                return;
            }
            long revision = put.getHeader().getRevision();
            eventOf(revision)
                    .completeOnTimeout(
                            Status.DATA_LOSS.withDescription("no event has arrived"), EVENT_SECONDS, TimeUnit.SECONDS)
                    .thenAccept(outcome -> {
                        events.remove(revision);
                        completion.done(null, outcome);
                    });
        });
    }

    private CompletableFuture<Status> eventOf(long revision) {
        return events.computeIfAbsent(revision, absent -> new CompletableFuture<>());
    }

    @Override
    public void close() {
        connections.close();
    }

    /** The end of a stream needs no handling, because the puts of its keys then fail. */
    private final class Responses implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            if (response.getCreated() && !response.getCanceled()) {
                created.countDown();
            }
            response.getEventsList()
                    .forEach(event -> eventOf(event.getKv().getModRevision()).complete(Status.OK));
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
