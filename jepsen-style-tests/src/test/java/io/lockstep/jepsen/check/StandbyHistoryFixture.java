package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A history of two sites, written by hand: nodes 1 to 3 are those of a, which leads at first, and 4 to 6 those of b. Each step takes 10 ms. */
final class StandbyHistoryFixture {
    static final long SKIPPED = 1_000_000_000;

    static final int A = 1;
    static final int B = 4;
    private static final long STEP_NANOS = 10_000_000;

    final List<Operation> history = new ArrayList<>();
    final List<EventLog.Change> changes = new ArrayList<>();
    final List<Promotion.Lost> lost = new ArrayList<>();

    long now() {
        return history.size() * STEP_NANOS;
    }

    /** One key or several, each of which is put for the first time. */
    StandbyHistoryFixture write(int node, long revision, String... keys) {
        Map<String, String> puts = new java.util.TreeMap<>();
        for (String key : keys) {
            puts.put(key, "v" + revision);
        }
        Action action = new Action.Transact(Map.of(), puts);
        return add(node, action, Outcome.OK, new Response(revision, true, List.of()));
    }

    StandbyHistoryFixture unanswered(int node, String key, String value) {
        return add(node, new Action.Write(key, value), Outcome.UNKNOWN, null);
    }

    StandbyHistoryFixture scan(int node, Consistency consistency, long revision, KeyVersion... found) {
        return add(node, new Action.Scan("k", consistency), Outcome.OK, new Response(revision, true, List.of(found)));
    }

    StandbyHistoryFixture staleRead(int node, long revision, long stalenessMillis) {
        return add(
                node,
                new Action.Read("none", Consistency.STALE),
                Outcome.OK,
                new Response(revision, true, List.of(), stalenessMillis));
    }

    private StandbyHistoryFixture add(int node, Action action, Outcome outcome, Response response) {
        int index = history.size();
        String error = response == null ? "deadline" : null;
        history.add(new Operation(index, index, node, action, now() + 1, now() + 2, outcome, response, error));
        return this;
    }

    static KeyVersion created(String key, long revision) {
        return new KeyVersion(key, "v" + revision, revision, revision, 1);
    }

    /** The store has it. */
    StandbyHistoryFixture kept(long revision, String... keys) {
        for (String key : keys) {
            changes.add(new EventLog.Change(revision, key, created(key, revision)));
        }
        return this;
    }

    /** The old primary lists it. */
    StandbyHistoryFixture listed(long revision, String key) {
        lost.add(new Promotion.Lost(revision, key, created(key, revision), null));
        return this;
    }

    /** a was lost since then, and b has nothing newer than the shared revision. */
    PromotionHistoryRewriter promotion(long sharedRevision, long sentNanos, long endedNanos) {
        return new PromotionHistoryRewriter(List.of(
                new Promotion(3, false, sharedRevision, SKIPPED, sentNanos, endedNanos, Promotion.NEVER, lost)));
    }
}
