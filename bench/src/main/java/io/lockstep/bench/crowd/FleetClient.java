package io.lockstep.bench.crowd;

import io.grpc.Status;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.WatchResponse;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LoadFailedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A client that keeps a lease and a watch through all faults, and counts what it loses. */
final class FleetClient {
    static final Duration TTL = Duration.ofSeconds(10);

    private final Crowd crowd;
    private final Session session;
    private final EventSequence events = new EventSequence();
    /** 0 while the client has none. */
    private long lease;

    private long lostLeases;
    private long renewedNanos;
    /** Whether the current stream of keep-alives has had a response. */
    private boolean renewing;

    private boolean watching;

    FleetClient(Crowd crowd, Session session) {
        this.crowd = crowd;
        this.session = session;
    }

    void start() {
        session.keepRunning(this::holdLease);
        session.keepRunning(this::watch);
    }

    private CompletableFuture<?> holdLease(Connection connection) {
        if (lease != 0) {
            return keepAlive(connection);
        }
        return connection
                .call(LeaseGrpc.getLeaseGrantMethod(), Requests.grant(0, TTL))
                .thenCompose(granted -> {
                    lease = granted.getID();
                    return keepAlive(connection);
                });
    }

    private CompletableFuture<Status> keepAlive(Connection connection) {
        Connection.Stream stream =
                connection.stream(LeaseGrpc.getLeaseKeepAliveMethod(), Requests.keepAlive(lease), this::onRenewal);
        renewLater(stream);
        return stream.ended().whenComplete((status, failure) -> renewing = false);
    }

    private void renewLater(Connection.Stream stream) {
        crowd.after(TTL.dividedBy(3), () -> {
            if (!stream.ended().isDone()) {
                stream.requests().accept(Requests.keepAlive(lease));
                renewLater(stream);
            }
        });
    }

    private void onRenewal(LeaseKeepAliveResponse response) {
        if (response.getTTL() <= 0) {
            lostLeases++;
            lease = 0;
            throw new LoadFailedException("the lease has ended");
        }
        renewing = true;
        renewedNanos = System.nanoTime();
    }

    private CompletableFuture<?> watch(Connection connection) {
        return Requests.watch(connection, Requests.HOME, events.revision() + 1, this::onEvents)
                .whenComplete((never, failure) -> watching = false);
    }

    private void onEvents(WatchResponse response) {
        watching = true;
        response.getEventsList().forEach(event -> events.add(event.getKv()));
    }

    /** Whether the client renews its lease, and its watch has reached this revision. */
    boolean isServed(long revision) {
        return renewing && watching && events.revision() >= revision;
    }

    boolean hasRenewedSince(long nanos) {
        return renewing && renewedNanos - nanos > 0;
    }

    long lostLeases() {
        return lostLeases;
    }

    EventSequence events() {
        return events;
    }
}
