package io.lockstep.node.embedded;

import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.file.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The ports and the token of a cluster. They determine the members' identities, so they are stored in the cluster's
 * directory: opening that directory again yields the same cluster.
 */
record StoredClusterPorts(String token, List<Integer> peerPorts, List<Integer> clientPorts) {
    private static final String FILE = "cluster.properties";

    /** Reads the ports and the token that are stored in the directory, or chooses and stores new ones. */
    static StoredClusterPorts in(Path directory, int nodes) {
        Path file = directory.resolve(FILE);
        try {
            Files.createDirectories(directory);
            if (Files.exists(file)) {
                return read(file, nodes);
            }
            StoredClusterPorts storedPorts = make(nodes);
            storedPorts.save(file);
            return storedPorts;
        } catch (IOException e) {
            throw new UncheckedIOException("the cluster's directory " + directory + " can't be used: " + e, e);
        }
    }

    private static StoredClusterPorts make(int nodes) {
        List<Integer> all = Stream.generate(TestPortAllocator::take)
                .limit(2L * nodes)
                .sorted()
                .toList();
        return new StoredClusterPorts(
                Long.toHexString(new SecureRandom().nextLong()), all.subList(0, nodes), all.subList(nodes, 2 * nodes));
    }

    Stream<Integer> ports() {
        return Stream.concat(peerPorts.stream(), clientPorts.stream());
    }

    private static StoredClusterPorts read(Path file, int nodes) throws IOException {
        Properties stored = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            stored.load(in);
        }
        StoredClusterPorts storedPorts = new StoredClusterPorts(
                stored.getProperty("token"), ports(stored, "peer-ports"), ports(stored, "client-ports"));
        if (storedPorts.peerPorts().size() != nodes) {
            throw new IOException(
                    "it holds a cluster of " + storedPorts.peerPorts().size() + " nodes, not " + nodes);
        }
        storedPorts.ports().forEach(TestPortAllocator::claim);
        return storedPorts;
    }

    private static List<Integer> ports(Properties stored, String name) {
        return List.of(stored.getProperty(name).split(",")).stream()
                .map(Integer::valueOf)
                .toList();
    }

    private void save(Path file) throws IOException {
        Properties stored = new Properties();
        stored.setProperty("token", token);
        stored.setProperty("peer-ports", text(peerPorts));
        stored.setProperty("client-ports", text(clientPorts));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        stored.store(out, "A cluster in one JVM: its members' ports are their identities.");
        DurableFiles.write(file, out.toByteArray());
    }

    private static String text(List<Integer> ports) {
        return String.join(",", ports.stream().map(String::valueOf).toList());
    }

    static String name(int node) {
        return "n" + (node + 1);
    }

    Map<String, String> peerUrls() {
        Map<String, String> urls = new LinkedHashMap<>();
        for (int node = 0; node < peerPorts.size(); node++) {
            urls.put(name(node), "http://127.0.0.1:" + peerPorts.get(node));
        }
        return urls;
    }

    String clientUrl(int node) {
        return "http://127.0.0.1:" + clientPorts.get(node);
    }
}
