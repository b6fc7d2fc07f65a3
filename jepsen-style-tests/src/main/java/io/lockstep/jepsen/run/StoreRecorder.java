package io.lockstep.jepsen.run;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.network.CallMessage;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.timeline.Bytes;
import io.lockstep.jepsen.timeline.CallTranslator;
import io.lockstep.jepsen.timeline.Observation;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.MissedChanges;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Records what happens in the store while the user's program runs: the calls on the copies' links, and the changes of
 * all keys. It only reads, so it adds no revision and no lease. It watches at every node, and takes each change from
 * the first that reports it, so that a fault of one node does not delay its time.
 *
 * <p>The lock orders the links' threads, the watching threads and the thread of the run.
 */
final class StoreRecorder implements AutoCloseable {
    /**
     * Beyond this many, the oldest observation is dropped. Most take less than 500 bytes. Calls and changes share the
     * queue, so that both cover the same time.
     */
    static final int MAX_OBSERVATIONS = 100_000;

    private static final int MAX_RESPONSE_BYTES = 32 << 20;
    private static final long RETRY_MILLIS = 200;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ByteString ALL_KEYS = ByteString.copyFromUtf8("\0");

    private final long originNanos;
    private final List<NodeProbe> nodes;
    private final BackgroundThreadGroup watchers = new BackgroundThreadGroup();
    private final Deque<Observation> observations = new ArrayDeque<>();
    /** All changes up to this revision are recorded. */
    private long revision;

    /** @param nodes connections of its own, which it closes */
    StoreRecorder(List<NodeProbe> nodes, long originNanos) {
        this.nodes = nodes;
        this.originNanos = originNanos;
        nodes.forEach(node -> watchers.start("store recorder", () -> follow(node)));
    }

    private double seconds() {
        return (System.nanoTime() - originNanos) / 1e9;
    }

    /** Records a request or a response on the link of this copy. */
    void record(CallMessage message, int copy) {
        CallTranslator.translate(message, copy, seconds()).forEach(this::add);
    }

    synchronized void add(Observation observation) {
        if (observations.size() == MAX_OBSERVATIONS) {
            observations.removeFirst();
        }
        observations.addLast(observation);
    }

    synchronized List<Observation> observations() {
        return List.copyOf(observations);
    }

    private void follow(NodeProbe node) {
        while (watchers.isWorking()) {
            if (node.status().isPresent()) {
                watchUntilItEnds(node);
            }
            Wait.millis(RETRY_MILLIS);
        }
    }

    private void watchUntilItEnds(NodeProbe node) {
        ClientCall<WatchRequest, WatchResponse> call = node.channel()
                .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(MAX_RESPONSE_BYTES));
        CompletableFuture<Status> ended = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        record(response);
                        if (response.getCanceled()) {
                            ended.complete(Status.CANCELLED);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                new Metadata());
        long from = nextRevision();
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(ALL_KEYS)
                        .setRangeEnd(ALL_KEYS)
                        .setStartRevision(from))
                .build());
        call.request(Integer.MAX_VALUE);
        if (ended.join().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
            node.status().ifPresent(status -> skipTo(status.revision() + 1));
        }
        call.cancel("the watch has ended", null);
    }

    private synchronized long nextRevision() {
        return revision + 1;
    }

    private synchronized void record(WatchResponse response) {
        long known = revision;
        double seconds = seconds();
        for (Event event : response.getEventsList()) {
            KeyValue kv = event.getKv();
            if (kv.getModRevision() > known) {
                revision = kv.getModRevision();
                boolean deleted = event.getType() == Event.EventType.DELETE;
                add(new Change(
                        seconds, revision, Bytes.of(kv.getKey()), Bytes.of(kv.getValue()), kv.getLease(), deleted));
            }
        }
        skipTo(response.getCompactRevision());
    }

    private synchronized void skipTo(long next) {
        if (next > nextRevision()) {
            revision = next - 1;
            add(new MissedChanges(seconds(), next));
        }
    }

    /** Returns the leases that any node still has, or empty if no node answers. */
    Optional<Set<Long>> liveLeases() {
        Set<Long> live = new HashSet<>();
        boolean answered = false;
        for (NodeProbe node : nodes) {
            try {
                LeaseGrpc.newBlockingStub(node.channel())
                        .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                        .getLeasesList()
                        .forEach(lease -> live.add(lease.getID()));
                answered = true;
            } catch (StatusRuntimeException down) {
                // The other nodes have the same leases.
            }
        }
        return answered ? Optional.of(live) : Optional.empty();
    }

    @Override
    public void close() {
        watchers.stop();
        nodes.forEach(NodeProbe::close);
        watchers.join(System.nanoTime() + TIMEOUT.toNanos());
    }
}
