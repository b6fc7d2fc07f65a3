package io.lockstep.node;

import static io.lockstep.node.StoredMembers.LEARNER_TLS_URLS;
import static io.lockstep.node.StoredMembers.MOVED_URLS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The changes of peer addresses that a release has stored are kept: see {@link StoredMembers}. The other tests of the
 * samples compare hashes, which don't cover the member list.
 */
@Tag("full")
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"/stored-by-90336de.zip.gz", "/stored-by-b1db35f.zip.gz"})
class StoredMembersTest {
    /** The address with which an embedded node bootstraps. Its first label is random. */
    private static final String RAFT_ADDRESS = "*.invalid:1";

    @Parameter
    String sample;

    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"moved-stopped", "moved-killed"})
    void movedMember_afterARestart_acceptsWritesAndKeepsTheMemberList(String part) throws IOException {
        Path directory = part(part);
        try (KvNode node = StoredSites.start(directory)) {
            StoredSample.put(node.channel(), "after", "the move", 0);
        }

        try (OfflineMemberState state = OfflineMemberState.read(directory, temp)) {
            assertChanged(state.members());
        }
    }

    @Test
    void archive_isReplayedToTheSameMemberList() throws IOException {
        Path backup = temp.resolve("replayed.db");
        try (ArchiveReader archive = ArchiveReader.in(
                        EncryptingStore.open(part("archive").toString(), Optional.of(part("archive.key")), false));
                ReplayedState replay = archive.restore(RestoreTarget.LATEST, "", temp, ReadProgressListener.NONE);
                OutputStream out = Files.newOutputStream(backup)) {
            replay.writeTo(out);
        }

        Path files = Files.createDirectory(temp.resolve("unpacked"));
        long clusterId = BackupReader.unpack(backup, files, false, ReadProgressListener.NONE)
                .manifest()
                .getClusterId();
        try (OfflineMemberState state =
                OfflineMemberState.ofBackup(files, clusterId, Files.createDirectory(temp.resolve("scratch")))) {
            assertChanged(state.members());
        }
    }

    private Path part(String name) throws IOException {
        return StoredDataTest.unpack(sample, name, temp);
    }

    private static void assertChanged(List<MemberRecord> members) {
        assertThat(members)
                .extracting(
                        member -> List.copyOf(member.getPeerUrlsList()),
                        member -> member.getRaftAddress().replaceFirst("^[^.]+", "*"),
                        MemberRecord::getAwaitsTls)
                .containsExactlyInAnyOrder(tuple(MOVED_URLS, RAFT_ADDRESS, true), tuple(LEARNER_TLS_URLS, "", false));
    }
}
