package io.lockstep.client.internal.keys;

import com.google.common.collect.Comparators;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.ResumableWatch;
import io.lockstep.client.internal.stream.WatchResponseQueue;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Reads the changes of some keys, oldest first. Only a watch reports deletions, but a watch never ends by itself. So the
 * history of an existing key ends at its current version, and any other ends when the server reports that the watch has
 * caught up. A silent watch never counts as finished. One thread uses an instance, and blocks.
 */
public final class KeyHistoryReader {
    private static final long ASK_EVERY_MILLIS = 100;

    private static final String REVISION_TOO_LARGE = "lockstep: the revision is too large for a watch";

    /** A server sends nothing while it searches its history. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(60);

    private final RpcCaller caller;
    private final KeyspaceBackend backend;
    private final KeyRange keys;
    private final Runnable wanted;
    private final Consumer<Event> reader;
    private long newest;

    /** The modRevision of a single key at revision {@code newest}; otherwise 0. */
    private long last;

    private boolean hasBegun;

    /** Whether the last change so far is a put of a single key. */
    private boolean exists;

    /** @param wanted throws if the user has cancelled */
    public KeyHistoryReader(
            RpcCaller caller, KeyspaceBackend backend, KeyRange keys, Runnable wanted, Consumer<Event> reader) {
        this.caller = caller;
        this.backend = backend;
        this.keys = keys;
        this.wanted = wanted;
        this.reader = reader;
    }

    /** Returns the revision before which the requested history is compacted, or 0. */
    public long read(long from, long to) {
        RangeResponse end = firstKeyAt(to);
        newest = to > 0 ? to : end.getHeader().getRevision();
        last = keys.end().isEmpty() && end.getKvsCount() > 0 ? end.getKvs(0).getModRevision() : 0;
        long compacted = from > newest || (last != 0 && last < from) ? 0 : watch(Math.max(1, from));
        if (compacted == 0) {
            return 0;
        }
        if (hasBegun) {
            throw compactedMeanwhile();
        }
        if (keys.end().isEmpty()) {
            // A compaction keeps the version that was current at its revision, however old that is.
            firstKeyAt(Math.min(compacted, newest)).getKvsList().stream()
                    .filter(version -> version.getModRevision() < compacted && version.getModRevision() >= from)
                    .forEach(version -> pass(Event.newBuilder().setKv(version).build()));
        }
        if (compacted <= newest && (last == 0 || last >= compacted) && watch(compacted) > 0) {
            throw compactedMeanwhile();
        }
        return compacted;
    }

    /**
     * Reads only the first key of the range, but needs the permission for the whole range. Any member that has the
     * revision may answer.
     */
    private RangeResponse firstKeyAt(long revision) {
        return BlockingCallAdapter.await(() -> backend.range(RangeRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setLimit(1)
                .setRevision(revision)
                .setMinRevision(revision)
                .build()));
    }

    /** Returns the compact revision if that ended the watch, or 0. */
    private long watch(long from) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setStartRevision(from)
                .setWithStamps(true)
                .build();
        Duration maxSilence = SEARCH_TIME.plus(Comparators.min(caller.timeout(), Duration.ofDays(1)));
        try (WatchResponseQueue responses = new WatchResponseQueue();
                ResumableWatch watch = backend.watch(request, responses)) {
            watch.needsOnlyUpTo(newest);
            long heardNanos = System.nanoTime();
            while (System.nanoTime() - heardNanos < maxSilence.toNanos()) {
                wanted.run();
                WatchResponse response =
                        responses.poll(Duration.ofMillis(ASK_EVERY_MILLIS)).orElse(null);
                if (response == null) {
                    watch.askProgress();
                } else if (response.getCanceled() && response.getCompactRevision() == 0) {
                    throw caller.refusal(
                            Status.Code.FAILED_PRECONDITION,
                            "the changes can't be watched: " + response.getCancelReason());
                } else if (response.getCancelReason().equals(REVISION_TOO_LARGE)) {
                    requireUnwanted(response.getCompactRevision() - 1);
                    return 0;
                } else if (response.getCompactRevision() > 0 || isEnd(response)) {
                    return response.getCompactRevision();
                } else if (response.getEventsCount() > 0) {
                    heardNanos = System.nanoTime();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
        throw caller.refusal(
                Status.Code.DEADLINE_EXCEEDED, "the cluster has sent no change for " + maxSilence.toSeconds() + " s");
    }

    private void requireUnwanted(long largeRevision) {
        if (largeRevision <= newest) {
            throw caller.refusal(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "revision " + largeRevision
                            + " changed more of these keys than the member can list: choose fewer keys, or start at revision "
                            + (largeRevision + 1));
        }
    }

    /** Passes the response's changes to the reader, and returns whether the history is complete. */
    private boolean isEnd(WatchResponse response) {
        long revision = 0;
        for (Event change : response.getEventsList()) {
            revision = change.getKv().getModRevision();
            if (revision > newest) {
                return true;
            }
            pass(change);
            if (revision == last) {
                return true;
            }
        }
        return revision == newest
                || (last == 0
                        && !exists
                        && revision == 0
                        && response.getHeader().getRevision() >= newest);
    }

    private void pass(Event change) {
        hasBegun = true;
        exists = keys.end().isEmpty() && change.getType() == Event.EventType.PUT;
        reader.accept(change);
    }

    private ClientException compactedMeanwhile() {
        return caller.refusal(Status.Code.OUT_OF_RANGE, "the cluster compacted the history while it was read");
    }
}
