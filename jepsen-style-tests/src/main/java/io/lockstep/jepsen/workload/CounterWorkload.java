package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.CounterChecker;
import io.lockstep.jepsen.check.TimedCall;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Clients read a number, and write back a higher one if it is unchanged. No increment may be lost. */
public final class CounterWorkload extends ReadModifyWriteWorkload {
    static final String NAME = "counter";
    private static final String PREFIX = "counter/";
    private static final String KEY = PREFIX + "n";
    private static final int SHARE_OF_ADDS = 80;
    private static final int MAX_ADDED = 5;

    private int values; // shared by the client threads, guarded by this

    CounterWorkload(int threads) {
        super(threads);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        Optional<Found> read = found(thread);
        if (read.isEmpty() || random.nextInt(100) >= SHARE_OF_ADDS) {
            return new Action.Scan(PREFIX, Consistency.LINEARIZABLE);
        }
        String now = read.get().values().get(KEY);
        long total = (now == null ? 0 : total(now)) + 1 + random.nextInt(MAX_ADDED);
        return new Action.CompareAndSet(KEY, now, total + " #" + values++);
    }

    private static long total(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    @Override
    public List<Action> finalReads() {
        return List.of(new Action.Scan(PREFIX, Consistency.LINEARIZABLE));
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        List<TimedCall<CounterChecker.Use>> calls = new ArrayList<>();
        for (Operation operation : input.history()) {
            boolean refused =
                    operation.outcome() == Outcome.OK && !operation.known().succeeded();
            if (operation.outcome() == Outcome.FAIL) {
                continue;
            }
            if (operation.action() instanceof Action.CompareAndSet swap && !refused) {
                long before = swap.expected() == null ? 0 : total(swap.expected());
                calls.add(call(operation, new CounterChecker.Add(total(swap.value()) - before), input));
            } else if (operation.outcome() == Outcome.OK) {
                String found = valuesOf(operation).get(KEY);
                calls.add(call(operation, new CounterChecker.Read(found == null ? 0 : total(found)), input));
            }
        }
        return List.of(CounterChecker.check(calls));
    }

    private static TimedCall<CounterChecker.Use> call(Operation operation, CounterChecker.Use use, CheckerInput input) {
        return new TimedCall<>(
                use, operation.invokedNanos(), operation.latestEffectNanos(), operation.describe(input.originNanos()));
    }
}
