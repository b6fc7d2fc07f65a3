package io.lockstep.harness.network;

import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Links between members with limited bandwidth: a relay in front of each member's peer port. */
public final class BandwidthLimitedLinks implements AutoCloseable {
    private final long bytesPerSecond;
    private final List<TcpRelay> relays = new ArrayList<>();

    public BandwidthLimitedLinks(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Starts a relay to this peer port, and returns the relay's port. The member may start later, and may restart. */
    public int relayTo(int peerPort) throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        Optional<TcpRelay.Gates> gates =
                Optional.of(new TcpRelay.Gates(new Limit(bytesPerSecond), new Limit(bytesPerSecond)));
        TcpRelay relay =
                new TcpRelay(new InetSocketAddress(here, 0), new InetSocketAddress(here, peerPort), accepted -> gates);
        relays.add(relay);
        return relay.port();
    }

    /** Limits the bandwidth of one direction, for all connections together. */
    private static final class Limit implements TcpRelay.Gate {
        /** The shortest sleep. Shorter sleeps are inexact, so a shorter wait is carried over to the next bytes. */
        private static final long SHORTEST_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

        private final long bytesPerSecond;
        /** The time at which all bytes reserved so far have passed. */
        private long freeNanos = System.nanoTime();

        Limit(long bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        @Override
        public void pass(int bytes) throws InterruptedException {
            long waitNanos = reserve(bytes);
            if (waitNanos >= SHORTEST_SLEEP_NANOS) {
                TimeUnit.NANOSECONDS.sleep(waitNanos);
            }
        }

        private synchronized long reserve(int bytes) {
            long now = System.nanoTime();
            freeNanos = Math.max(freeNanos, now) + bytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
            return freeNanos - now;
        }
    }

    @Override
    public void close() {
        relays.forEach(TcpRelay::close);
    }
}
