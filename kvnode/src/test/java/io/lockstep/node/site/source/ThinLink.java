package io.lockstep.node.site.source;

import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.config.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Relays one connection at up to 200 KB/s each way, and goes silent after a given number of bytes. */
final class ThinLink implements AutoCloseable {
    private final AtomicLong downloaded = new AtomicLong();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final TcpRelay relay;

    ThinLink(HostPort target, long bytesUntilSilence) throws IOException {
        TcpRelay.Gate slow = bytes -> Thread.sleep(20);
        TcpRelay.Gate slowThenSilent = bytes -> {
            slow.pass(bytes);
            if (downloaded.getAndAdd(bytes) >= bytesUntilSilence) {
                closed.await();
            }
        };
        var once = new AtomicReference<>(new TcpRelay.Gates(slow, slowThenSilent, 4_000));
        relay = new TcpRelay(
                new InetSocketAddress("127.0.0.1", 0),
                new InetSocketAddress(target.host(), target.port()),
                client -> Optional.ofNullable(once.getAndSet(null)));
    }

    String endpoint() {
        return "127.0.0.1:" + relay.port();
    }

    @Override
    public void close() {
        relay.abort();
        closed.countDown();
    }
}
