package io.lockstep.cli.walk;

import io.lockstep.cli.KvRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Types {@code kv} commands, follows the advice that they print, and reads in the manual what each one may lose. */
final class Operator {
    private static final Pattern ADVICE = Pattern.compile("\"kv ([^\"]+)\"");

    private static final Pattern CHOICE = Pattern.compile("--(at|rev) (\\d+|latest)\\b(?!-)( --run \\w+)?");

    /** Commands that only show something. */
    private static final Pattern READ_ONLY = Pattern.compile("(site (status|lost|verify)|alarm list|conflicts|get).*");

    /** What one command has printed. */
    record Said(int exitCode, String text) {
        boolean ok() {
            return exitCode == 0;
        }

        /** The commands that the text advises, without their "kv". */
        List<String> advice() {
            return ADVICE.matcher(text)
                    .results()
                    .map(found -> found.group(1))
                    .filter(command -> !READ_ONLY.matcher(command).matches())
                    .toList();
        }

        /** The options that a refusal offers in place of a time or "latest". */
        List<String> choices() {
            return CHOICE.matcher(text)
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .toList();
        }
    }

    private final World world;

    Operator(World world) {
        this.world = world;
    }

    /** Runs a command at a machine. No word of it has a space. */
    Said kv(WalkMachine at, String command) {
        Map<String, String> environment = new HashMap<>(Map.of("LOCKSTEP_ENDPOINTS", at.localAddress()));
        if (world.setup.users()) {
            environment.put("LOCKSTEP_USER", WalkMachine.USER + ":" + WalkMachine.PASSWORD);
        }
        KvRun.Result result = new KvRun(environment, world.desk()).run(command.split(" "));
        Said said = new Said(result.exitCode(), result.out() + result.err());
        world.log(at + "$ kv " + command + (said.ok() ? "" : "    # exit " + said.exitCode())
                + said.text().lines().limit(12).map(line -> "\n    " + line).collect(Collectors.joining()));
        allowFor(target(at, command), command, said);
        return said;
    }

    /** Repeats a command that a procedure needs until it succeeds. */
    Said insist(WalkMachine at, String command) {
        List<Said> tries = new ArrayList<>();
        if (!Oracles.within(
                World.TIMEOUT,
                () -> tries.add(kv(at, command)) && tries.get(tries.size() - 1).ok())) {
            throw new Violation("O7 a step of a documented procedure keeps failing", "kv " + command);
        }
        return tries.get(tries.size() - 1);
    }

    private WalkMachine target(WalkMachine at, String command) {
        return world.places.stream()
                .filter(place -> command.matches(
                        ".*--endpoints (http://)?(" + place.address() + "|" + place.localAddress() + ")\\b.*"))
                .findFirst()
                .orElse(at);
    }

    /** The exceptions to the oracles. Each quotes the sentence of the manual that allows it. */
    private void allowFor(WalkMachine at, String command, Said said) {
        if ((command.startsWith("site follow") && said.ok()) || said.text().contains(" from now on")) {
            // sites.md: "kv site follow --force deletes the changes that only this site has." O1 wants them saved.
            world.ledger.allowOlderValues(at);
            at.history = new Object(); // It gets that of its source when it has caught up.
        }
        if (command.startsWith("site detach") && said.ok()) {
            // sites.md: "A detached site is independent: neither site stops the other, and nothing is merged."
            at.history = new Object();
            world.leaveOrder();
        }
        if (command.startsWith("site forget") || command.matches("site promote.*--force.*")) {
            // sites.md: "The leading site waits only for standbys that have registered with it", and "The lease
            // protects against the source, but not against another standby."
            world.leaveLease();
        }
        if (command.contains("--merge")) {
            // shared-prefixes.md, on --merge: "A key that only one site had deleted may come back".
            world.ledger.allowDeletedKeys();
            // There too: a key from before the sharing "ranks below every write to a shared key, and stays listed".
            world.places.stream()
                    .filter(site -> site.seen()
                            .filter(observed -> observed.shares().isEmpty())
                            .isPresent())
                    .forEach(world.ledger::allowOlderValues);
        }
        if (command.contains("--copy")) {
            // shared-prefixes.md, on --copy: the site "replaces its keys with those of the other". O1 still holds.
            world.ledger.allowOlderValues(at);
            world.others(at).stream()
                    .filter(other -> world.sourceOf(other).equals(Optional.of(at)))
                    .forEach(world.ledger::allowOlderValues);
        }
        if (command.matches("site unshare.*--force.*")) {
            // kv help site unshare, on --force: "Hidden versions are lost here."
            at.seen()
                    .ifPresent(observed ->
                            world.ledger.excuse(value -> observed.conflicts().contains(value)
                                    && !observed.data().containsValue(value)));
        }
    }

    /**
     * Runs what the first line "problem" of a site's status advises, and what those commands advise in turn. If the line has
     * alternatives, recovery.md says: "the last one ends the outage". Returns the commands that were run.
     */
    List<String> obey(WalkMachine at, int most) {
        String problem = kv(at, "site status")
                .text()
                .lines()
                .filter(line -> line.startsWith("problem: "))
                .findFirst()
                .orElse("");
        List<String> done = new ArrayList<>();
        List<String> advice = new Said(0, problem).advice();
        while (!advice.isEmpty() && done.size() < most) {
            String command = advice.get(advice.size() - 1);
            if (done.contains(command)) {
                break;
            }
            done.add(command);
            advice = kv(at, command).advice();
        }
        return done;
    }
}
