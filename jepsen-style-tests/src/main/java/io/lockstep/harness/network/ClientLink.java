package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One client's own link to the members: a relay on the loopback for each of them. A cut holds back the bytes of both
 * directions, and they arrive when it ends. The link keeps the client's latest bytes, which show the leases that it uses.
 * It can also lose the response to a write. Members are numbered from 1.
 */
public final class ClientLink implements AutoCloseable {
    public static final String HOST = "127.0.0.1";
    private static final int KEPT_BYTES = 256 << 10;

    private final Consumer<CallMessage> listener;
    private final List<TcpRelay> relays = new ArrayList<>();

    /** The port of each member's relay, by the member's own address. The relays' threads read it. */
    private final Map<String, Integer> relayPorts = new ConcurrentHashMap<>();

    // The lock of this object guards the fields below, which the relays' threads share with the nemesis thread.
    private boolean cut;
    /** Each character stands for one byte. */
    private final StringBuilder sent = new StringBuilder();

    private final Set<Connection> connections = new HashSet<>();
    private final CacheDetector caches = new CacheDetector();
    private Predicate<ExecutedWrite> startsHold = write -> false;
    private boolean holdsResponses;
    private long sentBytes;
    private long lastSentNanos;
    private int lastReadMember;

    private final class Connection {
        final Socket socket;
        final int member;
        final CallDecoder calls;
        final MessageDecoder messages = new MessageDecoder(ClientLink.this::onMessage);
        boolean hasHeldResponse;

        Connection(Socket socket, int member) {
            this.socket = socket;
            this.member = member;
            this.calls = new CallDecoder(() -> lastReadMember = member);
        }

        void reset() {
            try (socket) {
                socket.setSoLinger(true, 0);
            } catch (IOException e) {
                // The connection has ended already.
            }
        }
    }

    /** @param firstMember the member whose endpoint is listed first */
    public ClientLink(List<InetSocketAddress> members, int firstMember) throws IOException {
        this(members, firstMember, message -> {});
    }

