package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.Revisions;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.node.state.storage.Tables;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The cluster id and members of a state on disk, read before a node opens it. The log may be ahead of the state.
 *
 * @param isEmpty whether the state has no applied entry and no keys from a backup
 */
public record StoredState(long clusterId, List<MemberRecord> members, boolean isEmpty) {
    private static final long CACHE_BYTES = 32L << 20;

    public StoredState {
        members = List.copyOf(members);
    }

    /**
     * Reads the state in a directory; empty if there is none.
     *
     * @throws StateOpenException with a one-line message for a person
     */
    public static Optional<StoredState> in(Path directory) {
        return current(directory).map(StoredState::read);
    }

    private static Optional<Path> current(Path directory) {
        return Files.isDirectory(directory) ? StateDirectory.open(directory).current() : Optional.empty();
    }

    private static StoredState read(Path path) {
        try (StorageMemory memory = new StorageMemory(CACHE_BYTES, CACHE_BYTES)) {
            Database database = Database.open(path, memory);
            try {
                long clusterId = StateDatabases.identity(database).clusterId();
                StateMeta.Position position = StateMeta.position(database);
                boolean isEmpty = position.applied().begunIndex() == 0
                        && position.revisions().equals(Revisions.NEW_STORE);
                return new StoredState(clusterId, StateMeta.members(database), isEmpty);
            } finally {
                database.close();
            }
        }
    }

    /**
     * Verifies a state that nobody has open, and copies it by hard links where it can. Copies nothing if there is no
     * state.
     *
     * @throws StateOpenException with a one-line message for a person
     */
    public static void copy(Path directory, Path target) {
        current(directory).ifPresent(database -> {
            try {
                Tables.verify(database);
            } catch (IOException e) {
                throw new StateOpenException(
                        "the state in " + directory + " is damaged or unreadable (" + e.getMessage()
                                + "): use another member's directory, or restore a backup",
                        e);
            }
            StateDirectory copy = StateDirectory.open(target);
            copy.makeCurrent(copy.bringIn(database));
        });
    }

    /** Deletes a state, so that a crash leaves either all of it or none. */
    public static void delete(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            StateDirectory.open(directory).clear();
        }
    }
}
