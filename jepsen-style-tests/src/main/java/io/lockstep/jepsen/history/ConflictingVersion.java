package io.lockstep.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * One version in a conflict of a shared key.
 *
 * @param origin the id of the history that wrote the version; together with the number, it names the version
 * @param site the name of the site that wrote the version
 * @param value null for a deletion
 */
public record ConflictingVersion(
        String key,
        long origin,
        long number,
        String site,
        @Nullable String value) {
    @Override
    public String toString() {
        return (value == null ? "deleted" : value) + " by " + site;
    }
}
