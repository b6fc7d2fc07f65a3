package io.lockstep.node.raft.log;

import static io.lockstep.node.raft.log.Entries.data;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.lockstep.node.raft.RaftMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts with a log as release 0.3.0 leaves it: a configuration, a large entry in a file, and many small ones. */
class LogFormatMigrationTest {
    private static final int LARGE = 70_000;
    private static final int OLD_ENTRIES = 2 * LogFormatMigration.STEP_ENTRIES + 100;

    @TempDir
    Path folder;

    private final List<String> broken = new ArrayList<>();
    private final List<LogEntry> written = new ArrayList<>();
    private Path directory;
    private GuardedLogStorage log;
    private ConfigurationManager configurations;
    private long lag;
    private long spareBytes = Long.MAX_VALUE;

    @BeforeEach
    void writeOldLog() throws Exception {
        directory = Files.createDirectories(folder.resolve("first/log"));
        open();
        written.add(Entries.configuration(1, 1));
        written.add(data(2, 1, LARGE));
        LongStream.rangeClosed(3, OLD_ENTRIES).forEach(index -> written.add(data(index, 1, 10)));
        List<LogEntry> stored = new ArrayList<>(written);
        stored.set(1, stubOf(written.get(1)));
        log.appendEntries(stored);
    }

    private LogEntry stubOf(LogEntry entry) throws IOException {
        Files.write(directory.resolve("1-2.entries"), entry.getData().array());
        LogEntry stub = new LogEntry(EntryType.ENTRY_TYPE_UNKNOWN);
        stub.setId(entry.getId());
        stub.setChecksum(entry.getChecksum());
        stub.setData(ByteBuffer.allocate(28)
                .putInt(LARGE)
                .putLong(1)
                .putLong(2)
                .putLong(0)
                .flip());
        return stub;
    }

    private void open() throws Exception {
        log = GuardedLogStorage.open(
                directory, "g", new RaftOptions(), () -> Integer.MAX_VALUE, lag, RaftMetrics.NONE, broken::add);
        configurations = new ConfigurationManager();
        LogStorageOptions options = new LogStorageOptions();
        options.setConfigurationManager(configurations);
        assertThat(log.init(options)).isTrue();
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    /** Continues with the files as they are now, without what closing the log would write. */
    private void kill() throws Exception {
        Path next = Entries.copy(
                directory, Files.createTempDirectory(folder, "killed").resolve("log"));
        Files.copy(directory.resolveSibling("log.mark"), next.resolveSibling("log.mark"));
        log.shutdown();
        directory = next;
        open();
    }

    private void append(int times, long term) {
        log.useSegments(() -> true, () -> spareBytes);
        for (int i = 0; i < times; i++) {
            written.add(data(written.size() + 1, term, 10));
            assertThat(log.appendEntry(written.get(written.size() - 1))).isTrue();
        }
    }

    private void assertWhole(int first) {
        assertThat(log.getLastLogIndex()).as("the last index").isEqualTo(written.size());
        for (LogEntry entry : written.subList(first - 1, written.size())) {
            assertThat(log.getEntry(entry.getId().getIndex()).checksum())
                    .as("entry %s", entry.getId())
                    .isEqualTo(entry.getChecksum());
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void log_whileAnOldReleaseMayReturn_staysInRocksDb() throws Exception {
        assertThat(Segment.numbersIn(directory)).isEmpty();
        kill();
        assertWhole(1);
        assertThat(log.estimateBytes(1, 4)).isEqualTo(LARGE + 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void move_killedAfterAnyStep_losesNothing_andIsCompletedLater(int steps) throws Exception {
        append(steps, 1);
        assertThat(RocksLog.isIn(directory)).isEqualTo(steps < 3);
        kill();
        assertWhole(1);
        append(3, 1);
        assertWhole(1);
        assertThat(Entries.filesIn(directory)).containsExactly("1.segment");
        kill();
        assertWhole(1);
        assertThat(configurations.getLastConfiguration().getConf().size()).isEqualTo(2);
    }

    @Test
    void move_withoutAnAppend_saysHowFarItIs_andEnds() throws Exception {
        assertThat(log.isMigrating()).isFalse();
        append(0, 1);
        log.migrationStep();
        assertThat(log.migrationStatus()).endsWith("41 % done");
        log.migrationStep();
        log.migrationStep();
        assertThat(log.isMigrating()).isFalse();
        assertThat(log.migrationStatus()).isEmpty();
        assertThat(Entries.filesIn(directory)).containsExactly("1.segment");
        kill();
        assertWhole(1);
    }

    @Test
    void move_killedWhileItDeletesTheOldLog_isCompletedByTheNextStart() throws Exception {
        append(2, 1);
        Path old = Entries.copy(directory, folder.resolve("old"));
        append(1, 1);
        Files.delete(old.resolve("CURRENT"));
        Entries.copy(old, directory);
        kill();
        assertWhole(1);
        assertThat(Entries.filesIn(directory)).containsExactly("1.segment");
    }

    @Test
    void move_ofALogWhoseTailIsReplacedMeanwhile_hasTheNewEntries() throws Exception {
        append(2, 1);
        log.truncateSuffix(300);
        written.subList(300, written.size()).clear();
        append(300, 2);
        assertThat(RocksLog.isIn(directory)).isFalse();
        assertWhole(1);
    }

    @Test
    void move_ofALogWhoseHeadIsCutMeanwhile_startsAtTheNewHead() throws Exception {
        append(1, 1);
        log.truncatePrefix(500);
        append(1, 1);
        assertThat(RocksLog.isIn(directory)).isFalse();
        assertWhole(500);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void move_thatWouldUseTheDisksReserve_endsAndLeavesNothing(int stepsBefore) throws Exception {
        append(stepsBefore, 1);
        spareBytes = stepsBefore == 0 ? SegmentLog.SEGMENT_BYTES + 100 : 100;
        append(4, 1);
        assertThat(Segment.numbersIn(directory)).as("the segments").isEmpty();
        assertThat(log.migrationStatus()).contains("until its next start", "more bytes of free disk space");
        assertWhole(1);
    }

    @Test
    void move_thatFails_leavesTheLogWorking() throws Exception {
        Files.createDirectory(directory.resolve("1.segment.tmp"));
        append(4, 1);
        assertThat(RocksLog.isIn(directory)).isTrue();
        assertWhole(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LARGE})
    void largeEntry_cutOffOrChanged_isNotCopied_andStopsTheLogWhenItIsRead(int zeros) throws Exception {
        Files.write(directory.resolve("1-2.entries"), new byte[zeros]);
        append(4, 1);
        assertThat(Segment.numbersIn(directory)).isEmpty();
        assertThat(log.getEntry(2)).isNull();
        assertThat(broken).singleElement().asString().contains("entry 2 of the log can't be read");
    }

    @Test
    @Tag("full")
    void lag_ofFewButLargeEntries_endsAtItsBytes() throws Exception {
        lag = 10_000;
        kill();
        log.limitLag(128 << 20);
        append(3, 1);
        long first = log.getLastLogIndex() + 1;
        for (long index = first; index < first + 13; index++) {
            log.appendEntry(data(index, 1, 15 << 20));
        }
        log.truncatePrefix(first + 3);
        assertThat(log.getFirstLogIndex()).isEqualTo(1);
        log.truncatePrefix(first + 13);
        assertThat(log.getFirstLogIndex()).isBetween(first + 5, first + 7); // at most eight fit
    }
}
