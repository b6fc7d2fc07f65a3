package io.lockstep.node.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SyncWatermarkTest {
    @TempDir
    Path folder;

    private SyncWatermark open() throws IOException {
        return SyncWatermark.open(folder.resolve("log.mark"));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void file_isNotMapped() throws IOException {
        try (SyncWatermark watermark = open()) {
            watermark.raise(9, 2);

            assertThat(Files.readAllLines(Path.of("/proc/self/maps"))).noneMatch(line -> line.contains("log.mark"));
        }
    }

    @Test
    void writes_ofAnInterruptedThread_reachTheFileAtOnce() throws IOException {
        try (SyncWatermark watermark = open()) {
            Thread.currentThread().interrupt();
            try {
                watermark.raise(9, 2);
                watermark.sync();
                watermark.noteApplied(5, 2);
                watermark.lower(6);
                assertFileHas(6, 0, 5);
                watermark.raise(7, 3);
                assertFileHas(7, 3, 5);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }
    }

    @Test
    void failedWrite_isAnErrorOnlyIfItLowersTheWatermark() throws IOException {
        SyncWatermark watermark = open();
        watermark.raise(9, 2);
        watermark.close();

        watermark.raise(10, 2);
        watermark.noteApplied(5, 2);
        watermark.sync();

        assertThatThrownBy(() -> watermark.lower(6)).isInstanceOf(IOException.class);
        assertFileHas(9, 2, 0);
    }

    private void assertFileHas(long index, long term, long applied) throws IOException {
        try (SyncWatermark found = open()) {
            assertThat(List.of(found.index(), found.term(), found.applied(at -> 2)))
                    .containsExactly(index, term, applied);
        }
    }
}
