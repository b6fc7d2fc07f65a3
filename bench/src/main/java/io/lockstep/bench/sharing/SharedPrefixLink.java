package io.lockstep.bench.sharing;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The link over which the sites a and b share one prefix. Each part of the benchmark has a prefix of its own. */
public record SharedPrefixLink(SiteUnderLoad a, SiteUnderLoad b, String prefix) {
    private static final long POLL_MILLIS = 50;
    private static final long TIMEOUT_MINUTES = 30;

    /** Under load, sites count as converged once they lag by less than this. */
    private static final long CONVERGED_NANOS = TimeUnit.SECONDS.toNanos(1);

    void share() {
        ShareOptions options = ShareOptions.DEFAULT.withName("a").withTheirName("b");
        a.client().shares().share(prefix, b.client(), options).join();
    }

    void cut() {
        List.of(a, b).forEach(site -> site.client().shares().cut(prefix).join());
    }

    void heal() {
        List.of(a, b).forEach(site -> site.client().shares().heal(prefix).join());
    }

    /** Shares the prefix, and runs the load at each site in turn, so that the JIT compilers see both roles. */
    public void warmUp(LoadSpec load) throws IOException, InterruptedException {
        share();
        a.run(load.below(prefix + "a/"));
        b.run(load.below(prefix + "b/"));
        settle();
    }

    /** Runs one load at each site for as long as the work takes, and returns their results. */
    List<LoadResult> runDuring(LoadSpec atA, LoadSpec atB, LoadGenerator.Work work)
            throws IOException, InterruptedException {
        List<LoadResult> results = new ArrayList<>();
        results.add(0, a.runDuring(atA, () -> results.add(b.runDuring(atB, work))));
        return results;
    }

    /** Returns the bytes of the pages that both sites have received. */
    long receivedBytes() {
        return a.receivedBytes(prefix) + b.receivedBytes(prefix);
    }

    /**
     * Waits until both sites have merged the other's current changes, and repeats that until it takes less than a
     * second. One round is not enough under load, because more keys are written meanwhile.
     *
     * @param sample runs after each poll
     */
    void awaitConvergence(Runnable sample) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES);
        boolean converged = false;
        while (!converged) {
            long roundNanos = System.nanoTime();
            SharedPrefix atA = a.status(prefix);
            SharedPrefix atB = b.status(prefix);
            do {
                if (System.nanoTime() - endNanos > 0) {
                    throw new LoadFailedException("the sites have not converged on " + prefix + " within "
                            + TIMEOUT_MINUTES + " minutes: try a lower --rate");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                sample.run();
            } while (!hasMerged(b, atA) || !hasMerged(a, atB));
            converged = isReady(atA) && isReady(atB) && System.nanoTime() - roundNanos < CONVERGED_NANOS;
        }
    }

    private static boolean isReady(SharedPrefix shared) {
        return shared.stage() == SharedPrefix.Stage.READY;
    }

    private boolean hasMerged(SiteUnderLoad site, SharedPrefix other) {
        SharedPrefix.Peer peer = peer(site.status(prefix));
        if (peer.stopped()) {
            throw new LoadFailedException(
                    "the link has stopped: " + peer.problem().orElse("no reason is known"));
        }
        return peer.merged().includes(other.progress());
    }

    private static SharedPrefix.Peer peer(SharedPrefix shared) {
        return shared.peers().get(0);
    }

    /** Waits until the sites have exchanged everything and are idle. No load may be running. */
    void settle() throws IOException, InterruptedException {
        awaitConvergence(() -> {});
        a.settle();
        b.settle();
    }

    /**
     * Checks that both sites have the same keys, values and conflicts, and returns a line that says so.
     *
     * @throws LoadFailedException if they differ
     */
    public String verify() throws IOException, InterruptedException {
        settle();
        SiteUnderLoad.Content atA = a.content(prefix);
        SiteUnderLoad.Content atB = b.content(prefix);
        if (!atA.equals(atB)) {
            throw new LoadFailedException("the sites differ below " + prefix + ": a has " + atA + ", b has " + atB);
        }
        return figure("both sites have the same %,d keys and %,d conflicts", atA.keys(), atA.conflicts());
    }
}
