package io.lockstep.cli;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Initialises netty and gRPC on a second core while picocli reads a command's annotations. Both take about as long, and a command lives
 * for only a quarter of a second.
 *
 * <p>Two threads that initialise classes which refer to each other can deadlock. So the caller waits for this work before it uses the
 * network, and the list has no protobuf messages, which the options of commands refer to.
 */
final class NetworkClasses {
    /** Every call needs these, and {@code -Xlog:class+init} shows them to be slow. */
    static final List<String> NAMES = List.of(
            "com.google.protobuf.RuntimeVersion",
            "io.netty.util.internal.PlatformDependent",
            "io.netty.util.concurrent.GlobalEventExecutor",
            "io.netty.channel.SingleThreadIoEventLoop",
            "io.netty.channel.nio.NioIoHandler",
            "io.netty.channel.socket.nio.NioSocketChannel",
            "io.netty.channel.DefaultChannelId",
            "io.netty.buffer.ByteBufUtil",
            "io.netty.handler.codec.http2.Http2CodecUtil",
            "io.netty.handler.codec.http2.HpackStaticTable",
            "io.grpc.netty.NettyChannelBuilder",
            "io.grpc.netty.NettyClientHandler",
            "io.grpc.internal.ManagedChannelImplBuilder",
            "io.grpc.internal.ManagedChannelImpl",
            "io.grpc.internal.DnsNameResolver",
            "io.perfmark.PerfMark",
            "java.net.ProxySelector",
            "java.net.InetAddress");

    private NetworkClasses() {}

    /** Runs the work in this thread, and returns its result once the classes are ready too. */
    static <T> T initialiseDuring(Supplier<T> work) {
        CompletableFuture<Void> ready =
                CompletableFuture.runAsync(NetworkClasses::initialise, task -> new Thread(task, "kv-classes").start());
        try {
            return work.get();
        } finally {
            ready.join();
        }
    }

    private static void initialise() {
        for (String name : NAMES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException renamed) {
                // Another version of the library: the command only starts more slowly.
            }
        }
    }
}
