package io.lockstep.node.datadir.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.FuzzFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any file is read as a database of etcd, or refused with a {@link BackupException}. */
public final class BboltFuzzTest {
    public static List<byte[]> samples() throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            return List.of(
                    Files.readAllBytes(
                            EtcdSamples.unpack("3.4.23", folder.path().resolve("a"))
                                    .resolve(EtcdSamples.DATABASE)),
                    Files.readAllBytes(
                            EtcdSamples.unpack("3.5.30", folder.path().resolve("b"))
                                    .resolve("snapshot.db")));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        try {
            read(input);
        } catch (BackupException refused) {
            assertThat(refused.getMessage()).doesNotContain("\n");
        }
    }

    private static long read(byte[] input) throws IOException {
        try (FuzzFolder folder = new FuzzFolder();
                EtcdDatabase database = EtcdDatabase.open(folder.write("db", input))) {
            assertThat(database.appliedIndex()).isNotNegative();
            database.authRevision();
            database.leases(lease -> assertThat(lease.getID()).isNotZero());
            database.users();
            database.alarms(alarm -> {});
            database.members();
            return database.summary(ReadProgressListener.NONE).revision();
        }
    }

    @Test
    void samples_areRead() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(read(sample)).isEqualTo(54);
        }
    }
}
