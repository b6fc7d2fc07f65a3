package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseKeepAliveRequest;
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
import io.lockstep.jepsen.timeline.Observation.ConditionHeld;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalRefused;
import io.lockstep.jepsen.timeline.Observation.RenewalSent;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.Observation.TxnRefused;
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
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reduces a request or a response of a copy to the few facts that the timeline needs. */
public final class CallTranslator {
    /** A request with more keys counts as one that may change any key. */
    private static final int MAX_KEYS = 8;

    /** Of the refused transactions that are nested in one, only this many get a row. */
    private static final int MAX_REFUSALS = 8;

    private final Call call;
    private final double seconds;
    private final List<Observation> observations = new ArrayList<>();
    private final List<KeyRange> puts = new ArrayList<>();
    private final List<KeyRange> deletions = new ArrayList<>();
    private final List<KeyRange> atomicPuts = new ArrayList<>();

    private record ExecutedTxn(TxnRequest request, TxnResponse response, long revision) {}

    private CallTranslator(Call call, double seconds) {
        this.call = call;
        this.seconds = seconds;
    }

    public static List<Observation> translate(CallMessage message, int copy, double seconds) {
        CallTranslator translator = new CallTranslator(new Call(copy, message.sentNanos()), seconds);
        Message response = message.response();
        if (response == null) {
            translator.request(message.request());
            translator.writeSent();
        } else {
            translator.writeAnswered(message.request(), response, message.delivered());
            forEachTxn(message.request(), response, txn -> translator.condition(txn, message.delivered()));
            if (message.delivered()) {
                translator.delivered(message.request(), response);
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
        } else if (request instanceof LeaseKeepAliveRequest renewal) {
            observations.add(new RenewalSent(seconds, renewal.getID()));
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

    private void writeAnswered(Message request, Message response, boolean delivered) {
        List<Long> revisions = new ArrayList<>();
        boolean mayChangeNothing = response instanceof TxnResponse
                || response instanceof DeleteRangeResponse
                || response instanceof BatchResponse
                || response instanceof AddResponse;
        if (mayChangeNothing && response.getSerializedSize() == 0) {
            revisions.add(0L); // The response was not decoded.
        } else if (response instanceof BatchResponse batch) {
            for (WriteResult result : batch.getResultsList()) {
                if (changesKeys(result)) {
                    revisions.add(result.getRevision());
                } else if (result.hasLeaseGrant()) {
                    observations.add(
                            new LeaseGranted(seconds, result.getLeaseGrant().getID()));
                }
            }
        } else if (response instanceof LeaseGrantResponse grant) {
            observations.add(new LeaseGranted(seconds, grant.getID()));
        } else if (response instanceof LeaseRevokeResponse && request.getSerializedSize() == 0) {
            // The store refuses to revoke the lease 0, so this request was not decoded.
            observations.add(new RevocationSent(seconds, call.copy(), 0));
        } else if (response instanceof CompactionResponse && request instanceof CompactionRequest compaction) {
            observations.add(new Compaction(seconds, compaction.getRevision()));
        } else if (response instanceof LockResponse || response instanceof CampaignResponse) {
            revisions.add(0L); // The header is from the end of the wait, and not from the put.
        } else if (changesKeys(response)) {
            revisions.add(revision(response));
        }
        if (mayChangeNothing || !revisions.isEmpty()) {
            observations.add(new WriteAnswered(seconds, call, List.copyOf(revisions), delivered));
        }
    }

    private static boolean changesKeys(Message response) {
        if (response instanceof DeleteRangeResponse delete) {
            return delete.getDeleted() > 0;
        }
        if (response instanceof AddResponse add) {
            return add.getAdded();
        }
        if (response instanceof TxnResponse || response instanceof ResponseOp || response instanceof WriteResult) {
            return parts(response).stream().anyMatch(CallTranslator::changesKeys);
        }
        return response instanceof PutResponse
                || response instanceof UnlockResponse
                || response instanceof ResignResponse
                || response instanceof ProclaimResponse;
    }

    private static long revision(Message response) {
        FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
        return header == null ? 0 : ((ResponseHeader) response.getField(header)).getRevision();
    }

    /** A response that was not decoded has no header, and says nothing about its transaction. */
    private static void forEachTxn(Message request, Message response, Consumer<ExecutedTxn> action) {
        if (request instanceof TxnRequest txn && response instanceof TxnResponse result && result.hasHeader()) {
            action.accept(new ExecutedTxn(txn, result, revision(result)));
        } else if (request instanceof BatchRequest batch && response instanceof BatchResponse results) {
            for (int i = 0; i < Math.min(batch.getWritesCount(), results.getResultsCount()); i++) {
                WriteResult result = results.getResults(i);
                if (result.hasTxn()) {
                    action.accept(new ExecutedTxn(batch.getWrites(i).getTxn(), result.getTxn(), result.getRevision()));
                }
            }
        }
    }

    private void condition(ExecutedTxn txn, boolean delivered) {
        boolean writes = changesKeys(txn.response());
        if (writes && txn.response().getSucceeded() && txn.request().getCompareCount() > 0) {
            observations.add(new ConditionHeld(seconds, txn.revision(), ConditionTranslator.condition(txn.request())));
        }
        long comparedAt = Math.max(0, txn.revision() - (writes ? 1 : 0));
        refused(txn.request(), txn.response())
                .limit(MAX_REFUSALS)
                .map(ConditionTranslator::refusal)
                .forEach(refusal ->
                        observations.add(new TxnRefused(seconds, call.copy(), comparedAt, refusal, delivered)));
    }

    /** Returns this transaction if its condition was false, and the same for those nested in it that have run. */
    private static Stream<TxnRequest> refused(TxnRequest txn, TxnResponse result) {
        List<RequestOp> branch = result.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        return Stream.concat(
                result.getSucceeded() || txn.getCompareCount() == 0 ? Stream.empty() : Stream.of(txn),
                IntStream.range(0, Math.min(branch.size(), result.getResponsesCount()))
                        .filter(i -> branch.get(i).hasRequestTxn())
                        .boxed()
                        .flatMap(i -> refused(
                                branch.get(i).getRequestTxn(),
                                result.getResponses(i).getResponseTxn())));
    }

    private void delivered(Message request, Message response) {
        forEachTxn(request, response, txn -> reads(txn.request(), txn.response(), txn.revision()));
        if (request instanceof RangeRequest range) {
            read(range, revision(response), false);
        } else if (request instanceof WatchCreateRequest watch && response instanceof WatchResponse result) {
            watch(watch, result);
        } else if (response instanceof LeaseKeepAliveResponse renewal && renewal.hasHeader() && renewal.getTTL() <= 0) {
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

    private void watch(WatchCreateRequest request, WatchResponse response) {
        KeyRange keys = keys(request.getKey(), request.getRangeEnd());
        if (!response.hasHeader() || request.getFiltersCount() > 0) {
            observations.add(new WatchDelivered(seconds, call.copy(), keys, 0));
            return;
        }
        if (response.getCreated() && request.getSerializedSize() > 0) {
            boolean fromNow = request.getStartRevision() <= 0;
            long first = fromNow ? response.getHeader().getRevision() + 1 : request.getStartRevision();
            observations.add(new WatchCreated(seconds, call.copy(), keys, first, fromNow));
        }
        if (response.getEventsCount() > 0) {
            long last =
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
            observations.add(new WatchDelivered(seconds, call.copy(), keys, last));
        }
        if (response.getCompactRevision() > 0) {
            observations.add(new WatchCompacted(seconds, call.copy(), keys, response.getCompactRevision()));
        }
    }
}
