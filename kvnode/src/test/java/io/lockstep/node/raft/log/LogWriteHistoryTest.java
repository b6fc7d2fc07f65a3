package io.lockstep.node.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogWriteHistoryTest {
    private final LogWriteHistory history = new LogWriteHistory();

    private void write(long firstIndex, long micros) {
        LogEntry entry = new LogEntry();
        entry.setId(new LogId(firstIndex, 1));
        history.add(List.of(entry), 1_000 * micros);
    }

    @Test
    void write_thatHangs_countsWithItsTimeSoFar() {
        history.begin(0);
        assertThat(history.hangingMicros(1_000)).isEmpty();
        assertThat(history.hangingMicros(7_000_000_000L)).hasValue(7_000_000);
        write(1, 8_000_000);
        assertThat(history.hangingMicros(9_000_000_000L)).isEmpty();
    }

    @Test
    void entry_ofAnEarlierBatchOrRewritten_hasTheTimeOfItsNewestWrite() {
        write(1, 10);
        write(5, 20);
        assertThat(history.syncMicros(4)).hasValue(10);
        write(3, 30);
        assertThat(history.syncMicros(4)).hasValue(30);
        assertThat(history.syncMicros(0)).isEmpty();
    }

    @Test
    void entry_olderThanTheHistory_hasNoTime() {
        LongStream.rangeClosed(1, 20_000).forEach(index -> write(index, index));
        assertThat(history.syncMicros(100)).isEmpty();
        assertThat(history.syncMicros(10_000)).hasValue(10_000);
    }
}
