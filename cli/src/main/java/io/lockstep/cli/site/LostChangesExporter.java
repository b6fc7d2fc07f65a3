package io.lockstep.cli.site;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.Event.EventType;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.LostChange.Revision;
import io.lockstep.cli.output.LostChange.Value;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SiteComparisonResult;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.scan.HistoryWatch;
import io.lockstep.cli.scan.KeyMergeJoin;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists every change that a site made after a revision, by reading the site's history. For compacted revisions it
 * compares the keys of both sites instead, which reveals only the last change of each key.
 *
 * <p>Every revision after the compact revision has at least one change, unless a restore has skipped it. So the list is
 * complete exactly if every other revision up to the newest has arrived. A missing one is reported as a failure.
 */
final class LostChangesExporter {
    private static final Duration SILENCE = Duration.ofSeconds(60);
    /** After this silence, the history may end in skipped revisions. */
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** The revision of an empty store. It has no change. */
    private static final long EMPTY = 1;

    /**
     * @param changes the number of lines
     * @param newest the last revision that the list covers
     * @param compacted up to this revision only the last change of each key is listed; 0 if all changes are
     */
    record Written(long changes, long newest, long compacted) {}

    private final KvClient site;
    private final long shared;
    private final OutputStream out;
    private long count;

    /** The last revision whose changes have been printed. */
    private long listed;

    private LostChangesExporter(KvClient site, long shared, OutputStream out) {
        this.site = site;
        this.shared = shared;
        this.out = out;
    }

    /**
     * Writes all changes of a site after a revision as lines of JSON. If it throws, the output is incomplete.
     *
     * @param after the last revision that both sites have; 0 if they share none
     * @param leads the site that took over; it is asked only if shared history has been compacted
     * @throws CommandFailed if the list can't be completed
     * @throws ClientException if a site does not answer
     * @throws UncheckedIOException if the output can't be written
     */
    static Written write(KvClient site, long after, Optional<KvClient> leads, OutputStream out) {
        LostChangesExporter list = new LostChangesExporter(site, Math.max(after, EMPTY), out);
        long newest = newest(site);
        long compacted = list.fromHistory(list.shared, newest);
        if (compacted > 0) {
            list.fromKeys(compacted, leads);
            if (list.fromHistory(compacted, newest) > 0) {
                throw compactedMeanwhile();
            }
        }
        return new Written(list.count, Math.max(newest, compacted), compacted);
    }

    /**
     * Returns a revision that includes every acknowledged write. A site that does not lead refuses linearizable reads
     * of keys. So this reads the member list linearizably, which brings that member up to date, and then asks that
     * member for its revision.
     */
    private static long newest(KvClient site) {
        long current = InterruptibleWait.await(site.cluster().members(Consistency.linearizable()))
                .getHeader()
                .getMemberId();
        RangeRequest any = RangeRequest.newBuilder()
                .setKey(PagedKeyReader.ZERO)
                .setSerializable(true)
                .build();
        List<ResponseHeader> responses = site.endpoints().stream()
                .map(member ->
                        site.raw().range(member, any).handle((response, failure) -> Optional.ofNullable(response)))
                .toList()
                .stream()
                .flatMap(response -> InterruptibleWait.await(response).stream())
                .map(response -> response.getHeader())
                .toList();
        if (responses.stream().noneMatch(header -> header.getMemberId() == current)) {
            InterruptibleWait.await(site.raw().range(any)); // Throws if the user lacks read permission.
            String name = MemberNamesAndEndpoints.names(site, List.of(current)).stream()
                    .findAny()
                    .orElse(Long.toHexString(current));
            throw new CommandFailed("the newest revision is unknown: member " + name
                    + " has stopped answering; run the command again with the endpoints of single members");
        }
        return responses.stream().mapToLong(ResponseHeader::getRevision).max().orElseThrow();
    }

    /** Lists changes from the history. Returns 0, or the compact revision if compaction prevented the listing. */
    private long fromHistory(long after, long newest) {
        listed = after;
        // The watch starts one revision early: the changes at the compact revision have no previous values.
        for (long from = after; listed < newest; from = listed + 1) {
            long compacted = watch(from, newest);
            if (isNextSkipped(newest)) {
                long end = watch(listed + 2, newest); // a watch that starts among skipped revisions names their end
                if (end <= listed || !isReadable(listed, newest)) {
                    throw compactedMeanwhile();
                }
                listed = end;
                continue;
            }
            if (compacted > 0 && (compacted > listed + 2 || !isReadable(listed, newest))) {
                if (listed > after) {
                    throw compactedMeanwhile();
                }
                return compacted;
            }
            // A member also ends a watch at a revision that is too large for it, and names the one after that.
            if (compacted == listed + 2) {
                listLarge(++listed);
            }
        }
        return 0;
    }

    /** The revisions that a restore has skipped count as compacted, although the revision before them does not. */
    private boolean isNextSkipped(long newest) {
        return listed < newest && !isReadable(listed + 1, newest) && isReadable(listed, newest);
    }

    private boolean isReadable(long revision, long newest) {
        return PagedKeyReader.isReadable(
                site,
                PagedKeyReader.at(revision, KeyRange.single(PagedKeyReader.ZERO))
                        .setMinRevision(newest));
    }

    /**
     * Lists what a watch delivers, up to any skipped revisions. Returns the compact revision with which it has ended
     * early, or 0.
     */
    private long watch(long from, long newest) {
        try (HistoryWatch history = new HistoryWatch(site, from)) {
            while (listed < newest) {
                Optional<WatchResponse> prompt = history.poll(PAUSE);
                if (prompt.isEmpty() && from <= listed + 1 && isNextSkipped(newest)) {
                    break;
                }
                WatchResponse response = prompt.orElseGet(() -> history.next(SILENCE));
                if (response.getCompactRevision() > 0) {
                    return response.getCompactRevision();
                }
                if (!list(response.getEventsList(), newest)) {
                    break;
                }
            }
        }
        return 0;
    }

