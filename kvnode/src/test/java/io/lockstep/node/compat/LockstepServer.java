package io.lockstep.node.compat;

import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Our own server, started with etcd's flags. It runs in this JVM: the first seconds of one of its own cost more than most of these tests. */
record LockstepServer(KvNode node, ServerLocation location) implements Server {
    static Server start() {
        return ServerLocation.startIn(location -> start(location, location.flags()));
    }

    static Server start(ServerLocation location, List<String> flags) {
        return new LockstepServer(node(flags), location);
    }

    private static KvNode node(List<String> arguments) {
        NodeFlags flags = new NodeFlags();
        SettingSources sources = SettingSources.of(arguments, Map.of(), Settings.names());
        new CommandLine(flags)
                .setDefaultValueProvider(sources)
                .parseArgs(sources.arguments().toArray(String[]::new));
        return KvNode.start(flags.toConfig());
    }

    @Override
    public String label() {
        return "Lockstep";
    }

    @Override
    public int clientPort() {
        return location.clientPort();
    }

    @Override
    public void close() {
        node.close();
        location.remove();
    }
}
