package io.lockstep.cli.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.bulk.TxnPacker;
import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.LostChange;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes the changes that a failover has lost to the leading site. It first reads the current values of their keys, and
 * then writes only if no client has modified those keys since that read.
 */
final class LostChangesReplay {
    private static final int READS_AT_ONCE = 100;

    private final KvClient site;
    private final Map<ByteString, KeyValue> found = new HashMap<>();
    private final Set<ByteString> deleted = new HashSet<>();
    private final Set<ByteString> doubtful = new HashSet<>();

    /** The modRevision that each key must have. It is 0, or missing, for a key that must not exist. */
    private final Map<ByteString, Long> expected = new HashMap<>();

    LostChangesReplay(KvClient site, List<LostChange> changes) {
        this.site = site;
        List<ByteString> keys = changes.stream().map(LostChange::key).distinct().toList();
        for (int from = 0; from < keys.size(); from += READS_AT_ONCE) {
            keys.subList(from, Math.min(keys.size(), from + READS_AT_ONCE)).stream()
                    .map(key -> site.raw().range(GetOptions.DEFAULT.toRequest(key)))
                    .toList()
                    .forEach(response -> InterruptibleWait.await(response)
                            .getKvsList()
                            .forEach(key -> found.put(key.getKey(), key)));
        }
        found.forEach((key, value) -> expected.put(key, value.getModRevision()));
        findInHistory(changes);
        if (!WritePreflightCheck.sharedPrefixes(site).isEmpty()) {
            List<ByteString> absent =
                    keys.stream().filter(key -> !found.containsKey(key)).toList();
            for (int from = 0; from < absent.size(); from += READS_AT_ONCE) {
                findDeleted(absent.subList(from, Math.min(absent.size(), from + READS_AT_ONCE)));
            }
        }
    }

    /**
     * Searches the history for deletions. Otherwise a key that an earlier replay wrote and a client then deleted would
     * look as if it had never been created.
     */
    private void findInHistory(List<LostChange> changes) {
        List<LostChange> numbered = changes.stream()
                .filter(change -> change.revision().number() > 0)
                .toList();
        Set<ByteString> absent = numbered.stream()
                .filter(change -> change.previous().isEmpty() && !found.containsKey(change.key()))
                .map(LostChange::key)
                .collect(Collectors.toSet());
        long first = numbered.stream()
                .mapToLong(change -> change.revision().number())
                .min()
                .orElse(0);
        DeletionHistorySearch history = new DeletionHistorySearch(site, absent, first);
        deleted.addAll(history.found());
        if (numbered.stream().anyMatch(change -> wasReplayed(change, first, history.compactRevision()))) {
            doubtful.addAll(absent);
            doubtful.removeAll(deleted);
        }
    }

    private boolean wasReplayed(LostChange change, long from, long before) {
        KeyValue key = found.get(change.key());
        return key != null
                && key.getModRevision() >= from
                && key.getModRevision() < before
                && change.now().map(LostChange.Value::bytes).equals(Optional.of(key.getValue()));
    }

    /**
     * Treats absent keys as deleted if their history is compacted, and the site has other values of the list that were
     * written before that compaction. An earlier replay has then probably written the absent keys too. Returns whether
     * there are such keys.
     */
    boolean assumeDeleted() {
        return deleted.addAll(doubtful);
    }

    private void findDeleted(List<ByteString> absent) {
        Map<ByteString, CompletableFuture<ConflictsResponse>> responses = new HashMap<>();
        for (ByteString key : absent) {
            responses.put(
                    key,
                    site.raw()
                            .conflicts(ConflictsRequest.newBuilder()
                                    .setKey(key)
                                    .setOnlyDeletion(true)
                                    .build()));
        }
        responses.entrySet().stream()
                .filter(response -> InterruptibleWait.await(response.getValue()).getDeleted())
                .forEach(response -> deleted.add(response.getKey()));
    }

    /** The keys that are absent because they were deleted since, here or at a site that shares them. */
    Set<ByteString> deleted() {
        return deleted;
    }

    /** The keys that existed before anything was written. */
    Map<ByteString, KeyValue> found() {
        return found;
    }

    /** Checks the largest change of each key, since a group that is divided writes earlier values too. */
    void check(LostChangesReplayPlan plan, WritePreflightCheck check) {
        for (List<LostChange> group : plan.groups()) {
            Set<ByteString> seen = new HashSet<>();
            group.stream()
                    .sorted(Comparator.comparingInt(LostChangesReplay::valueBytes)
                            .reversed())
                    .filter(change -> seen.add(change.key()))
                    .forEach(change -> check.add(WritePreflightCheck.Write.of(request(List.of(change)))));
        }
        check.finish();
    }

    private static int valueBytes(LostChange change) {
        return change.now().map(value -> value.bytes().size()).orElse(-1);
    }

    /** Whether {@link #pack} keeps these changes in one transaction. It asks the site, with a condition that is never true. */
    boolean fits(List<LostChange> changes) {
        TxnRequest.Builder txn = request(changes).toBuilder();
        if (!TxnPacker.Size.of(txn.build()).fits()) {
            return false;
        }
        txn.getCompareBuilder(0).setResult(Compare.CompareResult.LESS).setModRevision(0);
        try {
            InterruptibleWait.await(site.raw().txn(txn.build()));
            return true;
        } catch (ClientException failed) {
            if (!ErrorExplainer.isRequestTooLarge(failed)) {
                throw failed;
            }
            return false;
        }
    }

    /**
     * Passes the plan's changes to the writer, in batches for {@link #write}. A group is divided only if it is too large
     * for one transaction, and then between revisions. A revision is divided only if it is too large by itself.
     */
    void pack(LostChangesReplayPlan plan, Consumer<List<LostChange>> writer) {
        TxnPacker<List<LostChange>> packer =
                new TxnPacker<>(changes -> TxnPacker.Size.of(request(changes)), LostChangesReplay::parts, batch -> {
                    writer.accept(batch.stream().flatMap(List::stream).toList());
                    return true;
                });
        plan.groups().forEach(packer::add);
        packer.flush();
    }

    private static List<List<LostChange>> parts(List<LostChange> changes) {
        List<List<LostChange>> revisions = LostChangesReplayPlan.byRevision(changes);
        return revisions.size() > 1 ? revisions : changes.stream().map(List::of).toList();
    }

    /** Writes the batch in one transaction. Returns false without writing if a client has changed one of its keys. */
    boolean write(List<LostChange> batch) {
        TxnResponse response = InterruptibleWait.await(site.raw().txn(request(batch)));
        if (response.getSucceeded()) {
            long revision = response.getHeader().getRevision();
            batch.forEach(change -> expected.put(change.key(), change.now().isPresent() ? revision : 0));
        }
        return response.getSucceeded();
    }

    private TxnRequest request(List<LostChange> changes) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (LostChange change : LostChangesReplayPlan.lastOfEachKey(changes)) {
            txn.addCompare(Compare.newBuilder()
                    .setKey(change.key())
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(expected.getOrDefault(change.key(), 0L)));
            txn.addSuccess(operation(change));
        }
        return txn.build();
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
