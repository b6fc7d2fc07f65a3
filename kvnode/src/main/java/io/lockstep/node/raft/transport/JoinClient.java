package io.lockstep.node.raft.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.host.GrpcChannelBuilders;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.PeerGrpc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Sends a join request to one member of a running cluster, asking the cluster to accept this node. The call blocks. */
public final class JoinClient {
    /** The product version in the reply of a member that names none. It is empty only if no member has replied. */
    private static final String OLDER_RELEASE = "0.8.0 or older";

    private static final String HTTP_1_IN_HEX = HexFormat.of().formatHex("HTTP/".getBytes(StandardCharsets.US_ASCII));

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
                builder.localSocketPicker(
                        new SourceAddressPicker(tls, Handshake.hostsIn(request), PeerAddressCheck.Dns.SYSTEM));
            }
            channel = builder.build();
        } catch (IOException e) {
            return noResponse(member, ExceptionMessages.of(e));
        }
        try {
            JoinReply reply = ClientCalls.blockingUnaryCall(
                    channel,
                    PeerGrpc.getJoinMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
                    JoinRequest.newBuilder(request)
                            .setProtocolVersion(Handshake.PROTOCOL_VERSION)
                            .build());
            return reply.getProductVersion().isEmpty()
                    ? reply.toBuilder().setProductVersion(OLDER_RELEASE).build()
                    : reply;
        } catch (StatusRuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return isOtherServer(e.getStatus(), cause) ? otherServer(member) : noResponse(member, describe(cause));
        } finally {
            channel.shutdownNow();
        }
    }

    private static @Nullable String describe(Throwable cause) {
        return cause instanceof SSLException ? HandshakeFailure.reason(cause) : cause.getMessage();
    }

    /** etcd 3.5 does not know the service. The peer port of etcd 3.7 answers in HTTP/1, which Netty shows in hex. */
    private static boolean isOtherServer(Status status, Throwable cause) {
        return status.getCode() == Status.Code.UNIMPLEMENTED
                || String.valueOf(cause.getMessage()).endsWith(HTTP_1_IN_HEX);
    }

    private static JoinReply otherServer(PeerAddress member) {
        return tryAgain(member.hostPort() + " is not the peer port of a Lockstep member. If it is an etcd: Lockstep"
                + " can't join an etcd cluster, so remove this member there, and move the data with \"kv site follow\""
                + " (docs/operate/from-etcd.md)");
    }

    private static JoinReply noResponse(PeerAddress member, @Nullable String why) {
        return tryAgain(member.hostPort() + " does not answer: " + why);
    }

    private static JoinReply tryAgain(String refusal) {
        return JoinReply.newBuilder().setRefusal(refusal).setTryAgain(true).build();
    }
}
