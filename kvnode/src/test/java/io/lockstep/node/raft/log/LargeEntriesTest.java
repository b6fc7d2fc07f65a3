package io.lockstep.node.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.lockstep.node.raft.RaftMetrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeEntriesTest {
    private static final int LARGE = 70_000;

    @TempDir
    Path folder;

    private final List<String> broken = new ArrayList<>();
    private GuardedLogStorage log;
    private long lag;

    @BeforeEach
    void reopen() throws Exception {
        if (log != null) {
            log.shutdown();
        }
        log = GuardedLogStorage.open(
                Files.createDirectories(folder.resolve("log")),
                "g",
                new RaftOptions(),
                () -> 1_000,
                lag,
                RaftMetrics.NONE,
                broken::add);
        log.storeLargeEntriesApart(() -> true);
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    private static LogEntry entry(long index, long term, int bytes) {
        byte[] data = new byte[bytes];
        new SplittableRandom(100 * index + term).nextBytes(data);
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.wrap(data));
        entry.setChecksum(entry.checksum());
        return entry;
    }

    private void append(LogEntry... entries) throws Exception {
        assertThat(log.appendEntries(List.of(entries))).isEqualTo(entries.length);
        reopen();
    }

    private void assertHas(LogEntry... entries) {
        for (LogEntry entry : entries) {
            assertThat(log.getEntry(entry.getId().getIndex()).checksum()).isEqualTo(entry.getChecksum());
        }
        assertThat(broken).isEmpty();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(folder.resolve("log"))) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".entries"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void entries_whileAnOldReleaseMayReturn_stayInRocksDb() throws Exception {
        log.storeLargeEntriesApart(() -> false);
        append(entry(1, 1, LARGE));
        assertThat(files()).isEmpty();
        append(entry(2, 1, LARGE), entry(3, 1, 10), entry(4, 1, LARGE));
        assertThat(files()).containsExactly("1-2.entries");
        assertHas(entry(1, 1, LARGE), entry(2, 1, LARGE), entry(3, 1, 10), entry(4, 1, LARGE));
        assertThat(log.estimateBytes(0, 4)).isEqualTo(3 * LARGE + 10);
    }

    @Test
    void file_ofALogThatIsCutAtBothEnds_goesWithItsLastEntry() throws Exception {
        append(entry(1, 1, LARGE), entry(2, 1, LARGE), entry(3, 1, LARGE));
        log.truncateSuffix(2);
        append(entry(3, 2, LARGE));
        log.truncatePrefix(2);
        assertHas(entry(2, 1, LARGE), entry(3, 2, LARGE));
        log.truncatePrefix(3);
        assertThat(files()).containsExactly("2-3.entries");
        log.reset(50);
        append(entry(50, 3, LARGE));
        assertHas(entry(50, 3, LARGE));
    }

    @Test
    void data_thatACrashLeftWithoutAStub_isIgnored() throws Exception {
        append(entry(1, 1, LARGE));
        Files.write(folder.resolve("log/2-2.entries"), new byte[100]);
        reopen();
        append(entry(2, 2, LARGE));
        assertHas(entry(1, 1, LARGE), entry(2, 2, LARGE));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LARGE})
    void data_cutOffOrChanged_stopsTheLog(int zeros) throws Exception {
        append(entry(1, 1, LARGE));
        Files.write(folder.resolve("log/1-1.entries"), new byte[zeros]);
        var unused = log.getEntry(1);
        assertThat(broken).singleElement().asString().contains("entry 1 of the log can't be read");
    }

    @Test
    void lag_ofFewButLargeEntries_endsAtTheCutBefore() throws Exception {
        lag = 10_000;
        reopen();
        for (int index = 1; index <= 12; index++) {
            log.appendEntry(entry(index, 1, 15 << 20));
        }
        log.truncatePrefix(2);
        assertThat(log.getFirstLogIndex()).isEqualTo(1);
        log.truncatePrefix(12);
        assertThat(log.getFirstLogIndex()).isEqualTo(2);
    }
}
