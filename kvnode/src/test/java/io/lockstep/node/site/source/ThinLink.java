package io.lockstep.node.site.source;

import io.lockstep.node.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Relays one connection at up to 200 KB/s each way, and goes silent after a given number of bytes. */
final class ThinLink implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    ThinLink(HostPort target, long bytesUntilSilence) throws IOException {
        var unused = threads.submit(() -> {
            try (Socket client = listener.accept();
                    Socket server = new Socket(target.host(), target.port())) {
                var unusedToo = threads.submit(() -> relay(server, client, bytesUntilSilence));
                return relay(client, server, Long.MAX_VALUE);
            }
        });
    }

    private static long relay(Socket from, Socket to, long maxBytes) throws IOException, InterruptedException {
        byte[] buffer = new byte[4_000];
        long total = 0;
        for (int count; total < maxBytes && (count = from.getInputStream().read(buffer)) >= 0; total += count) {
            to.getOutputStream().write(buffer, 0, count);
            Thread.sleep(20);
        }
        return total;
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
