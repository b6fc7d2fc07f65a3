package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.call.Writers;
import io.lockstep.client.internal.once.Additions;
import io.lockstep.client.internal.port.Port;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;

/**
 * A number that many clients add to. New code should use {@link Keyspace#add(String, long)}. The number is stored as
 * decimal text under the counter's name, so every client can read it. With etcd, an older Lockstep or a site that has
 * standbys, the client also writes short-lived idempotency keys with the prefix {@code NAME.counter/}. Thread safe.
 */
public final class Counter {
    private final Keyspace keys;
    private final Parts parts;
    private final Port port;
    private final Additions.Place place;

    Counter(Parts parts, Port port, String name) {
        this.keys = new Keyspace(parts, port);
        this.parts = parts;
        this.port = port;
        this.place = new Additions.Place(
                port.prefix().added(ByteString.copyFromUtf8(name)),
                name,
                port.prefix().name(name + ".counter/"));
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
        AddResponse sum = Blocking.await(() -> parts.additions()
                .add(parts.once(), place, AddRequest.newBuilder().setDelta(delta), Writers.Need.OUTCOME));
        port.saw(sum.getHeader().getRevision());
        return sum.getValue();
    }

    /** Reads the number, linearizably. It is 0 if nobody has added to it. */
    public long get() {
        return keys.read(place.name())
                .first()
                .map(found -> place.number(parts.caller(), found.valueBytes()))
                .orElse(0L);
    }
}