    /** Lists a revision by comparing its keys with those before. Each line names the total, so that takes two passes. */
    private void listLarge(long number) {
        Revision revision = describe(number, changesOf(number));
        changesOf(number).forEach(event -> print(LostChange.of(revision, event)));
    }

    private Stream<Event> changesOf(long revision) {
        KeyMergeJoin pairs =
                new KeyMergeJoin(new PagedKeyReader(site, revision - 1), new PagedKeyReader(site, revision));
        return Stream.iterate(pairs.next(), Optional::isPresent, last -> pairs.next())
                .map(Optional::orElseThrow)
                .filter(pair -> !Objects.equals(pair.here(), pair.there()))
                .map(pair -> event(pair.here(), pair.there()));
    }

    private static Event event(@Nullable KeyValue before, @Nullable KeyValue after) {
        Event.Builder event =
                before == null ? Event.newBuilder() : Event.newBuilder().setPrevKv(before);
        return after != null
                ? event.setKv(after).build()
                : event.setType(EventType.DELETE)
                        .setKv(KeyValue.newBuilder().setKey(event.getPrevKv().getKey()))
                        .build();
    }

    /** Returns false if it has stopped at skipped revisions. */
    private boolean list(List<Event> events, long newest) {
        TreeMap<Long, List<Event>> revisions = events.stream()
                .collect(Collectors.groupingBy(
                        event -> event.getKv().getModRevision(), TreeMap::new, Collectors.toList()));
        for (List<Event> changes : revisions.subMap(listed, false, newest, true).values()) {
            if (changes.get(0).getKv().getModRevision() > listed + 1 && isNextSkipped(newest)) {
                return false;
            }
            listed++;
            if (changes.get(0).getKv().getModRevision() != listed
                    || changes.stream().anyMatch(LostChangesExporter::lacksPrevious)) {
                throw compactedMeanwhile();
            }
            Revision revision = describe(listed, changes.stream());
            changes.forEach(event -> print(LostChange.of(revision, event)));
        }
        return true;
    }

    private static boolean lacksPrevious(Event event) {
        return !event.hasPrevKv()
                && (event.getType() == EventType.DELETE || event.getKv().getVersion() > 1);
    }

    private static CommandFailed compactedMeanwhile() {
        return new CommandFailed(
                "the list is incomplete: the site compacted its history while it was read; run the command again");
    }

    /**
     * Counts a revision's changes, and finds out whether they look like the end of a lease, which deletes the lease's
     * keys and nothing else. History itself does not say why a key was deleted.
     */
    private Revision describe(long number, Stream<Event> changes) {
        LongSummaryStatistics leases = changes.mapToLong(event ->
                        event.getType() == EventType.DELETE ? event.getPrevKv().getLease() : 0)
                .summaryStatistics();
        return new Revision(
                number, (int) leases.getCount(), leases.getMin() == leases.getMax() && hasEnded(leases.getMin()));
    }

    private boolean hasEnded(long lease) {
        if (lease == 0) {
            return false;
        }
        try {
            return InterruptibleWait.await(site.leases().timeToLive(lease, false))
                            .getTTL()
                    < 0;
        } catch (ClientException refused) {
            // If a site is not leading, it refuses queries about leases that it doesn't know.
            if (refused.reason().startsWith("lockstep: this site follows another one")
                    || refused.reason().startsWith("lockstep: another site has taken over")) {
                return true;
            }
            throw refused;
        }
    }

    /** Lists the last change of each key up to the compacted revision. */
    private void fromKeys(long compacted, Optional<KvClient> leads) {
        PagedKeyReader own = new PagedKeyReader(site, compacted);
        if (shared == EMPTY) {
            for (List<KeyValue> page = own.next(); !page.isEmpty(); page = own.next()) {
                page.forEach(key -> compare(key, null));
            }
            return;
        }
        KvClient other = leads.orElseThrow(() -> new CommandFailed("history up to revision "
                + SitePrinter.number(compacted) + " is compacted, so deletions can only be found by a comparison with"
                + " the site that took over: name it with --other-endpoints"));
        KeyMergeJoin pairs = new KeyMergeJoin(own, new PagedKeyReader(other, newest(other)));
        for (Optional<SiteComparisonResult.Pair> pair = pairs.next(); pair.isPresent(); pair = pairs.next()) {
            compare(pair.get().here(), pair.get().there());
        }
    }

    private void compare(@Nullable KeyValue here, @Nullable KeyValue there) {
        // If the other site has not changed the key since the shared revision, it still has the previous value.
        Optional<Value> before = Optional.ofNullable(there)
                .filter(key -> key.getModRevision() <= shared)
                .map(Value::of);
        if (here != null && here.getModRevision() > shared) {
            boolean unknown = before.isEmpty() && here.getCreateRevision() <= shared;
            Revision revision = new Revision(here.getModRevision(), 0, false);
            print(new LostChange(revision, here.getKey(), Optional.of(Value.of(here)), before, unknown));
        } else if (here == null && there != null && there.getCreateRevision() <= shared) {
            Revision revision =
                    new Revision(0, 0, hasEnded(before.map(Value::lease).orElse(0L)));
            print(new LostChange(revision, there.getKey(), Optional.empty(), before, before.isEmpty()));
        }
    }

    private void print(LostChange change) {
        // Escaping for a terminal does not change the meaning of JSON, so it is always on.
        OutputBuffer line = new OutputBuffer(true);
        change.print(line);
        try {
            line.writeTo(out);
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
        count++;
    }
}
