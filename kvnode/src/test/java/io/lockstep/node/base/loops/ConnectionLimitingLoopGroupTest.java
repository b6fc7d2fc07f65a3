package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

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
        new ConnectionLimitingLoopGroup(LOOPS, files, memory).register(accepted).sync();
        return accepted;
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
