package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Lockstep server with a class data sharing archive. The tests with real faults start about eighty nodes, and the
 * archive saves a third of each one's CPU time. One extra node is started to create the archive.
 */
final class CdsArchivedServer {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** Found on the class path otherwise, of which only the jars are left. */
    private static final String LOG = "-Dlogback.configurationFile="
            + Path.of("src/test/resources/logback-test.xml").toAbsolutePath();

    private CdsArchivedServer() {}

    /**
     * Returns the server, without an archive if none can be made. The JVM archives only jars, and the modules are
     * folders in an IDE and after {@code mvn test}.
     */
    static LockstepServer in(Path folder) {
        String jars = Stream.of(LockstepServer.classPath().split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .collect(Collectors.joining(File.pathSeparator));
        try {
            Path archive = Files.createDirectories(folder).toAbsolutePath().resolve("node.jsa");
            Files.deleteIfExists(archive);
            if (jars.contains("lockstep-server")) {
                rehearse(LockstepServer.onClassPath(
                        jars, List.of("-XX:ArchiveClassesAtExit=" + archive, LOG), List.of()));
            }
            return Files.exists(archive)
                    ? LockstepServer.onClassPath(jars, List.of("-XX:SharedArchiveFile=" + archive, LOG), List.of())
                    : LockstepServer.onClassPath(List.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a node alone until it has taken a write, and stops it cleanly, which is when the JVM writes the archive. */
    private static void rehearse(ServerKind server) throws IOException {
        String host = "127.0.0.1";
        int peerPort = TestPortAllocator.take();
        ServerKind.Address alone =
                new ServerKind.Address("n1", host, TestPortAllocator.take(), peerPort, host + ":" + peerPort);
        Path data = Files.createTempDirectory("lockstep-rehearsal");
        ServerProcess node = ServerProcess.start(
                new ProcessBuilder(
                        server.command(new ServerKind.Launch(alone, List.of(alone), "rehearsal", data, false))),
                data.resolve("log"));
        try (NodeProbe probe = new NodeProbe(host, alone.clientPort())) {
            node.awaitReady(probe::acknowledgesWrite, TIMEOUT);
            node.stop(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            node.kill();
            DurableFiles.delete(data);
        }
    }
}
