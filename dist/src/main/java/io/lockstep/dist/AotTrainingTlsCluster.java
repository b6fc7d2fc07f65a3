package io.lockstep.dist;

import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Three members in this JVM with mutual TLS on both ports, as production runs them. */
final class AotTrainingTlsCluster implements AutoCloseable {
    private final List<KvNode> nodes;

    /** @param folder has the files of {@code kv certs}, and gets the members' data */
    AotTrainingTlsCluster(Path folder) {
        Map<String, String> peerUrls = new TreeMap<>();
        for (String name : List.of("n1", "n2", "n3")) {
            peerUrls.put(name, url(TestPortAllocator.take()));
        }
        List<CompletableFuture<KvNode>> starting = peerUrls.keySet().stream()
                .map(name -> NodeConfig.embedded(folder.resolve(name))
                        .memberOf(name, peerUrls, "rehearsal")
                        .clientUrls(url(0))
                        .clientTls(files(folder, "server", "ca"))
                        .peerTls(files(folder, "peer", "peer-ca"))
                        .build())
                .map(config ->
                        CompletableFuture.supplyAsync(() -> KvNode.start(config), task -> new Thread(task).start()))
                .toList();
        nodes = starting.stream().map(CompletableFuture::join).toList();
    }

    List<String> endpoints() {
        return nodes.stream()
                .map(node -> url(node.clientAddresses().get(0).getPort()))
                .toList();
    }

    private static String url(int port) {
        return "https://127.0.0.1:" + port;
    }

    private static TlsFiles files(Path folder, String own, String authority) {
        return new TlsFiles(
                folder.resolve(own + ".crt"),
                folder.resolve(own + ".key"),
                Optional.of(folder.resolve(authority + ".crt")));
    }

    @Override
    public void close() {
        nodes.forEach(KvNode::leave);
    }
}
