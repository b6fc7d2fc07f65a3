package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.client.KeyRange;
import io.lockstep.client.WorkQueue;
import io.lockstep.client.internal.keys.Prefix;
import java.util.Locale;
import java.util.UUID;

/**
 * Where a {@link WorkQueue} is stored. Keys of items sort in the order in which these were added.
 *
 * @param start what all of its keys begin with
 */
public record QueueKeys(ByteString start) {
    public static QueueKeys of(Prefix prefix, String name) {
        return new QueueKeys(prefix.bytes().concat(ByteString.copyFromUtf8(name + ".queue/")));
    }

    /**
     * The id of an item that is added now. Whoever adds an item later reads a higher revision.
     *
     * @param revision of the store, read linearizably
     */
    public static ByteString newId(long revision) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%016x-%s", revision, UUID.randomUUID()));
    }

    public ByteString items() {
        return below("items/");
    }

    public ByteString item(ByteString id) {
        return items().concat(id);
    }

    /** An item is taken while there is a key with its id here, which is under the lease of the taker. */
    ByteString claims() {
        return below("taken/");
    }

    public ByteString claim(ByteString id) {
        return claims().concat(id);
    }

    /** The name of the semaphore that takers wait for. */
    ByteString takers() {
        return below("takers");
    }

    public ByteString marks() {
        return below("clients/");
    }

    /** Items, claims and takers, without the marks, which change with each transaction. */
    KeyRange watched() {
        return KeyRange.between(items(), KeyRange.prefix(below("takers/")).end());
    }

    private ByteString below(String name) {
        return start.concat(ByteString.copyFromUtf8(name));
    }
}
