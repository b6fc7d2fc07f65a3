package io.lockstep.node.raft.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.fixtures.Seeds;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.log.DamagedLogException;
import io.lockstep.node.raft.log.Entries;
import io.lockstep.node.raft.log.GuardedLogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The power goes while an old release appends entries that it has not acknowledged: the disk has any of their pages. */
class TornAppendTest {
    private static final int SYNCHRONISED = 20;
    private static final int SECTOR = 512;

    @TempDir
    Path directory;

    private Path log;
    private Path wal;
    /** The newest write-ahead log before and after the append that the power cut interrupts. */
    private byte[] before = {};

    private byte[] after = {};

    @BeforeEach
    void open() throws Exception {
        log = Files.createDirectories(directory.resolve("raft/log"));
    }

    private GuardedLogStorage openLog() throws Exception {
        LogConversion.convert(log, 0, () -> {});
        return GuardedLogStorage.open(log, () -> 0, 10, RaftMetrics.NONE, what -> {});
    }

    /** Leaves the disk as it is when the process is killed right after the append; the mark does not know of that one. */
    private void interruptAppendOf(int entries, int bytes) throws Exception {
        try (OldLog old = new OldLog(log)) {
            for (long index = 1; index <= SYNCHRONISED; index++) {
                old.append(List.of(entry(index, 300)));
            }
            wal = newestWal();
            before = Files.readAllBytes(wal);
            Entries.mark(log, SYNCHRONISED, 1);
            old.append(LongStream.rangeClosed(SYNCHRONISED + 1, SYNCHRONISED + entries)
                    .mapToObj(index -> entry(index, bytes))
                    .toList());
            after = Files.readAllBytes(wal);
            log = Entries.copy(log, log.resolveSibling("killed"));
            wal = newestWal();
        }
    }

    private Path newestWal() throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "cut inside the append,             0,     0, 9000",
        "last page reads as zeros,      28672, 99999, 99999",
        "a page inside reads as zeros,   8192, 12288, 99999",
        "all but the first are zeros,    8192, 99999, 99999"
    })
    void tornAppend_thatNobodyKnowsOf_isDroppedAndTheLogContinues(String shape, int from, int to, int kept)
            throws Exception {
        interruptAppendOf(3, 8000);
        byte[] torn = after.clone();
        Arrays.fill(torn, from, Math.min(to, torn.length), (byte) 0);
        Files.write(wal, Arrays.copyOf(torn, Math.min(torn.length, before.length + kept)));
        GuardedLogStorage open = openLog();
        try {
            assertThat(open.getLastLogIndex()).isEqualTo(SYNCHRONISED);
            assertThat(open.appendEntries(List.of(entry(SYNCHRONISED + 1, 5)))).isEqualTo(1);
            for (long index = 1; index <= SYNCHRONISED + 1; index++) {
                assertThat(open.getEntry(index).isCorrupted()).isFalse();
            }
        } finally {
            open.shutdown();
        }
    }

    /** Any sector may be new, zeros, or what the disk held there before, be it an old part of this log. */
    @ParameterizedTest
    @ValueSource(ints = {100, 2000, 40_000})
    void tornAppend_ofAnyShape_isDroppedWholeOrKeptWhole(int bytes) throws Exception {
        interruptAppendOf(3, bytes);
        for (int seed = 0; seed < Seeds.scaled(40); seed++) {
            Random random = new Random(seed);
            byte[] torn = torn(random);
            Files.write(wal, torn);
            TornWalTailRepair.removeTorn(log, SYNCHRONISED);
            assertThat(Files.readAllBytes(wal))
                    .as("seed %d", seed)
                    .isEqualTo(Arrays.equals(torn, after) ? after : before);
        }
    }

    private byte[] torn(Random random) {
        byte[] torn = after.clone();
        int lossPercent = random.nextInt(100);
        for (int start = before.length; start < torn.length; start = (start / SECTOR + 1) * SECTOR) {
            int end = Math.min(torn.length, (start / SECTOR + 1) * SECTOR);
            if (random.nextInt(100) < lossPercent) {
                byte[] old = new byte[end - start];
                switch (random.nextInt(3)) {
                    case 0 -> random.nextBytes(old);
                    case 1 -> System.arraycopy(before, random.nextInt(before.length - SECTOR), old, 0, old.length);
                    default -> {} // zeros
                }
                System.arraycopy(old, 0, torn, start, old.length);
            }
        }
        int length = random.nextBoolean() ? torn.length : before.length + random.nextInt(torn.length - before.length);
        return Arrays.copyOf(torn, length);
    }

    /** After a power cut the mark may be an old one: what follows the damage proves that it was synchronised. */
    @Test
    void damageBeforeALaterAppend_whateverTheMarkSays_isRefused() throws Exception {
        interruptAppendOf(1, 2000);
        for (int seed = 0; seed < Seeds.scaled(40); seed++) {
            Random random = new Random(seed);
            byte[] damaged = after.clone();
            int from = random.nextInt(before.length - SECTOR);
            if (random.nextBoolean()) {
                damaged[from] ^= 1;
            } else {
                Arrays.fill(damaged, from, from + random.nextInt(1, SECTOR), (byte) 0);
            }
            Files.write(wal, damaged);
            assertThatThrownBy(() -> TornWalTailRepair.removeTorn(log, 0), "seed %d", seed)
                    .isInstanceOf(DamagedLogException.class);
            assertThat(Files.readAllBytes(wal)).as("seed %d", seed).isEqualTo(damaged);
        }
        assertThatThrownBy(this::openLog)
                .isInstanceOf(RaftStartException.class)
                .hasMessageContainingAll("is damaged at byte", "This member must not start with this disk");
    }

    @Test
    void damageInTheLastAppend_thatWasMarked_isRefusedAndLeftAsItIs() throws Exception {
        interruptAppendOf(1, 2000);
        byte[] damaged = before.clone();
        damaged[damaged.length - 50] ^= 1;
        Files.write(wal, damaged);
        assertThatThrownBy(this::openLog).isInstanceOf(RaftStartException.class);
        assertThat(Files.readAllBytes(wal)).isEqualTo(damaged);
    }

    /** The first append after a flush is alone in its file; all that it follows is in others. */
    @Test
    void tornAppend_inANewFile_leavesWhatWasFlushedBefore() throws Exception {
        long last = 0;
        byte[] torn;
        try (OldLog old = new OldLog(log)) {
            Path first = newestWal();
            while (newestWal().equals(first)) {
                last++;
                old.append(List.of(entry(last, 1 << 20)));
            }
            wal = newestWal();
            torn = Files.readAllBytes(wal);
        }
        assertThat(torn).hasSizeGreaterThan(1 << 20);
        Arrays.fill(torn, 4096, 8192, (byte) 0);
        Files.write(wal, torn);
        long tornIndex = last;
        assertThatThrownBy(() -> TornWalTailRepair.removeTorn(log, tornIndex)).hasMessageContaining("its tail is lost");
        assertThat(TornWalTailRepair.removeTorn(log, tornIndex - 1)).isEqualTo(torn.length);
    }

    private static LogEntry entry(long index, int bytes) {
        return Entries.data(index, 1, bytes);
    }
}
