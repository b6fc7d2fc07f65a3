package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.keys.Port;
import io.lockstep.client.internal.keys.Prefix;
import io.lockstep.client.internal.once.Mark;
import io.lockstep.client.internal.once.OnceCaller;
import io.lockstep.client.internal.once.OnceTxn;
import io.lockstep.client.internal.queue.QueueKeys;
import io.lockstep.client.internal.queue.Taking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Items that are each worked on by one taker at a time, the oldest first. An item stays in the queue until its taker has
 * finished it, and comes back if the taker's lease ends before. All of it is stored below the name with {@code .queue/}.
 * Thread safe.
 *
 * <pre>{@code
 * queue.add("sweep");
 * WorkQueue.Item item = queue.take(lease, Duration.ofMinutes(1)).orElseThrow();
 * item.done(Txn.of(Op.put("swept", "yes")));   // both or neither, and only if nobody else has the item meanwhile
 * }</pre>
 */
public final class WorkQueue {
    private static final ByteString DONE = ByteString.copyFromUtf8("done");
    private static final ByteString KEPT = ByteString.copyFromUtf8("kept");

    private final Keyspace keyspace;
    private final OnceCaller once;
    private final Caller caller;
    private final Port port;
    private final Prefix prefix;
    private final QueueKeys keys;

    WorkQueue(Parts parts, Port port, String name) {
        this.keyspace = new Keyspace(parts, port);
        this.once = parts.once();
        this.caller = parts.caller();
        this.port = port;
        this.prefix = port.prefix();
        this.keys = QueueKeys.of(prefix, name);
    }

    /** An item that was taken. */
    public final class Item {
        private final Taking.Taken taken;
        private final Lease lease;

        private Item(Taking.Taken taken, Lease lease) {
            this.taken = taken;
            this.lease = lease;
        }

        /** The value as text. */
        public String value() {
            return taken.value().toStringUtf8();
        }

        /** The value as bytes. */
        public ByteString bytes() {
            return taken.value();
        }

        /** The value as the application's own type. */
        public <V> V value(Codec<V> codec) {
            return codec.decode(taken.value().toByteArray());
        }

        /** Returns a condition that is true as long as the item is this taker's. It works in the transactions of every keyspace. */
        public Compare held() {
            return isHeld().whole();
        }

        /**
         * Removes the item from the queue.
         *
         * @throws DefiniteFailure if the item is no longer this taker's: the lease has ended, or the item is finished
         */
        public void done() {
            var unused = done(Txn.of());
        }

        /**
         * Runs a transaction and removes the item from the queue, both or neither. It happens once, also if a member dies
         * meanwhile.
         *
         * @return false: a condition of the transaction did not hold, so its {@code otherwise} has run, and the item is still
         *     this taker's
         * @throws DefiniteFailure if the item is no longer this taker's: the lease has ended, or the item is finished
         */
        public boolean done(Txn own) {
            Txn stored = own.in(prefix);
            Optional<KeyValue> finished = await(() -> once.run(
                    keys.marks(),
                    mark -> Txn.when(mark.isUnchanged(), isHeld()).then(finish(stored, mark)),
                    () -> false));
            if (finished.isEmpty()) {
                throw caller.refusal(
                        Status.Code.FAILED_PRECONDITION,
                        "the item is no longer this taker's: the lease has ended, or the item is finished");
            }
            port.saw(finished.get().getModRevision());
            return finished.get().getValue().equals(DONE);
        }

        private Op finish(Txn own, Mark mark) {
            return Op.txn(
                    own.then(Op.delete(keys.item(taken.id())), Op.delete(keys.claim(taken.id())), mark.change(DONE))
                            .otherwise(mark.change(KEPT)));
        }

        private Compare isHeld() {
            return Taking.isHeld(keys, taken.id(), taken.claimed());
        }

        /** Gives the item back unfinished: it is the next one that is taken. Waits for that for at most a few seconds. */
        public void release() {
            Blocking.farewell(Taking.release(caller, keys, lease.kept(), taken.id(), taken.claimed()));
        }
    }

    /** Adds text; see {@link #add(ByteString)}. */
    public void add(String value) {
        add(ByteString.copyFromUtf8(value));
    }

    /** Adds a value of the application's own type; see {@link #add(ByteString)}. */
    public <V> void add(V value, Codec<V> codec) {
        add(ByteString.copyFrom(codec.encode(value)));
    }

    /**
     * Adds an item, after all whose addition has returned. It is added exactly once, also if a member dies meanwhile.
     *
     * @throws DefiniteFailure if it was not added
     * @throws UnknownOutcome if the cluster could not be reached for minutes, and may have got the item before
     */
    public void add(ByteString value) {
        GetOptions nothing = GetOptions.DEFAULT.withPrefix().countOnly();
        Optional<KeyValue> added =
                await(() -> caller.range(nothing.toRequest(keys.marks())).thenCompose(answer -> {
                    ByteString item =
                            keys.item(QueueKeys.newId(answer.getHeader().getRevision()));
                    return once.run(
                            keys.marks(),
                            mark -> Txn.when(mark.isUnchanged())
                                    .then(Op.put(item, value), mark.change(ByteString.EMPTY)),
                            () -> false);
                }));
        port.saw(added.orElseThrow().getModRevision());
    }

    private Optional<KeyValue> await(Supplier<CompletableFuture<Optional<KeyValue>>> start) {
        return Blocking.await(() -> {
            CompletableFuture<Optional<KeyValue>> write = start.get();
            OnceTxn.endWithClient(caller, write);
            return write;
        });
    }

    /**
     * Takes the oldest item that nobody has. One that has come back counts as old as it is.
     *
     * @param lease whose end brings the item back
     * @param patience how long to wait for an item; none: take one only if it is there
     * @return empty: no item came
     */
    public Optional<Item> take(Lease lease, Duration patience) {
        Optional<Taking.Taken> taken = Blocking.await(() -> Taking.start(once, keys, lease.kept(), patience));
        taken.ifPresent(item -> port.saw(item.claimed()));
        return taken.map(item -> new Item(item, lease));
    }

    /** How many items are not finished, those that are taken included. */
    public long length() {
        GetOptions count = GetOptions.DEFAULT.withPrefix().countOnly();
        return keyspace.read(items(), count).count();
    }

    /** The oldest items that are not finished, those that are taken included. */
    public Found items(int limit) {
        return keyspace.read(items(), GetOptions.DEFAULT.withPrefix().limit(limit));
    }

    private String items() {
        return prefix.removed(keys.items()).toStringUtf8();
    }
}
