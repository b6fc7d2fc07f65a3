package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.proto.site.History;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Gives the planner the facts that only an object's content shows, and not its name. The planner asks about few
 * objects.
 */
public interface ArchiveContents {
    /** @param entries the time and the log index of each entry */
    record Outline(long afterIndex, List<TimeLookupResult.Stamped> entries) {
        long lastIndex() {
            return entries.isEmpty()
                    ? afterIndex
                    : entries.get(entries.size() - 1).place();
        }
    }

    record Reached(long index, long revision) {}

    Outline outline(ObjectName segment) throws IOException;

    /**
     * Whether a segment contains, or directly follows, the last entry of another segment. Entries are compared byte for
     * byte.
     */
    boolean hasEndOf(ObjectName segment, ObjectName other) throws IOException;

    /** Describes the first request of an entry; empty if the segment has none there. */
    Optional<String> change(ObjectName segment, long index) throws IOException;

    /** Returns the history at a branch's end; empty if it can't be read. */
    Optional<History> history(LogBranch branch) throws IOException;

    /** Says why a branch's history can't be read, if the operator can fix that, as with a missing encryption key. */
    default Optional<String> obstacle(LogBranch branch) {
        return Optional.empty();
    }

    /** Replays a plan, which may take long. Returns empty if all its bases are beyond its position. */
    Optional<Reached> reach(RestorePlan plan) throws IOException;
}
