package io.lockstep.client;

import static io.lockstep.client.UnconfirmedWrite.requireConfirmed;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.ResultDelivery;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.ValueDecoder;
import io.lockstep.client.internal.call.ValueEncoder;
import io.lockstep.client.internal.conflict.AutoMergeResolver;
import io.lockstep.client.internal.conflict.ConflictCalls;
import io.lockstep.client.internal.conflict.ConflictFeed;
import io.lockstep.client.internal.keys.DirectKeyspaceBackend;
import io.lockstep.client.internal.keys.KeyHistoryReader;
import io.lockstep.client.internal.keys.LocalReplicaUpdater;
import io.lockstep.client.internal.keys.PrefixChildrenScan;
import io.lockstep.client.internal.keys.PrefixedKeyspaceBackend;
import io.lockstep.client.internal.keys.RevisionAtTimeLookup;
import io.lockstep.client.internal.lock.AcquireRequest;
import io.lockstep.client.internal.lock.ElectionLeaderObserver;
import io.lockstep.client.internal.lock.KeptAliveLease;
import io.lockstep.client.internal.lock.LockQueueEntry;
import io.lockstep.client.internal.lock.RegisteredKey;
import io.lockstep.client.internal.once.CounterAddBatcher;
import io.lockstep.client.internal.once.ExactlyOnceCommit;
import io.lockstep.client.internal.once.IdempotencyKeyPrefixes;
import io.lockstep.client.internal.once.ReadModifyWrite;
import io.lockstep.client.internal.stream.ResumableWatch;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import io.lockstep.client.internal.stream.WatchPublisher;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The calls of a {@link Keyspace}, with futures. Nothing blocks. Thread safe.
 *
 * <p>A future fails with a {@link DefiniteFailure}, an {@link UnknownOutcome}, an {@link UnconfirmedWrite}, or the
 * exception that your codec or action has thrown.
 *
 * <p>Cancelling a future cancels its call, but a write may still happen. Futures complete on the
 * client's callback executor. Your callbacks may make blocking calls there, but must not wait for another of these
 * futures, which may need the same threads.
 */
public final class AsyncKeyspace {
    static final Codec<String> TEXT = Codec.ofText(text -> text, text -> text);

    private final ClientComponents parts;
    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final ResultDelivery delivery;

    AsyncKeyspace(ClientComponents parts, KeyspaceBackend backend, ResultDelivery delivery) {
        this.parts = parts;
        this.caller = parts.caller();
        this.backend = backend;
        this.delivery = delivery;
    }

    /** Returns the blocking view of the same keys. */
    public Keyspace blocking() {
        return new Keyspace(parts, backend);
    }

    /** See {@link Keyspace#withPrefix(String)}. */
    @CheckReturnValue
    public AsyncKeyspace withPrefix(String prefix) {
        requireNonNull(prefix, "prefix");
        return new AsyncKeyspace(parts, PrefixedKeyspaceBackend.of(backend, KeyPrefix.NONE.then(prefix)), delivery);
    }

    /** See {@link Keyspace#withTimeout(Duration)}. */
    @CheckReturnValue
    public AsyncKeyspace withTimeout(Duration timeout) {
        ClientComponents changed = parts.withTimeout(KvClientBuilder.checkTimeout(timeout));
        return new AsyncKeyspace(changed, backend.with(changed.caller()), delivery);
    }

    /** See {@link Keyspace#get(String)}. */
    public CompletableFuture<Optional<String>> get(String key) {
        requireNonNull(key, "key");
        return read(single(key), found -> found.first().map(KeyValue::value));
    }

    /** See {@link Keyspace#get(String, Codec)}. */
    public <V> CompletableFuture<Optional<V>> get(String key, Codec<V> codec) {
        requireNonNull(key, "key");
        requireNonNull(codec, "codec");
        return read(single(key), found -> found.first().map(stored -> stored.value(codec)));
    }

    /** See {@link Keyspace#read(String)}. */
    public CompletableFuture<Found> read(String key) {
        return read(key, GetOptions.DEFAULT);
    }

    /** See {@link Keyspace#read(String, Consistency)}. */
    public CompletableFuture<Found> read(String key, Consistency consistency) {
        return read(key, GetOptions.DEFAULT.consistency(consistency));
    }

