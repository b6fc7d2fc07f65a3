package io.lockstep.dist;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.boot.process.NodeProcess;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The training run for a node's class archive (CDS or AOT cache). It runs a typical workload on a cluster, so that the
 * JVM can archive the classes that a node loads and the profiles of its hot methods.
 *
 * <p>Three members run in this JVM, and their leader is killed, paused and stopped once. Three more then run with TLS. The
 * clients run in another process, to keep their code out of the archive.
 */
public final class NodeAotTraining {
    /** Enough puts to profile the hot methods. The first argument lowers the number if only classes are archived. */
    private static final int PUTS_BEFORE_THE_CRASH = 40_000;

    private static final int PUTS_AFTER_THE_CRASH = 1_000;

    private static final long CALL_PAUSE_MILLIS = 5;
    /** Long enough for the log of slow calls, and too short for an election. */
    private static final long SLOW_CALL_MILLIS = 500;

    /** The timeout is generous, since the build machine may be busy. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private NodeAotTraining() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        readSettings();
        int puts = arguments.length == 0 ? PUTS_BEFORE_THE_CRASH : Integer.parseInt(arguments[0]);
        boolean done;
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .timing(Duration.ofMillis(100), Duration.ofSeconds(1))
                .start()) {
            done = use(cluster.endpoints(), puts);
            hashPassword(cluster);
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.restart(leader);
            cluster.awaitReady(TIMEOUT);
            handOver(cluster);
            done &= use(cluster.endpoints(), PUTS_AFTER_THE_CRASH);
        }
        System.exit(done && useWithTls(puts / 4) ? 0 : 1);
    }

    private static boolean useWithTls(int puts) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("kv-rehearsal");
        try {
            if (!succeeds("io.lockstep.cli.Kv", "certs", "--out", folder.toString())) {
                return false;
            }
            try (AotTrainingTlsCluster cluster = new AotTrainingTlsCluster(folder)) {
                String members = String.join(",", cluster.endpoints());
                return succeeds(AotTrainingClients.class.getName(), Integer.toString(puts), members, folder.toString());
            }
        } finally {
            DurableFiles.delete(folder);
        }
    }

    /** Loading bcrypt's classes from their jars would make a member's first password half as expensive again. */
    private static void hashPassword(EmbeddedCluster cluster) {
        AuthGrpc.newBlockingStub(cluster.channel(0))
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("rehearsal")
                        .setPassword("rehearsal")
                        .build());
    }

    /** Stops the leader while calls are in flight, some of them slow, so that a real handover loads no class while writes wait. */
    private static void handOver(EmbeddedCluster cluster) throws InterruptedException {
        int leader = cluster.awaitLeader();
        KVGrpc.KVFutureStub follower = KVGrpc.newFutureStub(cluster.channel((leader + 1) % cluster.size()));
        ByteString key = ByteString.copyFromUtf8("handover");
        ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        try {
            caller.scheduleWithFixedDelay(
                    () -> {
                        follower.put(PutRequest.newBuilder().setKey(key).build());
                        follower.range(RangeRequest.newBuilder().setKey(key).build());
                    },
                    0,
                    CALL_PAUSE_MILLIS,
                    TimeUnit.MILLISECONDS);
            cluster.pause(leader);
            Thread.sleep(SLOW_CALL_MILLIS);
            cluster.resume(leader);
            cluster.stop(leader);
        } finally {
            caller.shutdownNow();
        }
        cluster.restart(leader);
        cluster.awaitReady(TIMEOUT);
    }

    /**
     * Parses settings as {@code kv node} does. It passes a file as the data directory, so that the node fails right
     * after the parsing instead of starting.
     */
    private static void readSettings() throws IOException {
        Path file = Files.createTempFile("kv-rehearsal", "");
        PrintStream errors = System.err;
        try (PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream())) {
            System.setErr(nowhere);
            NodeProcess.run("--name", "n1", "--data-dir", file.toString());
        } finally {
            System.setErr(errors);
            Files.delete(file);
        }
    }

    /** Runs the clients, and returns whether all their calls succeeded. */
    private static boolean use(List<String> members, int puts) throws IOException, InterruptedException {
        return succeeds(AotTrainingClients.class.getName(), Integer.toString(puts), String.join(",", members));
    }

    /** Runs a main class in another process. */
    private static boolean succeeds(String... classAndArguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                // Each new client puts its key into a store in memory.
                "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + ownFolder()));
        command.addAll(List.of(classAndArguments));
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            return process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }

    /** The folder of the build's classes, which is not on this JVM's class path. */
    private static Path ownFolder() {
        return Path.of(URI.create(NodeAotTraining.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }
}
