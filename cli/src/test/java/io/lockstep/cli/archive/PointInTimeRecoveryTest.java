package io.lockstep.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.time.TimestampFormat;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The story of docs/use/history.md: a user deletes a prefix, and it comes back. */
@Tag("full")
@Timeout(300)
final class PointInTimeRecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path temp;

    private final Deque<EmbeddedCluster> clusters = new ArrayDeque<>();

    @AfterEach
    void stop() {
        clusters.forEach(EmbeddedCluster::close);
    }

    private KvRun start(String archive) {
        ArchiveSettings settings =
                ArchiveSettings.at(temp.resolve(archive).toString()).withInterval(Duration.ofMillis(100));
        clusters.push(EmbeddedCluster.builder(1)
                .upkeep(Upkeep.DEFAULT.withArchive(settings))
                .start());
        KvRun kv = new KvRun(
                Map.of("LOCKSTEP_ENDPOINTS", clusters.element().endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "1m"), temp);
        eventually(kv, "archive status " + archive);
        return kv;
    }

    private static String endpoint(KvRun kv) {
        return kv.environment().get("LOCKSTEP_ENDPOINTS");
    }

    private static String done(KvRun kv, String line) {
        KvRun.Result result = kv.run(line.split(" "));
        assertThat(result.exitCode()).as(line + ": " + result.err()).isZero();
        return result.out();
    }

    private static void eventually(KvRun kv, String line, String... texts) {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() ->
                        assertThat(done(kv, line) + " ").contains(texts.length == 0 ? new String[] {" "} : texts));
    }

    private static String now() {
        long millis = System.currentTimeMillis() + 1;
        await().pollInterval(Duration.ofMillis(2)).until(() -> System.currentTimeMillis() > millis);
        return TimestampFormat.of(millis);
    }

    @Test
    void deletedPrefix_namesItsUser_andComesBack_alsoAfterACompaction() throws IOException {
        KvRun kv = start("archive");
        Stream.of(
                        "put config/limit 10",
                        "put config/mode fast",
                        "put secret x",
                        "user add root:r",
                        "user add ada:a",
                        "role add app",
                        "role grant-permission app readwrite config/ --prefix",
                        "user grant-role ada app",
                        "auth enable")
                .forEach(line -> done(kv, line));
        String good = now();
        done(kv, "del config/ --prefix --user ada:a");

        assertThat(done(kv, "history config/ --prefix --user ada:a")
                        .replaceAll("\\d{4}-\\S+", "TIME")
                        .lines())
                .containsExactly(
                        "2\tTIME\tclient 127.0.0.1\tPUT\tconfig/limit\t10",
                        "3\tTIME\tclient 127.0.0.1\tPUT\tconfig/mode\tfast",
                        "5\tTIME\tuser ada\tDELETE\tconfig/limit",
                        "5\tTIME\tuser ada\tDELETE\tconfig/mode");
        assertThat(done(kv, "history config/mode --user ada:a --since " + good))
                .as("the released form")
                .isEqualTo("5\tDELETE\n");
        assertThat(kv.run("history", "", "--prefix", "--user", "ada:a").err()).contains("permission denied");
        KvRun.Result past = kv.run("get", "config/mode", "--at", good, "--user", "ada:a");
        assertThat(past.out()).isEqualTo("config/mode\nfast\n");
        assertThat(past.err()).isEqualTo("at " + good + " the store had revision 4\n");
        assertThat(done(kv, "undo config/ --prefix --yes --user ada:a --to " + good))
                .endsWith("2 keys written\n");

        done(kv, "del config/ --prefix --user ada:a");
        done(kv, "compact 7 --user root:r");
        assertThat(kv.run("undo", "config/", "--prefix", "--user", "ada:a", "--to", good)
                        .err())
                .contains("does not reach back", "add --archive URL");
        eventually(kv, "archive log archive", "\tuser root\tcompaction\trevision 7", "\tuser add\tada");
        assertThat(done(kv, "archive log archive config/mode --since " + good)
                        .replaceAll("(?m)^\\S+\t", "")
                        .lines())
                .containsExactly(
                        "user ada\tdel\tconfig/ --prefix",
                        "user ada\ttxn put\tconfig/mode",
                        "user ada\tdel\tconfig/ --prefix");
        assertThat(done(kv, "undo config/ --prefix --yes --user ada:a --archive archive --to " + good))
                .endsWith("2 keys written\n");

        assertThat(done(kv, "get config/ --prefix --print-value-only --user ada:a"))
                .isEqualTo("10\nfast\n");
        assertThat(done(kv, "archive verify archive")).startsWith("verified from ");
        Files.writeString(temp.resolve("key"), "01".repeat(32));
        assertThat(kv.run("archive", "verify", "archive", "--archive-key-file", "key")
                        .err())
                .contains("is not encrypted");
        assertThat(kv.run("archive", "log", "archive", "--since", "2 days ago").err())
                .contains("begins later");
        assertThat(done(kv, "archive log archive config/ --prefix --since 3 --until 5 -w json"))
                .hasLineCount(2)
                .contains("config/mode", "user ada");
        assertThat(done(kv, "archive log archive d --from-key --since 2 --until " + good))
                .contains("put\tsecret")
                .doesNotContain("config/");
        assertThat(done(kv, "undo config/ --prefix --yes --user ada:a --archive archive --to 2"))
                .endsWith("1 key written\n");
        done(kv, "snapshot save at.db --archive archive --at " + good);
        assertThat(temp).isDirectoryNotContaining("glob:**/kv-archive*");
    }

    @Test
    void gap_betweenTwoLogs_isNamedByTheAuditTrailAndByVerify() throws IOException {
        KvRun kv = start("a");
        done(kv, "put early 1");
        eventually(kv, "archive log a", "early");
        List<Path> early = objectsIn(temp.resolve("a").toFile()).toList();
        String lost = now();
        done(start("b"), "put late 1");
        eventually(kv, "archive log b", "late");
        for (Path file : early) {
            Path copy = temp.resolve("b").resolve(temp.resolve("a").relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }

        KvRun.Result asked = kv.run("archive", "log", "b", "k", "--since", lost, "--until", lost);

        assertThat(asked.err()).contains("has a gap from");
        assertThat(asked.exitCode()).isEqualTo(1);
        assertThat(kv.run("archive", "log", "b", "k").err()).contains("has a gap from", "its log reaches from");
        assertThat(kv.run("archive", "verify", "b").err()).contains("has a gap from");
    }

    /** Unlike {@code Files.walk}, this tolerates that the leader renames files meanwhile. */
    private static Stream<Path> objectsIn(File file) {
        return file.isDirectory()
                ? Stream.of(file.listFiles()).flatMap(PointInTimeRecoveryTest::objectsIn)
                : Stream.of(file.toPath()).filter(path -> path.toString().matches(".*[.](segment|part|base)"));
    }

    @Test
    void standby_showsTheSourcesStamps_andItsOwnArchiveServesAfterASwitch() {
        KvRun a = start("a");
        KvRun b = start("b");
        done(a, "put first 1");
        done(b, "site follow " + endpoint(a));
        done(a, "put k good");
        eventually(b, "get k", "good");
        String good = now();
        done(a, "del k");
        done(b, "get k");

        assertThat(done(b, "history k --long"))
                .as("A6")
                .isEqualTo(done(a, "history k --long"))
                .doesNotContain("unknown");
        assertThat(b.run("undo", "k", "--to", good, "--yes").exitCode()).isEqualTo(1);
        done(b, "site switch");
        eventually(b, "undo k --yes --archive b --to " + good, "1 key written");
        eventually(a, "get k", "good");
        assertThat(done(b, "archive log b k")).contains("client 127.0.0.1\tfollow del\tk");
    }

    @Test
    void standby_beforeItsFirstCopyIsWhole_isNotRestoredAsAnEmptyStore() {
        KvRun a = start("a");
        KvRun b = start("b");
        done(a, "put k 1");
        done(a, "put k 2");
        done(a, "compact 3");
        done(b, "site follow " + endpoint(a));
        eventually(b, "archive status b", "(revision 3)");

        List<String> refusals = done(b, "archive log b")
                .lines()
                .map(line -> line.substring(0, line.indexOf('\t')))
                .distinct()
                .map(time -> b.run("snapshot", "save", time.replace(':', '-'), "--archive", "b", "--at", time)
                        .err())
                .toList();

        assertThat(refusals).anyMatch(line -> line.contains("had no copy of its source's keys yet"));
    }

    @Test
    void sharedPrefix_namesThePeer_andAnUndoReachesIt() {
        KvRun a = start("a");
        KvRun b = start("b");
        done(a, "site share s/ --name a --their-name b --conflicts keep --with " + endpoint(b));
        done(a, "put s/k good");
        eventually(b, "get s/k", "good");
        String good = now();
        done(a, "del s/k");
        eventually(b, "history s/ --prefix", "\tsite a\tDELETE\ts/k");

        done(b, "undo s/ --prefix --yes --to " + good);

        eventually(a, "get s/k", "good");
        assertThat(done(a, "conflicts list s/")).doesNotContain("s/k");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "snapshot save f --archive a | needs --at TIME",
                "snapshot save f --at now | needs --archive URL",
                "undo k --archive a --revision 5 | give --to 4",
                "snapshot save f --archive a --at 0230 | 0230",
                "archive log . --since 5 --until 4 | swap them",
                "archive log . --prefix --from-key | exclude each other",
                "archive verify . --since latest | would select nothing",
                "get k --at now --rev 3 | choose one",
                "archive status missing | the folder does not exist",
                "archive status . | nothing has been archived there",
                "archive log . --archive-key-file missing | no such file"
            })
    void wrongRequest_isRefusedInOneLine(String line, String why) {
        KvRun.Result result = new KvRun(Map.of(), temp).run(line.split(" "));

        assertThat(result.err()).contains(why).hasLineCount(1);
        assertThat(result.exitCode()).isNotZero();
    }
}
