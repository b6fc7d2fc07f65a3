package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.ValueDecoder;
import io.lockstep.client.internal.call.ValueEncoder;
import io.lockstep.client.internal.once.ExactlyOnceTxn;
import io.lockstep.client.internal.once.ExpiryTimerLease;
import io.lockstep.client.internal.once.IdempotencyKey;
import io.lockstep.client.internal.once.TxnOutcome;
import io.lockstep.client.internal.queue.ClaimedItem;
import io.lockstep.client.internal.queue.DequeueCall;
import io.lockstep.client.internal.queue.ItemClaim;
import io.lockstep.client.internal.queue.QueueKeyLayout;
import io.lockstep.client.internal.queue.WorkerPool;
import io.lockstep.client.internal.queue.WorkerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A queue that gives each item to one consumer at a time, the oldest first. An item stays in the queue until its
 * consumer has finished it, and comes back if the consumer's lease ends before that. All keys of the queue have the
 * prefix {@code NAME.queue/}. The calls block. Thread safe.
 *
 * <pre>{@code
 * queue.add("sweep");
 * queue.worker(WorkerOptions.DEFAULT, item -> System.out.println(item.value())).start();
 * }</pre>
 */
public final class WorkQueue {
    private static final ByteString DONE = ByteString.copyFromUtf8("done");
    private static final ByteString KEPT = ByteString.copyFromUtf8("kept");

    private final ClientComponents parts;
    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final QueueKeyLayout keys;
    private final DequeueCall.Source source;

    WorkQueue(ClientComponents parts, KeyspaceBackend backend, String name) {
        this(parts, backend, QueueKeyLayout.of(backend.prefix(), name));
    }

    private WorkQueue(ClientComponents parts, KeyspaceBackend backend, QueueKeyLayout keys) {
        this.parts = parts;
        this.caller = parts.caller();
        this.backend = backend;
        this.keys = keys;
        this.source = new DequeueCall.Source(parts.once(), keys);
    }

    /**
     * Why an item became a dead letter.
     *
     * @param attempts how often it was tried
     * @param error the class and message of the last attempt's exception, or why that attempt ended without one; at
     *     most 1,000 characters
     */
    public record Failure(int attempts, String error) {}

    /** An item that a consumer has taken. */
    public final class Item {
        private final ClaimedItem claimed;
        private final ItemClaim itemClaim;

        private Item(ClaimedItem claimed) {
            this.claimed = claimed;
            this.itemClaim = claimed.itemClaim();
            backend.observeRevision(itemClaim.claimed());
        }

        /** Returns the value as text. */
        public String value() {
            return ValueDecoder.text(claimed.key(), claimed.value());
        }

        /** Returns the value as bytes. */
        public ByteString bytes() {
            return claimed.value();
        }

        /** Returns the value as one of your own types. */
        public <V> V value(Codec<V> codec) {
            return ValueDecoder.decode(codec, claimed.key(), claimed.value());
        }

        /** Returns which attempt this is, from 1. Attempts of consumers that have died count too. */
        public int attempt() {
            return claimed.attempt();
        }

        /**
         * Returns why the item has failed, if it was taken from the {@link WorkQueue#deadLetters}. Otherwise it is
         * empty.
         */
        public Optional<Failure> failure() {
            return claimed.failure();
        }

        /**
         * Returns a condition that is true as long as this consumer holds the item. It works in the transactions of
         * every keyspace.
         */
        public Compare held() {
            return Compare.whole(itemClaim.isHeld());
        }

        /**
         * Removes the item from the queue.
         *
         * @throws DefiniteFailure if this consumer no longer has the item
         */
        public void done() {
            done(Txn.of());
        }

