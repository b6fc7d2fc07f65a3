package io.lockstep.node.raft.conversion;

import static io.lockstep.node.raft.log.Entries.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.google.common.primitives.Bytes;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.log.Entries;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.SegmentLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts with a log as release 0.3.0 leaves it: a configuration, a large entry in a file, and more entries in a table and
 * in the WAL. The copy needs two segments.
 */
class LogConversionTest {
    private static final int LARGE_BYTES = 70_000;
    private static final int LAST = 50;

    @TempDir
    Path folder;

    private final List<LogEntry> written = new ArrayList<>();
    private Path directory;

    @BeforeEach
    void writeOldLog() throws IOException {
        directory = Files.createDirectories(folder.resolve("first/log"));
        written.add(Entries.configuration(1, 1));
        written.add(data(2, 1, LARGE_BYTES));
        LongStream.rangeClosed(3, LAST).forEach(index -> written.add(data(index, 1, LogConversion.APPEND_BYTES / 10)));
        List<LogEntry> stored = new ArrayList<>(written);
        stored.set(1, stubOf(written.get(1)));
        OldLog.write(directory, stored.subList(0, 30));
        OldLog.write(directory, stored.subList(30, LAST));
        Entries.mark(directory, LAST, 1);
    }

    private LogEntry stubOf(LogEntry entry) throws IOException {
        Files.write(directory.resolve("1-2.entries"), entry.getData().array());
        LogEntry stub = new LogEntry(EntryType.ENTRY_TYPE_UNKNOWN);
        stub.setId(entry.getId());
        stub.setChecksum(entry.getChecksum());
        stub.setData(ByteBuffer.allocate(28)
                .putInt(LARGE_BYTES)
                .putLong(1)
                .putLong(2)
                .putLong(0)
                .flip());
        return stub;
    }

    private void convert(long coveredIndex) throws IOException, RaftStartException {
        LogConversion.convert(directory, coveredIndex, () -> {});
    }

    private GuardedLogStorage open() throws IOException, RaftStartException {
        return GuardedLogStorage.open(directory, () -> 0, 0, RaftMetrics.NONE, broken -> {});
    }

    private void assertConverted(int first) throws Exception {
        assertThat(Entries.filesIn(directory)).allMatch(name -> name.endsWith(".segment"));
        GuardedLogStorage log = open();
        try {
            assertThat(log.getFirstLogIndex()).as("the first index").isEqualTo(first);
            assertThat(log.getLastLogIndex()).as("the last index").isEqualTo(LAST);
            for (LogEntry entry : written.subList(first - 1, LAST)) {
                assertThat(log.getEntry(entry.getId().getIndex()).checksum())
                        .as("entry %s", entry.getId())
                        .isEqualTo(entry.getChecksum());
            }
            LogStorageOptions options = new LogStorageOptions();
            options.setConfigurationManager(new ConfigurationManager());
            log.init(options);
            assertThat(options.getConfigurationManager().getLastConfiguration().isEmpty())
                    .isEqualTo(first > 1);
        } finally {
            log.shutdown();
        }
    }

    /** Returns a hash of each file, by its name. */
    private Map<String, Integer> contents() throws IOException {
        Map<String, Integer> hashes = new HashMap<>();
        for (String name : Entries.filesIn(directory)) {
            hashes.put(name, Arrays.hashCode(Files.readAllBytes(directory.resolve(name))));
        }
        return hashes;
    }

    private void assertRefusedAndUnchanged(long coveredIndex, String reason) throws IOException {
        Map<String, Integer> before = contents();
        assertThatThrownBy(() -> LogConversion.convert(directory, coveredIndex, () -> {
                    throw new AssertionError("the old release must still be able to start");
                }))
                .isInstanceOf(RaftStartException.class)
                .hasMessageContainingAll("the Raft log can't be opened", reason);
        assertThat(contents()).isEqualTo(before);
    }

    /** Leaves the beginning of a copy, as a release does that has crashed during its migration. */
    private void copyInPart(long term) throws IOException {
        try (SegmentLog copy = SegmentLog.create(directory, 1, SegmentLog.SEGMENT_BYTES)) {
            copy.append(List.of(Entries.configuration(1, term), data(2, term, LARGE_BYTES)));
        }
    }

