package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.archive.ModelStore.Stored;
import io.lockstep.node.archive.ModelStore.Write;
import io.lockstep.node.archive.plan.PlanRefusedException;
import io.lockstep.node.archive.plan.RestoreCoverage;
import io.lockstep.node.archive.plan.RestorePlan;
import io.lockstep.node.archive.plan.RestorePlanner;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.base.position.TimeToLogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Every response is the true state, or a refusal whose advice leads to it. Without trouble, nothing is refused. */
final class ArchiveModelTest {
    private static final Pattern CHOICE = Pattern.compile("--at (\\w+)(?: --run (\\w+))?");
    private static final Pattern RUN = Pattern.compile("--run (\\w+)");
    private static final long CLOCK_ERROR_MILLIS = 1_000;

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private ModelArchiveHistory life;
    private RestorePlanner planner;
    private List<LogBranch> branches;

    @Test
    void hundredsOfLives_keepThePromise() {
        live(Long.getLong("archive.firstSeed", 0), Integer.getInteger("archive.seeds", Seeds.scaled(500)));
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void manyLives_keepThePromise() {
        live(0, 100_000);
    }

    private void live(long firstSeed, int seeds) {
        List<String> broken = new ArrayList<>();
        for (long seed = firstSeed; seed < firstSeed + seeds && broken.size() < 10; seed++) {
            try {
                life = new ModelArchiveHistory(seed);
                question();
            } catch (AssertionError | IOException | RuntimeException e) {
                broken.add("seed " + seed + ": " + e);
            }
        }
        outcomes.forEach((outcome, count) -> System.out.println(outcome + ": " + count));
        assertThat(broken).isEmpty();
    }

    private void require(boolean holds, String what, Object detail) {
        if (!holds) {
            throw new AssertionError(what + " with " + life.troubles + ": " + detail);
        }
    }

    private void count(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    private Stored stored(ObjectName name) {
        return life.store.objects.get(name);
    }

    /** Asks for times in the window, each shortly before an object, so that short troubles are hit too. */
    private void question() throws IOException {
        Catalog catalog = new Catalog(life.store.names);
        branches = catalog.branches();
        planner = new RestorePlanner(catalog, life.store, life.now);
        askLatest();
        long oldest = Math.max(life.clusters.get(0).bornMillis, life.now - ModelCluster.RETENTION.toMillis())
                + CLOCK_ERROR_MILLIS;
        List<ObjectName> names = life.store.names.all();
        for (int i = 0; i < 8; i++) {
            ObjectName name = names.get(life.random.nextInt(names.size()));
            askTime(
                    Math.max(
                            oldest,
                            stored(name).trueMillis()
                                    - CLOCK_ERROR_MILLIS
                                    - life.random.nextInt(1 << life.random.nextInt(10, 25))),
                    oldest);
        }
    }

    private Write restore(RestoreTarget target, String run) throws IOException {
        return life.store
                .follow(planner.plan(target, run == null ? "" : run, note -> {}))
                .orElseThrow(() -> planner.lacksBaseFor(target));
    }

    private void askLatest() throws IOException {
        try {
            RestorePlan plan = planner.plan(RestoreTarget.LATEST, "", note -> {});
            Write state = life.store.follow(plan).orElseThrow();
            ModelCluster owner = life.writers.get(plan.range().last().run());
            for (LogBranch branch : branches) {
                Stored end = stored(branch.end());
                boolean isIncluded =
                        owner.log.contains(end.last()) && end.last().index() <= state.index();
                require(
                        isIncluded || end.last().revision() == 1 || end.last().trueMillis() < owner.restoredMillis,
                        "latest lacks a write",
                        end.last());
            }
            count("latest: true");
        } catch (PlanRefusedException refused) {
            count("latest: " + refused.why());
            require(
                    life.clusters.size() > 1 || life.troubles.contains(ModelArchiveHistory.Trouble.LOST_OBJECTS),
                    "latest is refused",
                    refused);
            for (var choice : CHOICE.matcher(refused.getMessage()).results().toList()) {
                Write state = restore(RestoreTarget.LATEST, choice.group(2));
                require(
                        refused.getMessage().contains("(revision " + state.revision() + ")"),
                        "the advice misleads",
                        refused);
            }
        }
    }

    private void askTime(long millis, long oldest) throws IOException {
        try {
            count("time: " + judge(millis, ""));
        } catch (PlanRefusedException refused) {
            count("time: " + refused.why());
            require(!life.troubles.isEmpty(), "a time is refused", refused);
            checkRefusal(millis, refused);
            if (refused.why() == PlanRefusedException.Why.MISSING_OBJECT
                    && life.clusters.size() == 1
                    && !hasUnnoticeableClock(millis)) {
                RestoreCoverage coverage = planner.coverage(RestoreTarget.time(oldest));
                require(
                        !coverage.gaps().isEmpty()
                                || branches.stream()
                                        .anyMatch(branch -> branch.bases().isEmpty()),
                        "verify passes",
                        refused);
            }
        }
    }

    private String judge(long millis, String run) throws IOException {
        Write state = restore(RestoreTarget.time(millis), run);
        if (truths(millis).contains(state)) {
            return "true";
        }
        if (wasOffWith(state, millis)) {
            return "true for disks that were off, and later continued their chain";
        }
        require(
                hasUnnoticeableClock(millis),
                "a time gives a wrong state",
                millis + " " + state + " " + truths(millis));
        return "by a wrong clock that nothing contradicts";
    }

    private boolean wasOffWith(Write state, long millis) {
        return state.trueMillis() <= millis
                && life.clusters.stream()
                        .anyMatch(later -> later.bornMillis > millis
                                && later.at(later.bornMillis).equals(Optional.of(state)));
    }

    private List<Write> truths(long millis) {
        List<Write> states = new ArrayList<>();
        for (ModelCluster cluster : life.clusters) {
            cluster.at(millis - CLOCK_ERROR_MILLIS).ifPresent(states::add);
            cluster.at(millis + CLOCK_ERROR_MILLIS).ifPresent(states::add);
            cluster.log.stream()
                    .filter(write -> Math.abs(write.trueMillis() - millis) <= CLOCK_ERROR_MILLIS)
                    .forEach(states::add);
        }
        return states;
    }

    private void checkRefusal(long millis, PlanRefusedException refused) throws IOException {
        boolean isLed = false;
        if (refused.why() == PlanRefusedException.Why.SEVERAL_HISTORIES) {
            for (var choice : RUN.matcher(refused.getMessage()).results().toList()) {
                try {
                    isLed |= judge(millis, choice.group(1)).startsWith("true");
                } catch (PlanRefusedException again) {
                    require(again.why() != refused.why(), "the advice loops", again);
                    isLed |= leadsToTruth(millis, again);
                }
            }
        }
        require(
                isLed || leadsToTruth(millis, refused) || !isArchived(millis) || hasUnnoticeableClock(millis),
                "the advice misses the true state",
                refused);
    }

    private boolean leadsToTruth(long millis, PlanRefusedException refused) throws IOException {
        LongSummaryStatistics offered = new LongSummaryStatistics();
        for (var choice : CHOICE.matcher(refused.getMessage()).results().toList()) {
            long revision = Long.parseLong(choice.group(1));
            require(
                    restore(RestoreTarget.revision(revision), choice.group(2)).revision() == revision,
                    "the advice misleads",
                    refused);
            offered.accept(revision);
        }
        return truths(millis).stream()
                .anyMatch(state -> state.revision() >= offered.getMin() && state.revision() <= offered.getMax());
    }

    /** Whether a cluster that ran at that time has archived it. */
    private boolean isArchived(long millis) {
        return branches.stream()
                .anyMatch(branch -> !branch.bases().isEmpty()
                        && stored(branch.bases().get(0)).trueMillis() < millis - CLOCK_ERROR_MILLIS
                        && branch.segments().stream()
                                .filter(name -> stored(name).trueMillis() > millis + CLOCK_ERROR_MILLIS)
                                .findFirst()
                                .flatMap(name -> life.writers.get(name.run()).at(millis))
                                .isPresent());
    }

    /** Whether a wrong stamp lies on the other side of the time, uncontradicted: a name by the names, an entry in its segment. */
    private boolean hasUnnoticeableClock(long millis) {
        for (LogBranch branch : branches) {
            List<Write> names = branch.segments().stream()
                    .map(name -> new Write(0, 0, 0, stored(name).trueMillis(), name.millis()))
                    .toList();
            for (int i = 0; i < names.size(); i++) {
                List<Write> entries =
                        stored(branch.segments().get(i)).log().stream().skip(1).toList();
                List<Write> near = Stream.concat(entries.stream(), names.subList(Math.max(0, i - 1), i + 1).stream())
                        .toList();
                boolean hasRightNames = near.stream()
                        .skip(entries.size())
                        .noneMatch(name -> isContradicted(name, names) && isAcross(name, millis));
                if ((isAcross(names.get(i), millis) && !isContradicted(names.get(i), names))
                        || (hasRightNames
                                && entries.stream()
                                        .anyMatch(entry -> isAcross(entry, millis) && !isContradicted(entry, near)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isAcross(Write write, long millis) {
        return (write.stamp() <= millis) != (write.trueMillis() <= millis);
    }

    private boolean isContradicted(Write wrong, List<Write> stamps) {
        long direction = Long.signum(wrong.stamp() - wrong.trueMillis());
        return TimeToLogPosition.isFuture(wrong.stamp(), life.now)
                || stamps.stream()
                        .anyMatch(other -> !TimeToLogPosition.isFuture(other.stamp(), life.now)
                                && direction * (other.trueMillis() - wrong.trueMillis()) > 0
                                && direction * (wrong.stamp() - other.stamp()) > 20_000);
    }
}
