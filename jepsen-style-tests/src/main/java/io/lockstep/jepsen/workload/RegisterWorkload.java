package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.RegisterChecker;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads, writes, swaps and deletes of single keys.
 *
 * <p>A stale read is easiest to detect with few clients on a key and values that never repeat. A history is expensive
 * to check if it has many operations, above all with unknown outcomes. So five threads share a key, and move on to a
 * new key after 200 operations or five unknown outcomes. For each key, three of the five threads only read, because a
 * writer blocks on a partitioned member and would miss that member's stale responses.
 */
public final class RegisterWorkload implements Workload {
    static final String NAME = "register";
    static final int THREADS_PER_KEY = 5;
    static final int READERS_PER_KEY = 3;
    static final int OPERATIONS_PER_KEY = 200;
    static final int UNKNOWN_PER_KEY = 5;
    private static final Duration BUDGET_PER_KEY = Duration.ofSeconds(20);

    private final List<Group> groups = new ArrayList<>();

    RegisterWorkload(int threads, boolean bounded) {
        for (int group = 0; group * THREADS_PER_KEY < threads; group++) {
            groups.add(new Group(group, bounded));
        }
    }

    /** The state that five threads share, guarded by this object's lock. */
    private static final class Group {
        private final int number;
        private final boolean bounded;
        private int generation;
        private int operations;
        private int unknown;
        private int values;
        private @Nullable String lastSeen;

        Group(int number, boolean bounded) {
            this.number = number;
            this.bounded = bounded;
        }

        synchronized Action next(int thread, SplittableRandom random) {
            if (operations >= OPERATIONS_PER_KEY || unknown >= UNKNOWN_PER_KEY) {
                generation++;
                operations = 0;
                unknown = 0;
                lastSeen = null;
            }
            operations++;
            // Choose the readers by thread number: adjacent numbers use different nodes, so the readers are spread over
            // the nodes.
            boolean reads = (thread + generation) % THREADS_PER_KEY < READERS_PER_KEY;
            return reads ? read(random.nextInt(100)) : change(random.nextInt(100));
        }

        private Action read(int percent) {
            if (percent < 75) {
                return new Action.Read(key(generation), Consistency.LINEARIZABLE);
            }
            Consistency weaker = bounded && percent < 88 ? Consistency.BOUNDED : Consistency.STALE;
            return new Action.Read(key(generation), weaker);
        }

        private Action change(int percent) {
            String key = key(generation);
            if (percent < 40) {
                return new Action.Write(key, newValue());
            }
            return percent < 90 ? new Action.CompareAndSet(key, lastSeen, newValue()) : new Action.Delete(key);
        }

        private String newValue() {
            return number + "." + values++;
        }

        private String key(int ofGeneration) {
            return "r/" + number + "/" + ofGeneration;
        }

        synchronized void ended(Operation operation) {
            if (!operation.action().key().equals(key(generation))) {
                return;
            }
            switch (operation.outcome()) {
                case UNKNOWN -> unknown++;
                case OK -> learn(operation);
                case FAIL -> operations--; // failed operations don't count towards the limit
            }
        }

        private void learn(Operation operation) {
            lastSeen = switch (operation.action()) {
                case Action.Write write -> write.value();
                case Action.Delete _ -> null;
                case Action.CompareAndSet swap when operation.changedStore() -> swap.value();
                default -> {
                    var versions = operation.known().versions();
                    yield versions.isEmpty() ? null : versions.getFirst().value();
                }
            };
        }

        synchronized List<String> keys() {
            List<String> keys = new ArrayList<>();
            for (int each = 0; each <= generation; each++) {
                keys.add(key(each));
            }
            return keys;
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Action next(int thread, SplittableRandom random) {
        return groups.get(thread / THREADS_PER_KEY).next(thread, random);
    }

    @Override
    public void ended(int thread, Operation operation) {
        groups.get(thread / THREADS_PER_KEY).ended(operation);
    }

    @Override
    public List<Action> finalReads() {
        List<Action> reads = new ArrayList<>();
        for (Group group : groups) {
            group.keys().forEach(key -> reads.add(new Action.Read(key, Consistency.LINEARIZABLE)));
        }
        return reads;
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        return List.of(new RegisterChecker(BUDGET_PER_KEY).check(input.history(), input.originNanos()));
    }

    /** Returns the history for Knossos, with one file for each key. A delete becomes a write of {@code :absent}. */
    @Override
    public Map<String, String> edn(List<Operation> history) {
        Map<String, EdnHistoryWriter> files = new TreeMap<>();
        for (Operation operation : history) {
            EdnHistoryWriter file = files.computeIfAbsent(
                    "register" + operation.action().key().substring(1).replace('/', '-') + ".edn",
                    name -> new EdnHistoryWriter());
            Outcome outcome = operation.outcome();
            if (operation.action() instanceof Action.Write write) {
                file.add(
                        operation,
                        "write",
                        EdnHistoryWriter.value(write.value()),
                        EdnHistoryWriter.value(write.value()),
                        outcome);
            } else if (operation.action() instanceof Action.Delete) {
                file.add(operation, "write", EdnHistoryWriter.value(null), EdnHistoryWriter.value(null), outcome);
            } else if (operation.action() instanceof Action.CompareAndSet swap) {
                String pair = "[" + EdnHistoryWriter.value(swap.expected()) + " " + EdnHistoryWriter.value(swap.value())
                        + "]";
                boolean refused = outcome == Outcome.OK && !operation.known().succeeded();
                file.add(operation, "cas", pair, pair, refused ? Outcome.FAIL : outcome);
            } else if (operation.action().consistency() == Consistency.LINEARIZABLE) {
                String found = outcome == Outcome.OK
                        ? EdnHistoryWriter.value(operation.known().versions().stream()
                                .map(KeyVersion::value)
                                .findFirst()
                                .orElse(null))
                        : "nil";
                file.add(operation, "read", "nil", found, outcome);
            }
        }
        Map<String, String> texts = new TreeMap<>();
        files.forEach((name, file) -> texts.put(name, file.text()));
        return texts;
    }
}
