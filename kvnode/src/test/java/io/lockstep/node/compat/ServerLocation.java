package io.lockstep.node.compat;

import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Where a server runs: a directory of its own and two ports that were free. Someone else may take them before the server binds them; then
 * the start is tried again in another place.
 */
record ServerLocation(Path directory, int clientPort, int peerPort) {
    private static final int START_ATTEMPTS = 3;
    private static final Path MEMORY = Path.of("/dev/shm");

    /** Starts a server and waits until it is ready. */
    static Server startIn(Function<ServerLocation, Server> launch) {
        for (int attempt = 1; ; attempt++) {
            ServerLocation location = free();
            try {
                return ready(launch.apply(location));
            } catch (RuntimeException e) {
                location.remove();
                if (attempt == START_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static Server ready(Server server) {
        try {
            server.awaitReady();
            return server;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private static ServerLocation free() {
        try {
            return new ServerLocation(newDirectory(), TestPortAllocator.take(), TestPortAllocator.take());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In memory where the system has such a folder: these servers are compared by their responses, and a fsync says nothing. */
    private static Path newDirectory() throws IOException {
        String prefix = "lockstep-compat-";
        return Files.isWritable(MEMORY) ? Files.createTempDirectory(MEMORY, prefix) : Files.createTempDirectory(prefix);
    }

    /** The flags, etcd's and ours alike, of a new cluster with one member; nobody guesses its passwords. */
    List<String> flags() {
        String name = "default";
        String clientUrl = "http://127.0.0.1:" + clientPort;
        String peerUrl = "http://127.0.0.1:" + peerPort;
        return List.of(
                "--name",
                name,
                "--data-dir",
                directory.resolve("data").toString(),
                "--listen-client-urls",
                clientUrl,
                "--advertise-client-urls",
                clientUrl,
                "--listen-peer-urls",
                peerUrl,
                "--initial-advertise-peer-urls",
                peerUrl,
                "--initial-cluster",
                name + "=" + peerUrl,
                "--initial-cluster-state",
                "new",
                "--bcrypt-cost",
                "4");
    }

    /** Nothing happens if it is gone. */
    void remove() {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
