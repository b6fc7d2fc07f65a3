package io.lockstep.proto.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PortProbeTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void port_onWhichAServerListens_isRefused() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            assertThatThrownBy(() -> PortProbe.requireFree(new InetSocketAddress(LOOPBACK, server.getLocalPort())))
                    .isInstanceOf(BindException.class);
        }
    }

    @Test
    @Tag("full")
    void port_probedWhileAnotherThreadStartsProcesses_staysFree() throws IOException {
        // This socket keeps the kernel from giving the port to anybody else.
        try (Socket holder = new Socket()) {
            holder.setReuseAddress(true);
            holder.bind(new InetSocketAddress(LOOPBACK, 0));
            InetSocketAddress address = new InetSocketAddress(LOOPBACK, holder.getLocalPort());
            CompletableFuture<Void> processes = CompletableFuture.runAsync(PortProbeTest::startProcesses);
            try {
                while (!processes.isDone()) {
                    PortProbe.requireFree(address);
                }
            } finally {
                processes.join();
            }
        }
    }

    private static void startProcesses() {
        try {
            for (int i = 0; i < 200; i++) {
                new ProcessBuilder("true").start().onExit().join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
