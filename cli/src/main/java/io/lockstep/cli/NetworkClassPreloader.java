package io.lockstep.cli;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Initialises netty and gRPC on a second thread while picocli reads a command's annotations. The two take about equally
 * long, and a whole command takes only a quarter of a second.
 *
 * <p>Two threads can deadlock if they initialise classes that refer to each other. So the caller waits for this work
 * before it uses the network, and the list has no protobuf messages, since command options refer to those.
 */
final class NetworkClassPreloader {
    /** The classes that every call needs, and that {@code -Xlog:class+init} shows to be slow to initialise. */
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

    private NetworkClassPreloader() {}

    /** Runs the work in this thread, and returns its result once the classes are ready too. */
    static <T> T initialiseDuring(Supplier<T> work) {
        CompletableFuture<Void> ready = CompletableFuture.runAsync(
                NetworkClassPreloader::initialise, task -> new Thread(task, "kv-classes").start());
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
                // Another version of the library has renamed the class. The command only starts more slowly.
            }
        }
    }
}
