package io.lockstep.client;

/**
 * The handle of a registered listener or {@linkplain Keyspace#register key}. Keep it only if you want to remove that
 * before the client is closed.
 */
public interface Registration extends AutoCloseable {
    /**
     * Removes a listener without blocking. A notification that is already running is not interrupted.
     *
     * <p>For a key, this deletes the key, and blocks for a few seconds at most. If the cluster can't be reached, the key
     * expires after its TTL.
     */
    @Override
    void close();
}