    /** @param listener receives the requests and responses as they pass, on the relays' threads, and must not block */
    public ClientLink(List<InetSocketAddress> members, int firstMember, Consumer<CallMessage> listener)
            throws IOException {
        this.listener = listener;
        DecodedMethod.warmUp();
        lastReadMember = firstMember;
        try {
            for (int i = 0; i < members.size(); i++) {
                int member = 1 + (firstMember - 1 + i) % members.size();
                InetSocketAddress target = members.get(member - 1);
                relays.add(new TcpRelay(
                        new InetSocketAddress(HOST, 0),
                        target,
                        accepted -> Optional.of(gates(new Connection(accepted, member)))));
                relayPorts.put(
                        target.getHostString() + ":" + target.getPort(),
                        relays.get(i).port());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private synchronized TcpRelay.Gates gates(Connection connection) {
        connections.removeIf(each -> each.socket.isClosed());
        connections.add(connection);
        return new TcpRelay.Gates(
                gate((buffer, count) -> passRequest(connection, buffer, count)),
                gate((buffer, count) -> passResponse(connection, buffer, count)));
    }

    /** Returns a gate that sees the bytes before it decides whether they wait. */
    private static TcpRelay.Gate gate(ObjIntConsumer<byte[]> passage) {
        return new TcpRelay.Gate() {
            @Override
            public void pass(int bytes) {}

            @Override
            public void observe(byte[] buffer, int count) {
                passage.accept(buffer, count);
            }
        };
    }

    private synchronized void passRequest(Connection connection, byte[] buffer, int count) {
        sentBytes += count;
        lastSentNanos = System.nanoTime();
        if (sent.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1))
                        .length()
                > 2 * KEPT_BYTES) {
            sent.delete(0, sent.length() - KEPT_BYTES);
        }
        connection.calls.fromClient(buffer, count);
        waitWhile(() -> cut);
        connection.messages.fromClient(buffer, count);
    }

    private synchronized void onMessage(CallMessage message) {
        if (message.response() == null) {
            caches.onRequest(message.request());
        }
        listener.accept(message);
    }

    private synchronized void passResponse(Connection connection, byte[] buffer, int count) {
        if (connection.calls.awaitsMemberList()) {
            advertiseRelays(buffer, count);
        }
        holdsResponses |= connection.calls.fromMember(buffer, count).stream().anyMatch(startsHold);
        connection.hasHeldResponse = holdsResponses;
        waitWhile(() -> cut || holdsResponses);
        connection.messages.fromMember(buffer, count, !connection.socket.isClosed());
    }

    /**
     * Replaces the members' addresses, so that a client that discovers them stays on this link. Zeros before a port keep
     * the length of the message.
     */
    private void advertiseRelays(byte[] buffer, int count) {
        String response = new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
        for (Map.Entry<String, Integer> relay : relayPorts.entrySet()) {
            int zeros = relay.getKey().length() - (HOST + ":" + relay.getValue()).length();
            if (zeros >= 0) {
                response = response.replace(relay.getKey(), HOST + ":" + "0".repeat(zeros) + relay.getValue());
            }
        }
        System.arraycopy(response.getBytes(StandardCharsets.ISO_8859_1), 0, buffer, 0, count);
    }

    private synchronized void waitWhile(BooleanSupplier blocked) {
        try {
            while (blocked.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the URLs at which the client reaches the members, separated by commas. */
    public String endpoints() {
        return relays.stream()
                .map(relay -> "http://" + HOST + ":" + relay.port())
                .collect(Collectors.joining(","));
    }

    public synchronized boolean isCut() {
        return cut;
    }

    public synchronized void setCut(boolean cut) {
        this.cut = cut;
        notifyAll();
    }

    /**
     * Holds back the response to the next write that matches, until {@link #dropHeldResponses}. All later responses wait too,
     * so that the client can't learn the outcome from another member.
     */
    public synchronized void holdResponsesFrom(Predicate<ExecutedWrite> matches) {
        startsHold = matches;
    }

    /** Resets the connections on which a response waits, and lets new responses pass. */
    public synchronized void dropHeldResponses() {
        connections.stream().filter(each -> each.hasHeldResponse).forEach(Connection::reset);
        holdsResponses = false;
        notifyAll();
    }

    public synchronized void resetConnectionsTo(List<Integer> members) {
        connections.stream().filter(each -> members.contains(each.member)).forEach(Connection::reset);
    }

    /** Returns the member that got the client's latest read or watch, or else that of its first endpoint. */
    public synchronized int lastReadMember() {
        return lastReadMember;
    }

    /** Returns a read of the latest range that the client has loaded and then watched, as a cache does. */
    public synchronized Optional<RangeRequest> cachedRange() {
        return caches.cachedRange();
    }

    public synchronized long sentBytes() {
        return sentBytes;
    }

    public boolean wasUsed() {
        return sentBytes() > 0;
    }

    public synchronized boolean wasUsedSince(long nanos) {
        return wasUsed() && lastSentNanos - nanos > 0;
    }

    /** Returns whether the client's latest requests contain this lease's id, as gRPC or the JSON gateway encodes it. */
    public synchronized boolean usesLease(long id) {
        ByteString varint = LeaseKeepAliveRequest.newBuilder()
                .setID(id)
                .build()
                .toByteString()
                .substring(1);
        // After a slash, the id is part of a key: a waiter watches the holder's key, but does not use its lease.
        return sent.indexOf(varint.toString(StandardCharsets.ISO_8859_1)) >= 0
                || Pattern.compile("(?<!/)" + id).matcher(sent).find();
    }

    @Override
    public void close() {
        relays.forEach(TcpRelay::close);
        setCut(false);
        dropHeldResponses();
    }
}
