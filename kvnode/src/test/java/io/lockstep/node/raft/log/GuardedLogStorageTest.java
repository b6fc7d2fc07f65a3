package io.lockstep.node.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.google.common.primitives.Bytes;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuardedLogStorageTest {
    @TempDir
    Path directory;

    private final List<String> broken = new ArrayList<>();
    private GuardedLogStorage log;
    private long lag = 5;
    private long newestSnapshot = Long.MAX_VALUE - 1;

    @BeforeEach
    void open() throws Exception {
        Files.createDirectories(directory.resolve("log"));
        log = GuardedLogStorage.open(
                directory.resolve("log"), () -> newestSnapshot, lag, RaftMetrics.NONE, broken::add);
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    private void reopen() throws Exception {
        log.shutdown();
        open();
    }

    @Test
    void newLog_isASegment() throws Exception {
        assertThat(Entries.filesIn(directory.resolve("log"))).containsExactly("1.segment");
    }

    @Test
    void append_thatSkipsAnIndex_isRefusedAndStopsTheLog() {
        assertThat(log.appendEntries(List.of(entry(1, 1), entry(2, 1)))).isEqualTo(2);
        assertThat(log.appendEntries(List.of(entry(4, 1)))).isZero();
        assertThat(broken).singleElement().asString().contains("entry 4", "3 comes next");
        // Even the right one: what was lost may have been acknowledged by now.
        assertThat(log.appendEntries(List.of(entry(3, 1)))).isZero();
        assertThat(log.getLastLogIndex()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "cut tail", "cut tail to a lower term", "cut head", "install", "reset"})
    @Tag("full")
    void oneFile_lostOrRolledBackAfterAChange_neverYieldsAnotherLastEntry(String change) throws Exception {
        append(1, 10);
        log.appendEntries(LongStream.rangeClosed(11, 30)
                .mapToObj(index -> entry(index, 3))
                .toList());
        Path root = directory;
        Path before = Entries.copy(root.resolve("log"), root.resolve("before"));
        LogEntry last = make(change);
        assertThat(log.appendEntry(last)).isTrue();
        log.shutdown();

        for (String name : Entries.filesIn(root.resolve("log"))) {
            for (boolean isSetBack : List.of(false, true)) {
                directory = root.resolve(name + isSetBack);
                Path damaged = Entries.copy(root.resolve("log"), directory.resolve("log"));
                Files.copy(root.resolve("log.mark"), directory.resolve("log.mark"));
                Files.delete(damaged.resolve(name));
                if (isSetBack) {
                    Entries.copy(before, damaged); // also the files whose deletion a power cut can undo
                }
                assertRefusedOrEndsWith(last);
            }
        }
    }

    /** Changes a log of 30 entries, and returns the entry that continues it. */
    private LogEntry make(String change) {
        switch (change) {
            case "cut tail", "cut tail to a lower term" -> {
                log.truncateSuffix(10);
                return entry(11, change.equals("cut tail") ? 4 : 2);
            }
            case "install" -> {
                log.truncatePrefix(40);
                return entry(40, 4);
            }
            case "reset" -> {
                log.reset(20);
                return entry(20, 4);
            }
            case "cut head" -> log.truncatePrefix(20);
            default -> {}
        }
        return entry(31, 4);
    }

    private void assertRefusedOrEndsWith(LogEntry last) throws Exception {
        try {
            open();
        } catch (RaftStartException refused) {
            return;
        }
        assertThat(log.getEntry(log.getLastLogIndex()).getId())
                .as("the last entry in %s", directory)
                .isEqualTo(last.getId());
        log.shutdown();
    }

    @Test
    void mark_raisedByAReleaseThatKnowsNoTerm_provesOnlyTheIndex() throws Exception {
        append(1, 10);
        Path mark = directory.resolve("log.mark");
        byte[] stale = Files.readAllBytes(mark);
        log.appendEntry(entry(11, 2));
        log.shutdown();
        System.arraycopy(Files.readAllBytes(mark), 0, stale, 0, Long.BYTES);

        for (int bytes : List.of(stale.length, Long.BYTES)) {
            Files.write(mark, Arrays.copyOf(stale, bytes));
            open();
            assertThat(log.watermarkIndex()).isEqualTo(11);
            log.shutdown();
        }
    }

    @Test
    void notedApplied_countsOnlyIfTheLogHasThatVeryEntry() throws Exception {
        append(1, 10);
        log.noteApplied(7, 1);
        log.shutdown();
        open();
        assertThat(log.notedApplied()).isEqualTo(7);

        log.noteApplied(7, 2);
        assertThat(log.notedApplied()).isZero();
        log.noteApplied(11, 1);
        assertThat(log.notedApplied()).isZero();
    }

    @Test
    void append_withAHoleInside_isRefusedWhole() {
        assertThat(log.appendEntries(List.of(entry(1, 1), entry(3, 1)))).isZero();
        assertThat(log.getLastLogIndex()).isZero();
        assertThat(broken).hasSize(1);
    }

    @Test
    void append_continuesAfterSuffixTruncationAndReset() {
        append(1, 10);
        log.truncateSuffix(6);
        assertThat(log.appendEntries(List.of(entry(7, 2)))).isEqualTo(1);
        log.reset(100);
        assertThat(log.appendEntries(List.of(entry(100, 3)))).isEqualTo(1);
        assertThat(broken).isEmpty();
    }

    @Test
    void getEntry_ofTheNewest_followsTruncationsAndReset() {
        append(1, 10);
        assertThat(termOf(10)).isEqualTo(1);
        assertThat(termOf(9)).isEqualTo(1);
        assertThat(termOf(8)).isEqualTo(1);
        log.truncateSuffix(8);
        assertThat(log.getEntry(9)).isNull();
        log.appendEntries(List.of(entry(9, 2), entry(10, 2)));
        assertThat(termOf(9)).isEqualTo(2);
        assertThat(termOf(10)).isEqualTo(2);
        log.reset(100);
        assertThat(log.getEntry(10)).isNull();
    }

    @Test
    void reset_leavesNoPlaceholderThatCouldPassForAnEntry() throws Exception {
        append(1, 10);
        log.reset(8);
        reopen();
        assertThat(log.isEmpty()).isTrue();
    }

    @Test
    void truncatePrefix_lagsBehindWhatCouldBeCut() {
        append(1, 30);
        log.truncatePrefix(21);
        assertThat(log.getFirstLogIndex()).isEqualTo(16);
        assertThat(log.getEntry(16)).isNotNull();
    }

    @Test
    void truncatePrefix_firstAfterAStart_lagsByNoMoreThanItsBytes() throws Exception {
        append(1, 30);
        reopen();
        log.limitLag(1);
        log.truncatePrefix(21);
        assertThat(log.getFirstLogIndex()).isEqualTo(21);
    }

    @Test
    void truncatePrefix_beyondTheNewestSnapshot_keepsWhatIsNowhereElse() {
        append(1, 30);
        newestSnapshot = 4;
        log.truncatePrefix(21);
        assertThat(log.getFirstLogIndex()).isEqualTo(5);
    }

    @Test
    void truncatePrefix_beyondTheLog_dropsItAndExpectsTheNextAfterTheSnapshot() throws Exception {
        append(1, 10);
        log.truncatePrefix(51);
        assertThat(log.appendEntries(List.of(entry(51, 2)))).isEqualTo(1);
        reopen();
        assertThat(log.getFirstLogIndex()).isEqualTo(51);
        assertThat(log.getLastLogIndex()).isEqualTo(51);
    }

    @Test
    @Tag("full")
    void truncatePrefix_ofFewButLargeEntries_lagsByNoMoreThanItsBytes() throws Exception {
        lag = 10_000;
        reopen();
        log.limitLag(128 << 20);
        for (long index = 1; index <= 13; index++) {
            log.appendEntry(Entries.data(index, 1, 15 << 20));
        }
        log.truncatePrefix(4);
        assertThat(log.getFirstLogIndex()).isEqualTo(1);
        log.truncatePrefix(14);
        assertThat(log.getFirstLogIndex()).isBetween(6L, 8L); // at most eight fit
    }

    @Test
    void awaitDurable_returnsOnceTheEntryIsWritten() throws Exception {
        append(1, 3);
        assertThat(log.awaitDurable(3, 1)).isTrue();
        CompletableFuture<Boolean> waiting = awaitDurable(4, 1);
        assertThat(waiting).isNotDone();
        append(4, 4);
        assertThat(waiting.get(60, TimeUnit.SECONDS)).isTrue();
    }

    private CompletableFuture<Boolean> awaitDurable(long index, long term) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return log.awaitDurable(index, term);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    /** JRaft has cut its log in memory and filled it again; the disk has yet to follow. */
    @Test
    void awaitDurable_anotherEntryIsInItsPlace_waitsUntilThatIsReplaced() throws Exception {
        append(1, 3);
        log.appendEntries(List.of(entry(4, 3), entry(5, 3)));
        reopen();
        log.appendEntries(List.of(entry(6, 5)));
        for (long[] known : new long[][] {{3, 1}, {5, 3}, {6, 5}}) {
            assertThat(log.awaitDurable(known[0], known[1])).isTrue();
        }
        // Of an older term than what is there: its leader was elected again.
        CompletableFuture<Boolean> older = awaitDurable(5, 2);
        CompletableFuture<Boolean> newer = awaitDurable(6, 6);
        assertThatThrownBy(() -> CompletableFuture.anyOf(older, newer).get(300, TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
        log.truncateSuffix(4);
        log.appendEntries(List.of(entry(5, 2), entry(6, 6)));
        assertThat(older.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(newer.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void awaitDurable_ofALogThatFails_returnsFalse() throws Exception {
        log.appendEntries(List.of(entry(9, 1)));
        assertThat(log.awaitDurable(1, 1)).isFalse();
    }

    /** JRaft writes nothing more then. */
    @Test
    void getEntry_thatIsLost_wakesWhoWaitsForTheNext() throws Exception {
        append(1, 9);
        Path segment = directory.resolve("log/1.segment");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[Bytes.indexOf(bytes, "value 4".getBytes(UTF_8))] ^= 1;
        Files.write(segment, bytes);
        assertThat(log.getEntry(12)).isNull();
        CompletableFuture<Boolean> next = awaitDurable(10, 1);
        assertThat(broken).isEmpty();
        assertThat(log.getEntry(4)).isNull();
        assertThat(broken).singleElement().asString().contains("entry 4");
        assertThat(next.get(60, TimeUnit.SECONDS)).isFalse();
    }

    /** Entries that others have replaced would stay. A log that was closed stands for one whose disk fails. */
    @Test
    void truncateSuffix_thatFails_isReportedAndStopsTheLog() {
        append(1, 10);
        log.shutdown();
        assertThat(log.truncateSuffix(4)).isFalse();
        assertThat(broken).singleElement().asString().contains("the log can't be cut");
        assertThat(log.appendEntries(List.of(entry(5, 2)))).isZero();
    }

    @Test
    void mark_followsTheLogBothWays() {
        append(1, 10);
        assertThat(log.watermarkIndex()).isEqualTo(10);
        log.truncateSuffix(4);
        assertThat(log.watermarkIndex()).isEqualTo(4);
    }

    private long termOf(long index) {
        return log.getEntry(index).getId().getTerm();
    }

    private void append(long from, long to) {
        for (long index = from; index <= to; index++) {
            assertThat(log.appendEntries(List.of(entry(index, 1)))).isEqualTo(1);
        }
    }

    private static LogEntry entry(long index, long term) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.wrap(("value " + index).getBytes(UTF_8)));
        entry.setChecksum(entry.checksum());
        return entry;
    }
}
