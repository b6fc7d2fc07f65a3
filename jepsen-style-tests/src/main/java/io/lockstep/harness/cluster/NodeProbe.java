package io.lockstep.harness.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Compare;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Checks whether one node serves requests. A check waits for a second by default. Thread safe. */
public final class NodeProbe implements AutoCloseable {
    private static final ByteString UNUSED_KEY = ByteString.copyFromUtf8("never");
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ManagedChannel channel;
    private volatile boolean askedForLogin;

    public NodeProbe(String host, int port) {
        this.channel = NettyChannelBuilder.forAddress(host, port)
                .usePlaintext()
                .disableRetry()
                .build();
    }

    public boolean acknowledgesWrite() {
        return acknowledgesWrite(0, TIMEOUT);
    }

    /** Returns a write that goes through the Raft log but changes nothing, because its condition never holds. */
    static TxnRequest writeWithoutEffect(int valueBytes) {
        byte[] incompressible = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(incompressible);
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(UNUSED_KEY).setValue(ByteString.copyFrom(incompressible));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(UNUSED_KEY)
                        .setResult(Compare.CompareResult.LESS)
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
    }

    boolean acknowledgesWrite(int valueBytes, Duration timeout) {
        return write(valueBytes, timeout).isPresent();
    }

    /** Sends a write without effect. Returns the store's revision, or empty if the node did not acknowledge it. */
    public Optional<Long> write(int valueBytes, Duration timeout) {
        TxnRequest write = writeWithoutEffect(valueBytes);
        return call(
                        timeout,
                        deadline -> KVGrpc.newBlockingStub(channel)
                                .withDeadline(deadline)
                                .txn(write))
                .filter(response -> !response.getSucceeded())
                .map(response -> response.getHeader().getRevision());
    }

    /** Returns the connection for other calls. A failed check makes it reconnect at once. */
    public Channel channel() {
        return channel;
    }

    /** Returns whether the node answers a linearizable read. */
    public boolean answersRead() {
        RangeRequest read = RangeRequest.newBuilder().setKey(UNUSED_KEY).build();
        return call(
                        TIMEOUT,
                        deadline -> KVGrpc.newBlockingStub(channel)
                                .withDeadline(deadline)
                                .range(read))
                .isPresent();
    }

    /** Returns the node's status, or empty if the node does not answer. */
    public Optional<NodeStatus> status() {
        return call(
                        TIMEOUT,
                        deadline -> MaintenanceGrpc.newBlockingStub(channel)
                                .withDeadline(deadline)
                                .status(StatusRequest.getDefaultInstance()))
                .map(NodeProbe::statusOf);
    }

    /** Returns whether the node's cluster has a member whose peers reach it at this {@code host:port}. */
    boolean listsPeer(String address) {
        var stub = ClusterGrpc.newBlockingStub(channel);
        return call(TIMEOUT, deadline -> stub.withDeadline(deadline).memberList(MemberListRequest.getDefaultInstance()))
                .stream()
                .flatMap(response -> response.getMembersList().stream())
                .flatMap(member -> member.getPeerURLsList().stream())
                .anyMatch(url -> url.endsWith("//" + address));
    }

    /** Returns whether the node has ever refused a check because authentication was on. */
    boolean askedForLogin() {
        return askedForLogin;
    }

    private static NodeStatus statusOf(StatusResponse response) {
        return new NodeStatus(
                response.getHeader().getMemberId(),
                response.getLeader(),
                response.getHeader().getRaftTerm(),
                response.getHeader().getRevision(),
                response.getRaftIndex(),
                response.getErrorsList().stream().anyMatch(error -> error.contains("alarm:CORRUPT")));
    }

    private <T> Optional<T> call(Duration timeout, Function<Deadline, T> call) {
        try {
            return Optional.of(call.apply(Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS)));
        } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getStatus().getDescription()).contains("user name is empty")) {
                askedForLogin = true;
            }
            channel.resetConnectBackoff(); // otherwise gRPC may wait for two minutes before it connects again
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
