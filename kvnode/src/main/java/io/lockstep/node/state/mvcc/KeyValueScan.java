package io.lockstep.node.state.mvcc;

import io.lockstep.node.state.storage.LargeValues;

/** A scan of the keys of a range at one revision, in unsigned key order. */
interface KeyValueScan extends AutoCloseable {
    /** Moves to the next key, and returns false if there is none. A new scan is positioned before the first key. */
    boolean advance();

    /** Returns the stored version at the scan's position, which may be a stub of {@link LargeValues}. */
    byte[] row();

    /** Returns the serialised KeyValue at the scan's position. */
    byte[] encoded();

    /** Adds the pair at the scan's position to the buffer. */
    default void copyTo(PairBuffer pairs) {
        pairs.add(encoded());
    }

    /** Returns the serialised KeyValue at the scan's position, without its value and its lease. */
    default byte[] encodedKeyOnly() {
        return StoredKeyValue.of(row()).encodedKeyOnly();
    }

    @Override
    void close();
}
