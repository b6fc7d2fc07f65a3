package io.lockstep.node.datadir.recover;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.base.layout.EtcdGuardFile;
import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.directory.TwoStores;
import io.lockstep.node.datadir.identity.RestoreMarkerFile;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.state.apply.StateRestorer;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the content of a data directory by a recovered state. The old content moves into a subfolder, so the
 * directory may be a mount point, and keeps its owner.
 *
 * <p><b>Crash safety.</b> The file {@code RECOVERING} names that subfolder, and keeps nodes out. It is written before
 * anything moves, and renamed to {@code RECOVERED} at the end. The subfolder gets its name only when it is complete.
 * Until the recovered member has taken part in its cluster, the subfolder still counts as the member's data. So a
 * recovery can be repeated from the start, wherever it was interrupted and on whichever machines it had finished.
 */
record DirectorySwap(Path directory) {
    /** Returns the folder with the member's data. It first completes a move that was interrupted, and fails if there are two stores. */
    Path data() throws IOException {
        if (Files.exists(unfinished())) {
            try (DataDirectory _ = DataDirectory.open(directory)) {
                return setAside(folderIn(unfinished()));
            }
        }
        TwoStores.refuse(directory);
        return isUnused() ? folderIn(DataDirEntry.RECOVERED.in(directory)) : directory;
    }

