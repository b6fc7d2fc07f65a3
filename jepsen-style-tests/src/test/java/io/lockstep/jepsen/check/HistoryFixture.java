package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A correct store in memory with a clock that ticks: runs operations that overlap, and keeps the history and the log that
 * an honest cluster would have given. Tests then spoil one of them.
 */
final class HistoryFixture {
    final List<Operation> history = new ArrayList<>();
    final List<EventLog.Change> changes = new ArrayList<>();
    long revision = 1;
    private final TreeMap<String, KeyVersion> state = new TreeMap<>();

    /** Operations on a few keys; each takes effect at its own tick, within an interval that overlaps its neighbours'. */
    static HistoryFixture random(long seed, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        HistoryFixture store = new HistoryFixture();
        for (int i = 0; i < count; i++) {
            String key = "k" + random.nextInt(3);
            String other = "k" + (key.charAt(1) - '0' + 1) % 3;
            Action action = switch (random.nextInt(10)) {
                case 0, 1 -> new Action.Write(key, "v" + i);
                case 2 -> new Action.CompareAndSet(key, store.current(key), "v" + i);
                case 3 -> new Action.CompareAndSet(key, "never", "v" + i);
                case 4 -> new Action.Delete(key);
                case 8 ->
                    new Action.Transact(
                            Map.of(key, Optional.ofNullable(store.current(key))), Map.of(key, "v" + i, other, "v" + i));
                case 9 -> new Action.Transact(Map.of(key, Optional.of("never")), Map.of(other, "v" + i));
                case 5 -> new Action.Scan("k", Consistency.LINEARIZABLE);
                default -> new Action.Read(key, Consistency.LINEARIZABLE);
            };
            store.run(action, random.nextInt(25), random.nextInt(25), random.nextInt(8) == 0);
        }
        return store;
    }

    String current(String key) {
        KeyVersion version = state.get(key);
        return version == null ? null : version.value();
    }

    /** @param unanswered the effect takes place, and the client never hears of it */
    Operation run(Action action, int before, int after, boolean unanswered) {
        int index = history.size();
        Response response = apply(action);
        long atNanos = 1_000 + 10L * index;
        Operation operation = new Operation(
                index,
                index % 5,
                1 + index % 3,
                action,
                atNanos - before,
                atNanos + after,
                unanswered ? Outcome.UNKNOWN : Outcome.OK,
                unanswered ? null : response,
                unanswered ? "deadline" : null);
        history.add(operation);
        return operation;
    }

    Operation run(Action action) {
        return run(action, 1, 1, false);
    }

    private Response apply(Action action) {
        KeyVersion old = state.get(action.key());
        if (!action.puts().isEmpty()) {
            boolean asExpected = action.conditions().entrySet().stream()
                    .allMatch(entry -> entry.getValue().equals(Optional.ofNullable(current(entry.getKey()))));
            if (asExpected) {
                put(action.puts());
                return new Response(revision, true, List.of());
            }
            Set<String> keys = action instanceof Action.Transact transact ? transact.keys() : Set.of(action.key());
            return new Response(
                    revision,
                    false,
                    keys.stream().map(state::get).filter(Objects::nonNull).toList());
        }
        if (action instanceof Action.Delete delete) {
            if (old == null) {
                return new Response(revision, false, List.of());
            }
            state.remove(delete.key());
            changes.add(new EventLog.Change(++revision, delete.key(), null));
            return new Response(revision, true, List.of());
        }
        if (action instanceof Action.Scan scan) {
            return new Response(
                    revision,
                    true,
                    state.values().stream()
                            .filter(version -> version.key().startsWith(scan.key()))
                            .toList());
        }
        return new Response(revision, true, old == null ? List.of() : List.of(old));
    }

    private void put(Map<String, String> puts) {
        revision++;
        new TreeMap<>(puts).forEach((key, value) -> {
            KeyVersion old = state.get(key);
            KeyVersion made = old == null
                    ? new KeyVersion(key, value, revision, revision, 1)
                    : new KeyVersion(key, value, old.createRevision(), revision, old.version() + 1);
            state.put(key, made);
            changes.add(new EventLog.Change(revision, key, made));
        });
    }

    EventLog log() {
        return new EventLog(changes, revision);
    }

    CheckResult certificate() {
        return RevisionOrderChecker.check(history, log(), 0);
    }

    /** Replaces the response of an operation. */
    void answer(int index, Response response) {
        Operation was = history.get(index);
        history.set(
                index,
                new Operation(
                        index,
                        was.process(),
                        was.node(),
                        was.action(),
                        was.invokedNanos(),
                        was.returnedNanos(),
                        Outcome.OK,
                        response,
                        null));
    }

    /** Replaces the outcome of an operation. */
    void outcome(int index, Outcome outcome) {
        Operation was = history.get(index);
        history.set(
                index,
                new Operation(
                        index,
                        was.process(),
                        was.node(),
                        was.action(),
                        was.invokedNanos(),
                        was.returnedNanos(),
                        outcome,
                        null,
                        "spoilt"));
    }
}
