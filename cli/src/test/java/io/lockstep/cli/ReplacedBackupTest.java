package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.fixtures.EtcdBinary.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job saves a backup to the same file every night. It never fails, and never loses a change that was saved. */
@Tag("full")
final class ReplacedBackupTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private Path nightly;

    @BeforeEach
    void open() throws IOException {
        machines = new ManualExampleMachines(temp);
        nightly = Files.createDirectory(temp.resolve("backups")).resolve("nightly.db");
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private Machine member(String... settings) throws IOException {
        return machines.cluster("10.0.0", 1, settings).get(0);
    }

    private static Path data(Machine member) {
        return member.file("/var/lib/lockstep");
    }

    private static void put(Machine member, String key, int times) {
        for (int i = 0; i < times; i++) {
            member.done("put", key, "v" + i);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(nightly.resolveSibling(""))) {
            return files.toList();
        }
    }

    /** Returns the notes. */
    private String save(Machine member, String... options) {
        List<String> words = new ArrayList<>(List.of("snapshot", "save", nightly.toString()));
        words.addAll(List.of(options));
        KvRun.Result result = member.kv("", words);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.err();
    }

    private void assertReplaces(Machine member, String... options) throws IOException {
        List<Path> before = files();
        assertThat(save(member, options)).doesNotContain("kept");
        assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
    }

    private Path assertKeeps(Machine member, String... options) throws IOException {
        List<Path> before = files();
        byte[] old = Files.readAllBytes(nightly);

        String notes = save(member, options);

        List<Path> added =
                files().stream().filter(file -> !before.contains(file)).toList();
        assertThat(added).hasSize(1);
        assertThat(added.getFirst()).hasBinaryContent(old);
        assertThat(notes).contains("is kept as " + added.getFirst());
        assertThat(Files.readAllBytes(nightly)).isNotEqualTo(old);
        return added.getFirst();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=lockstep", "--format=etcd"})
    void healthyCluster_idleCompactedRestartedOrStopped_leavesOneFile(String format) throws IOException {
        Machine member = member();
        Files.createFile(nightly); // as mktemp does
        assertReplaces(member, format);
        put(member, "k", 3);
        assertReplaces(member, format);
        assertReplaces(member, format);
        member.stop();
        member.start();
        put(member, "k", 3);
        member.done("compact", "latest");
        assertReplaces(member, format);
        member.stop();
        assertReplaces(member, format, "--data-dir", data(member).toString());

        // A cluster that is restored from the newest backup has all of its changes.
        Path own = temp.resolve("own.db");
        member.done(
                "snapshot", "save", own.toString(), "--data-dir", data(member).toString());
        Files.move(data(member), temp.resolve("lost"));
        member.done("snapshot", "restore", own.toString(), "--config-file", member.settingsFile());
        member.start();
        put(member, "k", 1);
        assertReplaces(member, format);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=lockstep", "--format=etcd"})
    void clusterWipedTwice_atALowerAndAHigherRevision_keepsEachLastBackupOnce(String format) throws IOException {
        Machine member = member();
        put(member, "setting", 5);
        save(member, format);
        List<Path> kept = new ArrayList<>();

        for (int heartbeats : List.of(1, 10)) {
            member.powerOff();
            Files.move(data(member), temp.resolve("lost" + heartbeats));
            member.start();
            put(member, "heartbeat", heartbeats);
            kept.add(assertKeeps(member, format));
            put(member, "heartbeat", 1);
            assertReplaces(member, format);
        }

        assertThat(files()).containsAll(kept).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=lockstep", "--format=etcd"})
    void diskRolledBack_andThenPastTheOldRevision_keepsTheOldFile(String format) throws IOException {
        Machine member = member();
        put(member, "k", 1);
        member.stop();
        Path image = temp.resolve("image");
        try (Stream<Path> tree = Files.walk(data(member))) {
            for (Path file : tree.toList()) {
                Files.copy(file, image.resolve(data(member).relativize(file)));
            }
        }
        member.start();
        put(member, "paid", 2);
        save(member, format);
        member.stop();
        Files.move(data(member), temp.resolve("lost"));
        Files.move(image, data(member));
        member.start();
        put(member, "heartbeat", 5);

        assertKeeps(member, format);
    }

    @Test
    void archive_earlierState_keepsTheOldFile_andTheLatestReplacesIt() throws IOException {
        String archive = temp.resolve("archive").toString();
        Machine member = member("archive: " + archive, "archive-interval: 100ms");
        awaitArchived(member, archive, 1);
        put(member, "k", 2);
        awaitArchived(member, archive, 3);
        save(member);

        assertKeeps(member, "--archive", archive, "--at", "2");
        assertReplaces(member, "--archive", archive, "--at", "latest");
    }

    private static void awaitArchived(Machine member, String archive, long revision) {
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> member.kv("archive", "status", archive).out().contains("(revision " + revision + ")"));
    }

    @Test
    void fileWithoutAHistory_onEitherSide_provesNothing() throws IOException {
        Machine member = member();
        put(member, "k", 1);
        Files.writeString(nightly, "an encrypted backup ".repeat(20));
        assertKeeps(member);
        byte[] old = Files.readAllBytes(nightly);

        String notes = member.kv("snapshot", "import", nightly.toString()).err();

        assertThat(Path.of(notes.replaceAll("(?s).*is kept as (\\S+).*", "$1"))).hasBinaryContent(old);
    }

    /** The history in the exported file must not outlive the restore, because etcd writes other changes from then on. */
    @Test
    void etcd_restoredFromTheFile_doesNotPassForItsCluster() throws Exception {
        Machine member = member();
        put(member, "k", 1);
        save(member, "--format=etcd");
        try (RealEtcd etcd = RealEtcd.restore(nightly, Series.V3_7)) {
            assertThat(etcd.etcdctl("", "put", "only in etcd", "v").exitCode()).isZero();
            assertThat(etcd.etcdctl("", "snapshot", "save", nightly.toString()).exitCode())
                    .isZero();
        }
        put(member, "k", 3);

        assertKeeps(member, "--format=etcd");
    }
}
