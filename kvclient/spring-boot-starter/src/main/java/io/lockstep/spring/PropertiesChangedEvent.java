package io.lockstep.spring;

import java.util.Set;

/**
 * The application event for changes below {@code lockstep.config.prefix}. The {@code Environment} already has the new
 * values. The changes of one transaction come in one event, and changes in quick succession may be merged. Listeners
 * get one event at a time, and may block.
 *
 * @param names the properties that are new, changed or gone; never empty
 */
public record PropertiesChangedEvent(Set<String> names) {
    public PropertiesChangedEvent {
        names = Set.copyOf(names);
    }
}
