package io.lockstep.node.state.storage;

import java.nio.charset.StandardCharsets;

/** The column families of the state database. The set is part of the disk format. */
public enum ColumnFamily {
    /** Maps a user key to its newest version. */
    CURRENT("current"),
    /** Maps a revision and user key to the change, which includes the replaced version. */
    HISTORY("history"),
    /** An index into {@link #HISTORY} by user key and revision, for finding a key's old versions. Values are empty. */
    LANDMARKS("landmarks"),
    /** Maps the first key of each piece of the key space to the piece's number of keys. Local to this member. */
    KEY_COUNTS("key_counts"),
    LEASE("lease"),
    LEASE_KEY("lease_key"),
    AUTH("auth"),
    /** Holds the applied index, revisions, members and feature level. RocksDB requires a family with this name. */
    META("default"),
    /**
     * Maps a revision and a position in it to a version with a large value. Older releases can't open a database with
     * this family, so its first row creates it. It must be the last one here.
     */
    VALUES("values");

    private final String diskName;

    ColumnFamily(String diskName) {
        this.diskName = diskName;
    }

    byte[] diskName() {
        return diskName.getBytes(StandardCharsets.UTF_8);
    }
}
