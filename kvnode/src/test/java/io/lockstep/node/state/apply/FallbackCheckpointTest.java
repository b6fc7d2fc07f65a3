package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FallbackCheckpointTest {
    @Test
    void piece_onAFullDisk_waitsUntilThereIsSpaceOrTheStateCloses(@TempDir Path temp) {
        try (OpenDatabase opened = OpenDatabase.in(temp)) {
            AtomicInteger looks = new AtomicInteger();
            FallbackCheckpoint guard = new FallbackCheckpoint(
                    opened.database(), StateDirectory.open(temp), bytes -> looks.incrementAndGet() == 3);

            guard.beforePiece(1);
            assertThat(looks).hasValue(3);

            guard.stopWaiting();
            assertThatThrownBy(() -> guard.beforePiece(1)).hasMessageContaining("waited for disk space");
        }
    }
}
