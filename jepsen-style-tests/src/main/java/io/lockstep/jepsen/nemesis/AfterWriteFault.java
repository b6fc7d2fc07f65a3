package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.ClientPrograms;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.cluster.WriteTrap;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hits a copy of the user's program when a write has been executed: the response is lost, or the copy is killed. */
final class AfterWriteFault implements AimedFault {
    /** Longer than the usual deadline of 5 s. A call with a longer one fails when its connection is reset. */
    private static final Duration HELD = Duration.ofSeconds(7);

    /** A numbered write survives a reset, so only its deadline can make it fail. */
    private static final Duration HELD_IF_NUMBERED = Duration.ofSeconds(14);

    private static final Duration DOWN = Duration.ofSeconds(1);

    /** How long the next fault waits for the first request of a restarted copy. */
    private static final Duration RESTART = Duration.ofSeconds(10);

    private static final long POLL_MILLIS = 50;

    private final ClientPrograms programs;
    private final boolean kills;
    private WriteTrap.@Nullable Hit hit;

    private AfterWriteFault(Cluster cluster, boolean kills) {
        this.programs = cluster.programs();
        this.kills = kills;
    }

    static Fault loseResponse(Cluster cluster, List<Integer> nodes) {
        return new AfterWriteFault(cluster, false);
    }

    static Fault killCopy(Cluster cluster, List<Integer> nodes) {
        return new AfterWriteFault(cluster, true);
    }

    @Override
    public ProblemList begin() {
        hit = (kills ? programs.crashTrap() : programs.responseTrap())
                .await(programs.running())
                .orElse(null);
        if (hit == null) {
            return ProblemList.of("no copy changed a key while the fault waited");
        }
        return ProblemList.unless(!kills || hit.copy().crash(), "the copy had ended");
    }

    @Override
    public ProblemList sustain(long millis) {
        if (hit != null) {
            ProgramCopy copy = hit.copy();
            Duration held = hit.write().numbered() ? HELD_IF_NUMBERED : HELD;
            Wait.until(leftOf(kills ? DOWN : held), POLL_MILLIS, () -> !copy.isRunning());
        }
        return ProblemList.NONE;
    }

    @Override
    public ProblemList end() throws IOException {
        if (hit != null) {
            ProgramCopy copy = hit.copy();
            copy.link().dropHeldResponses();
            if (kills) {
                long sentBefore = copy.link().sentBytes();
                copy.restart();
                Wait.until(RESTART, POLL_MILLIS, () -> copy.link().sentBytes() > sentBefore || !copy.isRunning());
            }
        }
        return ProblemList.NONE;
    }

    @Override
    public long hitNanos() {
        return hit == null ? 0 : hit.nanos();
    }

    @Override
    public List<Integer> copies() {
        return hit == null ? List.of() : List.of(hit.copy().number());
    }

    @Override
    public String detail() {
        if (hit == null) {
            return "";
        }
        String key = hit.write().key();
        return " after its " + hit.write().operation() + (key.isEmpty() ? "" : " of " + CopyFault.printable(key));
    }
}