    private static Path copyOfLog(Path from, Path parent) {
        try {
            Path copy = Entries.copy(from, parent.resolve("log"));
            Files.copy(from.resolveSibling("log.mark"), copy.resolveSibling("log.mark"));
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void conversion_killedAfterAnyStep_losesNothing_andIsCompletedLater() throws Exception {
        copyInPart(7); // with entries that a leader has replaced since then
        List<Path> killed = new ArrayList<>();
        AtomicBoolean excluded = new AtomicBoolean();
        new LogConversion(directory, () -> excluded.set(true), () -> {
                    assertThat(RocksLog.isIn(directory) || excluded.get())
                            .as("an old release finds its log, or refuses to start")
                            .isTrue();
                    killed.add(copyOfLog(directory, folder.resolve("killed-" + killed.size())));
                })
                .run(0);
        assertConverted(1);
        assertThat(SegmentLog.filesIn(directory)).hasSize(2);

        assertThat(killed).hasSizeGreaterThan(15);
        for (Path each : killed) {
            directory = each;
            convert(0);
            assertConverted(1);
        }
    }

    /** The shutdown of an ext4 file system drops all that was not synced. */
    @Test
    @Tag("full")
    void conversion_withAPowerCutAfterAnyStep_losesNothing_andIsCompletedLater() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Path original = directory;
        String image = folder.resolve("disk.img").toString();
        Path disk = Files.createDirectory(folder.resolve("disk"));
        String[] mount = {"mount", "-o", "loop", image, disk.toString()};
        assumeTrue(run("mkfs.ext4", "-q", "-F", image, "256M") && run("xfs_io", "-V") && run(mount), "needs to mount");
        try {
            int steps = 0;
            for (boolean wasCut = true; wasCut; ) {
                steps++;
                directory = copyOfLog(original, disk.resolve("cut-" + steps));
                assertThat(run("sync", "-f", disk.toString())).isTrue();
                wasCut = convertUntilPowerCut(disk, steps);
                assertThat(run("umount", disk.toString()) && run(mount)).isTrue();
                convert(0);
                assertConverted(1);
            }
            assertThat(steps).isGreaterThan(15);
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }

    /** Returns false if the conversion has fewer steps. */
    private boolean convertUntilPowerCut(Path disk, int steps) throws Exception {
        AtomicInteger left = new AtomicInteger(steps);
        try {
            new LogConversion(directory, () -> {}, () -> {
                        if (left.decrementAndGet() == 0) {
                            assertThat(run("xfs_io", "-x", "-c", "shutdown", disk.toString()))
                                    .isTrue();
                            throw new IllegalStateException("the power is cut");
                        }
                    })
                    .run(0);
            return false;
        } catch (IllegalStateException cut) {
            assertThat(left).hasValue(0);
            return true;
        }
    }

    private static boolean run(String... command) {
        try {
            return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    @Test
    void unfinishedCopy_ofALogThatHasLostItsFileCurrent_isRefused() throws Exception {
        copyInPart(1);
        Files.delete(directory.resolve(RocksLog.CURRENT));
        assertRefusedAndUnchanged(0, "its tail is lost");
    }

    @Test
    void emptyDatabase_thatAnOldReleaseHasCreatedNextToSegments_doesNotReplaceThem() throws Exception {
        convert(0);
        Files.delete(directory.resolveSibling("log.mark"));
        OldLog.write(directory, List.of());
        convert(0);
        assertConverted(1);
    }

    @Test
    void truncatedLog_keepsItsFirstIndex() throws Exception {
        try (OldLog old = new OldLog(directory)) {
            old.storage.truncatePrefix(20);
        }
        convert(0);
        assertConverted(20);
    }

    @Test
    void log_thatASnapshotHasReplaced_continuesAfterTheSnapshot() throws Exception {
        try (OldLog old = new OldLog(directory)) {
            old.storage.truncatePrefix(100);
        }
        convert(99);
        GuardedLogStorage log = open();
        assertThat(log.getLastLogIndex()).isZero();
        assertThat(log.appendEntry(data(100, 2, 10))).isTrue();
        log.shutdown();
    }

    @Test
    void log_thatEndsBeforeItsWatermark_isRefused() throws Exception {
        Entries.mark(directory, LAST + 1, 1);
        assertRefusedAndUnchanged(0, "its tail is lost");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LARGE_BYTES})
    void largeEntry_cutOffOrChanged_isRefusedUnlessASnapshotCoversIt(int zeros) throws Exception {
        Files.write(directory.resolve("1-2.entries"), new byte[zeros]);
        assertRefusedAndUnchanged(1, "entry 2 in " + directory + " can't be read");
        convert(10);
        assertConverted(3);
    }

    @Test
    void damageInTheCopy_beforeItsLastEntry_isNotTakenForAPowerCut_evenWithoutAWatermark() throws Exception {
        convert(0);
        Files.delete(directory.resolveSibling("log.mark"));
        Path segment = directory.resolve("2.segment");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[Bytes.indexOf(bytes, written.get(LAST - 2).getData().array())] ^= 1;
        Files.write(segment, bytes);
        assertThatThrownBy(this::open).hasMessageContaining("later writes prove");
    }

    @Test
    void log_thatDoesNotFitTwice_isRefusedBeforeAnythingChanges() throws Exception {
        copyInPart(1);
        Map<String, Integer> before = contents();
        Path sparse = directory.resolve("2-60.entries");
        try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
            file.setLength(directory.toFile().getTotalSpace());
        }

        assertThatThrownBy(() -> convert(0), "the conversion starts without enough space")
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("its conversion needs", "of free space in " + directory, "free some space");

        Files.delete(sparse);
        assertThat(contents()).isEqualTo(before);
        convert(0);
        assertConverted(1);
    }
}
