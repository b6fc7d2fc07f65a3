package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A way of using the store, together with the checks of its results. */
public interface Workload {

    String name();

    /** Returns a client thread's next action. All random choices must come from {@code random}. */
    Action next(int thread, SplittableRandom random);

    /** Called when an action has ended. By default the next action does not depend on it. */
    default void ended(int thread, Operation operation) {}

    /**
     * Returns whether a thread is between a read and a write that depends on it. If so, it continues without a pause.
     */
    default boolean isUnderWay(int thread) {
        return false;
    }

    /** Returns whether the clients have yet to see a situation that the checkers need. If so, the run is extended. */
    default boolean needsMoreTime() {
        return false;
    }

    /** Returns reads of everything that was written. They are sent to every node at the end of the run. */
    List<Action> finalReads();

    /**
     * Runs this workload's own checkers. The general checkers, which judge all responses by their revisions, run anyway.
     */
    default List<CheckResult> check(CheckerInput input) {
        return List.of();
    }

    /** Reads of the keys that have this prefix and a number below {@code keys}. */
    static List<Action> readsOf(String prefix, int keys) {
        return IntStream.range(0, keys)
                .<Action>mapToObj(key -> new Action.Read(prefix + key, Consistency.LINEARIZABLE))
                .toList();
    }

    /**
     * Returns the history in the format of Jepsen's own checkers, if they support this workload, as texts by file name.
     */
    default Map<String, String> edn(List<Operation> history) {
        return Map.of();
    }

    /** Returns whether a key is changed by participants, such as lock holders, and not by the client threads. */
    default boolean isParticipantKey(String key) {
        return false;
    }

    /**
     * Whether the log of all changes must be recorded while they happen. It can't be read afterwards if history is
     * compacted, or if a revision both puts and deletes keys.
     */
    default boolean needsEventLogRecorder() {
        return false;
    }

    /** Whether each thread is a session, which sends each request to a random member. */
    default boolean hasSessions() {
        return false;
    }
}
