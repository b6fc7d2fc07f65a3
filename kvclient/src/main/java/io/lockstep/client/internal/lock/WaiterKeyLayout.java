package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys of a lock's waiters and holders (its participants), as opposed to other keys below its name. A participant's
 * key ends with the id of its own lease:
 *
 * <pre>
 * NAME/ID, NAME/ID-N   a lock or a candidate; the first form is that of etcd's client libraries
 * NAME/KIND/ID-N       a reader, a writer, a permit or a party
 * </pre>
 *
 * So neither the session {@code NAME/session} nor the holder of the lock {@code NAME/17} participates in {@code NAME}.
 */
public record WaiterKeyLayout(ByteString name) {
    private static final Pattern BELOW =
            Pattern.compile("(?:(read|write|permit|party)/(?=.+-[0-9]+$))?(-?[0-9a-f]+)(?:-[0-9]+)?");

    public enum Kind {
        LOCK,
        READ,
        WRITE,
        PERMIT,
        PARTY;

        String segment() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the kind of a key below the name, or empty if it is not a participant's. */
    Optional<Kind> kindOf(KeyValue stored) {
        Matcher below = BELOW.matcher(stored.getKey().substring(name.size() + 1).toStringUtf8());
        if (stored.getLease() == 0 || !below.matches() || !names(below.group(2), stored.getLease())) {
            return Optional.empty();
        }
        String kind = below.group(1);
        return Optional.of(kind == null ? Kind.LOCK : Kind.valueOf(kind.toUpperCase(Locale.ROOT)));
    }

    /** Most libraries write the id as Go does; others pad it, or write it in decimal. */
    private static boolean names(String id, long lease) {
        return id.equals(id(lease)) || id.equals(HexFormat.of().toHexDigits(lease)) || id.equals(Long.toString(lease));
    }

    /** Formats the lease id as Go does, so that etcd's clients build the same key. */
    static String id(long lease) {
        return lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
    }

    boolean is(KeyValue stored, Set<Kind> kinds) {
        return kindOf(stored).filter(kinds::contains).isPresent();
    }

    KeyRange all() {
        return KeyRange.prefix(below(""));
    }

    /** Returns the smallest range that has all participants of this kind. The ranges of two kinds never overlap. */
    KeyRange range(Kind kind) {
        return kind == Kind.LOCK
                ? KeyRange.between(below("-"), below("g"))
                : KeyRange.prefix(below(kind.segment() + "/"));
    }

    ByteString below(String rest) {
        return name.concat(ByteString.copyFromUtf8("/" + rest));
    }
}
