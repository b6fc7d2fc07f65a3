package io.lockstep.node.rpc.port;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.rpc.grpc.GrpcEntrance;
import io.lockstep.proto.host.GrpcProviders;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves callers in this process without TCP, with the same checks, deadlines, metadata and trailers. Each call runs on one of the
 * port's event loops. Responses arrive on the channel's own threads, so a blocking callback can't delay the server.
 */
final class InProcessPort {
    private static final int MAX_METADATA_BYTES = 64 * 1024;

    private final Server server;
    private final ManagedChannel channel;

    InProcessPort(GrpcEntrance grpc, EventLoops loops) {
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name);
        grpc.addServices(builder, loops);
        server = builder.executor(loops.any())
                .callExecutor(new ServerCallExecutorSupplier() {
                    @Override
                    public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata metadata) {
                        return loops.next();
                    }
                })
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .build();
        GrpcProviders.addMissing();
        channel = InProcessChannelBuilder.forName(name)
                .executor(responseThreads())
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .build();
    }

    /**
     * The pool is never shut down; its threads end when they are idle. gRPC's default pool ends a second after the
     * channel, and a later call would then throw instead of ending as UNAVAILABLE.
     */
    private static Executor responseThreads() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DaemonThreads("lockstep-channel-"));
    }

    void start() throws IOException {
        server.start();
    }

    Channel channel() {
        return channel;
    }

    void shutdown() {
        server.shutdown();
    }

    void awaitTermination(long deadlineNanos) throws InterruptedException {
        server.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    /** Closes the server and the channel, and ends the calls in progress. */
    void abandon() {
        channel.shutdownNow();
        server.shutdownNow();
    }
}
