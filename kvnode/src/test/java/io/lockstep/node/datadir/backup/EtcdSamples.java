package io.lockstep.node.datadir.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Data and responses that were recorded from real etcd servers by {@code compat.EtcdRecording}. */
public final class EtcdSamples {
    public static final String DATABASE = "killed/member/snap/db";
    public static final String LOG = "killed/member/wal/0000000000000000-0000000000000000.wal";

    private EtcdSamples() {}

    /** @param version 3.4.23 or 3.5.30 */
    public static Path unpack(String version, Path folder) throws IOException {
        String name = "/stored-by-etcd-" + version + ".zip";
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(EtcdSamples.class.getResourceAsStream(name), name))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return folder;
    }
}
