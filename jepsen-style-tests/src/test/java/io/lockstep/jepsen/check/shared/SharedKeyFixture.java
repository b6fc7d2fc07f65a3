package io.lockstep.jepsen.check.shared;

import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.history.SiteRestore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A hand-made history of one key at two sites. Each step takes a second. A value starts with the name of the site that
 * writes it, such as {@code a1}; {@code a-} is a deletion by site a, and {@code -} is an absent key.
 */
final class SharedKeyFixture {
    static final String ABSENT = "-";
    static final FinalSiteState.Counters STILL = new FinalSiteState.Counters(9, 9, 9, 0, true);
    private static final long STEP_NANOS = 1_000_000_000;

    private final SharedPrefix prefix;
    private final String key;
    private final List<Operation> history = new ArrayList<>();
    private final List<SiteRestore> restores = new ArrayList<>();
    private FinalSiteState.Counters counters = STILL;
    private boolean clocksMoved;
    private long nowNanos;
    private long backupNanos;

    SharedKeyFixture(SharedPrefix prefix) {
        this.prefix = prefix;
        this.key = prefix.text() + "k";
    }

    SharedKeyFixture write(String value, String replaced) {
        return add(value, replace(value, false), Outcome.OK, seeing(replaced, List.of()));
    }

    SharedKeyFixture writeAtSites(String value, String replaced, Long... missing) {
        return add(value, replace(value, true), Outcome.OK, seeing(replaced, List.of(missing)));
    }

    SharedKeyFixture write(String value, Outcome outcome) {
        return add(value, replace(value, false), outcome, null);
    }

    SharedKeyFixture resolve(String value, boolean succeeded, String... replaces) {
        Action action = new Action.Resolve(key, rivals(replaces), isDeletion(value) ? null : value);
        return add(value, action, Outcome.OK, new Response(1, succeeded, List.of()));
    }

    SharedKeyFixture read(String site, String value) {
        return add(site, new Action.Read(key, Consistency.LINEARIZABLE), Outcome.OK, seeing(value, List.of()));
    }

    SharedKeyFixture lag(String site, long millis) {
        return add(site, new Action.AskLag(prefix.text()), Outcome.OK, new Response(1, true, List.of(), millis));
    }

    SharedKeyFixture idle(int seconds) {
        nowNanos += seconds * STEP_NANOS;
        return this;
    }

    SharedKeyFixture backUp() {
        backupNanos = nowNanos;
        return this;
    }

    /** Ends a restore from the last backup: the site has caught up. */
    SharedKeyFixture restored(String site, SharedPrefix... copied) {
        restores.add(new SiteRestore(site, backupNanos, nowNanos, Set.of(copied), 0));
        return idle(1);
    }

    SharedKeyFixture dropped(int versionsAtEachSite) {
        counters = new FinalSiteState.Counters(9, 9, 9, versionsAtEachSite, true);
        return this;
    }

    SharedKeyFixture withMovedClocks() {
        clocksMoved = true;
        return this;
    }

    /** Returns the checkers that object if both sites end with these versions, of which the first is visible. */
    List<String> objectorsTo(String... versions) {
        return objectorsTo(member("a", versions), member("b", versions), counters);
    }

    List<String> objectorsTo(FinalSiteState.Member first, FinalSiteState.Member second, FinalSiteState.Counters later) {
        FinalSiteState finalState = new FinalSiteState(
                List.of(first, second), List.of(counters, counters), List.of(counters, later), restores, clocksMoved);
        return SharedPrefixCheckers.of(new CheckerInput(history, 0, Map.of()), finalState).stream()
                .filter(result -> result.verdict() == Verdict.INVALID)
                .map(CheckResult::checker)
                .toList();
    }

    FinalSiteState.Member member(String site, String... versions) {
        return new FinalSiteState.Member(
                site,
                isDeletion(versions[0]) ? Map.of() : Map.of(key, versions[0]),
                versions.length == 1 ? List.of() : rivals(versions));
    }

    private List<ConflictingVersion> rivals(String... values) {
        return Arrays.stream(values)
                .map(value ->
                        new ConflictingVersion(key, 1, 1, value.substring(0, 1), isDeletion(value) ? null : value))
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

    private Response seeing(String value, List<Long> missing) {
        List<KeyVersion> found = isDeletion(value) ? List.of() : List.of(new KeyVersion(key, value, 1, 1, 1));
        return new Response(1, true, found, Response.UNPROVEN, new Response.Acknowledged(true, missing));
    }

    private SharedKeyFixture add(String site, Action action, Outcome outcome, Response response) {
        int node = site.startsWith("a") ? 1 : 2;
        history.add(
                new Operation(history.size(), node, node, action, nowNanos, nowNanos + 1, outcome, response, "error"));
        return idle(1);
    }
}
