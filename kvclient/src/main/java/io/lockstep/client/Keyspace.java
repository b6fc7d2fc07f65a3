package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * The keys that begin with a prefix, with blocking calls. Neither calls nor answers mention the prefix: in
 * {@code client.withPrefix("team-a/")}, the key {@code jobs} is stored as {@code team-a/jobs}. No call reaches other keys. Text
 * is UTF-8. Thread safe.
 *
 * <p>The calls fail as those of {@link SyncKvClient}, and must not be used on the event loop either. Those of
 * {@link Session#sync} see what the session has seen.
 */
public final class Keyspace {
    private final KvClient client;
    private final KeyCalls calls;
    private final Prefix prefix;

    Keyspace(KvClient client, KeyCalls calls, Prefix prefix) {
        this.client = client;
        this.calls = calls;
        this.prefix = prefix;
    }

    /** The keys that begin with this prefix, after the one of this keyspace. */
    public Keyspace withPrefix(String more) {
        return new Keyspace(client, calls, prefix.then(more));
    }

    /** The value as text; empty: the key does not exist. */
    public Optional<String> getString(String key) {
        return find(key).map(KeyValue::value);
    }

    /** Reads one key, linearizably; empty: it does not exist. */
    public Optional<KeyValue> find(String key) {
        return read(key, GetOptions.DEFAULT).first();
    }

    /** Reads the value of one key, linearizably; empty: the key does not exist. */
    public <V> Optional<V> find(String key, Codec<V> codec) {
        return find(key).map(found -> found.value(codec));
    }

    /** Reads all keys that begin so, linearizably and as of one revision; the empty text: all keys. */
    public Found list(String start) {
        return read(start, GetOptions.DEFAULT.withPrefix());
    }

    /** Reads one key; the answer says how stale it may be. */
    public Found read(String key, Consistency consistency) {
        return read(key, GetOptions.DEFAULT.consistency(consistency));
    }

    /** Reads the key, or what the options select; the answer says how stale it may be. */
    public Found read(String key, GetOptions options) {
        RangeRequest request = options.toRequest(ByteString.copyFromUtf8(key));
        RangeResponse answer = await(calls.range().apply(prefix.added(request)));
        return Found.of(answer, answer.getHeader(), prefix);
    }

    /** Passes all keys with this prefix to the action, linearizably: see {@link #scan(String, GetOptions, Consumer)}. */
    public void scan(String start, Consumer<KeyValue> action) {
        scan(start, GetOptions.DEFAULT.withPrefix(), action);
    }

    /**
     * Passes the keys that the options select to the action, in their order and all as of one revision. Neither this process nor the server
     * holds the whole list in memory, unless the options sort it otherwise or filter it by revisions. The action runs on the caller's thread
     * and may take its time; what it throws ends the scan.
     *
     * <p>The client's timeout applies to each chunk. If a member is lost, the scan continues at another one. If it fails, the action has
     * seen only the first keys. It fails with {@code OUT_OF_RANGE} if its revision is compacted before the server has sent the rest.
     *
     * @return how the read was served; a watch that misses nothing starts at the revision after this one's
     */
    public Served scan(String key, GetOptions options, Consumer<KeyValue> action) {
        RangeRequest request = prefix.added(options.toRequest(ByteString.copyFromUtf8(key)));
        ResponseHeader.Builder header = ResponseHeader.newBuilder();
        RangeScan.run(client, calls.range(), request, chunk -> {
            header.mergeFrom(chunk.getHeader());
            chunk.getKvsList().forEach(each -> action.accept(KeyValue.of(each, prefix)));
        });
        return Served.of(header.build());
    }

    /** Writes the key. */
    public Acked put(String key, String value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** Writes the key; the answer says what the write has reached. */
    public Acked put(String key, String value, PutOptions options) {
        return put(key, ByteString.copyFromUtf8(value), options);
    }

    /** Writes the key; the answer says what the write has reached. */
    public Acked put(String key, ByteString value, PutOptions options) {
        PutRequest request = options.toRequest(ByteString.copyFromUtf8(key), value);
        return Acked.of(await(calls.put().apply(prefix.added(request))));
    }

    /** Writes the key. */
    public <V> Acked put(String key, V value, Codec<V> codec) {
        return put(key, ByteString.copyFrom(codec.encode(value)), PutOptions.DEFAULT);
    }

    /** Deletes the key; false: it did not exist. */
    public boolean delete(String key) {
        return delete(KeyRange.single(key)) > 0;
    }

    /** Deletes all keys of the range, and returns how many there were. */
    public long delete(KeyRange range) {
        KeyRange stored = prefix.added(range);
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(stored.key())
                .setRangeEnd(stored.end())
                .build();
        return await(calls.delete().apply(request)).getDeleted();
    }

    /** Runs the transaction, with the prefix before each of its keys. */
    public TxnResult commit(Txn txn) {
        return TxnResult.of(await(calls.txn().apply(prefix.added(txn.toRequest()))), prefix);
    }

    /** See {@link KvClient#watch(String, Consumer)}. */
    public Watch watch(String start, Consumer<WatchEvent> listener) {
        return watch(WatchOptions.prefix(start), listener, WatchEvents::report);
    }

    /** See {@link KvClient#watch(WatchOptions, Consumer, Consumer)}. */
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {
        Consumer<WatchEvent> noting = event -> {
            calls.saw().accept(event.revision());
            listener.accept(event);
        };
        return new WatchEvents(client, prefix, options.progress(), noting, ended).start(options);
    }

    /** See {@link KvClient#events}. */
    public Flow.Publisher<WatchEvent> events(WatchOptions options) {
        return new WatchPublisher(
                (listener, ended) -> watch(options, listener, ended), client.channels(), client.listening());
    }

    /** See {@link KvClient#replica}. */
    public Replica replica(String start) {
        return await(new Replica(client, prefix, prefix.added(KeyRange.prefix(start))).start());
    }

    /** See {@link Leases#open}. The lease may be used with any keyspace of the same client. */
    public Lease openLease(Duration ttl) {
        return await(client.leases().openInner(ttl));
    }

    /** See {@link Locks#acquire}. {@link Lock#held} is a condition for transactions of this keyspace. */
    public Lock lock(String name, Lease lease, Duration patience) {
        return held(client.locks().acquireInner(prefix, ByteString.copyFromUtf8(name), lease, patience));
    }

    /** See {@link Locks#readLock}. */
    public Lock readLock(String name, Lease lease, Duration patience) {
        return held(client.locks().readLockInner(prefix, name, lease, patience));
    }

    /** See {@link Locks#writeLock}. */
    public Lock writeLock(String name, Lease lease, Duration patience) {
        return held(client.locks().writeLockInner(prefix, name, lease, patience));
    }

    /** See {@link Locks#permit}. */
    public Lock permit(String name, int permits, Lease lease, Duration patience) {
        return held(client.locks().permitInner(prefix, name, permits, lease, patience));
    }

    private Lock held(CompletableFuture<Lock> inner) {
        Lock lock = await(inner);
        calls.saw().accept(lock.revision());
        return lock;
    }

    /** See {@link Barrier}. */
    public Barrier barrier(String name, int parties) {
        return client.locks().barrier(prefix, name, parties, calls.saw());
    }

    /** The number of this name, which many clients may add to. */
    public Counter counter(String name) {
        ByteString marks = prefix.bytes().concat(ByteString.copyFromUtf8(name + ".counter/"));
        return new Counter(this, client, new Additions.Place(prefix.added(ByteString.copyFromUtf8(name)), name, marks));
    }

    /** The queue of this name, whose items are each finished by one taker. */
    public WorkQueue queue(String name) {
        return new WorkQueue(this, client, prefix, name);
    }

    /** Notes a revision that the caller has learned of by another call than one of these. */
    void saw(long revision) {
        calls.saw().accept(revision);
    }

    private static <A> A await(CompletableFuture<A> inner) {
        return SyncKvClient.outcome(inner);
    }
}
