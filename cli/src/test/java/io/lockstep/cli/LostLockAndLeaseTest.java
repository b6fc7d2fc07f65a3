package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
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

    private static final String ARGUMENTS = "-d staging --debug --ttl 1 -h -- @file -V";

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
    void lock_lostJustBeforeTheCommandEnds_fails() throws IOException {
        Future<Integer> exitCode = startJob(JOB);

        deleteKey();
        endJob();

        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
    }

    static List<String> jobs() {
        return OS.LINUX.isCurrentOs() ? List.of(JOB, "( (" + JOB + ") & ); sleep 600") : List.of(JOB);
    }

    @ParameterizedTest
    @MethodSource("jobs")
    void lock_lostWhileTheCommandRuns_killsEvenAChildOrOrphanThatIgnoresSigterm(String job) throws IOException {
        Future<Integer> exitCode = startJob(job);
        ProcessHandle child = ProcessHandle.of(
                        Long.parseLong(Files.readString(folder.resolve("pid")).strip()))
                .orElseThrow();

        deleteKey();

        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
        awaitSaid("stopping the command");
        // An orphan that nobody reaps counts as alive, but has no program.
        await().atMost(TIMEOUT).until(() -> child.info().command().isEmpty());
    }

    static Stream<String> jobsOfAKilledHolder() {
        return Stream.concat(jobs().stream(), Stream.of("exec env -i sh -c \"$1\" \"$0\""));
    }

    @ParameterizedTest
    @MethodSource("jobsOfAKilledHolder")
    void lock_thatIsKilled_takesItsCommandAlong_butNoOtherHolders(String job) throws Exception {
        String name = "killed" + job.length();
        Process bystander = lockInAProcess("--ttl=600", name + "-not", "sh", "-c", "echo held; read line; exit $line");
        Process killed = lockInAProcess("--ttl=600", name, "sh", "-c", job, folder.toString(), JOB);
        List<ProcessHandle> all = new ArrayList<>();
        try {
            assertThat(bystander.inputReader(UTF_8).lines().anyMatch("held"::equals))
                    .isTrue();
            await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("pid")));
            long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
            killed.descendants().forEach(all::add);
            all.add(ProcessHandle.of(pid).orElseThrow());

            killed.toHandle().destroyForcibly();

            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            all.stream().allMatch(each -> each.info().command().isEmpty()));
            bystander.getOutputStream().write("7\n".getBytes(UTF_8));
            bystander.getOutputStream().close();
            assertThat(bystander.waitFor())
                    .as("the exit code, from standard input")
                    .isEqualTo(7);
        } finally {
            all.forEach(ProcessHandle::destroyForcibly);
            killed.destroyForcibly().waitFor();
            bystander.destroyForcibly().waitFor();
        }
    }

    /** That is how "timeout -s KILL" ends kv. The inner "timeout" moves the job into a process group of its own. */
    @Test
    void lock_whoseWholeProcessGroupIsKilled_takesAlongAJobInAnotherGroup() throws Exception {
        String wrapper = "timeout 600 sh -c \"$1\" \"$0\"; true";
        Process killed = lockInAProcess("--ttl=600", "group", "sh", "-c", wrapper, folder.toString(), JOB);
        try {
            await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("pid")));
            long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
            ProcessHandle job = ProcessHandle.of(pid).orElseThrow();

            assertThat(new ProcessBuilder("sh", "-c", "kill -9 -" + killed.pid())
                            .start()
                            .waitFor())
                    .isZero();

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> job.info().command().isEmpty());
        } finally {
            killed.destroyForcibly().waitFor();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void command_ofALock_staysInTheSessionAndProcessGroupThatOwnTheTerminal() throws IOException {
        Path stat = folder.resolve("stat");

        assertThat(kv(
                        "lock",
                        "job",
                        "sh",
                        "-c",
                        "cat /proc/$$/stat > \"$0\"",
                        RawArgumentBytes.ofText(stat.toString())))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(0);

        assertThat(groupSessionAndTerminal(stat)).isEqualTo(groupSessionAndTerminal(Path.of("/proc/self/stat")));
    }

    private static List<String> groupSessionAndTerminal(Path stat) throws IOException {
        return List.of(Files.readString(stat).replaceFirst(".*\\) ", "").split(" ", -1))
                .subList(2, 5);
    }

    @Test
    void daemon_thatTheCommandLeavesBehind_outlivesTheLock() throws Exception {
        Process holding =
                lockInAProcess("--ttl=600", "daemon", "sh", "-c", "(" + JOB + ") > /dev/null &", folder.toString());
        assertThat(holding.waitFor()).isZero();

        await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("pid")));
        long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        ProcessHandle daemon = ProcessHandle.of(pid).orElseThrow();
        await().atMost(TIMEOUT)
                .during(Duration.ofSeconds(3))
                .until(() -> daemon.info().command().isPresent());
    }

    @Test
    void lock_thatCannotBeRenewed_stopsTheCommandBeforeItExpires() {
        ClientLink link = cluster.link("holder");
        String path = RawArgumentBytes.ofText(folder.toString());
        Future<Integer> exitCode = kv(
                "lock", "expiring", "--ttl=6", "--endpoints=" + link.endpoints().get(0), "sh", "-c", JOB, path);
        await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("pid")));

        link.cut();

        awaitSaid("the lock is about to expire");
        link.heal();
        assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void lock_heldToTheEnd_hasTheCommandsExitCode(int code) {
        assertThat(kv("lock", "job", "--ttl=600", "--", "sh", "-c", "exit " + code))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(code);
        assertThat(said.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock job", "lock --ttl 600 job", "lock job --ttl 600", "lock job --", "lock -- job"})
    void wordsAfterTheCommandsName_thatLookLikeOptions_belongToTheCommand(String before) throws IOException {
        assertThat(kv(withRecordingCommand(before))).succeedsWithin(TIMEOUT).isEqualTo(0);

        assertThat(folder.resolve("arguments")).hasContent(ARGUMENTS);
    }

    @Test
    void watch_withACommand_passesAllItsArguments() throws IOException {
        client.keys().put("watched", "1");

        Future<Integer> exitCode = kv(withRecordingCommand("watch watched --rev 1 --"));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(folder.resolve("arguments")).hasContent(ARGUMENTS));
        exitCode.cancel(true);
    }

    @Test
    void watch_whoseCommandFails_failsAndNamesTheRevision() {
        long revision = client.keys().put("failing", "1").revision().orElseThrow();

        assertThat(kv("watch", "failing", "--rev", "1", "--", "false"))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(1);
        awaitSaid("--rev " + revision);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock job --stop-on-loss --", "lock job -x", "watch watched", "elect job me"})
    void command_afterAnUnknownOptionOrWhereNoneIsExpected_isRefused(String before) throws IOException {
        assertThat(kv(withRecordingCommand(before))).succeedsWithin(TIMEOUT).isEqualTo(2);

        assertThat(folder.resolve("arguments")).doesNotExist();
    }

    @Test
    void waiter_thatGetsSigterm_leavesTheQueueSilently() throws Exception {
        try (Lease lease = client.keys().openLease(Duration.ofHours(1));
                Lock _ = client.keys().lock("busy", lease, TIMEOUT)) {
            Process waiter = lockInAProcess("--ttl=600", "busy");
            try {
                await().atMost(TIMEOUT).until(() -> client.keys().list("busy/").count() == 2);
            } finally {
                waiter.destroy();
                waiter.waitFor();
            }

            await().atMost(TIMEOUT).until(() -> client.keys().list("busy/").count() == 1);
            assertThat(folder.resolve("errors")).content(UTF_8).doesNotContain("kv:");
        }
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

    private Process lockInAProcess(String... words) throws IOException {
        Stream<String> kv = Stream.of(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Kv.class.getName(),
                "lock",
                "--endpoints=" + cluster.endpoint(0),
                "--command-timeout=2m");
        return new ProcessBuilder(Stream.concat(kv, Stream.of(words)).toList())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("errors").toFile()))
                .start();
    }

    /** Appends a command that writes its arguments into the file "arguments". */
    private String[] withRecordingCommand(String before) throws IOException {
        Path script = Files.writeString(folder.resolve("record"), "echo \"$*\" > \"${0%/*}/arguments\"");
        return Stream.of(
                        before.split(" ", -1),
                        new String[] {"sh", RawArgumentBytes.ofText(script.toString())},
                        ARGUMENTS.split(" ", -1))
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    private Future<Integer> startJob(String job) {
        Future<Integer> exitCode =
                kv("lock", "job", "--ttl=600", "--", "sh", "-c", job, RawArgumentBytes.ofText(folder.toString()));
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
