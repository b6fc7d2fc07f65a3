package io.lockstep.node.state.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.rocksdb.CompactRangeOptions.BottommostLevelCompaction.kSkip;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

class ManualCompactionRunnerTest {
    private final AtomicLong freeBytes = new AtomicLong(100 << 20);
    private final AtomicInteger checks = new AtomicInteger();
    private final ManualCompactionRunner compactionRunner = new ManualCompactionRunner(() -> {
        checks.incrementAndGet();
        return freeBytes.get();
    });

    @BeforeAll
    static void load() {
        Database.loadLibrary();
    }

    /** Returns a merge that lasts for at least one whole check of the disk. */
    private ManualCompactionRunner.Merge writing(long bytes) {
        return how -> {
            freeBytes.addAndGet(-bytes);
            int before = checks.get();
            await().until(() -> how.canceled() || checks.get() > before + 1);
            freeBytes.addAndGet(bytes);
            if (how.canceled()) {
                throw new RocksDBException("cancelled");
            }
        };
    }

    @Test
    void merge_thatWouldFillTheDisk_isCancelled_andASmallerOneIsNot() throws RocksDBException {
        assertThat(compactionRunner.run(kSkip, writing(60 << 20)))
                .as("had space")
                .isFalse();
        assertThat(compactionRunner.run(kSkip, writing(40 << 20))).isTrue();
    }

    @Test
    void end_cancelsRunningAndLaterMerges() throws RocksDBException {
        compactionRunner.run(kSkip, how -> {
            compactionRunner.end();
            await().until(how::canceled);
        });
        compactionRunner.run(kSkip, how -> assertThat(how.canceled()).isTrue());
    }

    @Test
    void failure_isPassedOn() {
        assertThatThrownBy(() -> compactionRunner.run(kSkip, how -> {
                    throw new RocksDBException("broken");
                }))
                .hasMessage("broken");
    }
}
