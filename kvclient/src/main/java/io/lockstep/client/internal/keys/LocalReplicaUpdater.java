package io.lockstep.client.internal.keys;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.ClientException;
import io.lockstep.client.Found;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Registration;
import io.lockstep.client.Replica;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.TlsProblem;
import io.lockstep.client.internal.once.IdempotencyKeyPrefixes;
import io.lockstep.client.internal.stream.ListenerDispatcher;
import io.lockstep.client.internal.stream.ResumableWatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Loads the keys of a {@link Replica}, follows their changes, and proves the age of the copy once a second. */
public final class LocalReplicaUpdater implements AutoCloseable {
    /** The interval between two proofs of the copy's age, and the pause before a failed load is retried. */
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The copy stops following changes while this many bytes wait for its listeners. One response or one load may exceed
     * the limit.
     */
    private static final long MAX_QUEUED_BYTES = 4 << 20;

    private static final long EVENT_OVERHEAD_BYTES = 256;

    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final String prefix;
    private final KeyRange range;
    private final ListenerDispatcher<WatchEvent> listeners;
    private final CompletableFuture<LocalReplicaUpdater> ready = new CompletableFuture<>();
    private final Runnable closing = this::close;

    /** Guarded by this, as are the fields below: the client's threads change them, and the user's threads read them. */
    private final LocalReplicaState state = new LocalReplicaState();

    /** The watch that the copy follows; null while the copy is loading, and after it is closed. */
    private @Nullable Feed feed;

    private @Nullable ClientException failure;
    private boolean closed;

    /**
     * @param backend a backend whose reads are linearizable
     */
    public LocalReplicaUpdater(RpcCaller caller, KeyspaceBackend backend, String prefix) {
        this.caller = caller;
        this.backend = backend;
        this.prefix = prefix;
        this.range = KeyRange.prefix(prefix);
        this.listeners =
                new ListenerDispatcher<>(caller.listenerExecutor(), LocalReplicaUpdater::bytes, MAX_QUEUED_BYTES);
    }

    /** Completes when the copy is loaded, or fails if the first load does. Cancelling it closes the copy. */
    public CompletableFuture<LocalReplicaUpdater> start() {
        caller.balancer().register(closing);
        ready.whenComplete((loaded, failed) -> {
            if (failed == null) {
                proveLater();
            } else {
                close();
            }
        });
        load();
        return ready;
    }

    /** Returns at once, and repeats the first load until it succeeds. */
    public LocalReplicaUpdater startInBackground() {
        ready.complete(this);
        start();
        return this;
    }

    public Registration onChange(Consumer<WatchEvent> listener) {
        return listeners.add(listener, null);
    }

    private static long bytes(WatchEvent change) {
        KeyValue now = change.keyValue();
        int before = change.previous().map(old -> old.valueBytes().size()).orElse(0);
        return EVENT_OVERHEAD_BYTES + now.keyBytes().size() + now.valueBytes().size() + before;
    }

    public String prefix() {
        return prefix;
    }

    public Optional<KeyValue> find(String key) {
        if (!key.startsWith(prefix)) {
            throw new IllegalArgumentException("the replica of \"" + prefix + "\" can't have the key \"" + key
                    + "\": ask for \"" + prefix + key + "\", or use keys.withPrefix(\"" + prefix + "\").replica(\"\")");
        }
        return findLoaded(key);
    }

    private synchronized Optional<KeyValue> findLoaded(String key) {
        return state.find(ByteString.copyFromUtf8(key));
    }

    public synchronized List<KeyValue> list() {
        return state.list();
    }

    public synchronized Duration age() {
        return Duration.ofNanos(state.ageNanos(System.nanoTime()));
    }

    public synchronized long revision() {
        return state.revision();
    }

