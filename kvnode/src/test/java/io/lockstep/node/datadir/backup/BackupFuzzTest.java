package io.lockstep.node.datadir.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.FuzzFolder;
import io.lockstep.proto.backup.BackupFile;
import io.lockstep.proto.backup.BackupManifest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Any input is either unpacked, without writing outside its directory, or refused with a {@link BackupException}. */
public final class BackupFuzzTest {
    private static final int MANIFEST_AT = BackupFormat.MAGIC.length + 2 * Integer.BYTES;

    public static List<byte[]> samples() throws IOException {
        return List.of(backupOf("000001.sst", "000002.sst", "CURRENT"), backupOf());
    }

    private static byte[] backupOf(String... names) throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            BackupManifest.Builder manifest =
                    BackupManifest.newBuilder().setStateFormat(2).setRevision(9);
            for (String name : names) {
                folder.write(name, new byte[3]);
                manifest.addFiles(BackupFile.newBuilder().setName(name).setSizeBytes(3));
            }
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (BackupStreamer streamer = new BackupStreamer(folder.path(), manifest.build())) {
                for (ByteString piece = streamer.next(); piece != null; piece = streamer.next()) {
                    piece.writeTo(out);
                }
            }
            return out.toByteArray();
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        try {
            unpack(withRightChecksum(input));
        } catch (BackupException refused) {
            assertThat(refused.getMessage()).doesNotContain("\n");
        }
    }

    /** Corrects the manifest's checksum, so that mutated manifests reach the parser. */
    private static byte[] withRightChecksum(byte[] input) {
        ByteBuffer file = ByteBuffer.wrap(input.clone());
        int length = input.length < MANIFEST_AT ? -1 : file.getInt(MANIFEST_AT - Integer.BYTES);
        if (length >= 0 && length <= input.length - MANIFEST_AT - BackupFormat.CRC_BYTES) {
            CRC32C crc = new CRC32C();
            crc.update(input, 0, MANIFEST_AT + length);
            file.putInt(MANIFEST_AT + length, (int) crc.getValue());
        }
        return file.array();
    }

    private static BackupManifest unpack(byte[] input) throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            Path target = Files.createDirectory(folder.path().resolve("target"));
            try {
                return BackupReader.unpack(folder.write("backup", input), target, true, ReadProgressListener.NONE)
                        .manifest();
            } finally {
                assertThat(folder.path().toFile().list()).containsOnly("backup", "target");
            }
        }
    }

    @Test
    void samples_areUnpacked() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(withRightChecksum(sample)).isEqualTo(sample);
            assertThat(unpack(sample).getRevision()).isEqualTo(9);
        }
    }

    @Test
    void manifest_thatNamesAFileTwice_isRefusedAsDamaged() throws IOException {
        byte[] twice = backupOf("a", "a");
        assertThatThrownBy(() -> unpack(twice))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("the name of a file");
    }
}
