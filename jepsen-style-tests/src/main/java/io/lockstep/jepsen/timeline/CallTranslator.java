package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.election.CampaignRequest;
import io.lockstep.api.election.CampaignResponse;
import io.lockstep.api.election.ProclaimRequest;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.api.election.ResignRequest;
import io.lockstep.api.election.ResignResponse;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.lock.LockResponse;
import io.lockstep.api.lock.UnlockRequest;
import io.lockstep.api.lock.UnlockResponse;
import io.lockstep.harness.network.CallMessage;
import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Compaction;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalRefused;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.Observation.WatchCompacted;
import io.lockstep.jepsen.timeline.Observation.WatchCreated;
import io.lockstep.jepsen.timeline.Observation.WatchDelivered;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reduces a request or an answer of a copy to the few facts that the timeline needs. */
public final class CallTranslator {
    /** A request with more keys counts as one that may change any key. */
    private static final int MAX_KEYS = 8;

    private final Call call;
    private final double seconds;
    private final List<Observation> observations = new ArrayList<>();
    private final List<KeyRange> puts = new ArrayList<>();
    private final List<KeyRange> deletions = new ArrayList<>();
    private final List<KeyRange> atomicPuts = new ArrayList<>();

    private CallTranslator(Call call, double seconds) {
        this.call = call;
        this.seconds = seconds;
    }

    public static List<Observation> translate(CallMessage message, int copy, double seconds) {
        CallTranslator translator = new CallTranslator(new Call(copy, message.sentNanos()), seconds);
        Message answer = message.answer();
        if (answer == null) {
            translator.request(message.request());
            translator.writeSent();
        } else {
            translator.writeAnswered(message.request(), answer, message.delivered());
            if (message.delivered()) {
                translator.delivered(message.request(), answer);
            }
        }
        return translator.observations;
    }

    private void request(Message request) {
        if (request instanceof PutRequest put) {
            puts.add(keys(put.getKey(), ByteString.EMPTY));
        } else if (request instanceof AddRequest add) {
            puts.add(keys(add.getKey(), ByteString.EMPTY));
            atomicPuts.add(keys(add.getKey(), ByteString.EMPTY));
        } else if (request instanceof DeleteRangeRequest delete) {
            deletions.add(keys(delete.getKey(), delete.getRangeEnd()));
        } else if (request instanceof LockRequest lock) {
            puts.add(lockKey(lock.getName(), lock.getLease()));
        } else if (request instanceof CampaignRequest campaign) {
            puts.add(lockKey(campaign.getName(), campaign.getLease()));
        } else if (request instanceof ProclaimRequest proclaim) {
            puts.add(KeyRange.of(proclaim.getLeader().getKey()));
        } else if (request instanceof UnlockRequest unlock) {
            deletions.add(KeyRange.of(unlock.getKey()));
        } else if (request instanceof ResignRequest resign) {
            deletions.add(KeyRange.of(resign.getLeader().getKey()));
        } else if (request instanceof LeaseRevokeRequest revoke && revoke.getID() != 0) {
            observations.add(new RevocationSent(seconds, call.copy(), revoke.getID()));
        } else if (request instanceof TxnRequest || request instanceof BatchRequest) {
            if (request.getSerializedSize() == 0) {
                puts.add(KeyRange.ALL);
                deletions.add(KeyRange.ALL);
                atomicPuts.add(KeyRange.ALL);
            } else if (request instanceof TxnRequest txn) {
                findAtomicPuts(txn.getSuccessList(), compared(txn));
                findAtomicPuts(txn.getFailureList(), Stream.empty());
            }
            parts(request).forEach(this::request);
        } else if (request instanceof RequestOp || request instanceof Write) {
            parts(request).forEach(this::request);
        }
    }

    private static Stream<KeyRange> compared(TxnRequest txn) {
        return txn.getCompareList().stream().map(compare -> keys(compare.getKey(), compare.getRangeEnd()));
    }

