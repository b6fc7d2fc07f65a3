package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.apply.CommandDescription;
import io.lockstep.node.state.mvcc.KeyRange;

/**
 * One line of the audit trail. It holds no value and no password.
 *
 * @param author empty if it is unknown
 * @param action such as "put" or "user add"
 * @param key the key, or the first of a range; empty if the request is not about keys
 * @param end the end of the range; empty for one key
 * @param subject what else the request is about, such as a user's name or a key's lease; otherwise empty
 */
public record AuditRecord(long millis, String author, String action, ByteString key, ByteString end, String subject) {
    /** Returns the keys and the subject as one text. */
    public String details() {
        return key.isEmpty() ? subject : (CommandDescription.range(key, end) + " " + subject).strip();
    }

    /** Whether the request may have changed a key of this range. */
    public boolean touches(ByteString first, ByteString rangeEnd) {
        return !key.isEmpty() && KeyRange.of(key, end).overlaps(KeyRange.of(first, rangeEnd));
    }
}
