package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv lock}, {@code kv elect} and {@code kv lease keep-alive} do not claim to hold what they have lost. */
@Tag("full")
final class LostLockAndLeaseTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Works in a child process that ignores SIGTERM, until the file "pid" is deleted. */
    private static final String JOB =
            "cd \"$0\"; sh -c 'trap \"\" TERM; echo $$ > new; mv new pid; while [ -e pid ]; do sleep 0.1; done'; true";

    private static EmbeddedCluster cluster;
    private static KvClient client;

    @TempDir
    Path folder;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final ExecutorService holder = Executors.newSingleThreadExecutor();

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(TIMEOUT)
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @AfterEach
    void stopHolder() throws Exception {
        endJob();
        holder.shutdownNow();
        assertThat(holder.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"lock job, the lock was lost", "elect job me, the leadership was lost"})
    void holder_whoseKeyIsDeleted_fails(String command, String message) {
        Future<Integer> exitCode = kv(command.split(" "));

        deleteKey();

        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
        awaitSaid(message + ": its key was deleted");
    }

    @Test
    void lock_lostWhileTheCommandRuns_saysSoAtOnceAndFailsAtTheEnd() throws IOException {
        Future<Integer> exitCode = startJob(JOB, false);

        deleteKey();

        awaitSaid("the command continues without it");
        assertThat(exitCode).isNotDone();
        endJob();
        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
    }

    @Test
    void lock_lostJustBeforeTheCommandEnds_fails() throws IOException {
        Future<Integer> exitCode = startJob(JOB, false);

        deleteKey();
        endJob();

        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
    }

    static List<String> jobs() {
        return OS.LINUX.isCurrentOs() ? List.of(JOB, "( (" + JOB + ") & ); sleep 600") : List.of(JOB);
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void stopOnLoss_childOrOrphanThatIgnoresSigterm_isKilled(String job) throws IOException {
        Future<Integer> exitCode = startJob(job, true);
        ProcessHandle child = ProcessHandle.of(
                        Long.parseLong(Files.readString(folder.resolve("pid")).strip()))
                .orElseThrow();

        deleteKey();

        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
        // An orphan that nobody reaps counts as alive, but has no program.
        await().atMost(TIMEOUT).until(() -> child.info().command().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void lock_heldToTheEnd_hasTheCommandsExitCode(int code) {
        assertThat(kv("lock", "job", "--ttl=600", "--stop-on-loss", "--", "sh", "-c", "exit " + code))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(code);
        assertThat(said.size()).isZero();
    }

    @Test
    void keepAlive_ofALeaseThatHasEnded_fails() {
        assertThat(kv("lease", "keep-alive", "1234")).succeedsWithin(TIMEOUT).isEqualTo(1);
        awaitSaid("lease 0000000000001234 expired or revoked.\nkv: the lease 1234 has ended");
    }

    private Future<Integer> kv(String... words) {
        Map<String, String> environment =
                Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "2m");
        return holder.submit(() -> Kv.run(words, new KvRun(environment, folder).console(said)));
    }

    private Future<Integer> startJob(String job, boolean stops) {
        Future<Integer> exitCode = kv(
                "lock",
                "job",
                "--ttl=600",
                "--stop-on-loss=" + stops,
                "--",
                "sh",
                "-c",
                job,
                RawArgumentBytes.ofText(folder.toString()));
        await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("pid")));
        return exitCode;
    }

    private void endJob() throws IOException {
        Files.deleteIfExists(folder.resolve("pid"));
    }

    private static void deleteKey() {
        await().atMost(TIMEOUT).until(() -> client.keys().delete(KeyRange.prefix("job/")) == 1);
    }

    private void awaitSaid(String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(said.toString(UTF_8)).contains(text));
    }
}
