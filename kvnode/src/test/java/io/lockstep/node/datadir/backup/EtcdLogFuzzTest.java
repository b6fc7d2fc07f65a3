package io.lockstep.node.datadir.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.FuzzFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads each input both as a file of etcd's log and as a single request, since few inputs have valid checksums. */
public final class EtcdLogFuzzTest {
    /** Returns a log, followed by each of its requests. */
    public static List<byte[]> samples() throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            byte[] log = Files.readAllBytes(
                    EtcdSamples.unpack("3.5.30", folder.path()).resolve(EtcdSamples.LOG));
            List<byte[]> samples = new ArrayList<>(List.of(log));
            requestsIn(log).forEach(request -> samples.add(request.toByteArray()));
            return samples;
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        try {
            requestsIn(input);
        } catch (BackupException refused) {
            assertThat(refused.getMessage()).doesNotContain("\n");
        }
        try {
            EtcdRequestConverter.command(ByteString.copyFrom(input), "place").ifPresent(command -> {
                assertThat(command.getUserAdd().getPassword()).isEmpty();
                assertThat(command.getUserChangePassword().getPassword()).isEmpty();
            });
        } catch (IllegalArgumentException | InvalidProtocolBufferException refused) {
            // EtcdDataReader turns both exceptions into a message for the operator.
        }
    }

    private static List<ByteString> requestsIn(byte[] log) throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            folder.write("0000000000000000-0000000000000000.wal", log);
            List<ByteString> requests = new ArrayList<>();
            new EtcdLog(folder.path(), 0).replay((index, request) -> requests.add(request));
            return requests;
        }
    }

    @Test
    void samples_areRead() throws IOException {
        List<byte[]> samples = samples();
        assertThat(EtcdRequestConverter.command(ByteString.copyFrom(samples.get(20)), "place")
                        .orElseThrow()
                        .hasPut())
                .isTrue();
        for (byte[] sample : samples) {
            fuzzerTestOneInput(sample);
        }
    }
}
