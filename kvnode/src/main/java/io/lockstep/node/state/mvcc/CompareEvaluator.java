package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.Compare.CompareTarget;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.List;

/**
 * Evaluates the comparisons of a transaction against the newest state. An absent key or an empty range behaves like a
 * key whose numbers are all 0, except that every comparison of its value is false. Bytes compare as unsigned.
 */
final class CompareEvaluator {
    private static final StoredKeyValue ABSENT =
            StoredKeyValue.of(KeyValue.getDefaultInstance().toByteArray());

    /**
     * The most keys and bytes that the range comparisons of one transaction may scan. All writes wait meanwhile, on
     * every member, for up to about a second. The limits decide whether a transaction succeeds, so they must be equal
     * on all members.
     */
    private static final long MAX_KEYS = 1_000_000;

    private static final long MAX_BYTES = 1 << 30;

    private final VersionedKeyReader versions;
    private long keys;
    private long bytes;

    CompareEvaluator(VersionedKeyReader versions) {
        this.versions = versions;
    }

    boolean allHold(List<Compare> compares) {
        for (Compare compare : compares) {
            if (!holds(compare)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Compare compare) {
        KeyRange range = KeyRange.of(compare.getKey(), compare.getRangeEnd());
        if (range.single()) {
            boolean withValue = compare.getTarget() == CompareTarget.VALUE;
            byte[] encoded = versions.get(range.start(), versions.revisions().current(), withValue);
            return encoded == null ? holdsForAbsent(compare) : holdsFor(compare, StoredKeyValue.of(encoded));
        }
        if (range.isEmpty()) {
            return holdsForAbsent(compare);
        }
        try (KeyValueScan scan = versions.scan(range, versions.revisions().current(), () -> {})) {
            if (!scan.advance()) {
                return holdsForAbsent(compare);
            }
            do {
                byte[] encoded = scan.encoded();
                bytes += encoded.length;
                if (++keys > MAX_KEYS || bytes > MAX_BYTES) {
                    throw new KvException.Rejected(KvError.COMPARES_TOO_MUCH);
                }
                if (!holdsFor(compare, StoredKeyValue.of(encoded))) {
                    return false;
                }
            } while (scan.advance());
            return true;
        }
    }

    private static boolean holdsForAbsent(Compare compare) {
        return compare.getTarget() != CompareTarget.VALUE && holdsFor(compare, ABSENT);
    }

    /**
     * As in etcd, an operand that does not match the target counts as 0 or empty, an unknown target compares as equal,
     * and an unknown operator is true.
     */
    private static boolean holdsFor(Compare compare, StoredKeyValue kv) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(kv.version(), compare.getVersion());
            case CREATE -> Long.compare(kv.createRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(kv.modRevision(), compare.getModRevision());
            case LEASE -> Long.compare(kv.lease(), compare.getLease());
            case VALUE -> ByteString.unsignedLexicographicalComparator().compare(kv.value(), compare.getValue());
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
