package io.lockstep.node.state.mvcc;

import io.lockstep.api.mvcc.KeyValue;

/** Builds stored versions for the tests of other packages. */
public final class StoredKeyValues {
    private StoredKeyValues() {}

    public static StoredKeyValue of(KeyValue version) {
        return StoredKeyValue.of(version.toByteArray());
    }
}