        /**
         * Runs a transaction and removes the item from the queue, atomically. This happens exactly once, even if a
         * member dies meanwhile.
         *
         * @return false if a condition of the transaction did not hold. Then its {@code otherwise} steps have run, and
         *     this consumer still holds the item
         * @throws DefiniteFailure if this consumer no longer holds the item
         * @throws UnconfirmedWrite if the transaction waits for members or sites that have not confirmed it. Its result
         *     has succeeded if the item is finished, and has no reads
         */
        public boolean done(Txn own) {
            claimed.noteUnfinished("item.done(txn) failed, and the handler returned normally");
            Txn stored = own.in(backend.prefix());
            TxnOutcome outcome = write(
                    idempotencyKey -> ExactlyOnceTxn.withAckOf(stored, finish(stored.ack(Ack.QUORUM), idempotencyKey)));
            if (!outcome.happened()) {
                throw caller.refusal(
                        Status.Code.FAILED_PRECONDITION,
                        "this consumer no longer has the item: its lease has ended, or the item was finished or released");
            }
            boolean done = outcome.note().equals(DONE);
            if (done) {
                claimed.noteFinished();
            } else {
                claimed.noteUnfinished("a condition of item.done(txn) did not hold");
            }
            return UnconfirmedWrite.requireConfirmed(new TxnResult(done, List.of(), Acked.of(outcome.header())))
                    .succeeded();
        }

        private Txn finish(Txn own, IdempotencyKey idempotencyKey) {
            Txn both = own.then(itemClaim.removal())
                    .then(idempotencyKey.change(DONE))
                    .otherwise(idempotencyKey.change(KEPT));
            return Txn.when(idempotencyKey.isUnchanged(), itemClaim.isHeld()).then(Op.txn(both));
        }

        /**
         * Releases the item unfinished, with a delay, so that an item that always fails does not block the others. The
         * delay is that of {@link WorkerOptions#DEFAULT}: a second after the first attempt, doubling up to five
         * minutes.
         */
        public void release() {
            release(WorkerOptions.DEFAULT.settings().delayAfter(attempt()));
        }

        /**
         * Releases the item unfinished. It keeps its place, but nobody can take it during the delay; see
         * {@link WorkQueue#add(ByteString, Duration)}. This waits for at most a few seconds, and then continues in the
         * background.
         */
        public void release(Duration delay) {
            BlockingCallAdapter.awaitRelease(claimed.release(WorkerSettings.checkDelay(delay)));
        }
    }

    /** Adds text; see {@link #add(ByteString)}. */
    public void add(String value) {
        requireNonNull(value, "value");
        add(ByteString.copyFromUtf8(value));
    }

    /** Adds a value of one of your own types; see {@link #add(ByteString)}. */
    public <V> void add(V value, Codec<V> codec) {
        add(ValueEncoder.encode(codec, ByteString.copyFromUtf8(keys.name()), value));
    }

    /**
     * Adds an item at the end of the queue. It is added exactly once, even if a member dies meanwhile.
     *
     * @throws DefiniteFailure if the item was not added, for example because it would be too large for a dead letter
     * @throws UnknownOutcome if the cluster may have received the item, and was then unreachable for minutes
     */
    public void add(ByteString value) {
        add(value, Duration.ZERO);
    }

    /** Adds text with a delay; see {@link #add(ByteString, Duration)}. */
    public void add(String value, Duration delay) {
        requireNonNull(value, "value");
        add(ByteString.copyFromUtf8(value), delay);
    }

    /** Adds a value of one of your own types with a delay; see {@link #add(ByteString, Duration)}. */
    public <V> void add(V value, Codec<V> codec, Duration delay) {
        add(ValueEncoder.encode(codec, ByteString.copyFromUtf8(keys.name()), value), delay);
    }

    /**
     * Like {@link #add(ByteString)}, but nobody can take the item during the delay. It does not block the items behind
     * it.
     *
     * @param delay at most 365 days. The cluster measures it with a lease, so it is rounded up to whole seconds, and to
     *     the cluster's shortest lease
     */
    public void add(ByteString value, Duration delay) {
        requireNonNull(value, "value");
        boolean waits = !WorkerSettings.checkDelay(delay).isZero();
        ByteString id = newId();
        Op put = keys.adding(id, value);
        if (!waits) {
            commit(put);
            return;
        }
        long timer = BlockingCallAdapter.await(() -> ExpiryTimerLease.grant(caller, delay));
        try {
            commit(put, ItemClaim.delay(keys, id, timer));
        } catch (DefiniteFailure failure) {
            if (!ExactlyOnceTxn.isNoLease(failure)) {
                throw failure;
            }
            commit(put); // the delay has already passed
        }
    }

    private void commit(Op... steps) {
        write(idempotencyKey ->
                Txn.when(idempotencyKey.isUnchanged()).then(steps).then(idempotencyKey.change(ByteString.EMPTY)));
    }

