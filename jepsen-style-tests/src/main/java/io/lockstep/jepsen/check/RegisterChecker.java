package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Answer;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Version;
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
 * <p>{@link Certificate} checks stale reads, reads at old revisions, and scans.
 */
public final class RegisterChecker {
    private static final String NAME = "linearizability";

    private final Duration budgetPerKey;

    public RegisterChecker(Duration budgetPerKey) {
        this.budgetPerKey = budgetPerKey;
    }

    public CheckResult check(List<Operation> history, long originNanos) {
        Map<String, List<Call<Register.Use>>> byKey = new TreeMap<>();
        int judged = 0;
        for (Operation operation : history) {
            Map<String, Register.Use> uses = usesOf(operation);
            uses.forEach((key, use) -> byKey.computeIfAbsent(key, unused -> new ArrayList<>())
                    .add(new Call<>(
                            use,
                            operation.invokedNanos(),
                            operation.latestEffectNanos(),
                            operation.describe(originNanos))));
            judged += uses.isEmpty() ? 0 : 1;
        }
        Findings findings = new Findings();
        Linearizability<Register.State, Register.Use> checker = new Linearizability<>(new Register(), budgetPerKey);
        byKey.forEach((key, calls) -> {
            Linearizability.Judgement judgement = checker.judge(calls);
            switch (judgement.verdict()) {
                case VALID -> {}
                case UNKNOWN -> findings.doubt("key %s: %s", key, judgement.explanation());
                case INVALID -> findings.violation("key %s: %s", key, judgement.explanation());
            }
        });
        return findings.result(NAME, judged + " operations on " + byKey.size() + " keys");
    }

    /** Translates an operation into one register operation for each key that it touches. */
    private static Map<String, Register.Use> usesOf(Operation operation) {
        boolean known = operation.outcome() == Outcome.OK;
        if (operation.outcome() == Outcome.FAIL
                || (!known && !operation.action().mutates())) {
            return Map.of();
        }
        if (operation.action() instanceof Action.Transact transact) {
            return known && !operation.known().succeeded() ? reads(transact, operation) : steps(transact, known);
        }
        Register.Use use = useOf(operation, known);
        return use == null ? Map.of() : Map.of(operation.action().key(), use);
    }

    private static Map<String, Register.Use> reads(Action.Transact transact, Operation operation) {
        Map<String, Register.Use> uses = new HashMap<>();
        transact.keys().forEach(key -> uses.put(key, new Register.Seen(null)));
        operation.known().versions().forEach(found -> uses.put(found.key(), new Register.Seen(found.value())));
        return uses;
    }

    /**
     * Splits a transaction into one register operation for each key. {@link Certificate} checks that the transaction is
     * atomic.
     */
    private static Map<String, Register.Use> steps(Action.Transact transact, boolean known) {
        Map<String, Register.Use> uses = new HashMap<>();
        transact.puts().forEach((key, value) -> uses.put(key, new Register.Put(value)));
        transact.conditions().forEach((key, expected) -> {
            String value = transact.puts().get(key);
            if (value != null) {
                uses.put(key, new Register.Swap(expected.orElse(null), value, known ? Boolean.TRUE : null));
            } else if (known) {
                uses.put(key, new Register.Seen(expected.orElse(null)));
            }
        });
        return uses;
    }

    private static Register.@Nullable Use useOf(Operation operation, boolean known) {
        Action action = operation.action();
        if (action instanceof Action.Read read) {
            return read.consistency() == Consistency.LINEARIZABLE
                    ? new Register.Seen(valueOf(operation.known()))
                    : null;
        }
        if (action instanceof Action.Write write) {
            return new Register.Put(write.value());
        }
        if (action instanceof Action.Delete) {
            return new Register.Cleared(known ? operation.known().succeeded() : null);
        }
        if (action instanceof Action.CompareAndSet swap) {
            if (known && !operation.known().succeeded()) {
                // A failed compare-and-set returns the key's value. Treat it as a read, which tells the checker more
                // than the failed comparison does.
                String found = valueOf(operation.known());
                return Objects.equals(found, swap.expected())
                        ? new Register.Swap(swap.expected(), swap.value(), false)
                        : new Register.Seen(found);
            }
            return new Register.Swap(swap.expected(), swap.value(), known ? Boolean.TRUE : null);
        }
        return null;
    }

    private static @Nullable String valueOf(Answer answer) {
        List<Version> versions = answer.versions();
        return versions.isEmpty() ? null : versions.get(0).value();
    }
}
