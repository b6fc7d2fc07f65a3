package io.lockstep.node.base.layout;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The file {@code member} in a data directory. etcd needs a folder of that name, so it exits instead of starting as an empty store next to
 * Lockstep's data.
 *
 * <p>Scripts for etcd treat {@code member} as all of the data, and delete, copy or move it. The methods here notice that.
 */
public record EtcdGuardFile(Path directory) {
    private static final String TEXT = """
            This directory holds data of Lockstep, in the folders raft and state. etcd can't read it, and this file keeps etcd from starting empty here.
            To go back to etcd, run "kv snapshot save etcd.db --format etcd --data-dir THIS-DIRECTORY", and restore that file with etcd's etcdutl.
            To wipe, copy or restore this member, use the whole directory. This file holds no data. Don't delete it.
            """;
    private static final String RESTORED = "This directory has not been started since it was restored from ";

    private static final Pattern OLD_RELEASE = Pattern.compile("product-version=0\\.[1-7]\\.");
    private static final int MAX_BYTES = 1 << 20;

    private Path file() {
        return DataDirEntry.GUARD.in(directory);
    }

    public boolean exists() {
        return Files.isRegularFile(file());
    }

    /** Writes the file unless it is there. Returns false if a folder with content has its name. */
    public boolean write() throws IOException {
        return write(TEXT);
    }

    /** Like {@link #write}, for a directory that has just been restored. */
    public void writeAfterRestore() throws IOException {
        write(TEXT + RESTORED + read(DataDirEntry.RESTORED.in(directory)));
    }

    private boolean write(String text) throws IOException {
        if (Files.isDirectory(file()) && !file().toFile().delete()) {
            return false;
        }
        if (!read(file()).equals(text)) {
            DurableFiles.write(file(), text.getBytes(StandardCharsets.UTF_8));
        }
        return true;
    }

    /** Whether the file has come here without the data of its own directory. A start would then serve other data than intended, or none. */
    public boolean isStray() {
        if (!exists()) {
            return false;
        }
        DataDirState state = new DataDirState(directory);
        if (!read(file()).contains(RESTORED)) {
            return !state.wasUsed() && !DataDirEntry.LOCK.isIn(directory);
        }
        boolean isOfThisRestore =
                state.isRestored() && read(file()).endsWith(read(DataDirEntry.RESTORED.in(directory)));
        // The first start rewrites this file, unless it is that of an older release.
        boolean wasRewritten = DataDirEntry.FORMAT.isIn(directory)
                && !OLD_RELEASE.matcher(read(DataDirEntry.FORMAT.in(directory))).find();
        return !isOfThisRestore || wasRewritten;
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        } catch (IOException missing) {
            return "";
        }
    }
}
