package io.lockstep.node.raft.log;

import static io.lockstep.node.raft.log.Entries.configuration;
import static io.lockstep.node.raft.log.Entries.data;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentLogTest {
    private static final int SEGMENT_BYTES = 4_000;
    private static final int SECTOR_BYTES = 512;

    @TempDir
    Path folder;

    private Path directory;
    private SegmentLog log;

    @BeforeEach
    void create() throws IOException {
        directory = Files.createDirectory(folder.resolve("log"));
        log = SegmentLog.create(directory, 1, SEGMENT_BYTES);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    private void reopen(long marked) throws IOException {
        log.close();
        log = SegmentLog.open(directory, marked, SEGMENT_BYTES);
    }

    private Path segment(long number) {
        return Segment.path(directory, number);
    }

    private static int endOf(int entries, int bytes) {
        return Segment.HEADER_BYTES + entries * (SegmentRecord.HEAD_BYTES + bytes);
    }

    private void appendEach(int entries, int bytes) throws IOException {
        for (int i = 0; i < entries; i++) {
            log.append(List.of(data(log.last() + 1, 1, bytes)));
        }
    }

    @Test
    @Tag("full")
    void randomChanges_withRestartsThatBringDeletedFilesBack_matchAModel() throws IOException {
        Random random = new Random(1);
        NavigableMap<Long, LogEntry> model = new TreeMap<>();
        long first = 1;
        long next = 1;
        for (int term = 1; term <= 600; term++) {
            int choice = random.nextInt(20);
            if (choice < 13) {
                List<LogEntry> entries = new ArrayList<>();
                for (int i = random.nextInt(3); i >= 0; i--, next++) {
                    entries.add(random.nextInt(8) == 0 ? configuration(next, term) : data(next, term, 1 + choice * 99));
                    model.put(next, entries.get(entries.size() - 1));
                }
                log.append(entries);
            } else if (choice < 16) {
                next = Math.max(first, next - random.nextInt(8));
                log.cutAfter(next - 1);
                model.tailMap(next).clear();
            } else if (choice < 18) {
                reopen(next - 1);
            } else {
                Path before = Entries.copy(directory, folder.resolve("before" + term));
                if (random.nextInt(3) == 0) {
                    first = Math.max(1, next - 5 + random.nextInt(10));
                    next = first;
                    log.restartAt(first);
                    model.clear();
                } else {
                    first += random.nextInt((int) (next - first) / 2 + 1);
                    log.cutBefore(first);
                }
                log.awaitDeletions();
                for (String name : Entries.filesIn(before)) {
                    if (random.nextInt(3) == 0) {
                        Files.delete(before.resolve(name));
                    }
                }
                Entries.copy(before, directory);
            }
            assertMatches(model, first, next);
        }
    }

    private void assertMatches(NavigableMap<Long, LogEntry> model, long first, long next) throws IOException {
        assertThat(log.first()).as("the first index").isLessThanOrEqualTo(first);
        assertThat(log.last()).as("the last index").isEqualTo(next - 1);
        assertThat(log.read(next)).isNull();
        for (long index = log.first(); index < next; index++) {
            LogEntry found = log.read(index);
            assertThat(model).as("the entries").containsKey(index);
            assertThat(found.checksum())
                    .as("entry %d", index)
                    .isEqualTo(model.get(index).getChecksum())
                    .isEqualTo(found.getChecksum());
        }
        assertThat(log.configurations().stream().map(LogEntry::getId))
                .as("the configurations")
                .containsExactlyElementsOf(model.tailMap(log.first()).values().stream()
                        .filter(entry -> entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION)
                        .map(LogEntry::getId)
                        .toList());
    }

    @Test
    void interruptedAppend_whicheverSectorsReachedTheDisk_leavesAPrefixOfIt() throws IOException {
        appendEach(2, 100);
        byte[] before = Files.readAllBytes(segment(1));
        log.append(List.of(data(3, 1, 600), data(4, 1, 600), data(5, 1, 600)));
        byte[] after = Files.readAllBytes(segment(1));
        for (int written = 0; written < 1 << 5; written++) {
            byte[] torn = before.clone();
            for (int sector = 0; sector < 5; sector++) {
                if ((written >> sector & 1) == 1) {
                    System.arraycopy(after, sector * SECTOR_BYTES, torn, sector * SECTOR_BYTES, SECTOR_BYTES);
                }
            }
            Files.write(segment(1), torn);
            reopen(2);
            long last = log.last();
            assertThat(last).isBetween(2L, 5L);
            assertThat(last == 5).isEqualTo(written == (1 << 5) - 1);

            // This entry ends where the lost one did, so the rest of the interrupted append would follow it.
            log.append(List.of(data(last + 1, 2, 600)));
            reopen(last + 1);
            assertThat(log.last()).as("the last index").isEqualTo(last + 1);
        }
    }

    /** A large append adds no zeros, so nothing else overwrites the rest. */
    @Test
    void interruptedAppend_whoseEndIsIntact_doesNotReturnBehindItsReplacement() throws IOException {
        log.append(List.of(data(1, 1, 40_000), data(2, 1, 10)));
        flip(segment(1), 100);
        reopen(0);
        log.append(List.of(data(1, 2, 40_000)));
        reopen(1);
        assertThat(log.last()).as("the last index").isEqualTo(1);
    }

    private static void flip(Path file, int place) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[place] ^= 0x10;
        Files.write(file, bytes);
    }

    @Test
    void flippedBit_inAnyByteThatWasSynced_isRefused_andTheFileKept() throws IOException {
        appendEach(3, 5);
        byte[] sound = Arrays.copyOf(Files.readAllBytes(segment(1)), endOf(3, 5));
        for (int place = 0; place < sound.length; place++) {
            Files.write(segment(1), sound);
            flip(segment(1), place);
            // Only the last append needs the mark, which a power cut may leave too low.
            long marked = place < endOf(2, 5) ? 0 : 3;
            assertThatThrownBy(() -> reopen(marked), "byte %d is flipped", place)
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageContaining("1.segment is damaged");
            assertThat(segment(1)).hasSize(sound.length);
        }
    }

    @Test
    void value_thatLooksLikeALaterAppend_doesNotMakeATornAppendLookDamaged() throws IOException {
        int place = endOf(1, 0);
        SegmentRecord forged = SegmentRecord.of(data(2, 1, 0), place, place);
        log.append(List.of(data(1, 1, forged.head(0).array())));
        flip(segment(1), Segment.HEADER_BYTES);
        reopen(0);
        assertThat(log.last()).isZero();
    }

    @Test
    void newestSegment_thatIsLost_isNoticedByTheMark() throws IOException {
        appendEach(3, SEGMENT_BYTES);
        Files.delete(segment(3));
        assertThatThrownBy(() -> reopen(3)).hasMessageContaining("its tail is lost");
    }

    @Test
    void olderSegment_thatIsLost_makesTheLogBeginAfterIt() throws IOException {
        appendEach(3, SEGMENT_BYTES);
        Files.delete(segment(2));
        reopen(3);
        assertThat(log.first()).isEqualTo(3);
    }

    @Test
    void olderSegment_thatIsDamaged_failsWhenItIsRead_orAtOnceIfItHasAConfiguration() throws IOException {
        appendEach(2, SEGMENT_BYTES);
        log.append(List.of(configuration(3, 1)));
        appendEach(2, SEGMENT_BYTES);
        flip(segment(1), 100);
        reopen(5);
        assertThatThrownBy(() -> log.read(1)).hasMessageContaining("1.segment is damaged");
        flip(segment(2), 100);
        assertThatThrownBy(() -> log.read(2)).hasMessageContaining("2.segment is damaged");
        flip(segment(3), Segment.HEADER_BYTES + SegmentRecord.HEAD_BYTES);
        assertThatThrownBy(() -> reopen(5)).hasMessageContaining("before the configuration in entry 3");
    }

    @Test
    void cutBefore_deletesTheFilesThatHaveOnlyEarlierEntries() throws IOException {
        appendEach(6, SEGMENT_BYTES / 2);
        log.cutBefore(4);
        log.awaitDeletions();
        assertThat(Entries.filesIn(directory)).containsExactly("2.segment", "3.segment");
        assertThat(log.read(3)).isNull();
        assertThat(log.bytes(3, 6)).isBetween(6_000L, 6_300L);
    }

    @Test
    void entry_largerThanTheBuffer_isWhole_alsoForAnInterruptedThread() throws IOException {
        LogEntry large = data(2, 1, 2 * SegmentWriter.BUFFER_BYTES + 1);
        log.append(List.of(data(1, 1, 7), large));
        reopen(2);
        Thread.currentThread().interrupt();
        ByteBuffer found = log.read(2).getData();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(found).isEqualTo(large.getData());
    }

    @Test
    void smallAppends_rarelyMakeTheFileGrow() throws IOException {
        appendEach(1, 10);
        long bytes = Files.size(segment(1));
        appendEach(20, 10);
        assertThat(segment(1)).hasSize(bytes);
    }

    @Test
    void smallAppends_alwaysLeaveAllocatedSpaceForAnAlarm() throws IOException {
        log.close();
        log = SegmentLog.create(directory, 1, SegmentLog.SEGMENT_BYTES);
        for (int entries = 1; entries <= 100; entries++) {
            appendEach(1, 3_000);
            assertThat(Files.size(segment(1)) - endOf(entries, 3_000)).isGreaterThan(4_096);
        }
    }
}
