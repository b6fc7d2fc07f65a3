package io.lockstep.node.archive.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.FuzzFolder;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Any bytes, as a name, as an object or as the content of a segment, are refused in one line or read. */
public final class ArchiveFuzzTest {
    private static final ObjectName NAME =
            new ObjectName(LeaderRun.first(1, 0, 1, 1), 1, 1, 1, 0, ObjectName.Kind.SEGMENT);

    public static List<byte[]> samples() {
        CommandBatch batch = CommandBatch.newBuilder()
                .setTimeMillis(1)
                .addCommands(Command.newBuilder()
                        .setUser("ada")
                        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))))
                .build();
        ArchivedEntry.Builder entry = ArchivedEntry.newBuilder()
                .setIndex(1)
                .setData(ByteString.copyFrom(new byte[] {1}).concat(batch.toByteString()));
        return List.of(
                LogSegment.newBuilder().addEntries(entry).build().toByteArray(),
                NAME.toString().getBytes(StandardCharsets.UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        requestsIn(input);
    }

    /** Returns -1 if the segment is refused. */
    private static int requestsIn(byte[] input) throws IOException {
        String text = new String(input, StandardCharsets.UTF_8);
        List.of(LeaderRun.parseChain(text), ObjectName.parse(NAME.run(), text.substring(text.lastIndexOf('/') + 1)));
        try (FuzzFolder folder = new FuzzFolder();
                EncryptingStore archiveStore =
                        EncryptingStore.open(folder.path().toString(), Optional.empty(), false)) {
            Files.write(folder.path().resolve("raw"), input);
            assertThatThrownBy(() -> archiveStore.get("raw")).isInstanceOf(DamagedObjectException.class);
            archiveStore.put(archiveStore.seal(NAME.toString(), ByteString.copyFrom(input)));
            List<AuditRecord> requests = new ArrayList<>();
            try {
                ArchiveReader archive = ArchiveReader.in(archiveStore);
                AuditTrail.read(
                        archive,
                        archive.planner().excerpts(RestoreTarget.time(0), RestoreTarget.LATEST, note -> {}),
                        requests::add,
                        ReadProgressListener.NONE);
                return requests.size();
            } catch (IOException refused) {
                return -1;
            }
        }
    }

    @Test
    void sample_isRead_andRefusedOnceItIsCut() throws IOException {
        assertThat(requestsIn(samples().get(0))).isEqualTo(1);
        assertThat(requestsIn(Arrays.copyOf(samples().get(0), 9))).isEqualTo(-1);
    }
}
