package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the prefix for the idempotency keys of updates and of the user's transactions. Thread safe.
 *
 * <p>These keys should be far from the user's data, so the first choice is the empty prefix. A user whose role is
 * limited to a prefix may not write there, and a client can't query its permissions. So it tries longer and longer
 * prefixes of the key that it writes: for {@code shop/stock/ink} these are {@code shop/}, {@code shop/stock/} and the
 * key itself. It remembers the prefixes that have worked.
 *
 * <p>After its prefix, an idempotency key starts with the highest Unicode code point. So it sorts after all other text,
 * and only a read of the whole prefix returns it. Even then, a keyspace {@linkplain #isIdempotencyKey hides} it.
 */
public final class IdempotencyKeyPrefixes {
    private static final ByteString NAME =
            ByteString.copyFromUtf8(Character.toString(Character.MAX_CODE_POINT) + "lockstep-once/");
    private static final int UUID_BYTES = 36;
    private static final int MAX_CANDIDATES = 10;
    private static final int MAX_REMEMBERED = 64;

    /**
     * The key prefixes under which idempotency keys were written successfully, oldest first. Guarded by this: callers
     * and the event loop share it.
     */
    private final Set<ByteString> worked = new LinkedHashSet<>();

    /** Whether the key is an {@link IdempotencyKey} under one of these prefixes. The key may lack its keyspace's prefix. */
    public static boolean isIdempotencyKey(ByteString key) {
        int start = key.size() - UUID_BYTES - NAME.size();
        return start >= 0
                && key.byteAt(start) == NAME.byteAt(0)
                && key.substring(start).startsWith(NAME);
    }

    public static boolean isIdempotencyPrefix(ByteString prefix) {
        return prefix.endsWith(NAME);
    }

    public static ByteString idempotencyPrefix(ByteString place) {
        return place.concat(NAME);
    }

    /** Returns the prefixes under which to try the idempotency key for a write of this key, the best first. */
    synchronized List<ByteString> candidates(ByteString key) {
        Set<ByteString> places = new LinkedHashSet<>();
        worked.stream().filter(key::startsWith).limit(1).forEach(places::add);
        places.add(ByteString.EMPTY);
        for (int i = 0; i < key.size() && places.size() < MAX_CANDIDATES - 1; i++) {
            if (isSeparator(key.byteAt(i))) {
                places.add(key.substring(0, i + 1));
            }
        }
        places.add(key);
        return List.copyOf(places);
    }

    private static boolean isSeparator(byte ascii) {
        return ascii >= 0 && !Character.isLetterOrDigit(ascii);
    }

    synchronized void worked(ByteString place) {
        if (worked.add(place) && worked.size() > MAX_REMEMBERED) {
            worked.remove(worked.iterator().next());
        }
    }
}
