package io.lockstep.node.serve.propose;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;

import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.TestAdmission;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers arrive and give up on their event loops, the apply thread releases permits, and the clock sets the limit. */
@Tag("full")
@Tag("lincheck")
class WriteAdmissionLincheckTest {
    /** Only the budget's queue uses these, whose own fields show whether it runs under the lock. */
    private static final List<String> ONE_STEP =
            List.of("io.lockstep.node.base.admission.ClientShares", "java.util.Tree");

    /** Admission does not look into a client's command of this size. Instrumenting a real one would take many seconds. */
    private static final int BYTES = 5_000;

    /** One write at a time is admitted. */
    private static final class Scenario {
        private final WriteAdmission admission =
                new WriteAdmission(new ProposerLimits.Admission(16, 48 << 20, 100), 1, TestAdmission.control());
        private final long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        private final PendingCall call = new PendingCall(
                1, new byte[BYTES], 1, new PendingCall.Caller(Runnable::run, System.nanoTime(), deadlineNanos, null));
        private CompletableFuture<Permit> first;
        private CompletableFuture<Permit> second;

        Permit tryAdmit() {
            return admission.tryAdmit(null, TestAdmission.GREEDY, BYTES);
        }

        /** Makes the same two calls as {@link Proposer}. */
        private CompletableFuture<Permit> write(ClientId client) {
            Permit permit = admission.tryAdmit(null, client, BYTES);
            return permit == null ? admission.await(null, client, call) : CompletableFuture.completedFuture(permit);
        }

        void writeFirst() {
            first = write(TestAdmission.GREEDY);
        }

        void writeSecond() {
            second = write(TestAdmission.MODEST);
        }

        void raiseLimit() {
            admission.update(new WriteAdmission.Load(2, 0, 0, false));
        }
    }

    @Test
    void concurrentWrites_stayWithinTheLimit() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            return inParallel(scenario::writeFirst, scenario::writeSecond)
                    .then(() -> require(
                            scenario.first.isDone() != scenario.second.isDone(), "not exactly one write is admitted"));
        });
    }

    /** {@link AdaptivePendingLimit} raises the limit only if this count grows. */
    @Test
    void delayedWrites_areAllCounted() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            scenario.tryAdmit();
            return inParallel(scenario::writeFirst, scenario::writeSecond)
                    .then(() -> require(scenario.admission.delayed() == 2, "a delayed write is not counted"));
        });
    }

    @Test
    void writeDuringARelease_isAdmittedWithoutATick() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            Permit held = scenario.tryAdmit();
            return inParallel(scenario::writeFirst, held::release)
                    .then(() -> require(scenario.first.isDone(), "a write waits below the limit"));
        });
    }

    @Test
    void releaseWhileTheLimitRises_admitsBothWaitingWrites() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            Permit held = scenario.tryAdmit();
            scenario.writeFirst();
            scenario.writeSecond();
            return inParallel(held::release, scenario::raiseLimit)
                    .then(() -> require(
                            scenario.first.isDone() && scenario.second.isDone(), "a write waits below the limit"));
        });
    }

    @Test
    void writeThatGivesUpAsItIsAdmitted_keepsNoPermit() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            Permit held = scenario.tryAdmit();
            scenario.writeFirst();
            return inParallel(held::release, () -> {
                        if (!scenario.first.cancel(false)) {
                            scenario.first.join().release();
                        }
                    })
                    .then(() -> require(scenario.tryAdmit() != null, "a permit has leaked"));
        });
    }
}
