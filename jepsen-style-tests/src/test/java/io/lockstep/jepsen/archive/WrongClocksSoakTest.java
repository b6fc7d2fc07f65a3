package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.archive.ClockSkewCluster.Write;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.time.TimestampFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three processes archive to MinIO over TLS, yesterday and today. One leader's clock jumps a year ahead, and later another's
 * an hour back. Then all disks are lost, and {@code kv} restores. {@code -Darchive.seed=N} chooses other times.
 */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
final class WrongClocksSoakTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int RESTORES = 20;
    private static final Pattern CHOICE = Pattern.compile("--at (\\d+)( --run \\w+)?");
    private static final Pattern OTHER_TIME = Pattern.compile("it is (\\S+) \\(revision (\\d+)\\)");

    @TempDir
    Path temp;

    private final Random random = new Random(Long.getLong("archive.seed", 1));
    private final SoftAssertions softly = new SoftAssertions();
    private final Map<String, Optional<Long>> restored = new HashMap<>();
    private S3Server store;
    private ClockSkewCluster cluster;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allDisksLost_afterClocksJumped_timesGiveTheirStateOrAdvice(boolean isLastClockCorrected) throws Exception {
        try (S3Server server = new S3Server(temp, temp).trustedByThisJvm();
                ClockSkewCluster members = new ClockSkewCluster(server, temp, Duration.ofDays(-1))) {
            store = server;
            cluster = members;
            assertThat(Wait.until(TIMEOUT, 1000, () -> archivedRevision() > 0)).isTrue();
            Write yesterday = writeAndArchive("yesterday");
            cluster.shiftAll(Duration.ZERO);
            writeAndArchive("today");
            jumpAYearAhead();
            jumpAnHourBack(isLastClockCorrected);
            cluster.wipe();

            long evening = yesterday.sentMillis() - 1;
            softly.assertThat(restore(TimestampFormat.of(evening)))
                    .as("yesterday")
                    .contains(yesterday.revision() - 1);
            for (int i = 0; i < RESTORES; i++) {
                check(randomTime(i));
            }
            recoverLatest();
            softly.assertAll();
        }
    }

    /** The store's certificate has expired by that clock, so the archive must wait until it is set. */
    private void jumpAYearAhead() throws Exception {
        int leader = cluster.leader();
        cluster.shift(leader, Duration.ofDays(365));
        cluster.write();
        System.out.println("a year ahead: " + cluster.awaitLog(leader, "not valid at this machine's time"));
        cluster.write();
        cluster.shift(leader, Duration.ZERO);
        writeAndArchive("after the year");
    }

    /** The store refuses signatures of that time, so the leader must sign by the store's clock. */
    private void jumpAnHourBack(boolean isCorrected) throws Exception {
        int leader = cluster.moveLeader();
        writeAndArchive("another leader");
        cluster.shift(leader, Duration.ofHours(-1));
        writeAndArchive("an hour back");
        if (isCorrected) {
            cluster.shift(leader, Duration.ZERO);
            writeAndArchive("after the hour");
        }
    }

    private Write writeAndArchive(String phase) {
        Write last = cluster.write();
        assertThat(Wait.until(TIMEOUT, 1000, () -> archivedRevision() >= last.revision()))
                .as(phase + " is archived")
                .isTrue();
        System.out.printf("%s: archived up to revision %d%n", phase, last.revision());
        return last;
    }

    private long archivedRevision() {
        try (ArchiveReader archive =
                ArchiveReader.in(EncryptingStore.open(store.url(S3Server.BUCKET), Optional.empty(), false))) {
            return archive.planner()
                    .plan(RestoreTarget.LATEST, "", note -> {})
                    .range()
                    .last()
                    .revision();
        } catch (IOException notYet) {
            return 0;
        }
    }

    /** Most lie next to a write. Some lie an hour before one, in the night, where the last leader put its stamps. */
    private long randomTime(int number) {
        List<Write> writes = cluster.writes;
        boolean isInTheNight = number % 5 == 4;
        int from = isInTheNight ? writes.size() * 3 / 4 : 1;
        long millis = writes.get(random.nextInt(from, writes.size())).sentMillis() - random.nextInt(100);
        return isInTheNight ? millis - Duration.ofHours(1).toMillis() : millis;
    }

    /** The true state has every write that was acknowledged before the time, and none that was sent after it. */
    private void check(long millis) throws Exception {
        long least = 1
                + cluster.writes.stream()
                        .filter(write -> write.endedMillis() < millis)
                        .count();
        long most = 1
                + cluster.writes.stream()
                        .filter(write -> write.sentMillis() <= millis)
                        .count();
        System.out.printf(
                "%s has revision %d%s%n", TimestampFormat.of(millis), least, most == least ? "" : " or " + most);
        Shell.Result result = save(TimestampFormat.of(millis));
        if (result.ok()) {
            softly.assertThat(saved()).as(result.output()).isBetween(least, most);
        } else {
            follow(result.output(), least, most);
        }
    }

    private void follow(String refusal, long least, long most) throws Exception {
        List<Long> offered = new ArrayList<>();
        for (MatchResult choice : CHOICE.matcher(refusal).results().toList()) {
            offered.add(Long.parseLong(choice.group(1)));
            softly.assertThat(restore(choice.group().substring("--at ".length())))
                    .as(refusal)
                    .contains(Long.parseLong(choice.group(1)));
        }
        for (MatchResult other : OTHER_TIME.matcher(refusal).results().toList()) {
            offered.add(Long.parseLong(other.group(2)));
            softly.assertThat(restore(other.group(1))).as(refusal).contains(Long.parseLong(other.group(2)));
        }
        if (offered.stream().noneMatch(revision -> least <= revision && revision <= most)) {
            softly.assertThat(offered)
                    .as("revision %d lies between the offers of: %s", least, refusal)
                    .anyMatch(revision -> revision < least)
                    .anyMatch(revision -> revision > least);
            softly.assertThat(restore("" + least)).as(refusal).contains(least);
        }
    }

    private Optional<Long> restore(String at) throws Exception {
        if (!restored.containsKey(at)) {
            restored.put(at, save(at).ok() ? Optional.of(saved()) : Optional.empty());
        }
        return restored.get(at);
    }

    private Shell.Result save(String at) throws Exception {
        Files.deleteIfExists(temp.resolve("at.db"));
        return kv("snapshot save at.db --at " + at);
    }

    /** Each write has added one key. */
    private long saved() throws IOException {
        BackupManifest backup = BackupReader.check(temp.resolve("at.db"), false).manifest();
        softly.assertThat(backup.getKeys()).isEqualTo(backup.getRevision() - 1);
        return backup.getRevision();
    }

    private void recoverLatest() throws Exception {
        Shell.Result result = kv("recover --at latest --lost n2,n3 --yes --config-file " + cluster.settingsOfFirst());
        assertThat(result.ok()).as(result.output()).isTrue();
        assertThat(cluster.restartFirstAndRead())
                .isEqualTo(cluster.writes.stream().map(Write::revision).toList());
        System.out.printf("latest: the recovered member serves all %d writes%n", cluster.writes.size());
    }

    private Shell.Result kv(String words) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(both, true, StandardCharsets.UTF_8);
        int exitCode = Kv.run(
                (words + " --archive " + store.url(S3Server.BUCKET)).split(" "),
                new Console(InputStream.nullInputStream(), out, out, Map.of(), temp, false));
        String output = both.toString(StandardCharsets.UTF_8);
        System.out.printf("  $ kv %s%n%s", words, output.indent(4));
        return new Shell.Result(exitCode, output);
    }
}
