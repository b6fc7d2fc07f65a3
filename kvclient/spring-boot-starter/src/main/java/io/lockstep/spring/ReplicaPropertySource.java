package io.lockstep.spring;

import io.lockstep.client.KeyValue;
import io.lockstep.client.Replica;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/** Exposes the keys of a replica as properties. A lookup sees a change as soon as the replica does. */
final class ReplicaPropertySource extends EnumerablePropertySource<Replica> {
    /** Within brackets, a slash is part of a map's key, as in {@code routes[/api]}. */
    private static final Pattern SEPARATOR = Pattern.compile("/(?![^\\[]*])");

    /** The keys by the names of their properties, as of this revision or a later one. */
    private record Index(long revision, Map<String, KeyValue> keys) {}

    /** Any thread that reads a property may replace it. */
    private volatile Index index = new Index(-1, Map.of());

    ReplicaPropertySource(Replica replica) {
        super("lockstep", replica);
    }

    /** A key or a value that is not text must not disturb the other properties. */
    static String name(KeyValue key) {
        return withDots(key.keyBytes().toStringUtf8());
    }

    private static String withDots(String name) {
        return SEPARATOR.matcher(name).replaceAll(".");
    }

    /** If two keys have the same name, the first one counts, so {@code db.url} wins over {@code db/url}. */
    Map<String, KeyValue> keysByName() {
        long revision = source.revision();
        Index current = index;
        if (current.revision() != revision) {
            Map<String, KeyValue> keys = new LinkedHashMap<>();
            source.list().forEach(key -> keys.putIfAbsent(name(key), key));
            current = new Index(revision, keys);
            index = current;
        }
        return current.keys();
    }

    @Override
    public String[] getPropertyNames() {
        return keysByName().keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable String getProperty(String name) {
        KeyValue key = keysByName().get(withDots(name));
        return key == null ? null : key.value();
    }

    @Override
    public boolean containsProperty(String name) {
        return keysByName().containsKey(withDots(name));
    }
}