    private void findAtomicPuts(List<RequestOp> steps, Stream<KeyRange> compared) {
        List<KeyRange> known = new ArrayList<>(compared.toList());
        for (RequestOp step : steps) {
            if (step.hasRequestRange()) {
                known.add(keys(
                        step.getRequestRange().getKey(), step.getRequestRange().getRangeEnd()));
            } else if (step.hasRequestPut()) {
                KeyRange key = keys(step.getRequestPut().getKey(), ByteString.EMPTY);
                if (known.stream().anyMatch(key::overlaps)) {
                    atomicPuts.add(key);
                }
            } else if (step.hasRequestTxn()) {
                findAtomicPuts(step.getRequestTxn().getSuccessList(), known.stream());
                findAtomicPuts(step.getRequestTxn().getFailureList(), known.stream());
            }
        }
    }

    /** Returns the messages directly within one, such as the steps of a transaction. */
    private static List<Message> parts(Message message) {
        return message.getAllFields().values().stream()
                .<Object>flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .filter(Message.class::isInstance)
                .map(Message.class::cast)
                .toList();
    }

    /** No valid request has an empty key, so that one was not decoded. */
    private static KeyRange keys(ByteString key, ByteString end) {
        return key.isEmpty() ? KeyRange.ALL : KeyRange.of(key, end);
    }

