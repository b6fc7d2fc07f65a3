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
 * <pre>
 * items/ID           the value
 * taken/ID           a claim, under the lease of a consumer or of a delay
 * about/ID/claims    its version counts the claims
 * about/ID/refunds   its version counts those claims that were no attempt
 * about/ID/failure   why a dead letter has failed
 * takers/            the consumers that wait
 * clients/           marks
 * dead.queue/        the queue of dead letters
 * </pre>
 *
 * <p>Clients of 0.2.0 share items, claims and the waiting line, and know nothing of the rest.
 *
 * @param start the prefix of all its keys
 */
public record QueueKeys(ByteString start) {
    private static final String SUFFIX = ".queue/";
    private static final long ORIGIN_NANOS = System.nanoTime();

    public static QueueKeys of(Prefix prefix, String name) {
        return new QueueKeys(prefix.name(name).concat(ByteString.copyFromUtf8(SUFFIX)));
    }

    /**
     * The id of an item that is added now. Whoever adds an item later reads a higher revision. Items of one transaction
     * may have the same revision, so this process's clock, which never goes back, comes second.
     *
     * @param revision of the store, read linearizably
     */
    public static ByteString newId(long revision) {
        return ByteString.copyFromUtf8(String.format(
                Locale.ROOT, "%016x-%016x-%s", revision, System.nanoTime() - ORIGIN_NANOS, UUID.randomUUID()));
    }

    /** Returns the name, with the keyspace's prefix. */
    public String name() {
        return start.substring(0, start.size() - SUFFIX.length()).toStringUtf8();
    }

    public QueueKeys deadLetters() {
        return new QueueKeys(below("dead" + SUFFIX));
    }

    /** The prefix of the keys that describe an item, and are deleted with it. */
    ByteString about(ByteString id) {
        return below("about/" + id.toStringUtf8() + "/");
    }

    ByteString about(ByteString id, About what) {
        return about(id).concat(ByteString.copyFromUtf8(what.name().toLowerCase(Locale.ROOT)));
    }

    enum About {
        CLAIMS,
        REFUNDS,
        FAILURE
    }

    public ByteString items() {
        return below("items/");
    }

    public ByteString item(ByteString id) {
        return items().concat(id);
    }

    /** Nobody can take an item while there is a key with its id here. */
    ByteString claims() {
        return below("taken/");
    }

    public ByteString claim(ByteString id) {
        return claims().concat(id);
    }

    /** The name of the semaphore that consumers wait for. */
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
