package io.lockstep.node.state.apply;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.ConcurrentSync;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages the directory that contains the replicated state. The directory has these entries:
 *
 * <ul>
 *   <li>{@code db-<n>} is a directory with one RocksDB database. There may be several of them.
 *   <li>{@code CURRENT} is a file that names the live database.
 *   <li>{@code FORMAT} is a file that contains the state's format version.
 * </ul>
 *
 * <p>The two files are always replaced as a whole, and never modified in place. When a state is created, its database
 * is completed first, then CURRENT is written, and then FORMAT. A directory with neither file therefore contains no
 * state yet, regardless of what a crash has left in it. A directory that has FORMAT but lacks CURRENT is damaged.
 *
 * <p>When a snapshot is installed, its database is complete and synced to disk before CURRENT names it. A database that
 * CURRENT does not name was left behind by an interrupted installation or by a {@link FallbackCheckpoint}, and is
 * deleted at the next start.
 */
final class StateDirectory {
    /** The lowest format that only releases which can read a log in segments accept. */
    static final int SEGMENTS_FORMAT = 5;

    private static final String FORMAT_FILE = DataDirEntry.STATE_FORMAT.fileName();
    private static final String CURRENT_FILE = DataDirEntry.STATE_CURRENT.fileName();
    private static final String FORMAT_PREFIX = "lockstep-state ";
    private static final String REPAIR =
            "if the directory has just one db-N, write that name into CURRENT; otherwise see docs/operate/recovery.md";
    private static final Pattern DATABASE_NAME = Pattern.compile("db-(\\d{1,18})");

    /** Includes the name under which RocksDB builds a checkpoint. */
    private static final Pattern LEFTOVER_NAME = Pattern.compile(DATABASE_NAME.pattern() + "(\\.tmp)?");

    private final Path directory;

    private StateDirectory(Path directory) {
        this.directory = directory;
    }

    static StateDirectory open(Path directory) {
        try {
            PosixFiles.createRestrictedDirectories(directory);
            StateDirectory opened = new StateDirectory(directory);
            opened.format().ifPresent(format -> StateFormatVersion.require(format, "the state in " + directory));
            return opened;
        } catch (IOException e) {
            throw new StateOpenException(
                    "cannot use the state directory " + directory + ": " + ExceptionMessages.of(e), e);
        }
    }

    /** Returns the version in the FORMAT file; empty if there is no such file yet. */
    OptionalInt format() throws IOException {
        Path file = directory.resolve(FORMAT_FILE);
        if (!Files.exists(file)) {
            return OptionalInt.empty();
        }
        String text = Files.readString(file, StandardCharsets.UTF_8).strip();
        String number = text.startsWith(FORMAT_PREFIX) ? text.substring(FORMAT_PREFIX.length()) : "";
        if (!number.matches("\\d{1,9}")) {
            throw new StateOpenException(file + " does not hold a state format but '" + firstOf(text)
                    + "': this is not a state directory, or it is damaged");
        }
        return OptionalInt.of(Integer.parseInt(number));
    }

    private static String firstOf(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "...";
    }

    /** The current database; empty if there is no state yet. */
    Optional<Path> current() {
        Path file = directory.resolve(CURRENT_FILE);
        try {
            String name = Files.readString(file, StandardCharsets.UTF_8).strip();
            Path database = directory.resolve(name);
            if (!DATABASE_NAME.matcher(name).matches() || !Files.isDirectory(database)) {
                throw new StateOpenException(file + " names '" + firstOf(name)
                        + "', which is not a database in that directory: the state is damaged; " + REPAIR);
            }
            return Optional.of(database);
        } catch (NoSuchFileException absent) {
            if (Files.exists(directory.resolve(FORMAT_FILE))) {
                throw new StateOpenException(
                        "the state in " + directory + " has lost its CURRENT file: it is damaged; " + REPAIR);
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new StateOpenException("cannot read " + file + ": " + ExceptionMessages.of(e), e);
        }
    }

    /** Removes the state, in the reverse order of its creation. */
    void clear() throws IOException {
        for (String file : List.of(FORMAT_FILE, CURRENT_FILE)) {
            Files.deleteIfExists(directory.resolve(file));
            PosixFiles.sync(directory);
        }
        sweepAllBut(Optional.empty());
    }

    /** Removes every database but this one. */
    void sweepAllBut(Optional<Path> live) {
        for (Path database : databases()) {
            if (!Optional.of(database).equals(live)) {
                delete(database);
            }
        }
    }

    /** A path that no database has yet. */
    Path nextDatabase() {
        long highest =
                databases().stream().mapToLong(StateDirectory::numberOf).max().orElse(0);
        return directory.resolve("db-" + (highest + 1));
    }

    /** Creates a directory for a new database, and fsyncs its parent. */
    Path newDatabase() throws IOException {
        Path database = nextDatabase();
        Files.createDirectory(database);
        PosixFiles.sync(directory);
        return database;
    }

    private static long numberOf(Path database) {
        Matcher name = DATABASE_NAME.matcher(database.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(1)) : 0;
    }

    private List<Path> databases() {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> LEFTOVER_NAME
                            .matcher(entry.getFileName().toString())
                            .matches())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    /**
     * Copies a checkpoint into a new database, which is not current yet. Tables never change, so they are hard-linked if the file system
     * can do that. RocksDB appends to the other files, so these are copied. Everything is synchronised on return.
     */
    Path importCheckpoint(Path checkpoint) {
        Path target = nextDatabase();
        try {
            Files.createDirectory(target);
            List<Path> written = new ArrayList<>(List.of(target, directory));
            try (Stream<Path> files = Files.list(checkpoint)) {
                for (Path file : files.sorted().toList()) {
                    Path copy = target.resolve(file.getFileName());
                    linkOrCopy(file, copy);
                    written.add(copy);
                }
            }
            ConcurrentSync.syncAll(written);
            return target;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy the checkpoint " + checkpoint + " into " + directory, e);
        }
    }

    private static void linkOrCopy(Path file, Path copy) throws IOException {
        if (file.getFileName().toString().endsWith(".sst")) {
            PosixFiles.linkOrCopy(file, copy);
        } else {
            Files.copy(file, copy);
        }
    }

    /** Makes the names of the databases durable. */
    void sync() {
        try {
            PosixFiles.sync(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync " + directory, e);
        }
    }

    /** Durably records this database as the live one, in the CURRENT file. */
    void makeCurrent(Path database) {
        replace(CURRENT_FILE, database.getFileName() + "\n");
    }

    /** Marks a new state as complete: from now on a missing CURRENT file means damage. */
    void markCreated(int format) {
        if (!Files.exists(directory.resolve(FORMAT_FILE))) {
            writeFormat(format);
        }
    }

    /** Durably records the format, so that only software that can read it opens the state. Never lowers it. */
    void writeFormat(int format) {
        try {
            if (format > format().orElse(0)) {
                replace(FORMAT_FILE, FORMAT_PREFIX + format + "\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + directory.resolve(FORMAT_FILE), e);
        }
    }

    private void replace(String name, String content) {
        try {
            DurableFiles.write(directory.resolve(name), content.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + directory.resolve(name), e);
        }
    }

    static void delete(Path database) {
        try {
            DurableFiles.delete(database);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + database, e);
        }
    }
}
