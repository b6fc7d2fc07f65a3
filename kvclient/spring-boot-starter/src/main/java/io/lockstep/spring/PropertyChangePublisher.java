package io.lockstep.spring;

import com.google.protobuf.ByteString;
import io.lockstep.client.Replica;
import io.lockstep.client.WatchEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Publishes a {@link PropertiesChangedEvent} whenever the replica differs from the last published state. It starts once
 * the application's listeners exist, and first reports the changes made while the beans were being created.
 */
final class PropertyChangePublisher implements ApplicationListener<ApplicationContextEvent> {
    private final ReplicaPropertySource properties;
    private final Replica replica;
    private final ApplicationContext application;

    /** Guarded by this: the thread that starts the application and the replica's thread both publish. */
    private Map<String, ByteString> known;

    PropertyChangePublisher(ReplicaPropertySource properties, ApplicationContext application) {
        this.properties = properties;
        this.replica = properties.getSource();
        this.application = application;
        this.known = values();
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (!event.getApplicationContext().equals(application)) {
            return; // the event is from a child context, such as that of the management port
        }
        if (event instanceof ContextRefreshedEvent) {
            replica.onChange(this::changed);
            publish();
        } else if (event instanceof ContextClosedEvent) {
            replica.close();
        }
    }

    /**
     * Publishes an event, unless this change has been published already. The event for the first change of a
     * transaction covers the whole transaction, so its other changes need no comparison of all keys.
     */
    private synchronized void changed(WatchEvent change) {
        if (!Objects.equals(
                known.get(ReplicaPropertySource.name(change.keyValue())),
                change.deleted() ? null : change.keyValue().valueBytes())) {
            publish();
        }
    }

    private synchronized void publish() {
        Map<String, ByteString> before = known;
        Map<String, ByteString> now = values();
        known = now;
        Set<String> names = new HashSet<>(before.keySet());
        names.addAll(now.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), now.get(name)));
        if (!names.isEmpty()) {
            application.publishEvent(new PropertiesChangedEvent(names));
        }
    }

    private Map<String, ByteString> values() {
        Map<String, ByteString> values = new HashMap<>();
        properties.keysByName().forEach((name, key) -> values.put(name, key.valueBytes()));
        return values;
    }
}
