package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.NumberedWriteRouter;
import io.lockstep.client.internal.once.CounterAddBatcher;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;

/**
 * A number that many clients add to. New code should use {@link Keyspace#add(String, long)}. The number is stored as
 * decimal text under the counter's name, so every client can read it. With etcd, an older Lockstep or a site that has
 * standbys, the client also writes short-lived idempotency keys with the prefix {@code NAME.counter/}. Thread safe.
 */
public final class Counter {
    private final Keyspace keys;
    private final ClientComponents parts;
    private final KeyspaceBackend backend;
    private final CounterAddBatcher.CounterLocation location;

    Counter(ClientComponents parts, KeyspaceBackend backend, String name) {
        this.keys = new Keyspace(parts, backend);
        this.parts = parts;
        this.backend = backend;
        this.location = new CounterAddBatcher.CounterLocation(
                backend.prefix().addTo(ByteString.copyFromUtf8(name)),
                name,
                backend.prefix().name(name + ".counter/"));
    }

    /**
     * Adds to the number, which starts at 0, and returns the sum. Blocks. The addition happens exactly once, even if a
     * member dies meanwhile.
     *
     * @param delta negative to subtract
     * @throws DefiniteFailure if nothing was added
     * @throws UnknownOutcome if the cluster may have received the addition, and was then unreachable for minutes
     */
    public long add(long delta) {
        AddResponse sum = BlockingCallAdapter.await(() -> parts.addBatcher()
                .add(
                        parts.once(),
                        location,
                        AddRequest.newBuilder().setDelta(delta),
                        NumberedWriteRouter.Need.OUTCOME));
        backend.observeRevision(sum.getHeader().getRevision());
        return sum.getValue();
    }

    /** Reads the number, linearizably. It is 0 if nobody has added to it. */
    public long get() {
        return keys.read(location.name())
                .first()
                .map(found -> location.number(parts.caller(), found.valueBytes()))
                .orElse(0L);
    }
}
