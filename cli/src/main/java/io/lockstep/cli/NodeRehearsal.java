package io.lockstep.cli;

import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.process.NodeProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Has this JVM live a node's everyday life for a while, so that it can store what it learned: the classes that a node needs,
 * and with JDK 25 also which methods are worth compiling, and how they are used. Run after a build; no command.
 *
 * <p>Three members run in this JVM, one of which crashes and comes back: it learns what leaders and followers do. The clients
 * are a process of their own, since a node does not do what they do.
 */
public final class NodeRehearsal {
    /** So many show the JVM which methods count; for the classes alone the first argument says fewer. */
    private static final int PUTS_BEFORE_THE_CRASH = 40_000;

    private static final int PUTS_AFTER_THE_CRASH = 1_000;

    /** The build's machine may be busy. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private NodeRehearsal() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        readSettings();
        int puts = arguments.length == 0 ? PUTS_BEFORE_THE_CRASH : Integer.parseInt(arguments[0]);
        boolean done;
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .timing(Duration.ofMillis(100), Duration.ofSeconds(1))
                .start()) {
            done = use(cluster, puts);
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.restart(leader);
            cluster.awaitReady(PATIENCE);
            done &= use(cluster, PUTS_AFTER_THE_CRASH);
        }
        System.exit(done ? 0 : 1);
    }

    /** As {@code kv node} does, which then finds a file where its directory is to be: it must not stay. */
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

    /** @return whether all went well */
    private static boolean use(EmbeddedCluster cluster, int puts) throws IOException, InterruptedException {
        Process clients = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RehearsalClients.class.getName(),
                        Integer.toString(puts),
                        String.join(",", cluster.endpoints()))
                .inheritIO()
                .start();
        try {
            return clients.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) && clients.exitValue() == 0;
        } finally {
            clients.destroyForcibly();
        }
    }
}
