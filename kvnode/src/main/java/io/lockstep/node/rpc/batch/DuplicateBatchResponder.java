package io.lockstep.node.rpc.batch;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.WriterRecord;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import java.util.function.Consumer;

/** Rebuilds the response to a batch that an earlier attempt has executed. Runs on the read pool. */
final class DuplicateBatchResponder implements ReadExecutor.Body<BatchResponse> {
    private static final long MAX_BYTES = MemoryPlan.ofThisProcess().reduced(64 << 20);

    /** The memory of a pair in addition to its bytes. */
    private static final int PAIR_BYTES = 100;

    private final BatchRequest request;
    private final WriterRecord known;
    private final Consumer<RangeRequest> permission;

    /** The bytes that the remaining reads of this batch may return. */
    private long leftBytes;

    /** @param permission throws unless the caller may read the range now */
    DuplicateBatchResponder(BatchRequest request, WriterRecord known, Consumer<RangeRequest> permission) {
        this.request = request;
        this.known = known;
        this.permission = permission;
    }

    @Override
    public BatchResponse read(ReadView view, ResponseHeader header) {
        leftBytes = MAX_BYTES;
        BatchResponse.Builder response = BatchResponse.newBuilder().setRepeated(true);
        for (int at = 0; at < Math.min(known.getOutcomesCount(), request.getWritesCount()); at++) {
            response.addResults(DuplicateResultRebuilder.of(
                    request.getWrites(at), known.getOutcomes(at), range -> read(view, range)));
        }
        return response.build();
    }

    private RangeResponse.Builder read(ReadView view, RangeRequest range) {
        permission.accept(range);
        RangeResult found = view.rangeWithin(range, leftBytes);
        if (found == null) {
            throw new KvException.Rejected(KvError.ANSWER_TOO_LARGE);
        }
        leftBytes -= found.encodedKvs().stream()
                .mapToLong(pair -> (long) PAIR_BYTES + pair.size())
                .sum();
        return found.toResponse();
    }
}
