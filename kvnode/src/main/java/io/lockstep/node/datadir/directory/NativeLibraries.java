package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.state.storage.Database;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads the native code of RocksDB and netty, which both unpack it into the temporary folder. In containers that folder
 * is often read-only or mounted noexec. A folder in the data directory is then used instead.
 */
public final class NativeLibraries {
    private static final String TEMPORARY = "java.io.tmpdir";
    private static final String NETTYS = "io.netty.native.workdir";
    private static final String JNAS = "jna.tmpdir";

    private NativeLibraries() {}

    /**
     * Makes sure that the native libraries can be loaded. They load once per JVM, so the first node determines the
     * folder.
     *
     * @param directory the node's data directory
     * @throws IOException with a one-line message that says what to set
     */
    public static void load(Path directory) throws IOException {
        load(directory, Path.of(System.getProperty(TEMPORARY)));
    }

    static void load(Path directory, Path temporary) throws IOException {
        Path own = DataDirEntry.NATIVE.in(directory);
        DurableFiles.delete(own); // delete what an earlier run left
        if (mayExecute(temporary)) {
            return;
        }
        if (!mayExecute(own)) {
            throw new IOException("native code can't be unpacked, because both " + temporary + " and " + directory
                    + " are read-only or mounted noexec: set JAVA_TOOL_OPTIONS=-D" + TEMPORARY
                    + "=DIR to a folder that is writable and executable");
        }
        if (System.getProperty(NETTYS) == null) {
            System.setProperty(NETTYS, own.toString());
        }
        Database.loadLibrary(own);
    }

    /** Makes JNA unpack its code where netty does. It would use the home folder, which may be the data directory. */
    public static void prepareJna() {
        System.getProperties().putIfAbsent(JNAS, System.getProperty(NETTYS, System.getProperty(TEMPORARY)));
    }

    private static boolean mayExecute(Path folder) {
        try {
            Files.createDirectories(folder);
            Path probe = Files.createTempFile(folder, "lockstep", null, PosixFiles.permissions(folder, "rwx------"));
            try {
                return !PosixFiles.isSupportedAt(probe) || Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }
}
