package io.lockstep.node.embedded;

import static io.lockstep.node.embedded.SiteCalls.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.proto.site.SiteStatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source whose disk is rolled back. Its first keys and its newest change are like the standby's, so no sample shows it. */
@Tag("full")
class RolledBackSourceTest {
    private final EmbeddedCluster source = EmbeddedCluster.start(1);
    private final EmbeddedCluster standby = EmbeddedCluster.start(1);

    @AfterEach
    void close() {
        source.close();
        standby.close();
    }

    private void write(String name, int rounds) {
        for (int i = 0; i < rounds; i++) {
            Calls.put(source.channel(0), "orders/" + name + i, "v");
            Calls.put(source.channel(0), "tick", "" + i);
        }
    }

    private static long revision(EmbeddedCluster site) {
        return SiteCalls.status(site).getHeader().getRevision();
    }

    private void awaitCaughtUp() {
        await().atMost(TIMEOUT).until(() -> revision(standby) == revision(source));
    }

    private static void restart(EmbeddedCluster site) {
        site.restart(0);
        site.awaitReady(TIMEOUT);
    }

    @ParameterizedTest(name = "{0} rounds instead of 5")
    @ValueSource(ints = {2, 5, 7})
    void standby_whateverTheSourceWritesAfterwards_refusesItAndBothSaySo(int rounds, @TempDir Path temp)
            throws IOException {
        for (int i = 0; i < 8; i++) {
            Calls.put(source.channel(0), "config/" + i, "v");
        }
        long shared = revision(source);
        SiteCalls.follow(standby, source.endpoints(), false);
        SiteCalls.awaitKnown(source, standby);
        source.stop(0);
        Path data = onlyFolderIn(source.directory());
        copy(data, temp.resolve("image"));
        restart(source);
        write("old", 5);
        awaitCaughtUp();
        standby.stop(0);
        source.stop(0);
        Files.move(data, temp.resolve("lost"));
        copy(temp.resolve("image"), data);
        restart(source);
        write("new", rounds);

        standby.restart(0);

        SiteStatusResponse status = await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> SiteCalls.status(standby),
                        now -> now.getLink().getRefusesSource()
                                && !now.getLink().getProblem().isEmpty());
        assertThat(status.getLink().getProblem()).contains("lacks this site's changes after revision " + shared);
        assertThat(status.getHeader().getRevision()).isEqualTo(shared + 10);
        assertThatThrownBy(() -> Calls.get(standby.channel(0), "orders/old0")).hasMessageContaining("UNAVAILABLE");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(SiteCalls.status(source).getProblem())
                        .contains("after revision " + shared, "rolled back"));
    }

    @Test
    void standby_sourceRestartsWithItsOwnDisk_continues() {
        SiteCalls.follow(standby, source.endpoints(), false);
        for (int restarts = 0; restarts < 3; restarts++) {
            write("k", 2);
            source.kill(0);
            restart(source);
        }
        write("last", 1);

        awaitCaughtUp();
        assertThat(SiteCalls.record(standby).getMarksList())
                .hasSize(4)
                .isEqualTo(SiteCalls.record(source).getMarksList());
        assertThat(SiteCalls.status(source).getProblem()).isEmpty();
    }

    private static Path onlyFolderIn(Path directory) throws IOException {
        try (Stream<Path> folders = Files.list(directory)) {
            return folders.filter(Files::isDirectory).findAny().orElseThrow();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
