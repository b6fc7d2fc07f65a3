package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All folders exist already and are open to everybody. They are sticky, so a node does not close them as a whole. */
@Tag("full")
final class FileAccessTest {
    private static final String SECRET = "q7Zk1xW9";

    @TempDir
    Path directory;

    @Test
    void filesWithValues_inExistingFolders_areClosedToOthers() throws IOException {
        Path archive = shared("archive");
        Path nodes = shared("nodes");
        Path data = shared("nodes/n1");
        Upkeep upkeep = Upkeep.DEFAULT.withArchive(ArchiveSettings.at(archive.toString()));
        try (EmbeddedCluster cluster =
                EmbeddedCluster.builder(1).directory(nodes).upkeep(upkeep).start()) {
            KvRun kv = KvRun.at(cluster, directory);
            kv.done("put key " + SECRET);
            kv.done("snapshot save backup.db");
            kv.done("export key keys.jsonl");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> kv.runLine("archive status " + archive).exitCode() == 0);
            cluster.stop(0);
            assertClosed(data.resolve("state"), data.resolve("raft"), data.resolve("backup"));

            Path restored = shared("restored");
            kv.done("snapshot restore " + directory.resolve("backup.db") + " --data-dir " + restored);
            DurableFiles.delete(data.resolve("raft/vote"));
            KvRun.Result recovery =
                    new KvRun(Map.of(), directory).run("recover", "--data-dir", data.toString(), "--yes");
            assertThat(recovery.exitCode()).as(recovery.err()).isZero();
            assertClosed(
                    restored.resolve("state"),
                    data.resolve("state"),
                    directory.resolve("backup.db"),
                    directory.resolve("keys.jsonl"));
        }
        assertThat(readableByOthers(archive)).isEmpty();
        for (Path file : readableByOthers(directory)) {
            assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(SECRET);
        }
    }

    private Path shared(String name) throws IOException {
        return Files.setAttribute(Files.createDirectory(directory.resolve(name)), "unix:mode", 01777);
    }

    private static void assertClosed(Path... paths) throws IOException {
        for (Path path : paths) {
            assertThat(PosixFiles.mode(path) & 07)
                    .as("others' access to " + path)
                    .isZero();
        }
    }

    private static List<Path> readableByOthers(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.toList()) {
                if ((PosixFiles.mode(child) & 07) != 0) {
                    files.addAll(Files.isDirectory(child) ? readableByOthers(child) : List.of(child));
                }
            }
        }
        return files;
    }
}
