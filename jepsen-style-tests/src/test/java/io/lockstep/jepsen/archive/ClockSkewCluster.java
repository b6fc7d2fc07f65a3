package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.ClockFaultInjector;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.PreloadLibrary;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three archiving processes whose wall clocks can be set, and one writer who knows the true time. Members count from 0. */
final class ClockSkewCluster implements LoopbackCluster.Servers, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int WRITES_IN_A_PHASE = 40;

    record Write(long sentMillis, long endedMillis, long revision) {}

    final List<Write> writes = new ArrayList<>();

    private final S3Server store;
    private final ClockFaultInjector clocks;
    private final List<Map<String, String>> variables = new ArrayList<>();
    private final Map<String, ServerKind.Launch> launches = new HashMap<>();
    private final LoopbackCluster cluster;
    private final KvClient client;

    /** How far the true time of the story is from the machine's. */
    private Duration truth;

    ClockSkewCluster(S3Server store, Path folder, Duration ahead) throws Exception {
        this.store = store;
        this.clocks = new ClockFaultInjector(folder);
        this.truth = ahead;
        for (int member = 0; member < members(); member++) {
            variables.add(PreloadLibrary.environment(List.of(clocks.library()), name(member)));
            clocks.setWall(name(member), ahead);
        }
        cluster = LoopbackCluster.start(this, folder);
        client = connect(TIMEOUT, cluster.endpoints().toArray(String[]::new));
    }

    private static KvClient connect(Duration timeout, String... endpoints) {
        return KvClient.builder().endpoints(endpoints).timeout(timeout).build();
    }

    private static String name(int member) {
        return "n" + (member + 1);
    }

    @Override
    public String label() {
        return "lockstep";
    }

    @Override
    public int members() {
        return 3;
    }

    /** The long election timeout keeps the leader whose clock is wrong. */
    @Override
    public List<String> command(ServerKind.Launch launch) {
        launches.put(launch.member().name(), launch);
        List<String> command =
                new ArrayList<>(LockstepServer.onClassPath(List.of()).program());
        command.addAll(launch.flags());
        command.addAll(
                List.of("--election-timeout=5000", "--archive-interval=1s", "--archive=" + store.url(S3Server.BUCKET)));
        return store.asUser(variables.get(launch.all().indexOf(launch.member())), command);
    }

    @Override
    public boolean answers(String endpoint) {
        try (KvClient probe = connect(Duration.ofSeconds(5), endpoint)) {
            probe.keys().get("any");
            return true;
        } catch (ClientException notYet) {
            return false;
        }
    }

    /** Adds keys for a few seconds, and returns the last write. */
    Write write() {
        for (int i = 0; i < WRITES_IN_A_PHASE; i++) {
            Wait.millis(100);
            long sent = now();
            long revision = client.keys()
                    .put("%05d".formatted(writes.size()), "v")
                    .revision()
                    .orElseThrow();
            writes.add(new Write(sent, now(), revision));
            assertThat(revision).isEqualTo(writes.size() + 1);
        }
        return writes.get(writes.size() - 1);
    }

    private long now() {
        return System.currentTimeMillis() + truth.toMillis();
    }

    void shift(int member, Duration ahead) {
        assertThat(clocks.setWall(name(member), ahead).messages()).isEmpty();
    }

    /** Lets time pass for all. */
    void shiftAll(Duration ahead) {
        truth = ahead;
        for (int member = 0; member < members(); member++) {
            shift(member, ahead);
        }
    }

    int leader() throws InterruptedException {
        return cluster.leader();
    }

    int moveLeader() throws InterruptedException {
        int next = (leader() + 1) % members();
        long id = client.maintenance().status(endpoint(next)).join().getHeader().getMemberId();
        client.maintenance().moveLeader(endpoint(leader()), id).join();
        assertThat(leader()).isEqualTo(next);
        return next;
    }

    private Endpoint endpoint(int member) {
        return Endpoint.parse(cluster.endpoints().get(member));
    }

    /** Returns the first line of a member's log with this text. */
    String awaitLog(int member, String text) {
        return Wait.poll(
                        TIMEOUT,
                        500,
                        () -> log(member)
                                .lines()
                                .filter(line -> line.contains(text))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow(() -> new AssertionError("the log lacks \"" + text + "\""));
    }

    private String log(int member) {
        try {
            return Files.readString(cluster.folder().resolve(name(member) + ".log"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void wipe() throws IOException {
        client.close();
        for (int member = 0; member < members(); member++) {
            cluster.kill(member);
            DurableFiles.delete(launches.get(name(member)).dataFolder());
            clocks.setWall(name(member), Duration.ZERO);
        }
    }

    Path settingsOfFirst() throws IOException {
        String flags = String.join(" ", launches.get(name(0)).flags());
        return Files.writeString(
                cluster.folder().resolve("n1.yaml"), flags.replaceAll("--(\\S+) (\\S+) ?", "$1: $2\n"));
    }

    /** Returns the revision of each key. */
    List<Long> restartFirstAndRead() throws IOException {
        cluster.restart(0);
        List<Long> revisions = new ArrayList<>();
        try (KvClient first = connect(TIMEOUT, cluster.endpoints().get(0))) {
            first.keys().scan("", key -> revisions.add(key.modRevision()));
        }
        return revisions;
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                client) {
            Path logs = Files.createDirectories(Path.of("target", "wrong-clocks"));
            for (int member = 0; member < members(); member++) {
                Files.writeString(logs.resolve(name(member) + ".log"), log(member));
            }
        }
    }
}
