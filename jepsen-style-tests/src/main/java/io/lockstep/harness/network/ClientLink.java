package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One client's own link to the members: a relay on the loopback for each of them. A cut holds back the bytes of both
 * directions, and they arrive when it ends. The link keeps the client's latest bytes, which show the leases that it uses.
 */
public final class ClientLink implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int KEPT_BYTES = 256 << 10;

    private final List<TcpRelay> relays = new ArrayList<>();

    // The lock of this object guards the fields below, which the relays' threads share with the nemesis thread.
    private boolean cut;
    /** Each character stands for one byte. */
    private final StringBuilder sent = new StringBuilder();

    public ClientLink(List<InetSocketAddress> members) throws IOException {
        TcpRelay.Gate requests = new TcpRelay.Gate() {
            @Override
            public void pass(int bytes) throws InterruptedException {
                awaitPassage();
            }

            @Override
            public void observe(byte[] buffer, int count) {
                keep(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
            }
        };
        TcpRelay.Gates gates = new TcpRelay.Gates(requests, bytes -> awaitPassage());
        try {
            for (InetSocketAddress member : members) {
                relays.add(new TcpRelay(new InetSocketAddress(HOST, 0), member, accepted -> Optional.of(gates)));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns the URLs at which the client reaches the members, separated by commas. */
    public String endpoints() {
        return relays.stream()
                .map(relay -> "http://" + HOST + ":" + relay.port())
                .collect(Collectors.joining(","));
    }

    public synchronized void setCut(boolean cut) {
        this.cut = cut;
        notifyAll();
    }

    private synchronized void awaitPassage() throws InterruptedException {
        while (cut) {
            wait();
        }
    }

    private synchronized void keep(String bytes) {
        if (sent.append(bytes).length() > 2 * KEPT_BYTES) {
            sent.delete(0, sent.length() - KEPT_BYTES);
        }
    }

    public synchronized boolean wasUsed() {
        return !sent.isEmpty();
    }

    /** Returns whether the client's latest requests contain this lease's id, as gRPC or the JSON gateway encodes it. */
    public synchronized boolean usesLease(long id) {
        ByteString varint = LeaseKeepAliveRequest.newBuilder()
                .setID(id)
                .build()
                .toByteString()
                .substring(1);
        return sent.indexOf(varint.toString(StandardCharsets.ISO_8859_1)) >= 0 || sent.indexOf(Long.toString(id)) >= 0;
    }

    @Override
    public void close() {
        relays.forEach(TcpRelay::close);
        setCut(false);
    }
}
