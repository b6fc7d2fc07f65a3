package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.mvcc.KeyRange;

/**
 * One line of the audit trail. It holds no value and no password.
 *
 * @param author empty if it is unknown
 * @param action such as "put" or "user add"
 * @param key the key, or the first of a range; empty if the request is not about keys
 * @param end the end of the range; empty for one key
 * @param subject what else the request is about, such as a user's name; otherwise empty
 */
public record AuditRecord(long millis, String author, String action, ByteString key, ByteString end, String subject) {
    /** Whether the request may have changed a key of this range. */
    public boolean touches(ByteString first, ByteString rangeEnd) {
        return !key.isEmpty() && KeyRange.of(key, end).overlaps(KeyRange.of(first, rangeEnd));
    }
}
