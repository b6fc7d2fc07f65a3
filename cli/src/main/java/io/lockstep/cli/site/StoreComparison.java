package io.lockstep.cli.site;

import io.grpc.Status;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.SiteComparisonResult;
import io.lockstep.cli.scan.KeyMergeJoin;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares two sites at one revision, even while they are written to. Two Lockstep sites with the same compact revision
 * are compared by hash. Otherwise, or if the hashes differ, all keys are compared.
 */
final class StoreComparison {
    /** The number of attempts, since a busy store may compact the revision during the comparison. */
    private static final int TRIES = 3;

    private static final int MOST_NAMED = 10;

    private final KvClient here;
    private final KvClient there;
    private final ProgressIndicator progress;

    StoreComparison(KvClient here, KvClient there, ProgressIndicator progress) {
        this.progress = progress;
        this.here = here;
        this.there = there;
    }

    /** Compares the newest revision that both have. */
    SiteComparisonResult run() {
        for (int left = TRIES - 1; ; left--) {
            try {
                return at(newestOfBoth());
            } catch (ClientException failed) {
                if (failed.code() != Status.Code.OUT_OF_RANGE) {
                    throw failed;
                }
                if (left == 0) {
                    throw new CommandFailed("the sites compacted their history " + TRIES
                            + " times while they were compared: pause automatic compaction, then try again");
                }
            }
        }
    }

    /**
     * Returns the newest revision that both sites have. Fails if only one site is still empty: comparing at revision 1
     * would report them as equal, even while a standby's first copy is incomplete.
     */
    private long newestOfBoth() {
        long one = newest(here);
        long other = newest(there);
        if (one != other && Math.min(one, other) == 1) {
            throw new CommandFailed("nothing can be compared: one site is at revision " + Math.max(one, other)
                    + ", and the other one is still empty; see \"kv site status\"");
        }
        return Math.min(one, other);
    }

    private static long newest(KvClient site) {
        RangeRequest.Builder any =
                RangeRequest.newBuilder().setKey(PagedKeyReader.ZERO).setCountOnly(true);
        Consistency.stale().applyTo(any);
        return InterruptibleWait.await(site.raw().range(any.build()))
                .getHeader()
                .getRevision();
    }

    private SiteComparisonResult at(long revision) {
        boolean alike = isLockstep(here) && isLockstep(there);
        Optional<HashKVResponse> one = alike ? hash(here, revision) : Optional.empty();
        Optional<HashKVResponse> other = one.isPresent() ? hash(there, revision) : Optional.empty();
        boolean comparable = other.isPresent()
                && one.get().getCompactRevision() == other.get().getCompactRevision();
        if (comparable && one.get().getHash() == other.get().getHash()) {
            return new SiteComparisonResult(revision, 0, 0, List.of(), true);
        }
        KeyMergeJoin pairs = new KeyMergeJoin(new PagedKeyReader(here, revision), new PagedKeyReader(there, revision));
        long keys = 0;
        long different = 0;
        List<SiteComparisonResult.Pair> first = new ArrayList<>();
        for (Optional<SiteComparisonResult.Pair> pair = pairs.next(); pair.isPresent(); pair = pairs.next()) {
            progress.count(++keys, 0, "keys");
            if (!pair.get().isEqual()) {
                different++;
                if (first.size() < MOST_NAMED) {
                    first.add(pair.get());
                }
            }
        }
        return new SiteComparisonResult(revision, keys, different, List.copyOf(first), !comparable);
    }

    /** Only Lockstep's hashes are comparable, since etcd computes its hash differently. */
    private static boolean isLockstep(KvClient site) {
        try {
            InterruptibleWait.await(site.sites().status());
            return true;
        } catch (ClientException unknownThere) {
            return false;
        }
    }

    /** Returns the hash from the first member that has reached the revision. */
    private static Optional<HashKVResponse> hash(KvClient site, long revision) {
        for (Endpoint member : site.endpoints()) {
            try {
                return Optional.of(InterruptibleWait.await(site.maintenance().hashKv(member, revision)));
            } catch (ClientException behindOrAway) {
                // Another member may have the revision. If none has, the keys are compared.
            }
        }
        return Optional.empty();
    }
}
