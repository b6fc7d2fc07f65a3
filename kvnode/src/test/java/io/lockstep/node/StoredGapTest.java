package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that a release has restored keeps its revisions on both sides of the gap: see {@link StoredGap}. */
@Tag("full")
@ParameterizedClass(name = "{0}")
@ValueSource(strings = "/stored-by-b1db35f.zip.gz")
class StoredGapTest {
    @Parameter
    String sample;

    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"gap-stopped", "gap-killed"})
    void restoredMember_afterARestart_hasItsRevisionsAndItsHistory(String part) throws IOException {
        List<String> stored = Files.readAllLines(StoredDataTest.unpack(sample, "gap.keys", temp));
        try (KvNode node = StoredGap.start(StoredDataTest.unpack(sample, part, temp))) {
            assertThat(StoredDataTest.keys(node.channel(), 0)).hasSize(3).isEqualTo(stored);
            assertThat(StoredDataTest.keys(node.channel(), 5)).containsExactly("fruit=plum 2/4/3", "gone=soon 5/5/1");
            assertThatThrownBy(() -> StoredDataTest.keys(node.channel(), 8)).hasMessageContaining("compacted");
            StoredSample.put(node.channel(), "after", "the restart", 0);
        }
    }
}
