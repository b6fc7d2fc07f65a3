package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.ResponseHeaderFactory;
import io.lockstep.node.rpc.lock.LockWaitQueue.KeyLookup;
import io.lockstep.node.serve.watch.WatchHub;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next change of an election once, on behalf of all its observers.
 *
 * <p>Observers that know the same leader and value share one <i>observation</i>. It consists of one watch, and of one read
 * that finds the successor if the leader's key is deleted. An election therefore usually has a single observation. It has
 * more only while slow observers are still working through earlier changes.
 *
 * <p>An observation runs without a user, so each observer must check its own permission. Any thread may call this class.
 */
final class ElectionObservations {
    /**
     * What an observer knows of an election.
     *
     * @param leaderKey empty if nobody leads
     * @param modRevision identifies the leader's value
     */
    record Known(ByteString prefix, ByteString leaderKey, long modRevision) {}

    private final LockWaitQueue queues;
    private final WatchHub watches;
    private final ResponseHeaderFactory headers;

    /** Event loops, the read pool and the watch thread use this map and the sets of observers, under the lock of this object. */
    private final Map<Known, Observation> running = new HashMap<>();

    ElectionObservations(LockWaitQueue queues, WatchHub watches, ResponseHeaderFactory headers) {
        this.queues = queues;
        this.watches = watches;
        this.headers = headers;
    }

    /**
     * Waits until the election changes, and returns its new states in order. A shared observation may have begun at an
     * earlier revision, so the caller must skip the states that it already knows. Cancelling the future ends the wait.
     *
     * @param revision a revision at which the election was in the known state
     */
    CompletableFuture<List<KeyLookup>> next(Known known, long revision) {
        CompletableFuture<List<KeyLookup>> observer = new CompletableFuture<>();
        Observation observation;
        boolean first;
        synchronized (this) {
            observation = running.computeIfAbsent(known, Observation::new);
            first = observation.observers.isEmpty();
            observation.observers.add(observer);
        }
        observer.whenComplete((change, failure) -> observation.remove(observer));
        if (first) {
            observation.start(revision);
        }
        return observer;
    }

    private final class Observation {
        private final Known known;

        @SuppressWarnings("UndefinedEquals") // Observers are compared by identity.
        private final Set<CompletableFuture<List<KeyLookup>>> observers = new LinkedHashSet<>();

        private final RpcCall call = RpcCall.beginStream();

        Observation(Known known) {
            this.known = known;
            call.setRequest(AccessRule.OPEN, null);
        }

        void start(long revision) {
            WatchCreateRequest.Builder watch =
                    WatchCreateRequest.newBuilder().setKey(known.leaderKey()).setStartRevision(revision + 1);
            if (known.leaderKey().isEmpty()) {
                watch.setKey(known.prefix()).setRangeEnd(LockWaitQueue.endOf(known.prefix()));
            }
            CompletableFuture<List<Event>> events = OneShotWatch.next(watches, watch.build());
            call.propagateCancellationTo(events);
            events.thenCompose(this::statesAfter).whenComplete(this::finish);
        }

        /**
         * Turns events into states of the election. The first event names the leader's key, and each put of that key is a
         * new state, up to the key's deletion. If the first event is that deletion, a read finds the successor.
         */
        private CompletableFuture<List<KeyLookup>> statesAfter(List<Event> events) {
            List<KeyLookup> values = events.stream()
                    .filter(event ->
                            event.getKv().getKey().equals(events.get(0).getKv().getKey()))
                    .takeWhile(event -> event.getType() == Event.EventType.PUT)
                    .map(put -> new KeyLookup(headers.at(put.getKv().getModRevision()), Optional.of(put.getKv())))
                    .toList();
            return values.isEmpty()
                    ? queues.readKey(LockWaitQueue.oldest(known.prefix()), call).thenApply(List::of)
                    : CompletableFuture.completedFuture(values);
        }

        private void finish(@Nullable List<KeyLookup> change, @Nullable Throwable failure) {
            List<CompletableFuture<List<KeyLookup>>> all;
            synchronized (ElectionObservations.this) {
                running.remove(known, this);
                all = List.copyOf(observers);
            }
            for (CompletableFuture<List<KeyLookup>> observer : all) {
                if (failure == null) {
                    observer.complete(change);
                } else {
                    observer.completeExceptionally(failure);
                }
            }
        }

        @SuppressWarnings("CollectionUndefinedEquality") // Observers are compared by identity.
        void remove(CompletableFuture<List<KeyLookup>> observer) {
            synchronized (ElectionObservations.this) {
                observers.remove(observer);
                if (!observers.isEmpty()) {
                    return;
                }
                running.remove(known, this);
            }
            call.cancel();
        }
    }
}
