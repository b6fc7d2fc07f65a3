package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.SiteRestore;
import java.io.IOException;
import java.util.List;

/**
 * One fault, created for one step of a schedule. The methods {@link #begin}, {@link #sustain} and {@link #end} verify
 * their effect, and return the problems that they found.
 */
interface Fault {
    /** Stands for a fault that has nothing to hit. As an inner fault, it is neither injected nor recorded. */
    Fault NOTHING = of(() -> ProblemList.NONE, () -> ProblemList.NONE);

    ProblemList begin() throws IOException;

    /** Keeps the fault in effect for this long, or longer if the fault needs it. */
    default ProblemList sustain(long millis) throws IOException {
        Wait.millis(millis);
        return ProblemList.NONE;
    }

    /** Undoes the fault. The nemesis calls it even if {@link #begin} has failed. */
    ProblemList end() throws IOException;

    /** Returns details for the report, or an empty string. Call it after {@link #end}. */
    default String detail() {
        return "";
    }

    /** Returns the promotions of a site that this fault has requested. Call it after {@link #end}. */
    default List<Promotion> promotions() {
        return List.of();
    }

    /** Returns the restores of a sharing site that this fault has made. Call it after {@link #end}. */
    default List<SiteRestore> restores() {
        return List.of();
    }

    /** Returns what this fault has cost, if that was measured. Call it after {@link #end}. */
    default List<FaultProgress> progress() {
        return List.of();
    }

    /** Returns how long each member acknowledged no write, if that was measured. Call it after {@link #end}. */
    default List<WritePause> writePauses() {
        return List.of();
    }

    /** One phase of a fault, which verifies its effect. */
    interface Phase {
        ProblemList run() throws IOException;
    }

    /** Runs a phase of a fault. If it throws, the exception's message is the problem. */
    static ProblemList attempt(Phase phase) {
        try {
            return phase.run();
        } catch (IOException | RuntimeException e) {
            return ProblemList.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a fault that needs only one phase to begin and one to end. */
    static Fault of(Phase begin, Phase end) {
        return new Fault() {
            @Override
            public ProblemList begin() throws IOException {
                return begin.run();
            }

            @Override
            public ProblemList end() throws IOException {
                return end.run();
            }
        };
    }

    /** The work of a fault that repairs each of its effects by itself. */
    interface Disturbance {
        ProblemList run(long millis) throws IOException;
    }

    /** Returns a fault that does all its work in {@link #sustain}. */
    static Fault sustained(Disturbance disturbance) {
        return new Fault() {
            @Override
            public ProblemList begin() {
                return ProblemList.NONE;
            }

            @Override
            public ProblemList sustain(long millis) throws IOException {
                return disturbance.run(millis);
            }

            @Override
            public ProblemList end() {
                return ProblemList.NONE;
            }
        };
    }
}