    /** Returns a transaction operation that adds text; see {@link #adding(ByteString)}. */
    @CheckReturnValue
    public Op adding(String value) {
        requireNonNull(value, "value");
        return adding(ByteString.copyFromUtf8(value));
    }

    /** Returns a transaction operation that adds a value of one of your own types; see {@link #adding(ByteString)}. */
    @CheckReturnValue
    public <V> Op adding(V value, Codec<V> codec) {
        return adding(ValueEncoder.encode(codec, ByteString.copyFromUtf8(keys.name()), value));
    }

    /**
     * Returns an operation that adds an item. It works in the transactions of every keyspace. This method blocks for
     * one read, which places the item behind all that were added before. Items keep the order in which their operations
     * were created.
     *
     * <p>An operation stands for one item, so create a new operation for each item. Committing the same operation twice
     * adds nothing while the item is still in the queue, but adds the item again if it was finished.
     */
    @CheckReturnValue
    public Op adding(ByteString value) {
        requireNonNull(value, "value");
        return keys.adding(newId(), value).in(KeyPrefix.NONE);
    }

    private ByteString newId() {
        GetOptions nothing = GetOptions.DEFAULT.countOnly();
        return QueueKeyLayout.newId(
                BlockingCallAdapter.await(() -> caller.range(nothing.toRequest(keys.idempotencyKeys())))
                        .getHeader()
                        .getRevision());
    }

    private TxnOutcome write(Function<IdempotencyKey, Txn> form) {
        TxnOutcome outcome = BlockingCallAdapter.await(() -> {
            CompletableFuture<TxnOutcome> write = parts.once().run(keys.idempotencyKeys(), form, () -> false);
            ExactlyOnceTxn.endWithClient(caller, write);
            return write;
        });
        backend.observeRevision(outcome.revision());
        return outcome;
    }

    /**
     * Returns a worker that passes each item to the handler, once it is {@linkplain QueueWorker#start started}. This
     * sends no request.
     */
    @CheckReturnValue
    public QueueWorker worker(WorkerOptions options, QueueWorker.Handler handler) {
        requireNonNull(handler, "handler");
        WorkerPool.Job job = new WorkerPool.Job(
                source, parts.managedLease(), options.settings(), claimed -> handler.handle(new Item(claimed)));
        return new QueueWorker(new WorkerPool(keys.name(), job));
    }

    /**
     * Takes the oldest free item. An item that has come back keeps its place. Most applications use a {@link #worker}
     * instead.
     *
     * @param lease the item comes back when this lease ends
     * @param timeout how long to wait for an item. With zero, it takes one only if one is free
     * @return empty if no item came in time
     */
    public Optional<Item> take(Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return BlockingCallAdapter.await(() -> DequeueCall.start(source, lease.kept(), timeout))
                .map(Item::new);
    }

    /**
     * Returns the queue of the items that have failed their last attempt; see {@link Item#failure}. This sends no
     * request.
     */
    public WorkQueue deadLetters() {
        return new WorkQueue(parts, backend, keys.deadLetters());
    }

    /**
     * Moves the dead letters to the end of this queue, where each gets all its attempts again, and returns how many it
     * has moved. It skips those that a consumer has taken. If it fails, each item is in one of the two queues.
     */
    public long retryDeadLetters() {
        WorkQueue dead = deadLetters();
        long moved = 0;
        // Use a lease of its own. If the move fails, closing that lease releases the item that was being moved.
        try (Lease lease = new Keyspace(parts, backend).openLease(Duration.ofSeconds(30))) {
            for (long length = dead.length(); moved < length; moved++) {
                Optional<Item> item = dead.take(lease, Duration.ZERO);
                if (item.isEmpty()) {
                    break;
                }
                Op back = Op.put(keys.item(newId()), item.get().bytes()).in(KeyPrefix.NONE);
                item.get().done(Txn.of(back));
            }
        }
        return moved;
    }

    /** Returns how many items are not finished, including those that are taken or wait for a delay. */
    public long length() {
        return read(GetOptions.DEFAULT.countOnly()).count();
    }

    /** Returns the oldest items that are not finished, including those that are taken or wait for a delay. */
    public Found items(int limit) {
        return read(GetOptions.DEFAULT.limit(limit));
    }

    private Found read(GetOptions options) {
        return new Keyspace(parts, backend).read(backend.prefix().removeFrom(keys.items()), options.withPrefix());
    }
}