    /** See {@link Keyspace#read(String, GetOptions)}. */
    public CompletableFuture<Found> read(String key, GetOptions options) {
        requireNonNull(key, "key");
        return read(ByteString.copyFromUtf8(key), options);
    }

    /** See {@link Keyspace#read(ByteString, GetOptions)}. */
    public CompletableFuture<Found> read(ByteString key, GetOptions options) {
        RangeRequest request = options.toRequest(key);
        return request.getLimit() > 0 || request.getCountOnly()
                ? delivery.of(new VisibleRangeReader(backend, request).read(), found -> found)
                : read(request, found -> found);
    }

    private static RangeRequest single(String key) {
        return GetOptions.DEFAULT.toRequest(ByteString.copyFromUtf8(key));
    }

    private <A> CompletableFuture<A> read(RangeRequest request, Function<Found, A> form) {
        return delivery.of(backend.range(request), response -> form.apply(Found.of(response)));
    }

    /** See {@link Keyspace#list(String)}. */
    public CompletableFuture<Found> list(String prefix) {
        requireNonNull(prefix, "prefix");
        return read(prefix, GetOptions.DEFAULT.withPrefix());
    }

    /** See {@link Keyspace#children(String)}. */
    public CompletableFuture<List<String>> children(String prefix) {
        requireNonNull(prefix, "prefix");
        return delivery.run(wanted -> {
            List<ByteString> names =
                    PrefixChildrenScan.list(caller, backend.prefix().name(prefix), revision -> {
                        wanted.run();
                        backend.observeRevision(revision);
                    });
            return names.stream()
                    .map(backend.prefix()::removeFrom)
                    .filter(name -> !name.isEmpty() && !IdempotencyKeyPrefixes.isIdempotencyPrefix(name))
                    .map(ValueDecoder::childName)
                    .toList();
        });
    }

    /** See {@link Keyspace#scan(String, Consumer)}. */
    public CompletableFuture<Served> scan(String prefix, Consumer<KeyValue> action) {
        requireNonNull(prefix, "prefix");
        return scan(prefix, GetOptions.DEFAULT.withPrefix(), action);
    }

    /** See {@link Keyspace#scan(String, GetOptions, Consumer)}. */
    public CompletableFuture<Served> scan(String key, GetOptions options, Consumer<KeyValue> action) {
        requireNonNull(key, "key");
        requireNonNull(action, "action");
        RangeRequest request = options.toRequest(ByteString.copyFromUtf8(key));
        return delivery.run(wanted -> {
            ResponseHeader.Builder header = ResponseHeader.newBuilder();
            backend.scan(request, chunk -> {
                wanted.run();
                header.mergeFrom(chunk.getHeader());
                Found.of(chunk).forEach(action);
            });
            return Served.of(header.build());
        });
    }

    /** See {@link Keyspace#history(String)}. */
    public CompletableFuture<List<Change>> history(String key) {
        List<Change> changes = new ArrayList<>();
        return Futures.map(history(KeyRange.single(key), 0, 0, changes::add), compacted -> List.copyOf(changes));
    }

    /** See {@link Keyspace#history(KeyRange, long, long, Consumer)}. The action runs on a thread that it may block. */
    public CompletableFuture<Long> history(
            KeyRange range, long fromRevision, long toRevision, Consumer<Change> action) {
        requireNonNull(range, "range");
        requireNonNull(action, "action");
        return delivery.run(wanted -> new KeyHistoryReader(caller, backend, range, wanted, event -> {
                    if (!IdempotencyKeyPrefixes.isIdempotencyKey(event.getKv().getKey())) {
                        action.accept(Change.of(event));
                    }
                })
                .read(fromRevision, toRevision));
    }

    /** See {@link Keyspace#revisionAt}. */
    public CompletableFuture<Long> revisionAt(Instant time) {
        return delivery.of(RevisionAtTimeLookup.revisionAt(caller, time), revision -> revision);
    }

