package io.lockstep.bench.compare;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LeanConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A warm-up that lasts until the JIT compilers rest: those of the members, and those of this process.
 *
 * <p>A member's optimising compiler has a low priority, and gets little time under load. So each round is a burst of
 * the load, and a pause in which the compilers do the work that it gave them. They rest once a round gives them little.
 *
 * @param what the system and the load
 * @param compilerCores the compilers' CPU time in the last round, for each second of its burst
 * @param rested false if the time limit ended the warm-up
 */
public record WarmUp(String what, double seconds, double compilerCores, boolean rested) {
    static final int BURST_SECONDS = 2;

    /** For all JVMs together. They never stop entirely, because rare code keeps reaching its threshold. */
    private static final double CORES_AT_REST = 0.2;

    private static final int MAX_GENERATOR_SECONDS = 20;
    private static final int MAX_PAUSE_SECONDS = 10;
    private static final long POLL_MILLIS = 200;

    /** A burst and its pause, with the compilers before and after them. */
    record Round(double seconds, JitCompilers before, JitCompilers after) {
        double compilerCores() {
            return after.cpuSecondsSince(before) / BURST_SECONDS;
        }

        boolean rested() {
            return !after.ticks().isEmpty() && !after.busy() && compilerCores() < CORES_AT_REST;
        }
    }

    interface Rounds {
        Round next() throws IOException, InterruptedException;
    }

    /** Returns a warm-up that has taken this long before its first round. */
    static WarmUp begun(String what, int seconds) {
        return new WarmUp(what, seconds, 0, false);
    }

    /** Returns this warm-up for more rounds, since other loads may have made the JVMs discard compiled code. */
    WarmUp resumed() {
        return new WarmUp(what, seconds, compilerCores, false);
    }

    /** Runs rounds until the compilers rest. No round starts after the time limit. */
    WarmUp untilRested(int limitSeconds, Rounds rounds) throws IOException, InterruptedException {
        WarmUp soFar = this;
        while (!soFar.rested && soFar.seconds < limitSeconds) {
            Round round = rounds.next();
            soFar = new WarmUp(what, soFar.seconds + round.seconds(), round.compilerCores(), round.rested());
        }
        return soFar;
    }

    /** @param burst loads the members for {@link #BURST_SECONDS} */
    static Round round(List<ProcessHandle> members, LoadGenerator.Work burst) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        JitCompilers before = JitCompilers.of(members);
        burst.run();
        JitCompilers after = pause(members);
        return new Round((System.nanoTime() - beginNanos) / 1e9, before, after);
    }

    private static JitCompilers pause(List<ProcessHandle> members) throws InterruptedException {
        JitCompilers now = JitCompilers.of(members);
        for (long millis = 0; now.busy() && millis < 1_000 * MAX_PAUSE_SECONDS; millis += POLL_MILLIS) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            now = JitCompilers.of(members);
        }
        return now;
    }

    /**
     * Warms this process up on the null server, so that a system's cold figures are not the generator's. That takes
     * some 100,000 calls, which only small concurrent ones reach in seconds.
     */
    static void generator(List<LoadSpec> loads, int limitSeconds, Path folder)
            throws IOException, InterruptedException {
        if (limitSeconds == 0) {
            return;
        }
        LoadSpec.KeySpec keys = new LoadSpec.KeySpec(1_000, false, 256);
        LoadSpec small = new LoadSpec(WorkloadMix.MIXED, Comparison.WARM_UP_CLIENTS, 0, 0, BURST_SECONDS, keys, 1);
        try (LoopbackCluster server = LoopbackCluster.start(new SystemUnderTest.Null(), folder)) {
            for (LoadSpec load : loads) {
                run(server, load.lasting(1));
            }
            // What is left to compile counts in the systems' warm-ups.
            begun("the generator", loads.size())
                    .untilRested(
                            Math.min(limitSeconds, MAX_GENERATOR_SECONDS),
                            () -> round(List.of(), () -> run(server, small)));
        }
    }

    private static void run(LoopbackCluster server, LoadSpec load) throws IOException, InterruptedException {
        try (LeanConnections connection = new LeanConnections(server.endpoints(), null)) {
            new LoadGenerator(connection).run(load);
        }
    }

    public String summary() {
        if (rested) {
            return figure("%s: the compilers rest after %.0f s", what, seconds);
        }
        return figure("%s: the warm-up reached its limit after %.0f s", what, seconds)
                + (compilerCores > 0 ? figure(", with the compilers at %.2f cores", compilerCores) : "")
                + ": raise --first-warmup";
    }
}
