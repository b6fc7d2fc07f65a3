package io.lockstep.harness.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.Compare;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Checks whether one node serves requests. Each check waits for at most a second. Thread safe. */
public final class NodeProbe implements AutoCloseable {
    private static final ByteString UNUSED_KEY = ByteString.copyFromUtf8("never");
    /** A write that goes through the Raft log but changes nothing, because its condition never holds. */
    private static final TxnRequest EMPTY_WRITE = TxnRequest.newBuilder()
            .addCompare(Compare.newBuilder()
                    .setKey(UNUSED_KEY)
                    .setResult(Compare.CompareResult.LESS)
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(0))
            .addSuccess(
                    RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(UNUSED_KEY)))
            .build();

    private final ManagedChannel channel;

    public NodeProbe(String host, int port) {
        this.channel = NettyChannelBuilder.forAddress(host, port)
                .usePlaintext()
                .disableRetry()
                .build();
    }

    public boolean acknowledgesWrite() {
        return call(deadline ->
                        KVGrpc.newBlockingStub(channel).withDeadline(deadline).txn(EMPTY_WRITE))
                .filter(response -> !response.getSucceeded())
                .isPresent();
    }

    /** Returns whether the node answers a linearizable read. */
    public boolean answersRead() {
        RangeRequest read = RangeRequest.newBuilder().setKey(UNUSED_KEY).build();
        return call(deadline ->
                        KVGrpc.newBlockingStub(channel).withDeadline(deadline).range(read))
                .isPresent();
    }

    /** Returns the node's status, or empty if the node does not answer. */
    public Optional<NodeStatus> status() {
        return call(deadline -> MaintenanceGrpc.newBlockingStub(channel)
                        .withDeadline(deadline)
                        .status(StatusRequest.getDefaultInstance()))
                .map(NodeProbe::statusOf);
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

    private <T> Optional<T> call(Function<Deadline, T> call) {
        try {
            return Optional.of(call.apply(Deadline.after(1, TimeUnit.SECONDS)));
        } catch (StatusRuntimeException e) {
            channel.resetConnectBackoff(); // otherwise gRPC may wait for two minutes before it connects again
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
