package io.lockstep.harness.network;

import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An unreliable proxy between one client and the members, made of one {@link TcpRelay} for each member. Now and then a
 * connection breaks just before a response, so the client can't know whether its write happened. The client can also be
 * partitioned: then all bytes wait, and its requests arrive late. Thread safe.
 */
public final class FlakyClientProxy implements AutoCloseable {
    private static final int ONE_IN_SO_MANY_RESPONSES_IS_LOST = 200;
    private static final int POLL_MILLIS = 10;

    private final List<TcpRelay> relays = new ArrayList<>();
    private final AtomicInteger cuts = new AtomicInteger();
    private final AtomicInteger breaks = new AtomicInteger();

    private volatile long cutUntilNanos = System.nanoTime(); // set by a client's thread, read by the relays' threads
    private volatile boolean healed; // set by the owner, read by the relays' threads

    public FlakyClientProxy(List<InetSocketAddress> members) {
        try {
            for (InetSocketAddress member : members) {
                relays.add(new TcpRelay(
                        new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), member, this::gates));
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException("can't open a relay to " + members, e);
        }
    }

    /** Returns the endpoints that the client connects to, each as {@code host:port}. */
    public List<String> endpoints() {
        return relays.stream().map(relay -> "127.0.0.1:" + relay.port()).toList();
    }

    public void cutFor(Duration time) {
        cuts.incrementAndGet();
        cutUntilNanos = System.nanoTime() + time.toNanos();
    }

    public boolean isCut() {
        return !healed && System.nanoTime() - cutUntilNanos < 0;
    }

    /** Makes the network reliable from now on. */
    public void heal() {
        healed = true;
    }

    public int cuts() {
        return cuts.get();
    }

    public int breaks() {
        return breaks.get();
    }

    private Optional<TcpRelay.Gates> gates(Socket client) {
        return Optional.of(new TcpRelay.Gates(bytes -> awaitEndOfCut(), bytes -> passResponse(client)));
    }

    private void awaitEndOfCut() throws InterruptedException {
        while (isCut()) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void passResponse(Socket client) throws InterruptedException {
        awaitEndOfCut();
        if (!healed && ThreadLocalRandom.current().nextInt(ONE_IN_SO_MANY_RESPONSES_IS_LOST) == 0) {
            try {
                client.close();
                breaks.incrementAndGet();
            } catch (IOException e) {
                // The connection is broken already.
            }
        }
    }

    @Override
    public void close() {
        heal();
        relays.forEach(TcpRelay::close);
    }
}