    /** Whether the directory holds a recovered state with which no member has voted yet. */
    private boolean isUnused() throws IOException {
        Path marker = DataDirEntry.RECOVERED.in(directory);
        try {
            return Files.exists(marker)
                    && !DataDirIdentity.hasParticipated(directory)
                    && Files.exists(folderIn(marker));
        } catch (RaftStartException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    boolean isRecoveredBy(String token) throws IOException {
        Path origin = DataDirEntry.RESTORED.in(directory);
        return !Files.exists(unfinished())
                && Files.exists(origin)
                && Files.readString(origin).strip().equals(token);
    }

    /** Returns a number that changes whenever a member runs on this data; 0 if there is no log. */
    static long fingerprint(Path data) throws IOException {
        Path etcd = data.resolve(DataDirEntry.OF_ETCD);
        List<Path> files = entries(Files.isDirectory(etcd) ? etcd.resolve("wal") : DataDirEntry.LOG.in(data));
        Hasher hash = Hashing.sha256().newHasher();
        for (Path file : files) {
            hash.putUnencodedChars(file.getFileName().toString())
                    .putLong(Files.size(file))
                    .putLong(Files.getLastModifiedTime(file).toMillis());
        }
        return files.isEmpty() ? 0 : hash.hash().asLong();
    }

    static boolean isEmpty(Path data) throws IOException {
        if (Files.exists(data.resolve("snap"))) {
            throw new IOException(data + " is a part of etcd's data directory: name the directory that contains it");
        }
        if (new DataDirState(data).hasKeys()) {
            return false;
        }
        // Files.exists is also false in a directory that this user may not read; the listing then fails.
        entries(data);
        return true;
    }

    /**
     * Installs the state, and returns the folder with the old data.
     *
     * @param fingerprint that of the data on which the decision was based
     */
    Path replace(long fingerprint, String token, StateRestorer.Unpacker state, StateRestorer.Changes changes)
            throws IOException {
        Path data = data();
        try (DataDirectory _ = DataDirectory.open(directory)) {
            try {
                requireUnchanged(data, fingerprint);
                return swap(data, token, state, changes);
            } finally {
                DataDirectory.keepOwner(directory);
            }
        }
    }

    /** Fails unless the data still has the fingerprint on which the decision was based. */
    void requireUnchanged(Path data, long fingerprint) throws IOException {
        if (fingerprint(data) != fingerprint || (!data.equals(directory) && !isPending())) {
            throw new IOException("the member in " + directory + " has run since it was examined, and may have"
                    + " newer writes: stop all members, and begin again with new reports");
        }
    }

    /** Whether a recovery has begun here, and its cluster has not started. */
    boolean isPending() throws IOException {
        return Files.exists(unfinished()) || isUnused();
    }

    private Path swap(Path data, String token, StateRestorer.Unpacker state, StateRestorer.Changes changes)
            throws IOException {
        boolean isRepeated = !data.equals(directory);
        Path old = isRepeated ? data : directory.resolve(DataDirEntry.BEFORE_RECOVERY + token);
        begin(old);
        setAside(isRepeated ? old.resolve("attempt-" + Long.toHexString(DataDirIdentity.newNonce())) : old);
        StateRestorer.make(DataDirEntry.STATE.in(directory), state, changes);
        RestoreMarkerFile.write(directory, token);
        new EtcdGuardFile(directory).write();
        DataDirectory.keepOwner(directory);
        rename(unfinished(), DataDirEntry.RECOVERED.in(directory));
        return old;
    }

    /** Moves the member's data into a subfolder, and returns that; empty if it has none. The caller holds the lock. */
    Optional<Path> clear(String token) throws IOException {
        Optional<Path> old = entries(directory).stream().anyMatch(DirectorySwap::moves)
                ? Optional.of(directory.resolve(DataDirEntry.BEFORE_RECOVERY + token))
                : Optional.empty();
        if (old.isPresent()) {
            begin(old.get());
            setAside(old.get());
        }
        Files.deleteIfExists(unfinished());
        PosixFiles.sync(directory);
        return old;
    }

    private void begin(Path old) throws IOException {
        DurableFiles.write(unfinished(), old.getFileName().toString().getBytes(StandardCharsets.UTF_8));
    }

    private Path setAside(Path folder) throws IOException {
        if (Files.exists(folder)) {
            return folder;
        }
        Path part = folder.resolveSibling(folder.getFileName() + ".part");
        DataDirectory.create(part);
        for (Path entry : entries(directory)) {
            if (entry.equals(DataDirEntry.RAFT.in(directory)) && isOnOwnDisk(entry)) {
                setAsideWithin(entry, part);
            } else if (moves(entry)) {
                rename(entry, part.resolve(entry.getFileName()));
            }
        }
        rename(part, folder);
        return folder;
    }

    private static boolean moves(Path entry) {
        return DataDirEntry.named(entry)
                .map(own -> !own.has(DataDirEntry.Trait.STAYS))
                .orElse(entry.endsWith(DataDirEntry.OF_ETCD));
    }

    private boolean isOnOwnDisk(Path entry) throws IOException {
        return Files.isDirectory(entry)
                && (Files.isSymbolicLink(entry) || !Files.getFileStore(entry).equals(Files.getFileStore(directory)));
    }

    /**
     * Sets the log aside on its own disk, in lost+found, the only folder that a node ignores there. A link points to
     * it.
     */
    private static void setAsideWithin(Path raft, Path part) throws IOException {
        Path kept = DataDirEntry.LOST_AND_FOUND.in(raft.toRealPath()).resolve(part.getFileName());
        Files.createDirectories(kept);
        for (Path entry : entries(raft)) {
            if (!entry.endsWith(DataDirEntry.LOST_AND_FOUND.fileName())) {
                rename(entry, kept.resolve(entry.getFileName()));
            }
        }
        if (!Files.isSymbolicLink(DataDirEntry.RAFT.in(part))) {
            Files.createSymbolicLink(DataDirEntry.RAFT.in(part), kept);
        }
    }

    private Path unfinished() {
        return DataDirEntry.RECOVERING.in(directory);
    }

    private Path folderIn(Path marker) throws IOException {
        String name = Files.readString(marker);
        if (!name.matches(DataDirEntry.BEFORE_RECOVERY + "[\\w-]+")) {
            throw new IOException(
                    marker + " is damaged: it must name the folder before-recovery-... with the old data");
        }
        return directory.resolve(name);
    }

    private static List<Path> entries(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.sorted().toList();
        }
    }

    private static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        PosixFiles.sync(to.resolveSibling("."));
        PosixFiles.sync(from.resolveSibling("."));
    }
}
