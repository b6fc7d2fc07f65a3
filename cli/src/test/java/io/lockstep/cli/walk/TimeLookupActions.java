package io.lockstep.cli.walk;

import io.lockstep.cli.walk.Action.Outcome;
import io.lockstep.cli.walk.Operator.Said;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the past hard to find, and asks for it. O8: each response is the true state, or a refusal that leads to it. */
record TimeLookupActions(World world, Operator operator, Oracles oracles) {
    private static final String KEY = "moment";
    private static final Pattern REVISION = Pattern.compile("(?:\"revision\":|had revision) ?(\\d+)");

    /** A true time between two writes of {@link #KEY}, the value of the first, and the revisions of both. */
    private record Moment(String time, String value, long from, long until) {}

    Outcome passWithClock(WalkMachine at, Duration error) {
        boolean archives = isArchiving(at);
        List<Moment> moments = new ArrayList<>();
        for (Duration shift : List.of(Duration.ZERO, error, Duration.ZERO)) {
            world.note("the clock of " + at + " is wrong by " + shift);
            at.clock.shiftTo(shift);
            mark(at).ifPresent(moments::add);
        }
        for (Moment moment : moments.size() == 3 ? moments : List.<Moment>of()) {
            askHistory(at, moment);
            if (archives) {
                askArchive(at, moment);
            }
        }
        return Outcome.CHANGED;
    }

    /** @param loss gives the site an older disk, or an empty one */
    Outcome fork(WalkMachine at, Consumer<WalkMachine> loss) {
        if (world.setup.isCluster()) {
            return Outcome.SKIPPED;
        }
        Optional<Moment> before = archivedMark(at);
        loss.accept(at);
        oracles.settle();
        if (before.isPresent() && at.leads() && archivedMark(at).isPresent()) {
            askArchive(at, before.get());
            Said latest = restore(at, "--at latest");
            if (latest.ok() || latest.choices().size() < 2) {
                throw new Violation("O8 the operator can't choose a side of a fork", latest.text());
            }
            latest.choices().forEach(choice -> operator.insist(at, save(at, choice)));
        }
        return Outcome.CHANGED;
    }

    private Optional<Moment> mark(WalkMachine at) {
        String value = "m" + world.ledger.nextNumber();
        Optional<Long> from = revisionIn(operator.kv(at, "put " + KEY + " " + value + " -w json"));
        String time = PointInTimeActions.now();
        Optional<Long> until = revisionIn(operator.kv(at, "put " + KEY + " later -w json"));
        return from.flatMap(first -> until.map(last -> new Moment(time, value, first, last)));
    }

    private Optional<Moment> archivedMark(WalkMachine at) {
        Optional<Moment> moment = isArchiving(at) ? mark(at) : Optional.empty();
        moment.ifPresent(marked -> askArchive(at, marked));
        return moment;
    }

    private boolean isArchiving(WalkMachine at) {
        return world.setup.archive()
                && Oracles.within(Oracles.UNREST, () -> {
                    String options = "--at " + PointInTimeActions.now();
                    return Oracles.within(
                            Duration.ofSeconds(1), () -> restore(at, options).ok());
                });
    }

    private void askHistory(WalkMachine at, Moment moment) {
        ask(
                moment,
                options -> operator.kv(at, "get " + KEY + " " + options),
                said -> said.text().lines().anyMatch(moment.value()::equals));
    }

    private void askArchive(WalkMachine at, Moment moment) {
        ask(
                moment,
                options -> restore(at, options),
                said -> revisionIn(said)
                        .filter(revision -> revision >= moment.from() && revision < moment.until())
                        .isPresent());
    }

    /** A refusal is repeated for a while, because the archive lags. */
    private void ask(Moment moment, Function<String, Said> command, Predicate<Said> isTrue) {
        boolean found = Oracles.within(World.TIMEOUT, () -> {
            Said said = command.apply("--at " + moment.time());
            if (said.ok() && !isTrue.test(said)) {
                throw new Violation("O8 a time gives another state than it had", moment + ": " + said.text());
            }
            return said.ok() || follow(said, moment).stream().map(command).anyMatch(isTrue);
        });
        if (!found) {
            throw new Violation("O8 a refusal does not lead to the state of a time", moment.toString());
        }
    }

    /** Returns the offered options with the true revision, if that is among the offered ones or between them. */
    private static List<String> follow(Said refusal, Moment moment) {
        var offered = refusal.choices().stream()
                .map(choice -> choice.split(" ", -1)[1])
                .filter(word -> word.matches("\\d+"))
                .mapToLong(Long::parseLong)
                .summaryStatistics();
        long revision = Math.max(moment.from(), offered.getMin());
        return revision < moment.until() && revision <= offered.getMax()
                ? refusal.choices().stream()
                        .map(choice -> choice.replaceFirst("\\d+", String.valueOf(revision)))
                        .distinct()
                        .toList()
                : List.of();
    }

    private Said restore(WalkMachine at, String options) {
        return operator.kv(at, save(at, options));
    }

    private String save(WalkMachine at, String options) {
        return "snapshot save " + world.newFile("at.db") + " --archive " + world.archiveOf(at) + " " + options;
    }

    private static Optional<Long> revisionIn(Said said) {
        Matcher found = REVISION.matcher(said.text());
        return said.ok() && found.find() ? Optional.of(Long.parseLong(found.group(1))) : Optional.empty();
    }
}
