package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.SharedPrefixComparisonResult;
import io.lockstep.cli.output.SharedPrefixComparisonResult.Between;
import io.lockstep.cli.output.SharedPrefixComparisonResult.State;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.output.SiteComparisonResult;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.scan.KeyMergeJoin;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import io.lockstep.client.SharedPrefix.Stage;
import io.lockstep.proto.share.Conflict;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the visible keys and the conflicts of one shared prefix at two sites, even while both are written to. The
 * sites have no revision in common, so it scans both, and lets {@link SuspectKeyTracker} decide about the keys that differ.
 */
final class PrefixComparison {
    private static final int MAX_ROUNDS = 10;
    private static final int READS_AT_ONCE = 64;
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(30);

    private final Between between;
    private final KvClient here;
    private final KvClient there;
    private final SuspectKeyTracker suspects = new SuspectKeyTracker();
    private long keys;

    PrefixComparison(Between between, KvClient here, KvClient there) {
        this.between = between;
        this.here = here;
        this.there = there;
    }

    SharedPrefixComparisonResult run(ProgressIndicator progress) {
        if (SharedPrefixStatusReader.find(there, between.prefix())
                .filter(share -> share.site().equals(between.there()))
                .isEmpty()) {
            return SharedPrefixComparisonResult.failed(
                    between, "the site at the endpoints of " + between.there() + " does not share it under that name");
        }
        exchange(); // This only reduces the suspects. Sites that are cut off may still be equal.
        scanKeys(progress);
        scanConflicts();
        String obstacle = decide();
        return new SharedPrefixComparisonResult(between, keys, suspects.proven(), suspects.undecided(), obstacle);
    }

    private void scanKeys(ProgressIndicator progress) {
        KeyMergeJoin pairs = new KeyMergeJoin(reader(here), reader(there));
        for (Optional<SiteComparisonResult.Pair> next = pairs.next(); next.isPresent(); next = pairs.next()) {
            progress.count(++keys, 0, "keys");
            SiteComparisonResult.Pair pair = next.get();
            if (!new State(pair.here(), null).agreesWith(new State(pair.there(), null))) {
                suspects.add(pair.key());
            }
        }
    }

    private PagedKeyReader reader(KvClient site) {
        long revision = InterruptibleWait.await(read(site, between.prefix()))
                .getHeader()
                .getRevision();
        return new PagedKeyReader(site, revision, KeyRange.prefix(between.prefix()));
    }

    private void scanConflicts() {
        Iterator<Conflict> ours = conflicts(here);
        Iterator<Conflict> theirs = conflicts(there);
        Conflict one = next(ours);
        Conflict other = next(theirs);
        while (one != null || other != null) {
            int order = one == null
                    ? 1
                    : other == null
                            ? -1
                            : ByteString.unsignedLexicographicalComparator().compare(one.getKey(), other.getKey());
            Conflict first = Objects.requireNonNull(order <= 0 ? one : other);
            keys += first.getVersions(0).getDeleted() ? 1 : 0; // the scan of the keys has counted the others
            if (!Objects.equals(one, other)) {
                suspects.add(first.getKey());
            }
            one = order <= 0 ? next(ours) : one;
            other = order >= 0 ? next(theirs) : other;
        }
    }

    private Iterator<Conflict> conflicts(KvClient site) {
        PagedConflictReader reader = new PagedConflictReader(site, KeyRange.prefix(between.prefix()), true);
        return Stream.generate(reader::next)
                .takeWhile(page -> !page.isEmpty())
                .flatMap(List::stream)
                .iterator();
    }

    private static @Nullable Conflict next(Iterator<Conflict> conflicts) {
        return conflicts.hasNext() ? conflicts.next() : null;
    }

    /** Reads the suspect keys again until all are decided. Returns why some are not, or an empty string. */
    private String decide() {
        for (int round = 0; round < MAX_ROUNDS && !suspects.open().isEmpty(); round++) {
            Optional<String> obstacle = exchange();
            if (obstacle.isPresent()) {
                return obstacle.get();
            }
            List<ByteString> open = suspects.open();
            for (int from = 0; from < open.size(); from += READS_AT_ONCE) {
                readAgain(open.subList(from, Math.min(from + READS_AT_ONCE, open.size())));
            }
        }
        if (suspects.hasOverflowed()) {
            return "only " + SitePrinter.number(SuspectKeyTracker.MAX_KEYS)
                    + " unequal keys are read again: repeat the command when fewer keys are written";
        }
        return suspects.undecided() == 0
                ? ""
                : "writes kept changing them: repeat the command when the writes have stopped";
    }

    private void readAgain(List<ByteString> batch) {
        List<CompletableFuture<State>> ours =
                batch.stream().map(key -> state(here, key)).toList();
        List<CompletableFuture<State>> theirs =
                batch.stream().map(key -> state(there, key)).toList();
        for (int at = 0; at < batch.size(); at++) {
            suspects.recordReading(
                    batch.get(at), InterruptibleWait.await(ours.get(at)), InterruptibleWait.await(theirs.get(at)));
        }
    }

    private static CompletableFuture<State> state(KvClient site, ByteString key) {
        return read(site, key)
                .thenCombine(
                        PagedConflictReader.of(site, key),
                        (found, conflict) ->
                                new State(found.getKvsCount() == 0 ? null : found.getKvs(0), conflict.orElse(null)));
    }

    private static CompletableFuture<RangeResponse> read(KvClient site, ByteString key) {
        return site.raw().range(RangeRequest.newBuilder().setKey(key).build());
    }

    /** Waits until each site has merged what the other one has now. Returns why that has not happened, or empty. */
    private Optional<String> exchange() {
        SharedPrefix ours = SharedPrefixStatusReader.require(here, between.prefix());
        SharedPrefix theirs = SharedPrefixStatusReader.require(there, between.prefix());
        return awaitMerge(here, theirs).or(() -> awaitMerge(there, ours));
    }

    private Optional<String> awaitMerge(KvClient receiver, SharedPrefix sender) {
        if (sender.stage() != Stage.READY) {
            return Optional.of(sender.site() + " is still adding its existing keys to the shared prefix");
        }
        Supplier<Optional<Peer>> link = () ->
                SharedPrefixStatusReader.require(receiver, between.prefix()).peer(sender.site());
        Predicate<Peer> hasMerged = peer ->
                peer.merged().includes(sender.progress()) || sender.progress().sequence() == 0;
        SharedPrefixStatusReader.await(
                EXCHANGE_TIMEOUT,
                () -> link.get()
                        .map(peer -> hasMerged.test(peer) || peer.cut() || peer.stopped())
                        .orElse(true));
        Optional<Peer> peer = link.get();
        if (peer.filter(hasMerged).isPresent()) {
            return Optional.empty();
        }
        return Optional.of("changes of " + sender.site() + " have not arrived ("
                + peer.map(known ->
                                known.works() ? SharedPrefixPrinter.link(known) : SharedPrefixPrinter.problem(known))
                        .orElse("it has been expelled")
                + ")");
    }
}