    private static KeyRange lockKey(ByteString name, long lease) {
        return KeyRange.of(name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease))));
    }

    private void writeSent() {
        if (!puts.isEmpty() || !deletions.isEmpty()) {
            observations.add(new WriteSent(seconds, call, bounded(puts), bounded(deletions), bounded(atomicPuts)));
        }
    }

    private static List<KeyRange> bounded(List<KeyRange> keys) {
        return keys.size() > MAX_KEYS ? List.of(KeyRange.ALL) : List.copyOf(keys);
    }

    private void writeAnswered(Message request, Message answer, boolean delivered) {
        List<Long> revisions = new ArrayList<>();
        boolean mayChangeNothing = answer instanceof TxnResponse
                || answer instanceof DeleteRangeResponse
                || answer instanceof BatchResponse
                || answer instanceof AddResponse;
        if (mayChangeNothing && answer.getSerializedSize() == 0) {
            revisions.add(0L); // The answer was not decoded.
        } else if (answer instanceof BatchResponse batch) {
            for (WriteResult result : batch.getResultsList()) {
                if (changesKeys(result)) {
                    revisions.add(result.getRevision());
                } else if (result.hasLeaseGrant()) {
                    observations.add(
                            new LeaseGranted(seconds, result.getLeaseGrant().getID()));
                }
            }
        } else if (answer instanceof LeaseGrantResponse grant) {
            observations.add(new LeaseGranted(seconds, grant.getID()));
        } else if (answer instanceof LeaseRevokeResponse && request.getSerializedSize() == 0) {
            // The store refuses to revoke the lease 0, so this request was not decoded.
            observations.add(new RevocationSent(seconds, call.copy(), 0));
        } else if (answer instanceof CompactionResponse && request instanceof CompactionRequest compaction) {
            observations.add(new Compaction(seconds, compaction.getRevision()));
        } else if (answer instanceof LockResponse || answer instanceof CampaignResponse) {
            revisions.add(0L); // The header is from the end of the wait, and not from the put.
        } else if (changesKeys(answer)) {
            revisions.add(revision(answer));
        }
        if (mayChangeNothing || !revisions.isEmpty()) {
            observations.add(new WriteAnswered(seconds, call, List.copyOf(revisions), delivered));
        }
    }

    private static boolean changesKeys(Message answer) {
        if (answer instanceof DeleteRangeResponse delete) {
            return delete.getDeleted() > 0;
        }
        if (answer instanceof AddResponse add) {
            return add.getAdded();
        }
        if (answer instanceof TxnResponse || answer instanceof ResponseOp || answer instanceof WriteResult) {
            return parts(answer).stream().anyMatch(CallTranslator::changesKeys);
        }
        return answer instanceof PutResponse
                || answer instanceof UnlockResponse
                || answer instanceof ResignResponse
                || answer instanceof ProclaimResponse;
    }

    private static long revision(Message answer) {
        FieldDescriptor header = answer.getDescriptorForType().findFieldByName("header");
        return header == null ? 0 : ((ResponseHeader) answer.getField(header)).getRevision();
    }

    private void delivered(Message request, Message answer) {
        if (request instanceof RangeRequest range) {
            read(range, revision(answer), false);
        } else if (request instanceof TxnRequest txn && answer instanceof TxnResponse result) {
            reads(txn, result, revision(result));
        } else if (request instanceof BatchRequest batch && answer instanceof BatchResponse results) {
            for (int i = 0; i < Math.min(batch.getWritesCount(), results.getResultsCount()); i++) {
                WriteResult result = results.getResults(i);
                if (result.hasTxn()) {
                    reads(batch.getWrites(i).getTxn(), result.getTxn(), result.getRevision());
                }
            }
        } else if (request instanceof WatchCreateRequest watch && answer instanceof WatchResponse result) {
            watch(watch, result);
        } else if (answer instanceof LeaseKeepAliveResponse renewal && renewal.hasHeader() && renewal.getTTL() <= 0) {
            observations.add(new RenewalRefused(seconds, call.copy()));
        }
    }

    /** A read in a transaction sees only the writes of the steps before it. */
    private void reads(TxnRequest txn, TxnResponse result, long revision) {
        boolean writes = changesKeys(result);
        puts.clear();
        deletions.clear();
        for (RequestOp step : executed(txn, result)) {
            if (step.hasRequestRange()) {
                RangeRequest range = step.getRequestRange();
                boolean written = Stream.concat(puts.stream(), deletions.stream())
                        .anyMatch(keys(range.getKey(), range.getRangeEnd())::overlaps);
                read(writes ? range.toBuilder().setSerializable(false).build() : range, revision, writes && !written);
            } else {
                request(step);
            }
        }
    }

    /** Returns the steps that have run, with those of nested transactions in their place. */
    private static List<RequestOp> executed(TxnRequest txn, TxnResponse result) {
        List<RequestOp> branch = result.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        List<RequestOp> steps = new ArrayList<>();
        for (int i = 0; i < Math.min(branch.size(), result.getResponsesCount()); i++) {
            RequestOp step = branch.get(i);
            steps.addAll(
                    step.hasRequestTxn()
                            ? executed(
                                    step.getRequestTxn(), result.getResponses(i).getResponseTxn())
                            : List.of(step));
        }
        return steps;
    }

    private void read(RangeRequest range, long answeredRevision, boolean beforeWrite) {
        boolean ofThePast = range.getRevision() > 0;
        observations.add(new Read(
                seconds,
                call.copy(),
                keys(range.getKey(), range.getRangeEnd()),
                ofThePast ? range.getRevision() : answeredRevision,
                range.getSerializable() && !ofThePast,
                beforeWrite && !ofThePast));
    }

    private void watch(WatchCreateRequest request, WatchResponse answer) {
        KeyRange keys = keys(request.getKey(), request.getRangeEnd());
        if (!answer.hasHeader() || request.getFiltersCount() > 0) {
            observations.add(new WatchDelivered(seconds, call.copy(), keys, 0));
            return;
        }
        if (answer.getCreated() && request.getSerializedSize() > 0) {
            boolean fromNow = request.getStartRevision() <= 0;
            long first = fromNow ? answer.getHeader().getRevision() + 1 : request.getStartRevision();
            observations.add(new WatchCreated(seconds, call.copy(), keys, first, fromNow));
        }
        if (answer.getEventsCount() > 0) {
            long last = answer.getEvents(answer.getEventsCount() - 1).getKv().getModRevision();
            observations.add(new WatchDelivered(seconds, call.copy(), keys, last));
        }
        if (answer.getCompactRevision() > 0) {
            observations.add(new WatchCompacted(seconds, call.copy(), keys, answer.getCompactRevision()));
        }
    }
}