    /** See {@link Keyspace#put(String, String)}. */
    public CompletableFuture<Acked> put(String key, String value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** See {@link Keyspace#put(String, String, PutOptions)}. */
    public CompletableFuture<Acked> put(String key, String value, PutOptions options) {
        requireNonNull(value, "value");
        return put(key, ByteString.copyFromUtf8(value), options);
    }

    /** See {@link Keyspace#put(String, ByteString, PutOptions)}. */
    public CompletableFuture<Acked> put(String key, ByteString value, PutOptions options) {
        requireNonNull(key, "key");
        return put(ByteString.copyFromUtf8(key), value, options);
    }

    /** See {@link Keyspace#put(ByteString, ByteString, PutOptions)}. */
    public CompletableFuture<Acked> put(ByteString key, ByteString value, PutOptions options) {
        return delivery.of(backend.put(options.toRequest(key, value)), put -> requireConfirmed(Acked.of(put)));
    }

    /** See {@link Keyspace#put(String, Object, Codec)}. */
    public <V> CompletableFuture<Acked> put(String key, V value, Codec<V> codec) {
        return put(key, value, codec, PutOptions.DEFAULT);
    }

    /** See {@link Keyspace#put(String, Object, Codec, PutOptions)}. */
    public <V> CompletableFuture<Acked> put(String key, V value, Codec<V> codec, PutOptions options) {
        requireNonNull(key, "key");
        return put(key, ValueEncoder.encode(codec, ByteString.copyFromUtf8(key), value), options);
    }

    /** See {@link Keyspace#put(String, Object, Codec, Duration)}. */
    public <V> CompletableFuture<Acked> put(String key, V value, Codec<V> codec, Duration ttl) {
        return put(key, value, codec, PutOptions.DEFAULT.ttl(ttl));
    }

    /** See {@link Keyspace#put(String, String, Duration)}. */
    public CompletableFuture<Acked> put(String key, String value, Duration ttl) {
        return put(key, value, PutOptions.DEFAULT.ttl(ttl));
    }

    /** See {@link Keyspace#add(String, long)}. */
    public CompletableFuture<Long> add(String key, long delta) {
        requireNonNull(key, "key");
        return add(key, AddRequest.newBuilder().setDelta(delta), AddResponse::getValue);
    }

    /** See {@link Keyspace#add(String, long, Duration)}. */
    public CompletableFuture<Long> add(String key, long delta, Duration ttl) {
        requireNonNull(key, "key");
        return add(key, AddRequest.newBuilder().setDelta(delta).setTtl(windowSeconds(ttl)), AddResponse::getValue);
    }

    /** See {@link Keyspace#add(String, long, long, long)}. */
    public CompletableFuture<Sum> add(String key, long delta, long min, long max) {
        requireNonNull(key, "key");
        return addWithin(key, AddRequest.newBuilder().setDelta(delta), min, max);
    }

    /** See {@link Keyspace#add(String, long, long, long, Duration)}. */
    public CompletableFuture<Sum> add(String key, long delta, long min, long max, Duration ttl) {
        requireNonNull(key, "key");
        return addWithin(key, AddRequest.newBuilder().setDelta(delta).setTtl(windowSeconds(ttl)), min, max);
    }

    private static long windowSeconds(Duration ttl) {
        long seconds = PutOptions.ttlSeconds(ttl);
        if (ttl.toNanosPart() != 0) {
            throw new IllegalArgumentException("the TTL of an addition is " + ttl + "; it must be whole seconds");
        }
        return seconds;
    }

    private CompletableFuture<Sum> addWithin(String key, AddRequest.Builder addition, long min, long max) {
        if (min > max) {
            throw new IllegalArgumentException("min is " + min + "; it must not be above max, which is " + max);
        }
        return add(key, addition.setMin(min).setMax(max), sum -> new Sum(sum.getAdded(), sum.getValue()));
    }

    private <A> CompletableFuture<A> add(String key, AddRequest.Builder addition, Function<AddResponse, A> form) {
        CounterAddBatcher.CounterLocation location =
                new CounterAddBatcher.CounterLocation(backend.prefix().addTo(ByteString.copyFromUtf8(key)), key);
        return delivery.of(parts.addBatcher().add(parts.once(), location, addition), sum -> {
            backend.observeRevision(sum.getHeader().getRevision());
            return form.apply(sum);
        });
    }

    /** See {@link Keyspace#delete(String)}. */
    public CompletableFuture<Boolean> delete(String key) {
        return delivery.of(backend.delete(KeyRange.single(key).toDeletion()), response -> response.getDeleted() > 0);
    }

    /** See {@link Keyspace#delete(KeyRange)}. */
    public CompletableFuture<Long> delete(KeyRange range) {
        return delivery.of(backend.delete(range.toDeletion()), DeleteRangeResponse::getDeleted);
    }

    /** See {@link Keyspace#commit(Txn)}. */
    public CompletableFuture<TxnResult> commit(Txn txn) {
        requireNonNull(txn, "txn");
        return delivery.of(backend.txn(txn::toRequest), response -> requireConfirmed(TxnResult.of(response)));
    }

    /** See {@link Keyspace#commitOnce(Txn)}. */
    public CompletableFuture<TxnResult> commitOnce(Txn txn) {
        return delivery.of(
                ExactlyOnceCommit.start(parts.once(), backend, txn.in(backend.prefix())),
                UnconfirmedWrite::requireConfirmed);
    }

    /** See {@link Keyspace#update(String, Function)}. The function runs on the callback executor. */
    public CompletableFuture<Optional<String>> update(
            String key, Function<Optional<String>, Optional<String>> function) {
        return update(key, TEXT, function);
    }

    /** See {@link Keyspace#update(String, Codec, Function)}. The function runs on the callback executor. */
    public <V> CompletableFuture<Optional<V>> update(
            String key, Codec<V> codec, Function<Optional<V>, Optional<V>> function) {
        requireNonNull(key, "key");
        requireNonNull(codec, "codec");
        requireNonNull(function, "function");
        ReadModifyWrite.Arguments<V> arguments = new ReadModifyWrite.Arguments<>(key, codec, function);
        return delivery.of(ReadModifyWrite.start(parts.once(), backend, delivery.results(), arguments), value -> value);
    }

    /**
     * See {@link Keyspace#watch(String, Consumer)}. The future completes when the watch has started. If the server
     * refuses the watch or does not answer within the client's timeout, the future fails and the watch is closed.
     */
    public CompletableFuture<Watch> watch(String prefix, Consumer<WatchEvent> listener) {
        return watch(WatchOptions.prefix(prefix), listener, WatchEventDispatcher::report);
    }

    /**
     * See {@link Keyspace#watch(WatchOptions, Consumer, Consumer)}, and {@link #watch(String, Consumer)} for the
     * future.
     */
    public CompletableFuture<Watch> watch(
            WatchOptions options, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {
        return delivery.of(
                resumableWatch(options, listener, ended).startedOrClosed(), Watch::new, ResumableWatch::close);
    }

    /**
     * See {@link Keyspace#events(WatchOptions)}. Subscribing does not block: {@code onSubscribe} is called once the
     * watch has started, or has failed to start.
     */
    public Flow.Publisher<WatchEvent> events(WatchOptions options) {
        requireNonNull(options, "options");
        return events(options, false);
    }

    Flow.Publisher<WatchEvent> events(WatchOptions options, boolean waits) {
        return new WatchPublisher(
                (listener, ended) -> resumableWatch(options, listener, ended),
                caller.balancer(),
                caller.listenerExecutor(),
                waits);
    }

    private ResumableWatch resumableWatch(
            WatchOptions options, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {
        requireNonNull(listener, "listener");
        requireNonNull(ended, "ended");
        Consumer<WatchEvent> noting = event -> {
            backend.observeRevision(event.revision());
            if (!IdempotencyKeyPrefixes.isIdempotencyKey(event.keyValue().keyBytes())) {
                listener.accept(event);
            }
        };
        return new WatchEventDispatcher(caller, options.progress(), noting, ended)
                .start(events -> backend.watch(options.toRequest(), events));
    }

    /** See {@link Keyspace#replica(String)}. */
    public CompletableFuture<Replica> replica(String prefix) {
        requireNonNull(prefix, "prefix");
        return delivery.of(updater(prefix).start(), Replica::new, LocalReplicaUpdater::close);
    }

    /** See {@link Keyspace#replicaInBackground(String)}. */
    public Replica replicaInBackground(String prefix) {
        requireNonNull(prefix, "prefix");
        return new Replica(updater(prefix).startInBackground());
    }

    private LocalReplicaUpdater updater(String prefix) {
        KeyspaceBackend linearizable = PrefixedKeyspaceBackend.of(new DirectKeyspaceBackend(caller), backend.prefix());
        return new LocalReplicaUpdater(caller, linearizable, prefix);
    }

    /** See {@link Keyspace#openLease(Duration)}. */
    public CompletableFuture<Lease> openLease(Duration ttl) {
        requireNonNull(ttl, "ttl");
        return delivery.of(KeptAliveLease.open(caller, parts.keepAliveLoop(), ttl), Lease::new, KeptAliveLease::revoke);
    }

    /** See {@link Keyspace#register(String, String, Duration)}. */
    public CompletableFuture<Registration> register(String key, String value, Duration ttl) {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        Duration wholeTtl = Duration.ofSeconds(PutOptions.ttlSeconds(requireNonNull(ttl, "ttl")));
        PutRequest put = PutOptions.DEFAULT.toRequest(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
        RegisteredKey registered = new RegisteredKey(
                caller, parts.keepAliveLoop(), backend.prefix().addTo(put), wholeTtl);
        return delivery.of(
                registered.start(),
                written -> {
                    backend.observeRevision(written.getHeader().getRevision());
                    return registered;
                },
                _ -> registered.stop());
    }

    /** See {@link Keyspace#mutex(String)}. The methods of the mutex block. */
    @CheckReturnValue
    public Mutex mutex(String name) {
        return new Mutex(parts, backend, name);
    }

    /** See {@link Keyspace#latch(String)}. */
    @CheckReturnValue
    public LeaderLatch latch(String name) {
        return latch(name, "");
    }

    /** See {@link Keyspace#latch(String, String)}. */
    @CheckReturnValue
    public LeaderLatch latch(String name, String value) {
        requireNonNull(value, "value");
        return new LeaderLatch(parts, backend, name, value);
    }

    /**
     * See {@link Keyspace#lock(String, Lease, Duration)}. This form is not re-entrant: each call waits until all
     * earlier callers have released the lock.
     */
    public CompletableFuture<Lock> lock(String name, Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return take(
                AcquireRequest.exclusive(backend.prefix().name(name), lease.kept(), ByteString.EMPTY, owner()),
                timeout);
    }

    /** Returns the owner of a lock: the thread for a blocking call, and a new object for an asynchronous call. */
    private Object owner() {
        return delivery.equals(caller.callbacks().delivery()) ? new Object() : Thread.currentThread();
    }

    /** See {@link Keyspace#readLock(String, Lease, Duration)}. */
    public CompletableFuture<Lock> readLock(String name, Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return take(AcquireRequest.read(backend.prefix().name(name), lease.kept()), timeout);
    }

    /** See {@link Keyspace#writeLock(String, Lease, Duration)}. */
    public CompletableFuture<Lock> writeLock(String name, Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return take(AcquireRequest.write(backend.prefix().name(name), lease.kept()), timeout);
    }

    /** See {@link Keyspace#permit(String, int, Lease, Duration)}. */
    public CompletableFuture<Lock> permit(String name, int permits, Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return take(AcquireRequest.permit(backend.prefix().name(name), permits, lease.kept()), timeout);
    }

    private CompletableFuture<Lock> take(AcquireRequest acquireRequest, Duration timeout) {
        return delivery.of(
                acquireRequest.enter(caller, timeout),
                entry -> {
                    backend.observeRevision(entry.seen().revision());
                    return new Lock(entry, backend.prefix());
                },
                LockQueueEntry::leave);
    }

    /**
     * See {@link Keyspace#campaign(String, String, Lease, Duration)}. In this form, each call is a separate candidate.
     */
    public CompletableFuture<Leadership> campaign(String name, String value, Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        requireNonNull(value, "value");
        ByteString stored = backend.prefix().name(name);
        AcquireRequest request =
                AcquireRequest.exclusive(stored, lease.kept(), ByteString.copyFromUtf8(value), owner());
        return delivery.of(
                request.enter(caller, timeout),
                entry -> {
                    backend.observeRevision(entry.seen().revision());
                    return new Leadership(entry, stored, new Elections(caller));
                },
                LockQueueEntry::leave);
    }

    /** See {@link Keyspace#leader(String)}. */
    public CompletableFuture<Optional<KeyValue>> leader(String name) {
        return delivery.of(new ElectionLeaderObserver(caller, backend, name).find(), leader -> leader);
    }

    /** See {@link Keyspace#observeLeader(String, Consumer)}. */
    public Observer observeLeader(String name, Consumer<Optional<KeyValue>> listener) {
        return observeLeader(name, listener, WatchEventDispatcher::report);
    }

    /** See {@link Keyspace#observeLeader(String, Consumer, Consumer)}. */
    public Observer observeLeader(String name, Consumer<Optional<KeyValue>> listener, Consumer<ClientException> ended) {
        requireNonNull(listener, "listener");
        return new Observer(new ElectionLeaderObserver(caller, backend, name).follow(listener, ended));
    }

    /** See {@link Keyspace#barrier(String, int)}. */
    @CheckReturnValue
    public Barrier barrier(String name, int parties) {
        return new Barrier(caller, backend.prefix().name(name), parties, backend::observeRevision);
    }

    /** See {@link Keyspace#queue(String)}. */
    public WorkQueue queue(String name) {
        return new WorkQueue(parts, backend, name);
    }

    /** See {@link Keyspace#conflicts(String)}. */
    public CompletableFuture<List<Conflict>> conflicts(String prefix) {
        return delivery.of(conflictCalls().list(KeyRange.prefix(prefix)), all -> all);
    }

    /** See {@link Keyspace#conflict(String)}. */
    public CompletableFuture<Optional<Conflict>> conflict(String key) {
        requireNonNull(key, "key");
        return delivery.of(conflictCalls().find(ByteString.copyFromUtf8(key)), found -> found);
    }

    /** See {@link Keyspace#watchConflicts(String, Consumer)}. */
    public Registration watchConflicts(String prefix, Consumer<Conflict> listener) {
        requireNonNull(listener, "listener");
        return ConflictFeed.watch(conflictCalls(), KeyRange.prefix(prefix), listener);
    }

    /** See {@link Keyspace#resolve(Conflict, String)}. */
    public CompletableFuture<Boolean> resolve(Conflict conflict, String value) {
        requireNonNull(value, "value");
        return resolve(conflict, value, TEXT);
    }

    /** See {@link Keyspace#resolve(Conflict, Object, Codec)}. */
    public <V> CompletableFuture<Boolean> resolve(Conflict conflict, V value, Codec<V> codec) {
        return delivery.of(
                conflictCalls().resolve(conflict, ValueEncoder.encode(codec, conflict.keyBytes(), value)),
                done -> done);
    }

    /** See {@link Keyspace#resolveByDeleting(Conflict)}. */
    public CompletableFuture<Boolean> resolveByDeleting(Conflict conflict) {
        return delivery.of(conflictCalls().resolve(conflict, null), done -> done);
    }

    /** See {@link Keyspace#resolveAll(String)}. */
    public CompletableFuture<Long> resolveAll(String prefix) {
        return delivery.of(conflictCalls().resolveAll(KeyRange.prefix(prefix), version -> true), count -> count);
    }

    /** See {@link Keyspace#resolveAll(String, String)}. */
    public CompletableFuture<Long> resolveAll(String prefix, String site) {
        requireNonNull(site, "site");
        return delivery.of(
                conflictCalls()
                        .resolveAll(
                                KeyRange.prefix(prefix),
                                version -> version.site().equals(site)),
                count -> count);
    }

    /** See {@link Keyspace#mergeConflicts(String, Function)}. */
    public Registration mergeConflicts(String prefix, Function<Conflict, Optional<String>> merge) {
        return mergeConflicts(prefix, TEXT, merge);
    }

    /** See {@link Keyspace#mergeConflicts(String, Codec, Function)}. */
    public <V> Registration mergeConflicts(String prefix, Codec<V> codec, Function<Conflict, Optional<V>> merge) {
        return AutoMergeResolver.start(conflictCalls(), KeyRange.prefix(prefix), codec, merge);
    }

    private ConflictCalls conflictCalls() {
        return new ConflictCalls(caller, backend);
    }
}
