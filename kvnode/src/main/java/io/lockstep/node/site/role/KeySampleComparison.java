package io.lockstep.node.site.role;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.SourceHistoryRules.Content;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.mvcc.AllChangesFilter;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A sample of this site's keys at its newest revision: some that the revision changed, and the first keys in order. A
 * source with the same history has the same keys at that revision. The sample distinguishes stores that have no
 * timelines, and detects a source whose disks were rolled back together with its timelines.
 */
final class KeySampleComparison {
    private static final int CHANGED_KEYS = 4;
    private static final int FIRST_KEYS = 8;
    private static final ChangeChunk.Limit CHANGES = new ChangeChunk.Limit(CHANGED_KEYS, 2 << 20, 2 << 20);

    /** A read to send to the source, and this site's own result for it. */
    private record Probe(RangeRequest.Builder read, List<KeyValue> expected) {
        /** etcd 3.7 leaves the leases out of a response without values. */
        boolean matches(List<KeyValue> found) {
            return read.getKeysOnly() ? withoutLeases(found).equals(withoutLeases(expected)) : found.equals(expected);
        }

        private static List<KeyValue> withoutLeases(List<KeyValue> keys) {
            return keys.stream()
                    .map(key -> key.toBuilder().clearLease().build())
                    .toList();
        }
    }

    private final long revision;
    private final List<Probe> probes = new ArrayList<>();

    /** Takes the sample, which reads the disk. */
    KeySampleComparison(ReadView view) {
        revision = view.revision();
        List<KeyValue> first = new ArrayList<>(
                view.range(firstKeys(FIRST_KEYS).build()).toResponse().getKvsList());
        RangeRequest.Builder read = firstKeys(FIRST_KEYS + 1);
        if (first.size() == FIRST_KEYS) {
            // Give the range an end, because etcd counts all keys of a range regardless of the limit.
            read.setRangeEnd(SourceClient.keyAfter(first.get(FIRST_KEYS - 1).getKey()));
        }
        probes.add(new Probe(read, first));
        if (revision > view.compactRevision()) {
            view.changes(revision, CHANGES, new AllChangesFilter()).changes().stream()
                    .limit(CHANGED_KEYS)
                    .forEach(change -> probes.add(new Probe(
                            RangeRequest.newBuilder().setKey(change.key()),
                            Stream.ofNullable(change.put()).toList())));
        }
    }

    static RangeRequest.Builder firstKeys(int limit) {
        return RangeRequest.newBuilder()
                .setKey(SourceClient.FIRST_KEY)
                .setRangeEnd(SourceClient.FIRST_KEY)
                .setKeysOnly(true)
                .setLimit(limit);
    }

    /** Compares the sample with the source. The future fails if the source does not answer. */
    CompletableFuture<Content> compareWith(SourceClient source) {
        CompletableFuture<Content> all = CompletableFuture.completedFuture(Content.NOT_COMPARED);
        for (Probe probe : probes) {
            all = all.thenCombine(compare(probe, source), BinaryOperator.maxBy(Comparator.<Content>naturalOrder()));
        }
        return all;
    }

    private CompletableFuture<Content> compare(Probe probe, SourceClient source) {
        // A stale read is enough, because a past revision can't change. A source that has stopped leading would also
        // refuse a linearizable read.
        RangeRequest read =
                probe.read().setRevision(revision).setSerializable(true).build();
        return source.download(KVGrpc.getRangeMethod(), read, SourceClient.RESPONSE_TIMEOUT)
                .thenApply(response -> probe.matches(response.getKvsList()) ? Content.SAME : Content.DIFFERENT)
                .exceptionallyCompose(
                        failure -> CallFailureMessages.reason(failure).equals(KvError.COMPACTED.text())
                                ? CompletableFuture.completedFuture(Content.NOT_COMPARED)
                                : CompletableFuture.failedFuture(KvException.causeOf(failure)));
    }
}
