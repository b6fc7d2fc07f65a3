package io.lockstep.node.raft.group;

import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.proto.peer.Lane;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Relays in front of all peer ports of a {@link TestCluster}, which block connections by who opened them, and for what. */
final class PeerFirewall implements AutoCloseable {
    /** The sender, the receiver and the lane in a handshake. The ids of a test cluster fit into one byte. */
    private static final Pattern HELLO = Pattern.compile("\\x19(.)\\x00{7}\\x29(.)\\x00{7}\\x38(.)", Pattern.DOTALL);

    private static final int MAX_PACKET_BYTES = 4_000;

    /** @param lane {@code CONTROL} also stands for {@code CALLS}, which shares its connection */
    record Connection(long from, long to, Lane lane) {}

    enum Action {
        DROP,
        REFUSE,
        /** Drops everything from the first large packet on, as TCP delivers nothing after a gap. */
        DROP_LARGE
    }

    private record Rule(Predicate<Connection> matches, Action action) {}

    private final List<TcpRelay> relays = new ArrayList<>();
    private final List<Filter> filters = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Rule rule = new Rule(connection -> false, Action.DROP);

    /** Call it before any member starts. */
    PeerFirewall(TestCluster cluster) throws IOException {
        for (Member member : cluster.nodes) {
            InetSocketAddress advertised = new InetSocketAddress("127.0.0.1", member.listenPort);
            member.listenPort = TestPortAllocator.take();
            relays.add(new TcpRelay(advertised, new InetSocketAddress("127.0.0.1", member.listenPort), this::gates));
        }
    }

    /** Applies to existing connections too. */
    void block(Action action, Predicate<Connection> matches) {
        rule = new Rule(matches, action);
        filters.forEach(Filter::resetIfRefused);
    }

    private Optional<TcpRelay.Gates> gates(Socket accepted) {
        Filter filter = new Filter(accepted);
        filters.add(filter);
        return Optional.of(new TcpRelay.Gates(filter, filter));
    }

    @Override
    public void close() {
        relays.forEach(TcpRelay::abort);
        closed.complete(null);
    }

    private final class Filter implements TcpRelay.Gate {
        private final Socket socket;
        private volatile @Nullable Connection connection;

        Filter(Socket socket) {
            this.socket = socket;
        }

        @Override
        public void pass(int bytes) {}

        @Override
        public void observe(byte[] buffer, int count) {
            if (connection == null) {
                identify(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
            }
            resetIfRefused();
            if (gets(Action.DROP) || (gets(Action.DROP_LARGE) && count > MAX_PACKET_BYTES)) {
                closed.join();
            }
        }

        private void identify(String data) {
            Matcher hello = HELLO.matcher(data);
            if (hello.find()) {
                Lane lane = Lane.forNumber(hello.group(3).charAt(0));
                connection = new Connection(
                        hello.group(1).charAt(0), hello.group(2).charAt(0), lane == Lane.CALLS ? Lane.CONTROL : lane);
            }
        }

        private boolean gets(Action action) {
            Rule current = rule;
            return connection != null
                    && current.action() == action
                    && current.matches().test(connection);
        }

        void resetIfRefused() {
            try {
                if (gets(Action.REFUSE)) {
                    socket.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void passEnd() {
            filters.remove(this);
        }
    }
}
