package io.lockstep.jepsen.run;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import java.util.List;

/** Transactions that delete exactly as much as one command may change, or a few bytes more. */
final class BoundaryDeletions implements AutoCloseable {
    static final int KEYS = 64;

    /** What the deletion of a key of four bytes counts in addition to the stored pair. */
    private static final int OVERHEAD_BYTES = 235;

    private static final int PAIR_BYTES = (64 << 20) / KEYS - OVERHEAD_BYTES;

    private final List<ManagedChannel> members;
    private final KVGrpc.KVBlockingStub kv;

    BoundaryDeletions(String host, List<Integer> ports) {
        members = ports.stream()
                .map(port -> NettyChannelBuilder.forAddress(host, port)
                        .usePlaintext()
                        .build())
                .toList();
        kv = KVGrpc.newBlockingStub(members.get(0));
    }

    void fillToBound(int excessBytes) {
        for (int key = 0; key < KEYS; key++) {
            resize(copyFromUtf8("x/%02d".formatted(key)), PAIR_BYTES + (key == 0 ? excessBytes : 0));
        }
    }

    /** The size of a pair depends on its revisions, so it may take several puts. */
    private void resize(ByteString key, int pairBytes) {
        MixedVersionsTest.until(() -> {
            var found = kv.range(RangeRequest.newBuilder().setKey(key).build()).getKvsList();
            int lacking = pairBytes - (found.isEmpty() ? 0 : found.get(0).getSerializedSize());
            if (lacking != 0) {
                byte[] value = new byte
                        [lacking
                                + (found.isEmpty() ? 0 : found.get(0).getValue().size())];
                kv.put(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFrom(value))
                        .build());
            }
            return lacking == 0;
        });
    }

    /** Sends the deletion through each member. Its range has an open end, so that the puts pass the check of requests. */
    List<String> errorsAfterPuts(String... keys) {
        return members.stream()
                .map(member ->
                        catchThrowable(() -> KVGrpc.newBlockingStub(member).txn(deletionAfterPuts(keys))))
                .map(failure -> failure == null
                        ? "accepted"
                        : Status.fromThrowable(failure).getDescription())
                .toList();
    }

    long delete() {
        return kv.txn(deletionAfterPuts())
                .getResponses(0)
                .getResponseDeleteRange()
                .getDeleted();
    }

    private static TxnRequest deletionAfterPuts(String... keys) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (String key : keys) {
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(copyFromUtf8(key));
        }
        txn.addSuccessBuilder()
                .getRequestDeleteRangeBuilder()
                .setKey(copyFromUtf8("x"))
                .setRangeEnd(copyFromUtf8("\0"));
        return txn.build();
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
    }
}
