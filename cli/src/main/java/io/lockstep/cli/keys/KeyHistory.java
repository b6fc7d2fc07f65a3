package io.lockstep.cli.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.scan.HistoryWatch;
import io.lockstep.cli.scan.KeyPages;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the changes of one key, oldest first. Only a watch reports deletions, but a watch never ends by itself. So the
 * history of an existing key ends at its current version, and that of a deleted key ends when the server reports that
 * the watch has caught up. A silent watch never counts as finished.
 */
final class KeyHistory {
    private static final Duration ASK_EVERY = Duration.ofMillis(100);

    private final KvClient client;
    private final ByteString key;
    private final long newest;
    /** The key's modRevision at revision {@code newest}; 0 if the key does not exist then. */
    private final long last;

    private final Duration maxSilence;
    private final Consumer<Event> reader;
    private boolean hasBegun;
    private boolean exists;

    /** The key, as it was read at the revision where its history ends. */
    record End(ByteString key, long revision, RangeResponse read) {}

    /** @param maxSilence how long to wait for a change; the server sends nothing while it searches its history */
    KeyHistory(KvClient client, End end, Duration maxSilence, Consumer<Event> reader) {
        this.client = client;
        this.key = end.key();
        this.newest = end.revision();
        this.last = end.read().getKvsCount() == 0 ? 0 : end.read().getKvs(0).getModRevision();
        this.maxSilence = maxSilence;
        this.reader = reader;
    }

    /** @return the revision before which history is compacted, or 0 */
    long read() {
        long compacted = watch(1);
        if (compacted == 0) {
            return 0;
        }
        if (hasBegun || compacted > newest) {
            throw compactedMeanwhile();
        }
        // Read the key at the compact revision too: a compaction keeps the version that was current at that revision,
        // however old it is.
        RangeResponse oldest = Waiting.on(
                client.raw().range(KeyPages.at(compacted, KeyRange.single(key)).build()));
        oldest.getKvsList()
                .forEach(version -> pass(Event.newBuilder().setKv(version).build()));
        boolean isAll = exists && oldest.getKvs(0).getModRevision() == last;
        if (!isAll && watch(exists ? compacted + 1 : compacted) > 0) {
            throw compactedMeanwhile();
        }
        return compacted;
    }

    /** @return the compact revision if that ended the watch, or 0 */
    private long watch(long from) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setStartRevision(from)
                .build();
        try (HistoryWatch watch = new HistoryWatch(client, request)) {
            long deadline = System.nanoTime() + maxSilence.toNanos();
            while (System.nanoTime() - deadline < 0) {
                Optional<WatchResponse> answer = watch.poll(ASK_EVERY);
                if (answer.isEmpty()) {
                    watch.askProgress();
                } else if (answer.get().getCompactRevision() > 0 || isEnd(answer.get())) {
                    return answer.get().getCompactRevision();
                } else if (answer.get().getEventsCount() > 0) {
                    deadline = System.nanoTime() + maxSilence.toNanos();
                }
            }
        }
        throw new CommandFailed("the history is incomplete: the cluster has sent no change for "
                + maxSilence.toSeconds() + " s; see \"kv endpoint health\", or give more time with --command-timeout");
    }

    /** Passes the response's changes to the reader, and returns whether the history is complete. */
    private boolean isEnd(WatchResponse answer) {
        for (Event change : answer.getEventsList()) {
            long revision = change.getKv().getModRevision();
            if (revision > newest) {
                return true;
            }
            pass(change);
            if (revision == last) {
                return true;
            }
        }
        return last == 0
                && !exists
                && answer.getEventsCount() == 0
                && answer.getHeader().getRevision() >= newest;
    }

    private void pass(Event change) {
        hasBegun = true;
        exists = change.getType() == Event.EventType.PUT;
        reader.accept(change);
    }

    private static CommandFailed compactedMeanwhile() {
        return new CommandFailed(
                "the history is incomplete: the cluster compacted it while it was read; run the command again");
    }
}
