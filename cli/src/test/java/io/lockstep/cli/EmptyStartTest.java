package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.node.raft.RaftStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A cluster without data does not start empty next to an archive that has data. Every other member starts. */
@Tag("full")
final class EmptyStartTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private Path archive;

    @BeforeEach
    void open() {
        machines = new ManualExampleMachines(temp);
        archive = temp.resolve("archive");
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private List<Machine> installed(int size, String more) throws IOException {
        return machines.installed("10.0.0", size, "archive: " + archive, "archive-interval: 100ms", more);
    }

    private void putAndArchive(Machine member) {
        member.done("put", "k", "v");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() ->
                        member.kv("archive", "status", archive.toString()).out().contains("(revision 2)"));
    }

    private Machine archivedMember() throws IOException {
        Machine member = installed(1, "").getFirst();
        member.start();
        putAndArchive(member);
        return member;
    }

    private static Path data(Machine member) {
        return member.file("/var/lib/lockstep");
    }

    private void loseDisk(Machine member) throws IOException {
        member.powerOff();
        Files.move(data(member), Files.createTempDirectory(temp, "lost").resolve("data"));
    }

    private void assertRefused(Machine member, boolean isFinal) {
        assertThatThrownBy(member::start)
                .hasMessageContainingAll("has no data", archive.toString(), "\"kv recover\"", "START_EMPTY")
                .rootCause()
                .isInstanceOfSatisfying(
                        RaftStartException.class,
                        why -> assertThat(why.isFinal()).isEqualTo(isFinal));
    }

    @Test
    void diskLost_isRefusedAtEachStart_untilItIsRecovered_andAgainAfterTheNextLoss() throws IOException {
        Machine member = archivedMember();
        loseDisk(member);

        assertRefused(member, true);
        assertRefused(member, true);

        member.done("recover", "--config-file", member.settingsFile(), "--lost", "n1", "--yes");
        Path first;
        try (var chains = Files.list(archive)) {
            first = chains.findAny().orElseThrow();
        }
        member.start();
        assertThat(member.done("get", "k")).isEqualTo("k\nv\n");

        // What is left in the archive then has another cluster id than the settings give.
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> archive.toFile().list().length == 2);
        loseDisk(member);
        Files.move(first, temp.resolve("expired"));
        assertRefused(member, true);
    }

    @Test
    void markerFile_allowsOneEmptyStart() throws IOException {
        Machine member = archivedMember();
        loseDisk(member);
        assertRefused(member, true);

        Files.createFile(data(member).resolve("START_EMPTY"));
        member.start();

        assertThat(member.done("get", "k")).isEmpty();
        loseDisk(member);
        assertRefused(member, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void archiveUnreadable_memberWithDataOrRestoredStarts_andOnlyAnEmptyOneWaits(boolean endsWithTheFile)
            throws Exception {
        Machine member = archivedMember();
        member.done("snapshot", "save", "backup.db");
        member.stop();
        member.start();
        member.stop();
        Files.move(archive, temp.resolve("away"));
        Files.createFile(archive);

        member.start();
        assertThat(member.done("get", "k")).isEqualTo("k\nv\n");
        loseDisk(member);
        member.done(
                "snapshot", "restore", member.file("/backup.db").toString(), "--config-file", member.settingsFile());
        member.start();
        assertThat(member.done("get", "k")).isEqualTo("k\nv\n");
        loseDisk(member);

        FutureTask<Machine> start = new FutureTask<>(() -> {
            member.start();
            return member;
        });
        Logger logger = (Logger) LoggerFactory.getLogger("io.lockstep.node.boot.wiring.EmptyStartGuard");
        CompletableFuture<String> warning = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warning.complete(event.getFormattedMessage());
            }
        };
        log.start();
        logger.addAppender(log);
        try {
            Thread.ofPlatform().start(start);
            assertThat(warning.get(ManualExampleMachines.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .contains(archive + ": it is a file, not a folder");
            await().during(Duration.ofMillis(500)).until(() -> !start.isDone());
        } finally {
            logger.detachAppender(log);
            if (endsWithTheFile) {
                Files.createFile(data(member).resolve("START_EMPTY"));
            } else {
                Files.delete(archive);
            }
            start.get(ManualExampleMachines.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        member.done("put", "k", "new");
    }

    @Test
    void lateFounder_andAMemberThatLostItsDiskAlone_joinTheirCluster() throws IOException {
        List<Machine> cluster = installed(3, "replace-lost-members: true");
        Machine n3 = cluster.get(2);
        n3.start();
        n3.stop();
        cluster.get(0).start();
        cluster.get(1).start();
        n3.start();
        cluster.get(0).awaitMembers(3);
        putAndArchive(cluster.get(0));

        // While the others are down, the member can't tell that they have the data. So its supervisor must try again.
        cluster.forEach(Machine::stop);
        loseDisk(n3);
        assertRefused(n3, false);
        cluster.get(0).start();
        cluster.get(1).start();
        cluster.get(0).done("get", "k");
        n3.start();

        assertThat(n3.done("get", "k")).isEqualTo("k\nv\n");
    }
}
