package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Where the marks of updates and of the user's transactions are stored. Any thread.
 *
 * <p>They should be far from the user's data, so the first choice is the top of the store. A user whose role has only a prefix may not
 * write there, and a client can't ask for its permissions. So it tries ever longer prefixes of the key that it writes: for {@code
 * shop/stock/ink} these are {@code shop/}, {@code shop/stock/} and the key itself. It remembers the places that have worked.
 *
 * <p>Within its place, a mark begins with the last character of Unicode. So it sorts after all other text, and only a read of the whole
 * place meets it. A keyspace {@linkplain #isMark hides} it even then.
 */
public final class MarkPlaces {
    private static final ByteString NAME =
            ByteString.copyFromUtf8(Character.toString(Character.MAX_CODE_POINT) + "lockstep-once/");
    private static final int UUID_BYTES = 36;
    private static final int MAX_CANDIDATES = 10;
    private static final int MAX_REMEMBERED = 64;

    /** The oldest first. Callers and the event loop share it, under this object's lock. */
    private final Set<ByteString> worked = new LinkedHashSet<>();

    /** Whether the key is such a mark. It may lack a keyspace's prefix. */
    public static boolean isMark(ByteString key) {
        int start = key.size() - UUID_BYTES - NAME.size();
        return start >= 0
                && key.byteAt(start) == NAME.byteAt(0)
                && key.substring(start).startsWith(NAME);
    }

    static ByteString markPrefix(ByteString place) {
        return place.concat(NAME);
    }

    /** Returns the places to try for a write of this key, the best first. */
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
