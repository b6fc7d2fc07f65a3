package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings for Java Flight Recorder that the packages include. */
@Tag("full")
final class ProfileSettingsTest {
    @Test
    void profile_ofThisProcess_hasNoVariablesPropertiesOrCommandLines(@TempDir Path folder) throws Exception {
        Path profile = folder.resolve("node.jfr");
        try (Recording recording = new Recording(Configuration.create(Path.of("src/main/conf/lockstep.jfc")))) {
            recording.start();
            recording.stop();
            recording.dump(profile);
        }

        assertThat(RecordingFile.readAllEvents(profile))
                .extracting(event -> event.getEventType().getName())
                .contains("jdk.GCConfiguration")
                .doesNotContain("jdk.InitialSystemProperty", "jdk.JVMInformation", "jdk.SystemProcess");
        assertThat(Files.readString(profile, StandardCharsets.ISO_8859_1).contains(System.getenv("PATH")))
                .as("the profile contains the value of PATH")
                .isFalse();
    }
}
