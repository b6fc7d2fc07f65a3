package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedIdentityTest {
    @Test
    void build_newDirectory_syncsTheIdentityAndEachNameAboveIt(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("app/data");
        Path events = folder.resolve("syncs.jfr");
        try (Recording syncs = new Recording()) {
            syncs.enable("jdk.FileForce").withoutThreshold();
            syncs.start();
            new EmbeddedConfig(data).build();
            syncs.stop();
            syncs.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> Path.of(event.getString("path")))
                .contains(folder, data.getParent(), data, data.resolve("EMBEDDED.tmp"));
    }
}
