package io.lockstep.spring;

import io.lockstep.client.Keyspace;
import io.lockstep.client.Mutex;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides Spring Integration's locks as mutexes below {@code locks/}. It is compiled against version 6, whose
 * interface has no type parameter. Under version 7 it is a raw type with the same method.
 */
final class MutexRegistry implements LockRegistry {
    private final Keyspace keys;

    MutexRegistry(Keyspace keys) {
        this.keys = keys;
    }

    /** Escapes slashes, so that the keys of the lock {@code a/b} don't lie below those of the lock {@code a}. */
    @Override
    public Mutex obtain(Object key) {
        return keys.mutex("locks/" + key.toString().replace("%", "%25").replace("/", "%2F"));
    }
}
