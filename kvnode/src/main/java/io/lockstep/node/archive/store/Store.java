package io.lockstep.node.archive.store;

import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An object store, such as a folder or an S3 bucket. A name is a relative path with slashes. Each call ends in bounded
 * time, if the store allows.
 */
public interface Store extends Closeable {
    /** More than any object has: a segment ends with at most one log entry of the largest size. */
    int MAX_OBJECT_BYTES = 128 << 20;

    /** Stores an object durably, whole or not at all. After a failure, it may be called again with the same bytes. */
    void put(String name, byte[] content) throws IOException;

    /** Returns the object, or its first {@link #MAX_OBJECT_BYTES}; empty if it does not exist. */
    Optional<byte[]> get(String name) throws IOException;

    /**
     * Returns the first children of a folder with their sizes. It returns fewer than the limit only if there are no more.
     *
     * @param folder empty for the root. Otherwise it ends with a slash, as does the name of a child that is a folder
     * @param after only children whose names are greater count
     */
    SortedMap<String, Long> list(String folder, String after, int limit) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    @Override
    default void close() {}

    /** Opens the stores of one URL scheme. {@link ServiceLoader} finds it. */
    interface Provider {
        String scheme();

        /**
         * Checks the URL, without any call to the store.
         *
         * @throws IOException with a one-line message for a person
         */
        Store open(URI url) throws IOException;
    }
}
