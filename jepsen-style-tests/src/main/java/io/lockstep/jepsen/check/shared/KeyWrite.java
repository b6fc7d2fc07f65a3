package io.lockstep.jepsen.check.shared;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one operation did, or may have done, to one key.
 *
 * @param value null for a deletion
 * @param replaced the values that the write replaces if it takes effect. The list is empty if a put or a deletion has
 *     an unknown outcome: it may have replaced any one value
 */
record KeyWrite(Operation operation, String key, @Nullable String value, List<String> replaced) {
    /** Returns an operation's writes, without those that certainly changed nothing. */
    static List<KeyWrite> of(Operation operation) {
        boolean acknowledged = operation.outcome() == Outcome.OK;
        if (!operation.changedStore() && !operation.effectIsOpen()) {
            return List.of();
        }
        if (operation.action() instanceof Action.Resolve resolve) {
            List<String> named = resolve.replaces().stream()
                    .map(ConflictingVersion::value)
                    .filter(Objects::nonNull)
                    .toList();
            return List.of(new KeyWrite(operation, resolve.key(), resolve.value(), named));
        }
        Action.Replace replace = (Action.Replace) operation.action();
        List<KeyWrite> writes = new ArrayList<>();
        replace.puts()
                .forEach((key, value) -> writes.add(new KeyWrite(operation, key, value, previous(operation, key))));
        for (String key : replace.deletes()) {
            List<String> previous = previous(operation, key);
            if (!acknowledged || !previous.isEmpty()) {
                writes.add(new KeyWrite(operation, key, null, previous));
            }
        }
        return List.copyOf(writes);
    }

    private static List<String> previous(Operation operation, String key) {
        return operation.outcome() != Outcome.OK
                ? List.of()
                : operation.known().versions().stream()
                        .filter(version -> version.key().equals(key))
                        .map(KeyVersion::value)
                        .toList();
    }

    boolean isAcknowledged() {
        return operation.outcome() == Outcome.OK;
    }

    /** Returns whether the write was acknowledged with {@code ack=sites}, and no site was missing. */
    boolean isConfirmedByPeer() {
        return isAcknowledged()
                && operation.action() instanceof Action.Replace replace
                && replace.awaitsSites()
                && operation.known().acknowledged().missing().isEmpty();
    }

    boolean isResolution() {
        return operation.action() instanceof Action.Resolve;
    }

    /** Returns whether the write replaces the deletions that its site has, as a put of an absent key does. */
    boolean replacesDeletions() {
        return isResolution() || replaced.isEmpty();
    }
}
