package io.lockstep.client.internal.batch;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.Write;
import java.util.SplittableRandom;

/** Writes of all kinds on a few keys. Some are rejected, depending on the state that they find. */
record RandomWrites(SplittableRandom random) {
    Write next() {
        Write.Builder write = Write.newBuilder();
        switch (random.nextInt(5)) {
            case 0 -> write.setPut(put().setIgnoreLease(random.nextBoolean()));
            case 1 -> write.setDeleteRange(delete());
            case 2 ->
                write.setAdd(AddRequest.newBuilder()
                        .setKey(key())
                        .setDelta(random.nextInt(-9, 9))
                        .setMin(0));
            default -> write.setTxn(txn(1));
        }
        return write.build();
    }

    private ByteString key() {
        return ByteString.copyFromUtf8("k" + random.nextInt(8));
    }

    private ByteString end() {
        return random.nextBoolean() ? ByteString.EMPTY : key();
    }

    private PutRequest.Builder put() {
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(ByteString.copyFromUtf8(Integer.toHexString(random.nextInt(16))))
                .setPrevKv(random.nextBoolean());
    }

    private DeleteRangeRequest.Builder delete() {
        return DeleteRangeRequest.newBuilder().setKey(key()).setRangeEnd(end()).setPrevKv(random.nextBoolean());
    }

    private TxnRequest.Builder txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key()).setVersion(0));
        for (int steps = random.nextInt(5); steps > 0; steps--) {
            txn.addSuccess(step(depth)).addFailure(step(depth));
        }
        return txn;
    }

    private RequestOp.Builder step(int depth) {
        return switch (random.nextInt(3 + depth)) {
            case 0 -> RequestOp.newBuilder().setRequestPut(put());
            case 1 -> RequestOp.newBuilder().setRequestDeleteRange(delete());
            case 2 ->
                RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder()
                                .setKey(key())
                                .setRangeEnd(end())
                                .setLimit(random.nextInt(3)));
            default -> RequestOp.newBuilder().setRequestTxn(txn(depth - 1));
        };
    }
}
