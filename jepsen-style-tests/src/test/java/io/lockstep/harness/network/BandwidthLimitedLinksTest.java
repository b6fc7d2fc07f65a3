package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class BandwidthLimitedLinksTest {
    private static final int BYTES = 300_000;
    private static final int BYTES_PER_SECOND = 200_000;

    /** Reads all bytes of one connection, and then sends them back. */
    private static CompletableFuture<byte[]> echoOnce(ServerSocket server) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket socket = server.accept()) {
                byte[] bytes = socket.getInputStream().readNBytes(BYTES);
                socket.getOutputStream().write(bytes);
                return bytes;
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @Test
    void relay_bothDirections_passesEveryByteAndNotFaster() throws Exception {
        byte[] sent = new byte[BYTES];
        new Random(1).nextBytes(sent);
        try (BandwidthLimitedLinks links = new BandwidthLimitedLinks(BYTES_PER_SECOND);
                ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = links.relayTo(member.getLocalPort());
            CompletableFuture<byte[]> there = echoOnce(member);
            long beginNanos = System.nanoTime();
            byte[] back;
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(sent);
                back = socket.getInputStream().readNBytes(BYTES);
            }
            long nanos = System.nanoTime() - beginNanos;
            assertThat(there.get(30, TimeUnit.SECONDS)).isEqualTo(sent);
            assertThat(back).isEqualTo(sent);
            // The transfer should take 3 s, but some bytes may pass before the limit takes effect.
            assertThat(nanos).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
        }
    }

    @Test
    void relay_memberNotThereYet_endsTheConnectionAndServesTheNext() throws Exception {
        try (BandwidthLimitedLinks links = new BandwidthLimitedLinks(1 << 30)) {
            int memberPort = TestPortAllocator.take();
            int port = links.relayTo(memberPort);
            try (Socket early = new Socket(InetAddress.getLoopbackAddress(), port)) {
                assertThat(early.getInputStream().read()).isEqualTo(-1);
            }
            try (ServerSocket member = new ServerSocket(memberPort, 1, InetAddress.getLoopbackAddress());
                    Socket late = new Socket(InetAddress.getLoopbackAddress(), port)) {
                CompletableFuture<byte[]> there = echoOnce(member);
                late.getOutputStream().write(new byte[BYTES]);
                assertThat(there.get(30, TimeUnit.SECONDS)).hasSize(BYTES);
            }
        }
    }
}
