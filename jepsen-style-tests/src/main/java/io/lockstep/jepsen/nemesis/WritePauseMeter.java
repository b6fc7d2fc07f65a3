package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.check.Intervals.Interval;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Wraps a fault, and measures how long each member acknowledges no write. During a fault that spares a majority, it
 * writes through the members that were not hit. After the correction, it writes through all of them.
 */
final class WritePauseMeter implements Fault {
    private static final long POLL_MILLIS = 100;
    /** A pause of this length is too long already. The nemesis finds out whether it ever ends. */
    private static final Duration MAX_MEASURED = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final FaultKind kind;
    private final List<Integer> hit;
    private final Fault fault;
    private final BackgroundThreadGroup writers = new BackgroundThreadGroup();
    /** Each writer's thread adds its pause, and the nemesis thread reads them. */
    private final List<WritePause> pauses = new CopyOnWriteArrayList<>();

    WritePauseMeter(Cluster cluster, FaultKind kind, List<Integer> hit, Fault fault) {
        this.cluster = cluster;
        this.kind = kind;
        this.hit = hit;
        this.fault = fault;
    }

    @Override
    public ProblemList begin() throws IOException {
        cluster.nodes().stream()
                .filter(node -> kind.leavesQuorum() && !hit.contains(node))
                .forEach(node -> writers.start("writes-at-n" + node, () -> measureDuringFault(node)));
        return fault.begin();
    }

    private void measureDuringFault(int node) {
        long acknowledgedNanos = System.nanoTime();
        Interval longest = new Interval(acknowledgedNanos, acknowledgedNanos);
        while (writers.isWorking()) {
            Wait.millis(POLL_MILLIS);
            boolean isAcknowledged = cluster.health().acknowledgesWrite(node);
            Interval pause = new Interval(acknowledgedNanos, System.nanoTime());
            longest = pause.nanos() > longest.nanos() ? pause : longest;
            acknowledgedNanos = isAcknowledged ? pause.toNanos() : acknowledgedNanos;
        }
        pauses.add(new WritePause(kind, node, longest, false));
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        return fault.sustain(millis);
    }

    @Override
    public ProblemList end() throws IOException {
        ProblemList problems = join(writers).and(Fault.attempt(fault::end));
        long correctedNanos = System.nanoTime();
        BackgroundThreadGroup all = new BackgroundThreadGroup();
        cluster.nodes().forEach(node -> all.start("writes-at-n" + node, () -> measureSince(correctedNanos, node)));
        return problems.and(join(all));
    }

    private void measureSince(long correctedNanos, int node) {
        Wait.until(MAX_MEASURED, POLL_MILLIS, () -> cluster.health().acknowledgesWrite(node));
        pauses.add(new WritePause(kind, node, new Interval(correctedNanos, System.nanoTime()), true));
    }

    private static ProblemList join(BackgroundThreadGroup threads) {
        boolean ended = threads.join(System.nanoTime() + Nemesis.RECOVERY.toNanos());
        return ProblemList.unless(ended, "a write outlasted its timeout")
                .and(new ProblemList(threads.uncaughtExceptions()));
    }

    @Override
    public List<WritePause> writePauses() {
        return List.copyOf(pauses);
    }

    @Override
    public String detail() {
        String during = kind.leavesQuorum() ? String.format("%.1f s during it and ", longestSeconds(false)) : "";
        return fault.detail() + String.format(", writes paused for %s%.1f s after it", during, longestSeconds(true));
    }

    private double longestSeconds(boolean afterCorrection) {
        return pauses.stream()
                .filter(pause -> pause.afterCorrection() == afterCorrection)
                .mapToDouble(pause -> pause.interval().nanos() / 1e9)
                .max()
                .orElse(0);
    }
}
