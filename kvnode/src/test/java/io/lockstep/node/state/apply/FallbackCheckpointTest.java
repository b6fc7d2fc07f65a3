package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.storage.OpenDatabase;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FallbackCheckpointTest {
    @Test
    void checkpoint_ofADamagedDatabase_isMarkedAsDamaged(@TempDir Path temp) {
        StateDirectory directory = StateDirectory.open(temp);
        try (OpenDatabase live = OpenDatabase.in(temp)) {
            live.database().corruptionMarker().note(new IOException("planted"));

            assertThat(new FallbackCheckpoint(live.database(), directory, bytes -> true).begin())
                    .isTrue();

            assertThat(directory.current().orElseThrow().resolve("DAMAGED")).exists();
        }
    }
}
