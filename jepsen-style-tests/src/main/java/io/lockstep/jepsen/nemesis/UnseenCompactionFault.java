package io.lockstep.jepsen.nemesis;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.List;

/**
 * Compacts changes that the cache of a copy has missed while the copy is cut off. It then resets the copy's connections,
 * because an open watch would still deliver those changes. So the watch has to resume at a compacted revision.
 *
 * <p>A cluster compacts only if its operator says so. Therefore a correct program may rely on the history, for example to
 * consume each change, and no such program can survive this fault. A cache can, by loading its keys again. So the
 * fault applies only to a copy with a cache, and it compacts only if that cache has missed a change.
 */
final class UnseenCompactionFault implements AimedFault {
    /** How much longer the copy may stay cut off, until another copy changes a cached key. */
    private static final Duration FOR_CHANGE = Duration.ofSeconds(3);

    private static final long POLL_MILLIS = 250;

    private final Cluster cluster;
    private final ProgramCopy copy;
    private final RangeRequest count;

    /** The count just after the copy was cut off. The copy has seen no later revision. */
    private final RangeResponse atCut;

    private long compactRevision;
    private long hitNanos;

    private UnseenCompactionFault(Cluster cluster, ProgramCopy copy, RangeRequest cached) {
        this.cluster = cluster;
        this.copy = copy;
        this.count = cached.toBuilder().setCountOnly(true).build();
        try (KvClient client = connect()) {
            this.atCut = client.raw().range(count).join();
        }
    }

    /** Creates the fault for the copy that has just been cut off. */
    static Fault ofCutCopy(Cluster cluster, List<Integer> nodes) {
        return cluster.programs().running().stream()
                .filter(copy -> copy.link().isCut())
                .findFirst()
                .flatMap(copy -> copy.link()
                        .cachedRange()
                        .<Fault>map(cached -> new UnseenCompactionFault(cluster, copy, cached)))
                .orElse(Fault.NOTHING);
    }

    private KvClient connect() {
        return cluster.admin(FaultTarget.leader(cluster)).connect();
    }

    @Override
    public ProblemList begin() {
        try {
            return compactMissedChange();
        } catch (DefiniteFailure failure) {
            if (failure.code() != Status.Code.OUT_OF_RANGE) {
                throw failure;
            }
            return ProblemList.of("the program had already compacted the history itself");
        }
    }

    private ProblemList compactMissedChange() {
        try (KvClient client = connect()) {
            if (!Wait.until(FOR_CHANGE, POLL_MILLIS, () -> findCompactRevision(client))) {
                String advice = cluster.programs().running().size() > 1
                        ? ""
                        : "; another copy must change them, so run at least two with --copies";
                return ProblemList.of(
                        "too few cached keys changed while copy " + copy.number() + " was cut off" + advice);
            }
        }
        hitNanos = System.nanoTime();
        cluster.compact(FaultTarget.leader(cluster), compactRevision);
        return ProblemList.NONE;
    }

    /** A compaction keeps the change at its own revision, so the missed change must be older than that. */
    private boolean findCompactRevision(KvClient client) {
        compactRevision = client.raw().range(count).join().getHeader().getRevision();
        if (compactRevision - 1 <= seenRevision()) {
            return false;
        }
        RangeRequest firstChanged = count.toBuilder()
                .setCountOnly(false)
                .setKeysOnly(true)
                .setLimit(1)
                .setRevision(compactRevision - 1)
                .setMinModRevision(seenRevision() + 1)
                .build();
        RangeResponse changed = client.raw().range(firstChanged).join();
        return changed.getKvsCount() > 0 || changed.getCount() < atCut.getCount();
    }

    private long seenRevision() {
        return atCut.getHeader().getRevision();
    }

    /** The copy may resume its watch at any member, so all must have applied the compaction. */
    @Override
    public ProblemList sustain(long millis) {
        return hitNanos == 0 ? ProblemList.NONE : cluster.health().awaitReads(Nemesis.RECOVERY);
    }

    @Override
    public ProblemList end() {
        if (hitNanos != 0) {
            copy.link().resetConnectionsTo(cluster.nodes());
        }
        return ProblemList.NONE;
    }

    @Override
    public long hitNanos() {
        return hitNanos;
    }

    @Override
    public List<Integer> copies() {
        return List.of(copy.number());
    }

    @Override
    public String detail() {
        return " had seen at most revision " + seenRevision() + " when the history was compacted up to "
                + compactRevision + " and its watch broke";
    }
}
