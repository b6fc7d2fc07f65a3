package io.lockstep.jepsen.history;

import io.lockstep.api.mvcc.KeyValue;

/**
 * One version of a key, as a server returned it.
 *
 * @param version the number of puts since the key was created, 1 for the creating one
 */
public record KeyVersion(String key, String value, long createRevision, long modRevision, long version) {
    /**
     * Interns the strings. Watchers that restart from old revisions get each value hundreds of times, and the copies
     * would fill gigabytes.
     */
    public KeyVersion {
        key = key.intern();
        value = value.intern();
    }

    public static KeyVersion of(KeyValue kv) {
        return new KeyVersion(
                kv.getKey().toStringUtf8(),
                kv.getValue().toStringUtf8(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion());
    }
}
