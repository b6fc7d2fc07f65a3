package io.lockstep.cli.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.LostChange;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the current values of the lost changes' keys at the leading site. It then writes the changes only if no client
 * has modified those keys since that read.
 */
final class Replay {
    private static final int READS_AT_ONCE = 100;

    private final KvClient site;
    private final Map<ByteString, KeyValue> found = new HashMap<>();
    /** The modRevision that each key must have. It is 0, or missing, for a key that must not exist. */
    private final Map<ByteString, Long> expected = new HashMap<>();

    Replay(KvClient site, List<LostChange> changes) {
        this.site = site;
        List<ByteString> keys = changes.stream().map(LostChange::key).distinct().toList();
        for (int from = 0; from < keys.size(); from += READS_AT_ONCE) {
            keys.subList(from, Math.min(keys.size(), from + READS_AT_ONCE)).stream()
                    .map(key -> site.raw().range(GetOptions.DEFAULT.toRequest(key)))
                    .toList()
                    .forEach(answer -> Waiting.on(answer).getKvsList().forEach(key -> found.put(key.getKey(), key)));
        }
        found.forEach((key, value) -> expected.put(key, value.getModRevision()));
    }

    /** The keys that existed before anything was written. */
    Map<ByteString, KeyValue> found() {
        return found;
    }

    /** Writes the batch in one transaction. Returns false without writing if a client has changed one of its keys. */
    boolean write(List<LostChange> batch) {
        Collection<LostChange> changes = ReplayBatches.lastOfEachKey(batch);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (LostChange change : changes) {
            txn.addCompare(Compare.newBuilder()
                    .setKey(change.key())
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(expected.getOrDefault(change.key(), 0L)));
            txn.addSuccess(operation(change));
        }
        TxnResponse answer = Waiting.on(site.raw().txn(txn.build()));
        if (answer.getSucceeded()) {
            long revision = answer.getHeader().getRevision();
            changes.forEach(change -> expected.put(change.key(), change.now().isPresent() ? revision : 0));
        }
        return answer.getSucceeded();
    }

    private static RequestOp.Builder operation(LostChange change) {
        return change.now()
                .map(value -> RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(change.key()).setValue(value.bytes())))
                .orElseGet(() -> RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(change.key())));
    }
}
