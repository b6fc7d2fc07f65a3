package io.lockstep.spring;

import io.lockstep.client.Replica;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * Exposes the keys of a replica as properties. It caches nothing, so a lookup sees a change as soon as the replica
 * does.
 */
final class ReplicaPropertySource extends EnumerablePropertySource<Replica> {
    ReplicaPropertySource(Replica replica) {
        super("lockstep", replica);
    }

    @Override
    public String[] getPropertyNames() {
        return source.list().stream().map(PropertyChangePublisher::name).toArray(String[]::new);
    }

    @Override
    public @Nullable String getProperty(String name) {
        return source.get(name).orElse(null);
    }

    @Override
    public boolean containsProperty(String name) {
        return source.find(name).isPresent();
    }
}
