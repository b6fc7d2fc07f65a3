package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks each key of a history as a separate register. That is enough for operations on single keys, because a history
 * is linearizable exactly if each key's part is. This checker ignores revisions, so a server cannot hide behind
 * revisions that are wrong but consistent.
 *
 * <p>{@link RevisionOrderChecker} checks stale reads, reads at old revisions, and scans.
 */
public final class RegisterChecker {
    private static final String NAME = "linearizability";

    private final Duration budgetPerKey;

    public RegisterChecker(Duration budgetPerKey) {
        this.budgetPerKey = budgetPerKey;
    }

    public CheckResult check(List<Operation> history, long originNanos) {
        Map<String, List<TimedCall<RegisterModel.Use>>> byKey = new TreeMap<>();
        int judged = 0;
        for (Operation operation : history) {
            Map<String, RegisterModel.Use> uses = usesOf(operation);
            uses.forEach((key, use) -> byKey.computeIfAbsent(key, _ -> new ArrayList<>())
                    .add(new TimedCall<>(
                            use,
                            operation.invokedNanos(),
                            operation.latestEffectNanos(),
                            operation.describe(originNanos))));
            judged += uses.isEmpty() ? 0 : 1;
        }
        ViolationCollector violations = new ViolationCollector();
        LinearizabilitySearch<RegisterModel.State, RegisterModel.Use> checker =
                new LinearizabilitySearch<>(new RegisterModel(), budgetPerKey);
        byKey.forEach((key, calls) -> {
            LinearizabilitySearch.Judgement judgement = checker.judge(calls);
            switch (judgement.verdict()) {
                case VALID -> {}
                case UNKNOWN -> violations.inconclusive("key %s: %s", key, judgement.explanation());
                case INVALID -> violations.violation("key %s: %s", key, judgement.explanation());
            }
        });
        return violations.result(NAME, judged + " operations on " + byKey.size() + " keys");
    }

    /** Translates an operation into one register operation for each key that it touches. */
    private static Map<String, RegisterModel.Use> usesOf(Operation operation) {
        boolean known = operation.outcome() == Outcome.OK;
        if (operation.outcome() == Outcome.FAIL
                || (!known && !operation.action().mutates())) {
            return Map.of();
        }
        if (operation.action() instanceof Action.Transact transact) {
            return known && !operation.known().succeeded() ? reads(transact, operation) : steps(transact, known);
        }
        RegisterModel.Use use = useOf(operation, known);
        return use == null ? Map.of() : Map.of(operation.action().key(), use);
    }

    private static Map<String, RegisterModel.Use> reads(Action.Transact transact, Operation operation) {
        Map<String, RegisterModel.Use> uses = new HashMap<>();
        transact.keys().forEach(key -> uses.put(key, new RegisterModel.Seen(null)));
        operation.known().versions().forEach(found -> uses.put(found.key(), new RegisterModel.Seen(found.value())));
        return uses;
    }

    /**
     * Splits a transaction into one register operation for each key. {@link RevisionOrderChecker} checks that the transaction is
     * atomic.
     */
    private static Map<String, RegisterModel.Use> steps(Action.Transact transact, boolean known) {
        Map<String, RegisterModel.Use> uses = new HashMap<>();
        transact.puts().forEach((key, value) -> uses.put(key, new RegisterModel.Put(value)));
        transact.conditions().forEach((key, expected) -> {
            String value = transact.puts().get(key);
            if (value != null) {
                uses.put(key, new RegisterModel.Swap(expected.orElse(null), value, known ? Boolean.TRUE : null));
            } else if (known) {
                uses.put(key, new RegisterModel.Seen(expected.orElse(null)));
            }
        });
        return uses;
    }

    private static RegisterModel.@Nullable Use useOf(Operation operation, boolean known) {
        Action action = operation.action();
        if (action instanceof Action.Read read) {
            return read.consistency() == Consistency.LINEARIZABLE
                    ? new RegisterModel.Seen(valueOf(operation.known()))
                    : null;
        }
        if (action instanceof Action.Write write) {
            return new RegisterModel.Put(write.value());
        }
        if (action instanceof Action.Delete) {
            return new RegisterModel.Cleared(known ? operation.known().succeeded() : null);
        }
        if (action instanceof Action.CompareAndSet swap) {
            if (known && !operation.known().succeeded()) {
                // A failed compare-and-set returns the key's value. Treat it as a read, which tells the checker more
                // than the failed comparison does.
                String found = valueOf(operation.known());
                return Objects.equals(found, swap.expected())
                        ? new RegisterModel.Swap(swap.expected(), swap.value(), false)
                        : new RegisterModel.Seen(found);
            }
            return new RegisterModel.Swap(swap.expected(), swap.value(), known ? Boolean.TRUE : null);
        }
        return null;
    }

    private static @Nullable String valueOf(Response response) {
        List<KeyVersion> versions = response.versions();
        return versions.isEmpty() ? null : versions.get(0).value();
    }
}
