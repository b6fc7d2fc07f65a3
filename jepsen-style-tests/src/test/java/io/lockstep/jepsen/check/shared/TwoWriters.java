package io.lockstep.jepsen.check.shared;

import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Evidence;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Answer;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Restore;
import io.lockstep.jepsen.history.Rival;
import io.lockstep.jepsen.history.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A hand-made history of one key at two sites. Each step takes a second. A value starts with the name of the site that
 * writes it, such as {@code a1}; {@code a-} is a deletion by site a, and {@code -} is an absent key.
 */
final class TwoWriters {
    static final String ABSENT = "-";
    static final Ending.Counters STILL = new Ending.Counters(9, 9, 9, 0, true);
    private static final long STEP_NANOS = 1_000_000_000;

    private final SharedPrefix prefix;
    private final String key;
    private final List<Operation> history = new ArrayList<>();
    private final List<Restore> restores = new ArrayList<>();
    private Ending.Counters counters = STILL;
    private boolean clocksMoved;
    private long nowNanos;
    private long backupNanos;

    TwoWriters(SharedPrefix prefix) {
        this.prefix = prefix;
        this.key = prefix.text() + "k";
    }

    TwoWriters write(String value, String replaced) {
        return add(value, replace(value, false), Outcome.OK, seeing(replaced, List.of()));
    }

    TwoWriters writeAtSites(String value, String replaced, Long... missing) {
        return add(value, replace(value, true), Outcome.OK, seeing(replaced, List.of(missing)));
    }

    TwoWriters write(String value, Outcome outcome) {
        return add(value, replace(value, false), outcome, null);
    }

    TwoWriters resolve(String value, boolean succeeded, String... replaces) {
        Action action = new Action.Resolve(key, rivals(replaces), isDeletion(value) ? null : value);
        return add(value, action, Outcome.OK, new Answer(1, succeeded, List.of()));
    }

    TwoWriters read(String site, String value) {
        return add(site, new Action.Read(key, Consistency.LINEARIZABLE), Outcome.OK, seeing(value, List.of()));
    }

    TwoWriters lag(String site, long millis) {
        return add(site, new Action.AskLag(prefix.text()), Outcome.OK, new Answer(1, true, List.of(), millis));
    }

    TwoWriters idle(int seconds) {
        nowNanos += seconds * STEP_NANOS;
        return this;
    }

    TwoWriters backUp() {
        backupNanos = nowNanos;
        return this;
    }

    /** Ends a restore from the last backup: the site has caught up. */
    TwoWriters restored(String site, SharedPrefix... copied) {
        restores.add(new Restore(site, backupNanos, nowNanos, Set.of(copied), 0));
        return idle(1);
    }

    TwoWriters dropped(int versionsAtEachSite) {
        counters = new Ending.Counters(9, 9, 9, versionsAtEachSite, true);
        return this;
    }

    TwoWriters withMovedClocks() {
        clocksMoved = true;
        return this;
    }

    /** Returns the checkers that object if both sites end with these versions, of which the first is visible. */
    List<String> objectorsTo(String... versions) {
        return objectorsTo(member("a", versions), member("b", versions), counters);
    }

    List<String> objectorsTo(Ending.Member first, Ending.Member second, Ending.Counters later) {
        Ending ending = new Ending(
                List.of(first, second), List.of(counters, counters), List.of(counters, later), restores, clocksMoved);
        return SharedChecks.of(new Evidence(history, 0, Map.of()), ending).stream()
                .filter(result -> result.verdict() == Verdict.INVALID)
                .map(CheckResult::checker)
                .toList();
    }

    Ending.Member member(String site, String... versions) {
        return new Ending.Member(
                site,
                isDeletion(versions[0]) ? Map.of() : Map.of(key, versions[0]),
                versions.length == 1 ? List.of() : rivals(versions));
    }

    private List<Rival> rivals(String... values) {
        return Arrays.stream(values)
                .map(value -> new Rival(key, 1, 1, value.substring(0, 1), isDeletion(value) ? null : value))
                .toList();
    }

    private static boolean isDeletion(String value) {
        return value.endsWith(ABSENT);
    }

    private Action replace(String value, boolean awaitsSites) {
        return isDeletion(value)
                ? new Action.Replace(Map.of(), List.of(key), awaitsSites)
                : new Action.Replace(Map.of(key, value), List.of(), awaitsSites);
    }

    private Answer seeing(String value, List<Long> missing) {
        List<Version> found = isDeletion(value) ? List.of() : List.of(new Version(key, value, 1, 1, 1));
        return new Answer(1, true, found, Answer.UNPROVEN, new Answer.Acknowledged(true, missing));
    }

    private TwoWriters add(String site, Action action, Outcome outcome, Answer answer) {
        int node = site.startsWith("a") ? 1 : 2;
        history.add(
                new Operation(history.size(), node, node, action, nowNanos, nowNanos + 1, outcome, answer, "error"));
        return idle(1);
    }
}
