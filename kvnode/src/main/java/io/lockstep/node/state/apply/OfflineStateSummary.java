package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.SstVerifier;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The cluster id, members and revision of a state on disk, as read before a node opens that state. The Raft log may
 * contain newer entries that are not reflected here.
 *
 * @param isEmpty whether no log entry has been applied to the state, and the state has no keys from a backup
 */
public record OfflineStateSummary(long clusterId, List<MemberRecord> members, boolean isEmpty, long revision) {
    private static final long CACHE_BYTES = 32L << 20;

    public OfflineStateSummary {
        members = List.copyOf(members);
    }

    /**
     * Reads the state in a directory; empty if there is none.
     *
     * @throws StateOpenException with a one-line message for a person
     */
    public static Optional<OfflineStateSummary> in(Path directory) {
        return current(directory).map(OfflineStateSummary::read);
    }

    /**
     * Like {@link #in}, but empty unless the state's feature level is below the floor. It opens no other database.
     */
    public static Optional<OfflineStateSummary> ifBelowFloor(Path directory) throws IOException {
        int floor = StateFormatVersion.of(FeatureLevel.FLOOR);
        return Files.isDirectory(directory)
                        && StateDirectory.open(directory).format().orElse(floor) < floor
                ? in(directory)
                : Optional.empty();
    }

    private static Optional<Path> current(Path directory) {
        return Files.isDirectory(directory) ? StateDirectory.open(directory).current() : Optional.empty();
    }

    private static OfflineStateSummary read(Path path) {
        try (StorageMemory memory = new StorageMemory(CACHE_BYTES, CACHE_BYTES)) {
            Database database = Database.openReadOnly(path, memory);
            try {
                long clusterId = StateDatabaseOpener.identity(database).clusterId();
                StateMetadataRows.Position position = StateMetadataRows.position(database);
                boolean isEmpty = position.applied().begunIndex() == 0
                        && position.revisions().equals(RevisionBounds.NEW_STORE);
                return new OfflineStateSummary(
                        clusterId,
                        StateMetadataRows.members(database),
                        isEmpty,
                        position.revisions().current());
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
                SstVerifier.verify(database);
            } catch (IOException e) {
                throw new StateOpenException(
                        "the state in " + directory + " is damaged or unreadable (" + e.getMessage()
                                + "): use another member's directory, or see docs/operate/recovery.md",
                        e);
            }
            StateDirectory copy = StateDirectory.open(target);
            copy.makeCurrent(copy.importCheckpoint(database));
        });
    }

    /** Rewrites the files of a state that nobody has open. Blocks. Returns false if the disk has too little free space. */
    public static boolean compactFiles(Path directory) {
        Path path = current(directory).orElseThrow(() -> new StateOpenException("there is no state in " + directory));
        read(path); // refuses a state that this release can't open
        try (StorageMemory memory = new StorageMemory(CACHE_BYTES, CACHE_BYTES);
                Database database = Database.open(path, memory)) {
            return database.compact();
        }
    }

    /** Deletes a state, so that a crash leaves either all of it or none. */
    public static void delete(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            StateDirectory.open(directory).clear();
        }
    }
}