    public synchronized boolean awaitRevision(long revision, Duration timeout) {
        long start = System.nanoTime();
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        try {
            for (long left = nanos;
                    state.revision() < revision && left > 0 && !closed;
                    left = nanos - (System.nanoTime() - start)) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return state.revision() >= revision;
    }

    public synchronized Optional<ClientException> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public void close() {
        Feed last;
        synchronized (this) {
            closed = true;
            last = feed;
            feed = null;
            notifyAll();
        }
        listeners.close();
        caller.balancer().unregister(closing);
        if (last != null) {
            last.close();
        }
    }

    private synchronized boolean isCurrent(Feed asked) {
        return asked == feed;
    }

    /** Ends the given watch. Of all threads that call this, exactly one gets true, and must reload the copy. */
    private boolean retire(Feed old) {
        synchronized (this) {
            if (old != feed) {
                return false;
            }
            feed = null;
        }
        old.close();
        return true;
    }

    private void load() {
        long askedNanos = System.nanoTime();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
        backend.range(request)
                .whenCompleteAsync(
                        (response, why) -> {
                            if (why == null) {
                                loaded(response, askedNanos);
                            } else if (!ready.completeExceptionally(why)) {
                                TlsProblem.warnOf(why);
                                failed(why);
                                loadLater();
                            }
                        },
                        caller.listenerExecutor());
    }

    private void loadLater() {
        caller.balancer().schedule(PERIOD_NANOS, () -> {
            if (!isClosed()) {
                load();
            }
        });
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void loaded(RangeResponse response, long askedNanos) {
        ResponseHeader header = response.getHeader();
        Feed next = new Feed();
        listeners.awaitSpace();
        synchronized (this) {
            if (closed) {
                ready.completeExceptionally(caller.refusal(Status.Code.CANCELLED, "the client was closed"));
                return;
            }
            state.load(Found.of(response), header.getClusterId(), askedNanos).forEach(listeners::publish);
            feed = next;
            failure = null;
            notifyAll();
        }
        next.start(header.getRevision() + 1);
        ready.complete(this);
    }

    private synchronized void failed(Throwable why) {
        if (Futures.cause(why) instanceof ClientException known) {
            failure = known;
        }
    }

    private void proveLater() {
        caller.balancer().schedule(PERIOD_NANOS, this::prove);
    }

    /** Starts the next proof of the copy's age. Runs on the event loop. */
    private void prove() {
        Feed asked;
        long revision;
        boolean behind;
        boolean contradicted;
        Optional<RangeRequest> sample;
        synchronized (this) {
            if (closed) {
                return;
            }
            asked = feed;
            revision = state.revision();
            behind = state.isAwaiting();
            contradicted = state.contradictsSample();
            sample = behind ? Optional.empty() : state.nextSample();
        }
        if (asked != null && contradicted) {
            reload(asked);
            proveLater();
            return;
        }
        if (asked == null || behind) {
            if (asked != null) {
                asked.askProgress();
            }
            proveLater();
            return;
        }
        long askedNanos = System.nanoTime();
        backend.range(sample.orElseGet(this::firstKeyRequest)).whenComplete((response, why) -> {
            if (why != null) {
                failed(why);
            } else if (sample.isEmpty() && LocalReplicaState.contradictsEmptyCopy(Found.of(response), revision)) {
                reload(asked);
            } else {
                sample.ifPresent(request -> sampled(asked, request, response));
                compare(asked, response.getHeader(), revision, askedNanos);
            }
            proveLater();
        });
    }

    private RangeRequest firstKeyRequest() {
        return RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setLimit(1)
                .setKeysOnly(true)
                .build();
    }

    private synchronized void sampled(Feed asked, RangeRequest request, RangeResponse response) {
        if (asked == feed) {
            state.sampled(request, Found.of(response));
        }
    }

    private void reload(Feed old) {
        if (retire(old)) {
            load();
        }
    }

    private void compare(Feed asked, ResponseHeader header, long revisionThen, long askedNanos) {
        boolean sameHistory;
        synchronized (this) {
            if (asked != feed) {
                return;
            }
            failure = null;
            sameHistory = state.newest(header, revisionThen, askedNanos);
        }
        if (sameHistory) {
            asked.askProgress();
        } else {
            reload(asked);
        }
    }

    /** The listener of one watch. Its responses are ignored once another watch has replaced it. */
    private final class Feed implements WatchListener {
        /** Written once the watch is started, read by the event loop and by the thread that closes it. */
        private volatile @Nullable ResumableWatch watch;

        void start(long fromRevision) {
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(range.key())
                    .setRangeEnd(range.end())
                    .setStartRevision(fromRevision)
                    .build();
            try {
                watch = backend.watch(request, this);
            } catch (RuntimeException mistake) {
                // A user's interceptor has thrown.
                if (retire(this)) {
                    loadLater();
                }
            }
            if (!isCurrent(this)) {
                close(); // the replica was closed meanwhile
            }
        }

        void askProgress() {
            ResumableWatch started = watch;
            if (started != null) {
                started.askProgress();
            }
        }

        void close() {
            ResumableWatch started = watch;
            if (started != null) {
                started.close();
            }
        }

        @Override
        public void onAnswer(WatchResponse response) {
            listeners.awaitSpace();
            synchronized (LocalReplicaUpdater.this) {
                if (!isCurrent(this)) {
                    return;
                }
                long upTo = response.getHeader().getRevision();
                for (Event event : response.getEventsList()) {
                    WatchEvent change = WatchEvent.of(event);
                    if (!IdempotencyKeyPrefixes.isIdempotencyKey(
                            change.keyValue().keyBytes())) {
                        listeners.publish(state.apply(change));
                    }
                    upTo = change.revision();
                }
                state.reached(upTo);
                LocalReplicaUpdater.this.notifyAll();
            }
        }

        @Override
        public void onCompacted(WatchResponse response) {
            if (retire(this)) {
                loadLater();
            }
        }

        @Override
        public void onRefused(String reason) {
            if (retire(this)) {
                failed(caller.refusal(Status.Code.FAILED_PRECONDITION, reason));
                loadLater();
            }
        }
    }
}
