package io.lockstep.harness.network;

import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A substitute for network namespaces. Each member has its own address on the loopback, and reaches its peers through
 * relays, which hold back the bytes of a direction that is cut. To members this looks like a link that loses all
 * packets, except that connections stay open and the held bytes arrive later.
 */
public final class RelayNetwork implements PartitionableNetwork {
    /** How long to watch a cut link for traffic. Members send heartbeats more often than this. */
    private static final long LISTEN_MILLIS = 300;

    private final RunResources run;
    private final int nodes;
    private final IntFunction<List<Long>> processes;
    private final List<TcpRelay> relays = new ArrayList<>();

    // The ports must be free ones, because a server that listens on 0.0.0.0 holds its port on every loopback address.
    private final int clientPort = TestPortAllocator.take();
    private final int peerPort = TestPortAllocator.take();

    /** The process of each node that opened its latest connection. The relays' threads share it. */
    private final Map<Integer, Long> lastOpeners = new ConcurrentHashMap<>();

    // The lock of this object guards the fields below: the thread that injects faults writes them, and the relays'
    // threads read them.
    private Set<Link> cut = Set.of();
    private final Map<Link, Long> passed = new HashMap<>();
    private final Map<Socket, Link> connections = new HashMap<>();
    private final Set<Integer> refusing = new HashSet<>();

    /** @param processes returns a node's process ids, by which the relay finds out which node opened a connection */
    public RelayNetwork(RunResources run, int nodes, IntFunction<List<Long>> processes) {
        this.run = run;
        this.nodes = nodes;
        this.processes = processes;
    }

    @Override
    public void up() throws IOException {
        for (int node = 1; node <= nodes; node++) {
            int to = node;
            relays.add(new TcpRelay(
                    new InetSocketAddress(peerHost(node), peerPort),
                    new InetSocketAddress(run.loopback(node), peerPort),
                    accepted -> openedBy(accepted)
                            .filter(from -> admit(accepted, new Link(from, to)))
                            .map(from -> gates(from, to))));
        }
    }

    private synchronized boolean admit(Socket accepted, Link link) {
        connections.keySet().removeIf(Socket::isClosed);
        connections.put(accepted, link);
        return !refusing.contains(link.from()) && !refusing.contains(link.to());
    }

    @Override
    public synchronized boolean reset(int node) throws IOException {
        boolean any = false;
        for (Map.Entry<Socket, Link> connection : connections.entrySet()) {
            if (connection.getValue().from() == node || connection.getValue().to() == node) {
                any |= !connection.getKey().isClosed();
                connection.getKey().close();
            }
        }
        return any;
    }

    /** A relay refuses as a proxy does: it hangs up before the first byte. */
    @Override
    public synchronized void refuse(int node, boolean refused) {
        if (refused) {
            refusing.add(node);
        } else {
            refusing.remove(node);
        }
    }

    private String peerHost(int node) {
        return run.loopback(100 + node);
    }

    private TcpRelay.Gates gates(int from, int to) {
        return new TcpRelay.Gates(bytes -> awaitPassage(new Link(from, to)), bytes -> awaitPassage(new Link(to, from)));
    }

    private synchronized void awaitPassage(Link link) throws InterruptedException {
        while (cut.contains(link)) {
            wait();
        }
        passed.merge(link, 1L, Long::sum);
    }

    /**
     * Returns the node whose process holds the other end of this connection. Listing a node's processes reads all of
     * /proc, which on a busy machine can outlast a member's handshake. So the known processes come first.
     */
    private Optional<Integer> openedBy(Socket accepted) throws IOException {
        List<String> sockets = otherEnd(accepted);
        if (sockets.isEmpty()) {
            return Optional.empty();
        }
        return lastOpeners.entrySet().stream()
                .filter(opener -> holds(opener.getValue(), sockets))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> searchOpener(sockets));
    }

    private Optional<Integer> searchOpener(List<String> sockets) {
        for (int node = 1; node <= nodes; node++) {
            for (long process : processes.apply(node)) {
                if (holds(process, sockets)) {
                    lastOpeners.put(node, process);
                    return Optional.of(node);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the names that the other end has among a process' files; none if it was closed. */
    private static List<String> otherEnd(Socket accepted) throws IOException {
        String port = String.format(Locale.ROOT, ":%04X", accepted.getPort());
        byte[] address = accepted.getLocalAddress().getAddress();
        String relay = String.format(
                Locale.ROOT,
                "%02X%02X%02X%02X:%04X",
                address[3],
                address[2],
                address[1],
                address[0],
                accepted.getLocalPort());
        List<String> sockets = new ArrayList<>();
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            Files.readAllLines(Path.of(table)).stream()
                    .filter(line -> line.contains(port))
                    .map(line -> line.strip().split("\\s+"))
                    .filter(fields -> fields[1].endsWith(port) && fields[2].endsWith(relay) && !fields[9].equals("0"))
                    .forEach(fields -> sockets.add("socket:[" + fields[9] + "]"));
        }
        return sockets;
    }

    private static boolean holds(long process, List<String> sockets) {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + process + "/fd"))) {
            return open.anyMatch(file -> {
                try {
                    return sockets.contains(Files.readSymbolicLink(file).toString());
                } catch (IOException e) {
                    return false; // the descriptor was closed meanwhile
                }
            });
        } catch (IOException e) {
            return false; // the process has ended meanwhile
        }
    }

    @Override
    public ServerKind.Address address(int node) {
        return new ServerKind.Address(
                "n" + node, run.loopback(node), clientPort, peerPort, peerHost(node) + ":" + peerPort);
    }

    @Override
    public List<String> commandPrefix(int node) {
        return List.of();
    }

    @Override
    public synchronized void cut(Collection<Link> links) {
        cut = Set.copyOf(links);
        notifyAll();
    }

    private synchronized long passedOn(Link link) {
        return passed.getOrDefault(link, 0L);
    }

    @Override
    public List<Link> notCut(Collection<Link> links) {
        Map<Link, Long> before = new HashMap<>();
        links.forEach(link -> before.put(link, passedOn(link)));
        Wait.millis(LISTEN_MILLIS);
        return links.stream()
                .filter(link -> passedOn(link) > before.getOrDefault(link, 0L))
                .toList();
    }

    @Override
    public synchronized boolean isFullyConnected() {
        return cut.isEmpty();
    }

    @Override
    public void close() {
        cut(List.of());
        relays.forEach(TcpRelay::close);
    }
}
