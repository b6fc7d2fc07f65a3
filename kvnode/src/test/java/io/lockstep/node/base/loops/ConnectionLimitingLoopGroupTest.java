package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitingLoopGroupTest {
    private static final EventLoopGroup LOOPS = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    private static final long MAX_FILES = 512;

    private final ConnectionMemoryLimit memory =
            new ConnectionMemoryLimit("clients", ConnectionMemoryLimit.HEAP_BYTES_PER_CONNECTION);

    @AfterAll
    static void close() {
        LOOPS.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private LocalChannel accept(long openFiles) throws InterruptedException {
        LocalChannel accepted = new LocalChannel();
        FileDescriptorLimit files =
                new FileDescriptorLimit("clients", 4, () -> openFiles, MAX_FILES, System.nanoTime());
        new ConnectionLimitingLoopGroup(LOOPS, files, memory, admitted -> {})
                .register(accepted)
                .sync();
        return accepted;
    }

    private static Channel acceptFrom(String host, EventLoopGroup port) throws Exception {
        Channel accepted = new EmbeddedChannel(false, false) {
            @Override
            protected SocketAddress remoteAddress0() {
                return InetSocketAddress.createUnresolved(host, 1);
            }
        };
        port.register(accepted).sync();
        return accepted;
    }

    @ParameterizedTest
    @CsvSource({"100, 1000", "1000, 100"})
    void hostThatLeaksConnections_getsMostButNotAll(long byFiles, long byHeap) throws Exception {
        long never = System.nanoTime() + TimeUnit.DAYS.toNanos(1);
        FileDescriptorLimit files = new FileDescriptorLimit("clients", Integer.MAX_VALUE, () -> 0, byFiles + 1, never);
        files.admit(0, never); // The files are counted only here.
        EventLoopGroup port = new ConnectionLimitingLoopGroup(
                new EmbeddedChannel().eventLoop(),
                files,
                new ConnectionMemoryLimit("clients", byHeap * ConnectionMemoryLimit.HEAP_BYTES_PER_CONNECTION),
                admitted -> {});
        int open = 0;
        while (acceptFrom("leaky", port).isOpen()) {
            open++;
        }
        assertThat(open).isEqualTo(97);
        assertThat(acceptFrom("modest", port).isOpen()).isTrue();
    }

    @Test
    void connection_withFilesLeft_isServed() throws InterruptedException {
        LocalChannel accepted = accept(0);
        assertThat(accepted.isRegistered()).isTrue();
        assertThat(accepted.isOpen()).isTrue();
    }

    @Test
    void connection_beyondTheHeap_isClosedUntilAnotherEnds() throws InterruptedException {
        LocalChannel first = accept(0);
        assertThat(accept(0).isOpen()).isFalse();
        assertThat(memory.refused()).isEqualTo(1);

        first.close().sync();
        assertThat(accept(0).isOpen()).isTrue();
    }

    @Test
    void connection_beyondTheLimit_isClosedBeforeItIsServed() throws InterruptedException {
        LocalChannel accepted = accept(MAX_FILES);
        assertThat(accepted.isRegistered()).isFalse();
        assertThat(accepted.isOpen()).isFalse();
    }
}
