package io.lockstep.spring;

import io.lockstep.client.KeyValue;
import io.lockstep.client.Replica;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/** The keys of a replica as properties. It keeps no copy of its own, so a lookup sees a change as soon as the replica has it. */
final class ReplicaPropertySource extends EnumerablePropertySource<Replica> {
    ReplicaPropertySource(Replica replica) {
        super("lockstep", replica);
    }

    @Override
    public String[] getPropertyNames() {
        return source.list().stream().map(KeyValue::key).toArray(String[]::new);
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
