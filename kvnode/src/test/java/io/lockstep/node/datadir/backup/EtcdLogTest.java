package io.lockstep.node.datadir.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogTest {
    private static final String LONG = "x".repeat(2000);

    @TempDir
    Path directory;

    private EtcdLogWriter log;

    @BeforeEach
    void begin() {
        log = new EtcdLogWriter(directory);
    }

    private List<String> after(long appliedIndex) throws IOException {
        List<String> requests = new ArrayList<>();
        new EtcdLog(directory, appliedIndex).replay((index, request) -> requests.add(request.toStringUtf8()));
        return requests;
    }

    private static void zero(Path file, int from, int to) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, from, to, (byte) 0);
        Files.write(file, bytes);
    }

    @Test
    void entries_behindTheStoredCommitIndex_countToo() throws IOException {
        log.entry(1, 1, "a")
                .entry(1, 2, "b")
                .committed(2)
                .entry(1, 3, "")
                .entry(1, 4, "d")
                .end();
        assertThat(after(1)).containsExactly("b", "d");
    }

    @Test
    void entries_overwrittenByLaterLeaders_areLeftOut() throws IOException {
        log.entry(1, 1, "a").entry(1, 2, "old b").entry(1, 3, "old c").entry(1, 4, "old d");
        log.entry(2, 4, "older d").entry(3, 2, "b").entry(3, 3, "older c").cut(4);
        log.entry(4, 3, "c").end();
        assertThat(after(0)).containsExactly("a", "b", "c");
    }

    @Test
    void entries_cancelledByASnapshotFromTheLeader_areLeftOut() throws IOException {
        log.entry(1, 1, "a")
                .entry(1, 2, "b")
                .entry(1, 3, "c")
                .snapshot(2, 2)
                .committed(2)
                .end();
        assertThat(after(2)).isEmpty();
    }

    @Test
    void end_afterAnOverwrite_isTheShorterLogOfTheLaterTerm() throws IOException {
        log.entry(1, 1, "a").entry(1, 2, "b").entry(1, 3, "c").entry(2, 2, "d").end();
        assertThat(new EtcdLog(directory, 1).end()).isEqualTo(new EtcdDataReader.LogEnd(2, 2));
    }

    @Test
    void end_afterASnapshotFromTheLeader_isTheSnapshot() throws IOException {
        log.entry(1, 1, "a").entry(1, 2, "b").entry(1, 3, "c").snapshot(2, 2).end();
        assertThat(new EtcdLog(directory, 2).end()).isEqualTo(new EtcdDataReader.LogEnd(2, 2));
    }

    @Test
    void end_newestFileWithoutEntries_isInTheFileBefore() throws IOException {
        log.entry(1, 1, "a").entry(3, 2, "b").cut(3);
        log.snapshot(1, 1).end();
        assertThat(new EtcdLog(directory, 2).end()).isEqualTo(new EtcdDataReader.LogEnd(3, 2));
    }

    @Test
    void directory_ofARealEtcd_namesItsMemberAndItsLastEntry() throws IOException {
        for (String version : List.of("3.4.23", "3.5.30")) {
            Path killed =
                    EtcdSamples.unpack(version, directory.resolve(version)).resolve("killed");
            try (EtcdDataReader reader =
                    EtcdDataReader.open(killed, EtcdDataReader.Digest.REQUIRED, ReadProgressListener.NONE)) {
                assertThat(reader.database().members()).singleElement().satisfies(member -> {
                    assertThat(member.getID()).isEqualTo(reader.memberId()).isNotZero();
                    assertThat(member.getName()).isNotEmpty();
                    assertThat(member.getPeerURLsList()).isNotEmpty();
                });
                assertThat(reader.logEnd().term()).isPositive();
                assertThat(reader.logEnd().index())
                        .isGreaterThan(reader.database().appliedIndex());
            }
        }
    }

    @Test
    void files_thatTheDatabaseContains_areNotNeeded() throws IOException {
        Files.delete(log.entry(1, 1, "a").cut(2));
        log.entry(1, 2, "b").entry(1, 3, "c").cut(4);
        log.entry(1, 4, "d").end();
        assertThat(after(2)).containsExactly("c", "d");
        assertThatThrownBy(() -> after(0)).hasMessageContaining("lacks the entries 1 to 1");
    }

    @Test
    void file_missingInTheMiddle_isNamed() throws IOException {
        log.entry(1, 1, "a").cut(2);
        Files.delete(log.entry(1, 2, "b").cut(3));
        Path last = log.entry(1, 3, "c").end();
        assertThatThrownBy(() -> after(0)).hasMessageContaining("lacks the file before " + last.getFileName());
    }

    @Test
    @Tag("full")
    void lastFile_missing_isNoticed() throws IOException {
        Path full = log.entry(1, 1, "x".repeat(64_000_000)).cut(2);
        assertThatThrownBy(() -> after(1)).hasMessageContaining("lacks the file after " + full.getFileName());
    }

    @Test
    @Tag("full")
    void lastFile_justFilledByASmallWrite_needsNoNextOne() throws IOException {
        log.entry(1, 1, "x".repeat(63_999_000)).entry(1, 2, LONG).cut(3);
        assertThat(after(1)).containsExactly(LONG);
    }

    @Test
    void log_behindTheDatabaseOrItsOwnCommitIndex_isRefused() throws IOException {
        log.entry(1, 1, "a").committed(2).end();
        assertThatThrownBy(() -> after(0)).hasMessageContaining("ends at entry 1, but etcd had reached entry 2");
        assertThatThrownBy(() -> after(3)).hasMessageContaining("ends at entry 1, but etcd had reached entry 3");
    }

    @Test
    void database_olderThanASnapshotFromTheLeader_isRefused() throws IOException {
        log.entry(1, 1, "a").snapshot(2, 50).committed(50).end();
        assertThatThrownBy(() -> after(1))
                .hasMessageContaining("continues after entry 50, but the database ends at entry 1");
    }

    @Test
    void lastRecord_tornByACrash_isDropped() throws IOException {
        zero(log.entry(1, 1, "a").entry(1, 2, LONG).end(), 512, 1024);
        assertThat(after(0)).containsExactly("a");
    }

    @Test
    @Tag("full")
    void lastRecord_tornWhereItMakesTheFileGrow_isDropped() throws IOException {
        Path file = log.entry(1, 1, "a").entry(1, 2, "x".repeat(64_000_100)).end();
        try (RandomAccessFile cut = new RandomAccessFile(file.toFile(), "rw")) {
            cut.setLength(64_000_000);
        }
        assertThat(after(0)).containsExactly("a");
    }

    @Test
    void emptySector_beforeOtherRecords_isDamage() throws IOException {
        zero(log.entry(1, 1, LONG).entry(1, 2, "b").end(), 512, 1024);
        assertThatThrownBy(() -> after(0)).hasMessageContaining("is damaged at byte 16");
    }

    @Test
    void lastRecord_withAWrongByte_isDamage() throws IOException {
        zero(log.entry(1, 1, LONG).end(), 700, 701);
        assertThatThrownBy(() -> after(0)).hasMessageContaining("is damaged at byte 16");
    }

    @Test
    void file_copiedInPart_isRefused() throws IOException {
        Path file = log.entry(1, 1, LONG).end();
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 1000));
        assertThatThrownBy(() -> after(0)).hasMessageContaining("is cut off at byte 1000");
    }
}
