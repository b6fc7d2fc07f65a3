package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.RegisterChecker;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * All kinds of operations on the same keys: puts, deletes, transactions on two keys, and reads and scans that are
 * linearizable, stale or at old revisions. Watches, leases and locks run alongside. Each half of the threads has its
 * own keys, and moves on to new keys before the history gets too expensive to check.
 */
public final class MixWorkload implements Workload {
    public static final String NAME = "mix";
    public static final String PREFIX = "w/";
    public static final String SOME_KEY = PREFIX + "0/0/3";
    private static final int KEYS = 8;
    private static final int HALVES = 2;
    private static final int OPERATIONS_PER_GENERATION = 600;
    private static final int UNKNOWN_PER_GENERATION = 6;
    private static final int REVISIONS_BACK = 100;
    private static final Duration BUDGET_PER_KEY = Duration.ofSeconds(20);

    private final List<Half> halves;

    MixWorkload() {
        halves = IntStream.range(0, HALVES).mapToObj(Half::new).toList();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Action next(int thread, SplittableRandom random) {
        return halves.get(thread % HALVES).next(random);
    }

    @Override
    public void ended(int thread, Operation operation) {
        halves.get(thread % HALVES).ended(operation);
    }

    @Override
    public List<Action> finalReads() {
        return halves.stream().flatMap(half -> half.finalReads().stream()).toList();
    }

    /** The keys and the state that one half of the threads shares. */
    private static final class Half {
        private final int number;
        private final Map<String, String> lastSeen = new HashMap<>();
        private int generation;
        private int operations;
        private int unknown;
        private int values;
        private long newestRevision = 1;

        Half(int number) {
            this.number = number;
        }

        synchronized Action next(SplittableRandom random) {
            if (operations >= OPERATIONS_PER_GENERATION || unknown >= UNKNOWN_PER_GENERATION) {
                generation++;
                operations = 0;
                unknown = 0;
                lastSeen.clear();
            }
            operations++;
            return action(random);
        }

        private Action action(SplittableRandom random) {
            int at = random.nextInt(KEYS);
            String key = key(at);
            int percent = random.nextInt(100);
            if (percent < 20) {
                return new Action.Write(key, newValue());
            }
            if (percent < 30) {
                return new Action.CompareAndSet(key, lastSeen.get(key), newValue());
            }
            if (percent < 45) {
                String other = key((at + 1 + random.nextInt(KEYS - 1)) % KEYS);
                String value = newValue();
                return new Action.Transact(
                        Map.of(key, Optional.ofNullable(lastSeen.get(key))), Map.of(key, value, other, value));
            }
            if (percent < 53) {
                return new Action.Delete(key);
            }
            if (percent < 75) {
                return new Action.Read(key, Consistency.LINEARIZABLE);
            }
            if (percent < 82) {
                return new Action.Read(key, Consistency.STALE);
            }
            return percent < 90
                    ? new Action.Scan(
                            prefix(generation), random.nextBoolean() ? Consistency.LINEARIZABLE : Consistency.STALE)
                    : new Action.ReadAt(key, Math.max(1, newestRevision - random.nextInt(REVISIONS_BACK)));
        }

        private String prefix(int ofGeneration) {
            return PREFIX + number + "/" + ofGeneration + "/";
        }

        private String key(int at) {
            return prefix(generation) + at;
        }

        private String newValue() {
            return "v" + number + "." + values++;
        }

        synchronized void ended(Operation operation) {
            if (operation.effectIsOpen()) {
                unknown++;
            }
            if (operation.outcome() == Outcome.OK) {
                newestRevision = Math.max(newestRevision, operation.known().revision());
                learn(operation);
            }
        }

        private void learn(Operation operation) {
            if (operation.changedStore()) {
                lastSeen.putAll(operation.action().puts());
            } else if (operation.action().consistency() == Consistency.LINEARIZABLE
                    && !(operation.action() instanceof Action.ReadAt)) {
                operation.known().versions().forEach(found -> lastSeen.put(found.key(), found.value()));
            }
            if (operation.action() instanceof Action.Delete delete) {
                lastSeen.remove(delete.key());
            }
        }

        synchronized List<Action> finalReads() {
            return IntStream.rangeClosed(0, generation)
                    .<Action>mapToObj(each -> new Action.Scan(prefix(each), Consistency.LINEARIZABLE))
                    .toList();
        }
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        return List.of(new RegisterChecker(BUDGET_PER_KEY).check(input.history(), input.originNanos()));
    }

    @Override
    public boolean isParticipantKey(String key) {
        return key.startsWith(BackgroundWorkload.OTHERS_PREFIX);
    }
}
