package io.lockstep.node.serve.propose;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;

import io.lockstep.node.base.admission.TestAdmission;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes wait on their callers' threads, a member responds on a peer's event loop, and the clock ticks. */
@Tag("full")
@Tag("lincheck")
class AckAllTrackerLincheckTest {
    /** The collections are used under the tracker's lock, and {@link WriteAdmissionLincheckTest} checks the budget. */
    private static final List<String> ONE_STEP =
            List.of("java.util.stream.", "java.util.Hash", "java.util.Collection", "io.lockstep.node.base.admission.");

    private static final List<Long> MEMBER = List.of(2L);

    /** The member holds back its first response, and then responds at once with the index that it is asked for. */
    private static final class Scenario {
        private final AckAllTracker tracker =
                new AckAllTracker(this::ask, Duration.ofSeconds(1), TestAdmission.control());
        private final long deadlineNanos = System.nanoTime() + 1_000;
        private final CompletableFuture<Long> firstResponse = new CompletableFuture<>();
        private final AtomicInteger requests = new AtomicInteger();
        private CompletableFuture<List<Long>> first;
        private CompletableFuture<List<Long>> second;

        private CompletableFuture<Long> ask(long member, long index, Duration wait) {
            return requests.getAndIncrement() == 0 ? firstResponse : CompletableFuture.completedFuture(index);
        }

        void writeFirst() {
            first = tracker.await(1, MEMBER, new AckAllTracker.Caller(TestAdmission.GREEDY, 100, deadlineNanos));
        }

        void writeSecond() {
            second = tracker.await(2, MEMBER, new AckAllTracker.Caller(TestAdmission.MODEST, 100, deadlineNanos));
        }

        void respond() {
            firstResponse.complete(1L);
        }

        void requireNoWaitingWrite() {
            require(tracker.waiting() == 0 && tracker.waitingBytes() == 0, "an ended write is still counted");
        }
    }

    @Test
    void concurrentWrites_askAMemberOnce() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            return inParallel(scenario::writeFirst, scenario::writeSecond)
                    .then(() -> require(scenario.requests.get() == 1, "two requests are in flight"));
        });
    }

    @Test
    void writeDuringAResponse_isConfirmedWithoutATick() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            scenario.writeFirst();
            return inParallel(scenario::writeSecond, scenario::respond).then(() -> {
                require(scenario.first.isDone() && scenario.second.isDone(), "a write waits, and nobody asks");
                require(scenario.second.join().isEmpty() && scenario.requests.get() == 2, "a wrong confirmation");
                scenario.requireNoWaitingWrite();
            });
        });
    }

    @Test
    void responseAtTheDeadline_endsTheWriteOnce() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            scenario.writeFirst();
            return inParallel(scenario::respond, () -> scenario.tracker.onTick(scenario.deadlineNanos))
                    .then(() -> {
                        require(scenario.first.isDone(), "a write waits past its deadline");
                        scenario.requireNoWaitingWrite();
                    });
        });
    }

    @Test
    void writeDuringClose_endsUnconfirmed() {
        explore(ONE_STEP, () -> {
            Scenario scenario = new Scenario();
            return inParallel(scenario::writeFirst, scenario.tracker::close).then(() -> {
                require(MEMBER.equals(scenario.first.getNow(null)), "a write outlives the tracker");
                scenario.requireNoWaitingWrite();
            });
        });
    }
}
