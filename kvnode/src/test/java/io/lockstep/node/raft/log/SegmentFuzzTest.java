package io.lockstep.node.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.node.FuzzFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any file is either refused as damaged, or gives only entries that were written, and the same after a restart. */
public final class SegmentFuzzTest {
    private static final List<LogEntry> WRITTEN = List.of(
            Entries.configuration(1, 1), Entries.data(2, 1, 1), Entries.data(3, 1, 300), Entries.data(4, 2, 20));

    public static List<byte[]> samples() throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            SegmentLog log = SegmentLog.create(folder.path(), 1, SegmentLog.SEGMENT_BYTES);
            log.append(WRITTEN.subList(0, 1));
            log.append(WRITTEN.subList(1, 4));
            log.close();
            return List.of(Arrays.copyOf(Files.readAllBytes(Segment.path(folder.path(), 1)), 600));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        entriesIn(input);
    }

    /** Returns -1 if the file is refused. */
    private static long entriesIn(byte[] input) throws IOException {
        try (FuzzFolder folder = new FuzzFolder()) {
            folder.write("1.segment", input);
            long entries;
            try {
                entries = verifiedEntries(folder);
            } catch (DamagedLogException refused) {
                return -1;
            }
            assertThat(verifiedEntries(folder)).isEqualTo(entries);
            return entries;
        }
    }

    private static long verifiedEntries(FuzzFolder folder) throws IOException {
        SegmentLog log = SegmentLog.open(folder.path(), 0, SegmentLog.SEGMENT_BYTES);
        log.close();
        for (int index = 1; index <= log.last(); index++) {
            assertThat(log.read(index).checksum())
                    .isEqualTo(WRITTEN.get(index - 1).getChecksum());
        }
        return log.last();
    }

    @Test
    void sample_isWhole_andShorterOrRefusedOnceItIsCut() throws IOException {
        byte[] sample = samples().get(0);
        assertThat(entriesIn(sample)).isEqualTo(4);
        assertThat(entriesIn(Arrays.copyOf(sample, 300))).isEqualTo(2);
        assertThat(entriesIn(Arrays.copyOf(sample, 20))).isEqualTo(-1);
    }
}
