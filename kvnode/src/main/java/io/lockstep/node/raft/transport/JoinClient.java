package io.lockstep.node.raft.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.host.GrpcChannelBuilders;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.PeerGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Asks one member of a running cluster to accept this node. Blocks. */
public final class JoinClient {
    private JoinClient() {}

    public static JoinReply ask(PeerAddress member, @Nullable PeerTls tls, JoinRequest request, Duration timeout) {
        ManagedChannel channel;
        try {
            NettyChannelBuilder builder =
                    GrpcChannelBuilders.to(member.host(), member.port(), NettyChannelBuilder::forAddress);
            if (tls == null) {
                builder.usePlaintext();
            } else {
                builder.sslContext(PortTlsContexts.ofMembers(tls.member()).clientOfJdk());
            }
            channel = builder.build();
        } catch (IOException e) {
            return noAnswer(member, ExceptionMessages.of(e));
        }
        try {
            return ClientCalls.blockingUnaryCall(
                    channel,
                    PeerGrpc.getJoinMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
                    JoinRequest.newBuilder(request)
                            .setProtocolVersion(Handshake.PROTOCOL_VERSION)
                            .build());
        } catch (StatusRuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return noAnswer(member, cause.getMessage());
        } finally {
            channel.shutdownNow();
        }
    }

    private static JoinReply noAnswer(PeerAddress member, @Nullable String why) {
        return JoinReply.newBuilder()
                .setRefusal(member.hostPort() + " does not answer: " + why)
                .setTryAgain(true)
                .build();
    }
}
