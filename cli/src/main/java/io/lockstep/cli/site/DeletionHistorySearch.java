package io.lockstep.cli.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.scan.HistoryWatch;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Searches a site's history for the deletions of given keys, with one watch for all of them. */
final class DeletionHistorySearch {
    private static final Duration POLL = Duration.ofMillis(200);

    /** Ten minutes without a response. A long history may have no deletion in the range. */
    private static final int MAX_SILENT_POLLS = 3_000;

    private final KvClient site;
    private final Set<ByteString> found = new HashSet<>();
    private long compactRevision;

    /** @param first the first revision that counts */
    DeletionHistorySearch(KvClient site, Collection<ByteString> keys, long first) {
        this.site = site;
        if (!keys.isEmpty()) {
            List<ByteString> sorted = keys.stream()
                    .sorted(ByteString.unsignedLexicographicalComparator())
                    .toList();
            long newest = InterruptibleWait.await(site.raw().range(GetOptions.DEFAULT.toRequest(sorted.get(0))))
                    .getHeader()
                    .getRevision();
            search(sorted, first, newest);
        }
    }

    Set<ByteString> found() {
        return found;
    }

    /** The revision before which the history was needed, but is compacted; 0 if nothing is missing. */
    long compactRevision() {
        return compactRevision;
    }

    private void search(List<ByteString> keys, long first, long newest) {
        if (first > newest) {
            return;
        }
        WatchResponse end = read(keys, first, newest);
        if (end.getCompactRevision() > first
                && (keys.size() == 1 || end.getCancelReason().isEmpty())) {
            compactRevision = Math.max(compactRevision, end.getCompactRevision());
            search(keys, end.getCompactRevision(), newest);
        } else if (end.getCanceled() && keys.size() > 1) {
            // The user may lack the permission for a key between these, or one revision has too many of them.
            search(keys.subList(0, keys.size() / 2), first, newest);
            search(keys.subList(keys.size() / 2, keys.size()), first, newest);
        } else if (end.getCanceled()) {
            throw new CommandFailed("nothing was written: the site's history can't be read: " + end.getCancelReason());
        }
    }

    /** Returns the last response, which says whether the site has ended the watch. */
    private WatchResponse read(List<ByteString> keys, long first, long newest) {
        Set<ByteString> wanted = Set.copyOf(keys);
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(keys.get(0))
                .setRangeEnd(keys.get(keys.size() - 1).concat(PagedKeyReader.ZERO))
                .setStartRevision(first)
                .setWithStamps(true) // so that the site tells a large revision from a compacted one
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
        try (HistoryWatch history = new HistoryWatch(site, request)) {
            while (true) {
                WatchResponse response = next(history);
                response.getEventsList().stream()
                        .map(event -> event.getKv().getKey())
                        .filter(wanted::contains)
                        .forEach(found::add);
                if (response.getCanceled() || response.getCompactRevision() > 0 || reached(response) >= newest) {
                    return response;
                }
            }
        }
    }

    private static long reached(WatchResponse response) {
        List<Event> events = response.getEventsList();
        if (!events.isEmpty()) {
            return events.get(events.size() - 1).getKv().getModRevision();
        }
        return response.getCreated() ? 0 : response.getHeader().getRevision();
    }

    private static WatchResponse next(HistoryWatch history) {
        for (int polls = 0; polls < MAX_SILENT_POLLS; polls++) {
            Optional<WatchResponse> response = history.pollAny(POLL);
            if (response.isPresent()) {
                return response.get();
            }
            history.askProgress();
        }
        throw new CommandFailed("nothing was written: the site does not send its history; see \"kv endpoint health\","
                + " then run the command again");
    }
}
