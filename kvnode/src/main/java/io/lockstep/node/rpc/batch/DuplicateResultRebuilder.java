package io.lockstep.node.rpc.batch;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.KeyRange;
import io.lockstep.node.state.writer.StoredWriteOutcomes;
import io.lockstep.proto.log.WriteOutcome;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Rebuilds the result of a retried write from its request, its stored outcome and the history (invariant W2).
 *
 * <p>A key changes at most once in a revision. So a replaced value is found at the revision before the write. A range
 * in a transaction saw that revision too if no earlier step touched it, and the write's own revision if no later step
 * did. A range between two such steps saw a state that no revision has, so its result can't be rebuilt.
 */
public final class DuplicateResultRebuilder {
    private final Function<RangeRequest, RangeResponse.Builder> history;
    private final long revision;
    private final Iterator<Long> facts;

    /** The keys that the steps have changed, in order. */
    private final List<KeyRange> changed = new ArrayList<>();

    /** The reads wait until all steps are known. */
    private final List<Runnable> reads = new ArrayList<>();

    /** The headers of the steps before the first change. */
    private final List<ResponseHeader.Builder> earlyHeaders = new ArrayList<>();

    private DuplicateResultRebuilder(WriteOutcome outcome, Function<RangeRequest, RangeResponse.Builder> history) {
        this.history = history;
        this.revision = outcome.getRevision();
        this.facts = outcome.getFactsList().iterator();
    }

    /** @param history reads a range at an old revision, or throws {@link KvException.Rejected} */
    public static WriteResult of(
            Write write, WriteOutcome outcome, Function<RangeRequest, RangeResponse.Builder> history) {
        WriteResult.Builder result = WriteResult.newBuilder().setRevision(outcome.getRevision());
        if (outcome.hasRejected()) {
            return result.setRejected(outcome.getRejected()).build();
        }
        try {
            new DuplicateResultRebuilder(outcome, history).fill(write, result);
        } catch (KvException.Rejected gone) {
            result.setUnanswered(StoredWriteOutcomes.error(
                    new KvException.Rejected(KvError.ANSWER_GONE, "its revision is " + outcome.getRevision())));
        }
        return result.build();
    }

    private void fill(Write write, WriteResult.Builder result) {
        switch (write.getRequestCase()) {
            case PUT -> put(write.getPut(), result.getPutBuilder().setLease(fact()));
            case DELETE_RANGE -> delete(write.getDeleteRange(), result.getDeleteRangeBuilder());
            case TXN -> txn(write.getTxn(), result.getTxnBuilder());
            case ADD, ADD_WITH_TTL ->
                result.getAddBuilder().setAdded(fact() != 0).setValue(fact());
            case LEASE_GRANT -> result.getLeaseGrantBuilder().setID(fact()).setTTL(fact());
            case LEASE_REVOKE, REQUEST_NOT_SET -> result.setLeaseRevoke(LeaseRevokeResponse.getDefaultInstance());
        }
        reads.forEach(Runnable::run);
        earlyHeaders.forEach(header -> header.setRevision(revisionBefore()));
    }

    private long fact() {
        return facts.hasNext() ? facts.next() : 0;
    }

    private long revisionBefore() {
        return changed.isEmpty() ? revision : revision - 1;
    }

    private void txn(TxnRequest txn, TxnResponse.Builder response) {
        response.setSucceeded(fact() != 0);
        for (RequestOp step : response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList()) {
            ResponseOp.Builder result = response.addResponsesBuilder();
            switch (step.getRequestCase()) {
                case REQUEST_RANGE ->
                    date(range(step.getRequestRange(), result.getResponseRangeBuilder())
                            .getHeaderBuilder());
                case REQUEST_PUT ->
                    date(put(step.getRequestPut(), result.getResponsePutBuilder())
                            .getHeaderBuilder());
                case REQUEST_DELETE_RANGE ->
                    date(delete(step.getRequestDeleteRange(), result.getResponseDeleteRangeBuilder())
                            .getHeaderBuilder());
                case REQUEST_TXN, REQUEST_NOT_SET ->
                    txn(
                            step.getRequestTxn(),
                            result.getResponseTxnBuilder().setHeader(ResponseHeader.getDefaultInstance()));
            }
        }
    }

    private void date(ResponseHeader.Builder header) {
        if (changed.isEmpty()) {
            earlyHeaders.add(header);
        } else {
            header.setRevision(revision);
        }
    }

    private PutResponse.Builder put(PutRequest put, PutResponse.Builder response) {
        if (put.getPrevKv()) {
            replaced(put.getKey(), ByteString.EMPTY).forEach(response::setPrevKv);
        }
        changed.add(KeyRange.of(put.getKey(), ByteString.EMPTY));
        return response;
    }

    private DeleteRangeResponse.Builder delete(DeleteRangeRequest delete, DeleteRangeResponse.Builder response) {
        if (response.setDeleted(fact()).getDeleted() > 0) {
            if (delete.getPrevKv()) {
                replaced(delete.getKey(), delete.getRangeEnd()).forEach(response::addPrevKvs);
            }
            changed.add(KeyRange.of(delete.getKey(), delete.getRangeEnd()));
        }
        return response;
    }

    /** Returns the versions that the current step has replaced. An earlier step may have deleted some of its keys. */
    private Stream<KeyValue> replaced(ByteString key, ByteString end) {
        RangeRequest before = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end)
                .setRevision(revision - 1)
                .build();
        return history.apply(before).getKvsList().stream()
                .filter(old -> changed.stream().noneMatch(KeyRange.of(old.getKey(), ByteString.EMPTY)::overlaps));
    }

    private RangeResponse.Builder range(RangeRequest range, RangeResponse.Builder response) {
        int changesBefore = changed.size();
        reads.add(() -> {
            long seen = range.getRevision() > 0 ? range.getRevision() : revisionSeen(range, changesBefore);
            response.mergeFrom(
                    history.apply(range.toBuilder().setRevision(seen).build()).build());
        });
        return response;
    }

    private long revisionSeen(RangeRequest range, int changesBefore) {
        KeyRange keys = KeyRange.of(range.getKey(), range.getRangeEnd());
        if (changed.stream().skip(changesBefore).noneMatch(keys::overlaps)) {
            return revision;
        }
        if (changed.stream().limit(changesBefore).noneMatch(keys::overlaps)) {
            return revisionBefore();
        }
        throw new KvException.Rejected(KvError.ANSWER_GONE);
    }
}
