package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keys, watches, locks and queues, with blocking calls. {@link #async} has the same calls with futures. Text is UTF-8.
 * Thread safe.
 *
 * <pre>{@code
 * Keyspace keys = client.keys();
 * keys.put("greeting", "hello");
 * String greeting = keys.get("greeting").orElse("nothing");
 * }</pre>
 *
 * <p>A call that fails throws a {@link DefiniteFailure} or an {@link UnknownOutcome}. An interrupt cancels the call,
 * keeps the thread's flag and throws {@link CancellationException}; a write may still happen. Codecs and actions run on
 * the caller's thread.
 *
 * <p>A write with {@link Ack#ALL} or {@link Ack#SITES} throws an {@link UnconfirmedWrite} if it is committed, but not
 * everybody has confirmed it.
 */
public final class Keyspace {
    private final ClientComponents parts;
    private final KeyspaceBackend backend;

    Keyspace(ClientComponents parts, KeyspaceBackend backend) {
        this.parts = parts;
        this.backend = backend;
    }

    /** Returns the asynchronous view of the same keys, whose calls return futures. */
    public AsyncKeyspace async() {
        return new AsyncKeyspace(parts, backend, parts.caller().callbacks().delivery());
    }

    private <A> A await(Function<AsyncKeyspace, CompletableFuture<A>> call) {
        return BlockingCallAdapter.call(delivery -> call.apply(new AsyncKeyspace(parts, backend, delivery)));
    }

    /**
     * Returns the keys with this prefix, for a part of the application that must not see the others. Neither calls nor
     * results mention the prefix: in {@code keys.withPrefix("team-a/")}, the key {@code jobs} is stored as
     * {@code team-a/jobs}.
     */
    @CheckReturnValue
    public Keyspace withPrefix(String prefix) {
        return async().withPrefix(prefix).blocking();
    }

    /** Returns a view of the same keys with another timeout for each call. */
    @CheckReturnValue
    public Keyspace withTimeout(Duration timeout) {
        return async().withTimeout(timeout).blocking();
    }

    /** Reads the value of a key, linearizably. It is empty if the key does not exist. */
    public Optional<String> get(String key) {
        return await(keys -> keys.get(key));
    }

    /** Reads the value of a key as one of your own types, linearizably. It is empty if the key does not exist. */
    public <V> Optional<V> get(String key, Codec<V> codec) {
        return await(keys -> keys.get(key, codec));
    }

    /** Reads a key with its revisions and its lease, linearizably. */
    public Found read(String key) {
        return await(keys -> keys.read(key));
    }

    /** Reads a key with this consistency. The result says how stale it may be. */
    public Found read(String key, Consistency consistency) {
        return await(keys -> keys.read(key, consistency));
    }

    /** Reads the key, or the range that the options select. The result says how stale it may be. */
    public Found read(String key, GetOptions options) {
        return await(keys -> keys.read(key, options));
    }

    /** Like {@link #read(String, GetOptions)}, for a key that is not text. */
    public Found read(ByteString key, GetOptions options) {
        return await(keys -> keys.read(key, options));
    }

    /** Reads all keys with this prefix, linearizably and as of one revision. The empty prefix selects all keys. */
    public Found list(String prefix) {
        return await(keys -> keys.list(prefix));
    }

    /**
     * Lists the children of a prefix, treating {@code /} as a folder separator, as {@code kv ls} does. For the keys
     * {@code app/a}, {@code app/b/1} and {@code app/b/2}, the children of {@code app/} are {@code app/a} and
     * {@code app/b/}. A large folder is skipped, so it costs no more than a small one.
     *
     * <p>The names are sorted, linearizable and as of one revision. They must be UTF-8, and fit into this process's
     * memory. The client's timeout applies to each page of a long list.
     */
    public List<String> children(String prefix) {
        return await(keys -> keys.children(prefix));
    }

    /**
     * Passes all keys with this prefix to the action, linearizably: see {@link #scan(String, GetOptions, Consumer)}.
     */
    public Served scan(String prefix, Consumer<KeyValue> action) {
        return await(keys -> keys.scan(prefix, action));
    }

    /**
     * Passes the keys that the options select to the action, in order and all as of one revision. Neither this process
     * nor the server holds the whole list in memory, unless the options change the sort order or filter by revisions.
     * The action may be slow; if it throws, the scan ends.
     *
     * <p>The client's timeout applies to each chunk. If a member is lost, the scan continues at another member. If the
     * scan fails, the action has seen only the first keys. It fails with {@code OUT_OF_RANGE} if its revision is
     * compacted before the server has sent the rest.
     *
     * @return how the read was served. To miss no change, start a watch at the revision after {@link Served#revision}
     */
    public Served scan(String key, GetOptions options, Consumer<KeyValue> action) {
        return await(keys -> keys.scan(key, options, action));
    }

    /**
     * Returns the changes of a key since the last compaction, oldest first, with who made them and when. The key may be
     * one that was deleted. The server searches the history of all keys for them, which takes time.
     */
    public List<Change> history(String key) {
        return await(keys -> keys.history(key));
    }

    /**
     * Passes the changes of these keys to the action, oldest first, without holding them in memory. If a single key
     * existed at the last compaction, its history begins with the version of that time. The call fails with
     * {@code OUT_OF_RANGE} if the history is compacted while it is read, and with {@code RESOURCE_EXHAUSTED} if one
     * revision is too large for a watch.
     *
     * @param fromRevision the first revision; 0 for the oldest that is left
     * @param toRevision the last revision; 0 for the newest, linearizably
     * @return the revision before which changes are missing, because they are compacted; 0 if none are
     */
    public long history(KeyRange range, long fromRevision, long toRevision, Consumer<Change> action) {
        return await(keys -> keys.history(range, fromRevision, toRevision, action));
    }

    /**
     * Returns the revision that the store had at this time, by the leaders' clocks. Read at it with
     * {@link GetOptions#revision}. Recorded times that lie in this machine's future come from a wrong clock, and are
     * ignored.
     *
     * <p>The call fails with {@code OUT_OF_RANGE} if the time is compacted, or lies before the first change whose time
     * is known. If a wrong clock has made the time ambiguous, it fails with {@code FAILED_PRECONDITION}, and the
     * message names the candidates. A member that has just started with a history of millions of revisions may answer
     * {@code ABORTED}: call again.
     */
    public long revisionAt(Instant time) {
        return await(keys -> keys.revisionAt(time));
    }

    /** Writes the key. */
    public Acked put(String key, String value) {
        return await(keys -> keys.put(key, value));
    }

    /** Writes the key with these options, such as a lease or an acknowledgement level. */
    public Acked put(String key, String value, PutOptions options) {
        return await(keys -> keys.put(key, value, options));
    }

    /** Writes a value that is not text. */
    public Acked put(String key, ByteString value, PutOptions options) {
        return await(keys -> keys.put(key, value, options));
    }

    /** Writes a key that is not text. */
    public Acked put(ByteString key, ByteString value, PutOptions options) {
        return await(keys -> keys.put(key, value, options));
    }

    /** Writes a value of one of your own types. */
    public <V> Acked put(String key, V value, Codec<V> codec) {
        return await(keys -> keys.put(key, value, codec));
    }

    /** Writes a value of one of your own types with these options, such as a lease. */
    public <V> Acked put(String key, V value, Codec<V> codec, PutOptions options) {
        return await(keys -> keys.put(key, value, codec, options));
    }

    /** Writes a value of one of your own types that is deleted after this time: see {@link PutOptions#ttl}. */
    public <V> Acked put(String key, V value, Codec<V> codec, Duration ttl) {
        return await(keys -> keys.put(key, value, codec, ttl));
    }

    /** Writes a key that is deleted after this time: see {@link PutOptions#ttl}. */
    public Acked put(String key, String value, Duration ttl) {
        return await(keys -> keys.put(key, value, ttl));
    }

    /**
     * Adds to the number that the key holds as decimal text, exactly once, and returns the sum. A missing key counts as 0,
     * and an existing one keeps its lease.
     *
     * @param delta negative to subtract
     * @throws DefiniteFailure if nothing was added, for example because the value is no number or the sum overflows
     */
    public long add(String key, long delta) {
        return await(keys -> keys.add(key, delta));
    }

    /** Adds as {@link #add(String, long)} does, unless the sum would be below {@code min} or above {@code max}. */
    public Sum add(String key, long delta, long min, long max) {
        return await(keys -> keys.add(key, delta, min, max));
    }

    /**
     * Adds as {@link #add(String, long)} does. If that creates the key, the key is deleted after this time, which later
     * additions don't extend.
     *
     * @param ttl whole seconds. A time below the cluster's minimum TTL, which is 2 s by default, is refused
     */
    public long add(String key, long delta, Duration ttl) {
        return await(keys -> keys.add(key, delta, ttl));
    }

    /** Adds within bounds, and with a TTL for a new key: a rate limit with a fixed window. */
    public Sum add(String key, long delta, long min, long max, Duration ttl) {
        return await(keys -> keys.add(key, delta, min, max, ttl));
    }

    /** Deletes the key, and returns whether it existed. */
    public boolean delete(String key) {
        return await(keys -> keys.delete(key));
    }

    /** Deletes all keys of the range, and returns how many there were. */
    public long delete(KeyRange range) {
        return await(keys -> keys.delete(range));
    }

    /**
     * Runs the transaction exactly once, even if a member dies meanwhile. The result says whether its conditions held.
     */
    public TxnResult commit(Txn txn) {
        return await(keys -> keys.commit(txn));
    }

    /**
     * Applies the function to the value of a key, stores the result exactly once, and returns it. An empty
     * {@link Optional} stands for a missing key, so returning it deletes the key. An unchanged value is not written.
     * The key keeps its lease.
     *
     * <p>If another client changes the key meanwhile, the function is called again with the newer value, so it should
     * have no side effects. If it throws, the call ends and nothing is written.
     *
     * @throws UnknownOutcome if the cluster may have received the write, and was then unreachable for minutes or
     *     replaced by a standby
     */
    public Optional<String> update(String key, Function<Optional<String>, Optional<String>> function) {
        return await(keys -> keys.update(key, function));
    }

    /** Like {@link #update(String, Function)}, for a value of one of your own types. */
    public <V> Optional<V> update(String key, Codec<V> codec, Function<Optional<V>, Optional<V>> function) {
        return await(keys -> keys.update(key, codec, function));
    }

    /**
     * Watches all keys with this prefix, from now on. The listener runs on a thread that it may block. It gets each
     * change once and in order, even when the watch has to continue at another member.
     *
     * <p>The watch sees every write that begins after this call has returned. If the server refuses the watch, or does
     * not respond within the client's timeout, the call throws a {@link DefiniteFailure}.
     *
     * <p>If the watch ends other than by {@link Watch#close}, its failure goes to that thread's uncaught exception
     * handler, which prints it by default. {@link #watch(WatchOptions, Consumer, Consumer)} passes it to you.
     */
    public Watch watch(String prefix, Consumer<WatchEvent> listener) {
        return watch(WatchOptions.prefix(prefix), listener, WatchEventDispatcher::report);
    }

    /**
     * Watches the keys and revisions that the options select. A watch from a given revision can miss nothing, so the
     * call does not wait for the server then.
     *
     * @param ended is called once if the watch ends other than by {@link Watch#close}: either changes that it still
     *     needs were compacted or the cluster has lost changes that it has seen ({@code OUT_OF_RANGE}), or the server
     *     refused it. Losing a member or a connection does not end a watch
     */
    public Watch watch(WatchOptions options, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {
        return await(keys -> keys.watch(options, listener, ended));
    }

    /**
     * Returns a watch for reactive libraries and Kotlin's flows. Each subscriber has its own watch, from the time when
     * it subscribes. It gets as many events as it requests. While it requests none, a thread waits for it, and the
     * events stay at the server.
     *
     * <p>Subscribing waits for the watch to start, as {@link #watch(String, Consumer)} does. On a thread that must not
     * block, use {@link AsyncKeyspace#events}.
     *
     * <p>The stream fails with a {@link ClientException} when the watch does; see {@link #watch(WatchOptions, Consumer,
     * Consumer)}. It completes when the client is closed.
     */
    public Flow.Publisher<WatchEvent> events(WatchOptions options) {
        requireNonNull(options, "options");
        return async().events(options, true);
    }

    /**
     * Loads all keys with this prefix into memory, and follows their changes until the replica or the client is closed.
     * The keys must fit into this process's memory.
     */
    public Replica replica(String prefix) {
        return await(keys -> keys.replica(prefix));
    }

    /**
     * Like {@link #replica}, but returns at once and never fails, so that an application can start while the cluster is
     * down. The replica is empty until it {@linkplain Replica#isLoaded is loaded}, and {@link Replica#failure} says
     * why.
     */
    public Replica replicaInBackground(String prefix) {
        return async().replicaInBackground(prefix);
    }

    /**
     * Grants a lease, and keeps it alive until it is closed or {@linkplain Lease#lost lost}. It works in every keyspace
     * of this client.
     *
     * @param ttl how long its keys outlive this client; rounded up to whole seconds, and to the cluster's minimum
     */
    public Lease openLease(Duration ttl) {
        return await(keys -> keys.openLease(ttl));
    }

    /**
     * Writes a key that exists for as long as this process does, such as the address of a service. The client attaches
     * the key to a lease, renews that lease, and reads the key once a second. If the lease was lost, or the key was
     * deleted or changed, it writes the key again. Closing the registration or the client deletes the key.
     *
     * <p>This call overwrites an existing key, and returns when the key is written. If it throws, nothing stays
     * registered. If somebody later attaches the key to another lease, the client waits until that key is gone. If the
     * cluster refuses a later write, the client keeps trying, and passes the failure once to the uncaught exception
     * handler of a client thread.
     *
     * @param ttl how long the key outlives this process; rounded up to whole seconds, and to the cluster's minimum
     */
    public Registration register(String key, String value, Duration ttl) {
        return await(keys -> keys.register(key, value, ttl));
    }

    /** Returns a re-entrant lock whose lease the client manages. This sends no request. */
    @CheckReturnValue
    public Mutex mutex(String name) {
        return async().mutex(name);
    }

    /** Returns an election candidate that, once started, campaigns again after each loss. This sends no request. */
    @CheckReturnValue
    public LeaderLatch latch(String name) {
        return async().latch(name);
    }

    /**
     * Like {@link #latch(String)}, with a value that {@link #leader} shows while this latch leads, such as an address.
     */
    @CheckReturnValue
    public LeaderLatch latch(String name, String value) {
        return async().latch(name, value);
    }

    /**
     * Waits for a lock under your own lease; {@link #mutex} manages the lease for you. Callers get the lock in the
     * order of their calls. etcd's client libraries use the same keys, so they can share the lock. A thread that
     * already holds it with this lease acquires it again at once, and must close both {@code Lock} objects. Other
     * threads wait, even if they use the same lease.
     *
     * @param lease the lock ends with this lease at the latest
     * @param timeout how long to wait for other holders; with zero, the lock is acquired only if it is free
     * @throws Busy if others still hold the lock after the timeout
     */
    public Lock lock(String name, Lease lease, Duration timeout) {
        return await(keys -> keys.lock(name, lease, timeout));
    }

    /**
     * Waits for a read lock. Many callers may hold one at a time, but not while the write lock is held. A caller that
     * asked for the write lock earlier goes first, so readers can't starve a writer.
     *
     * <p>Each call counts separately, even under the same lease. So a caller that has a read lock and asks for the
     * write lock waits for itself.
     *
     * @param lease the lock ends with this lease at the latest
     * @param timeout how long to wait for writers
     * @throws Busy if the lock is still unavailable after the timeout
     */
    public Lock readLock(String name, Lease lease, Duration timeout) {
        return await(keys -> keys.readLock(name, lease, timeout));
    }

    /** Waits for the write lock, which excludes all others; see {@link #readLock}. */
    public Lock writeLock(String name, Lease lease, Duration timeout) {
        return await(keys -> keys.writeLock(name, lease, timeout));
    }

    /**
     * Waits for a permit of a semaphore. Callers get permits in the order of their calls. Each call counts separately,
     * so one lease may hold several permits.
     *
     * @param permits the total number of permits. Callers that name different numbers exclude each other
     * @param lease the permit ends with this lease at the latest
     * @param timeout how long to wait for other holders
     * @throws Busy if no permit is free after the timeout
     */
    public Lock permit(String name, int permits, Lease lease, Duration timeout) {
        return await(keys -> keys.permit(name, permits, lease, timeout));
    }

    /**
     * Waits until this caller is the leader of an election. Candidates may use etcd's client libraries too. Like
     * {@link #lock}, it is re-entrant for a thread, and throws {@link Busy} after the timeout.
     *
     * @param value what the others see of the leader
     * @param lease the leadership, or the candidacy, ends with this lease at the latest
     * @param timeout how long to wait for the others
     */
    public Leadership campaign(String name, String value, Lease lease, Duration timeout) {
        return await(keys -> keys.campaign(name, value, lease, timeout));
    }

    /** Returns the key and the value of the leader of an election. It is empty if nobody leads. */
    public Optional<KeyValue> leader(String name) {
        return await(keys -> keys.leader(name));
    }

    /**
     * Notifies the listener of the current {@link #leader}, and then of each change, including the loss of the leader.
     * The listener runs on a thread that it may block, and may see only the last of several quick changes. This method
     * neither blocks nor fails while the cluster is down. If the cluster refuses the observation, the failure goes to
     * that thread's uncaught exception handler.
     */
    public Observer observeLeader(String name, Consumer<Optional<KeyValue>> listener) {
        return async().observeLeader(name, listener);
    }

    /**
     * Like {@link #observeLeader(String, Consumer)}, but passes a refusal, which ends the observation, to
     * {@code ended}.
     */
    public Observer observeLeader(String name, Consumer<Optional<KeyValue>> listener, Consumer<ClientException> ended) {
        return async().observeLeader(name, listener, ended);
    }

    /** Returns one party's handle to a barrier. This sends no request. */
    @CheckReturnValue
    public Barrier barrier(String name, int parties) {
        return async().barrier(name, parties);
    }

    /** Returns a work queue, in which each item is finished by exactly one consumer. This sends no request. */
    public WorkQueue queue(String name) {
        return async().queue(name);
    }

    /**
     * Reads the open conflicts of all keys with this prefix, in key order. Only keys that several sites share can have
     * conflicts. A long list is read in pages, each of them linearizably, and must fit into this process's memory.
     */
    public List<Conflict> conflicts(String prefix) {
        return await(keys -> keys.conflicts(prefix));
    }

    /** Reads the conflict of a key, linearizably. It is empty if the key has none. */
    public Optional<Conflict> conflict(String key) {
        return await(keys -> keys.conflict(key));
    }

    /**
     * Notifies the listener of each open conflict with this prefix, and then of each that appears or changes. The
     * listener runs on a thread that it may block. It may see a conflict twice, and misses one that is resolved before
     * its turn.
     *
     * <p>This method neither blocks nor fails, and the notifications continue through outages until the handle or the
     * client is closed. The listener's exceptions and the cluster's refusals go to that thread's uncaught exception
     * handler.
     */
    public Registration watchConflicts(String prefix, Consumer<Conflict> listener) {
        return async().watchConflicts(prefix, listener);
    }

    /**
     * Replaces all versions of the conflict with this value. The resolution reaches the other sites like any write.
     * After an {@link UnknownOutcome}, it is safe to repeat the call.
     *
     * @return false if nothing was written, because the key has other versions by now: read its {@link #conflict} again
     */
    public boolean resolve(Conflict conflict, String value) {
        return await(keys -> keys.resolve(conflict, value));
    }

    /** Like {@link #resolve(Conflict, String)}, for a value of one of your own types. */
    public <V> boolean resolve(Conflict conflict, V value, Codec<V> codec) {
        return await(keys -> keys.resolve(conflict, value, codec));
    }

    /** Like {@link #resolve(Conflict, String)}, but deletes the key. */
    public boolean resolveByDeleting(Conflict conflict) {
        return await(keys -> keys.resolveByDeleting(conflict));
    }

    /**
     * Resolves the open conflicts with this prefix by keeping their visible versions. A key that changes meanwhile keeps
     * its conflict. After any failure, some may be resolved, and it is safe to repeat the call.
     *
     * @return the number of conflicts that were resolved
     */
    public long resolveAll(String prefix) {
        return await(keys -> keys.resolveAll(prefix));
    }

    /** Like {@link #resolveAll(String)}, but keeps this site's newest version. Conflicts without one stay open. */
    public long resolveAll(String prefix, String site) {
        return await(keys -> keys.resolveAll(prefix, site));
    }

    /**
     * Resolves each conflict with this prefix, open or future, with the result of the function. An empty result deletes
     * the key. The function runs on one thread that it may block. It may run several times for a conflict, and may get
     * its own earlier result as a version.
     *
     * <p>Any number of processes at all sites may run the same function. If it depends only on the conflict, their
     * results are equal, and equal versions are no conflict.
     *
     * <p>If the function throws or the cluster refuses its result, the failure goes to that thread's uncaught exception
     * handler. That key is retried after a pause, while the others continue. Like {@link #watchConflicts}, this method
     * returns at once, and merging continues through outages until the handle or the client is closed.
     */
    public Registration mergeConflicts(String prefix, Function<Conflict, Optional<String>> merge) {
        return async().mergeConflicts(prefix, merge);
    }

    /** Like {@link #mergeConflicts(String, Function)}, for a result of one of your own types. */
    public <V> Registration mergeConflicts(String prefix, Codec<V> codec, Function<Conflict, Optional<V>> merge) {
        return async().mergeConflicts(prefix, codec, merge);
    }

    /**
     * Like {@link #commit}, but waits for minutes if necessary to learn the outcome. That also works with etcd, and
     * across the promotion of a standby. The transaction must not delete a range that contains idempotency keys.
     *
     * @throws IllegalArgumentException if a read stands between two writes, or in a nested transaction. The client
     * could not reproduce such a read after a lost response
     * @throws UnknownOutcome if the cluster was unreachable for minutes, or the reads could not be reproduced
     */
    public TxnResult commitOnce(Txn txn) {
        return await(keys -> keys.commitOnce(txn));
    }
}
