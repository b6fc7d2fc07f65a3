package io.lockstep.cli.walk;

import io.lockstep.cli.walk.Action.Outcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the walks, and runs them on several threads. A violation ends its walk, and the others continue. */
final class Walks {
    static final int SEEDED_STEPS = 25;

    /** A regular expression for steps that no pair and no seeded walk takes, such as those of a known fault. */
    private static final String LEFT_OUT = System.getProperty("walk.without", "");

    /** Some walks in one set-up. */
    private interface Job {
        void run(Runner runner) throws IOException;
    }

    private final Path folder;
    private final Report report;

    /** Filled before the run. The walkers' threads then take from the queues. */
    private final Map<Setup, Queue<Job>> jobs = new LinkedHashMap<>();

    private final long deadline;

    /** @param limit no walk begins after this time */
    Walks(Path folder, Report report, Duration limit) {
        this.folder = folder;
        this.report = report;
        this.deadline = System.nanoTime() + limit.toNanos();
    }

    private static List<Step> stepsOf(Setup setup, List<String> names) {
        return Stream.of(Action.values())
                .flatMap(action ->
                        names.stream().filter(at -> action.belongsTo(setup, at)).map(at -> new Step(action, at)))
                .filter(step -> !step.toString().matches(LEFT_OUT))
                .toList();
    }

    private Queue<Job> jobsOf(Setup setup) {
        return jobs.computeIfAbsent(setup, any -> new ConcurrentLinkedQueue<>());
    }

    /** Adds walks that are given as text, such as "standby: crash a, promote b; shared: cut a". */
    void add(String walks) {
        for (String walk : walks.split(";")) {
            String[] parts = walk.split(":", 2);
            add(Setup.parse(parts[0]), Step.parse(parts[1]));
        }
    }

    private void add(Setup setup, List<Step> steps) {
        jobsOf(setup).add(runner -> runner.walk(steps));
    }

    /** Adds the ordered pairs of steps whose text, such as "crash a, promote b", matches a regular expression. */
    void addPairs(Setup setup, String pattern) {
        for (Step first : stepsOf(setup, setup.distinctNames())) {
            List<Step> seconds = stepsOf(setup, setup.names()).stream()
                    .filter(second -> Step.text(List.of(first, second)).matches(pattern))
                    .toList();
            if (!seconds.isEmpty()) {
                jobsOf(setup).add(runner -> runner.pairs(first, seconds));
            }
        }
    }

    /** Adds a walk that uses a random third of the actions. Without starts and repairs it would soon be over. */
    void addSeeded(Setup setup, long seed) {
        Random random =
                new Random(new Random(seed).nextLong() + setup.toString().hashCode());
        List<Step> all = stepsOf(setup, setup.names());
        List<Action> actions =
                new ArrayList<>(all.stream().map(Step::action).distinct().toList());
        Collections.shuffle(actions, random);
        List<Action> chosen = new ArrayList<>(actions.subList(0, actions.size() / 3));
        chosen.addAll(List.of(Action.START, Action.MEND_NETWORK, Action.DISARM));
        List<Step> usable =
                all.stream().filter(step -> chosen.contains(step.action())).toList();
        List<Step> steps = random.ints(10 * SEEDED_STEPS, 0, usable.size())
                .mapToObj(usable::get)
                .toList();
        add(setup, steps);
    }

    /** Runs all that was added, and returns the failures. */
    List<Report.Failure> run(int walkers) throws InterruptedException, ExecutionException {
        report.plan(jobs.values().stream().mapToInt(Queue::size).sum());
        ExecutorService threads = Executors.newFixedThreadPool(walkers);
        try {
            List<Callable<Void>> runners =
                    IntStream.range(0, walkers).mapToObj(Runner::new).collect(Collectors.toList());
            for (Future<Void> done : threads.invokeAll(runners)) {
                done.get();
            }
            return report.finish();
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean isLate() {
        return System.nanoTime() - deadline > 0;
    }

    /** One thread, with the walker of its current set-up. */
    private final class Runner implements Callable<Void> {
        private final int number;
        private @Nullable Walker walker;

        Runner(int number) {
            this.number = number;
        }

        /** Each thread begins with another set-up and stays with it, because building one takes seconds. */
        @Override
        public Void call() throws IOException {
            List<Setup> setups = new ArrayList<>(jobs.keySet());
            Collections.rotate(setups, -number);
            try {
                for (Setup setup : setups) {
                    runJobsOf(setup);
                }
                return null;
            } finally {
                close();
            }
        }

        private void runJobsOf(Setup setup) throws IOException {
            Queue<Job> queue = jobs.get(setup);
            for (Job job = queue.poll(); job != null && !isLate(); job = queue.poll()) {
                if (walker == null || !walker.setup().equals(setup)) {
                    use(setup);
                }
                job.run(this);
                report.jobDone();
            }
        }

        private void use(Setup setup) throws IOException {
            close();
            walker = new Walker(setup, Files.createTempDirectory(folder, "walker"));
        }

        void walk(List<Step> steps) throws IOException {
            Report.Failure failure = attempt(() -> takeAll(steps, true));
            report.count(walker.setup(), "walks");
            if (failure != null) {
                fail(failure);
            }
        }

        private void takeAll(List<Step> steps, boolean counted) throws IOException {
            walker.begin();
            for (Step step : steps) {
                if (walker.taken().size() < SEEDED_STEPS && walker.take(step) != Outcome.SKIPPED && counted) {
                    report.count(walker.setup(), "steps");
                }
            }
            walker.end();
        }

        /** A second step that changes nothing leaves the machines ready for the next one, which saves most starts. */
        void pairs(Step first, List<Step> seconds) throws IOException {
            Queue<Step> left = new ArrayDeque<>(seconds);
            while (!left.isEmpty() && !isLate()) {
                int before = left.size();
                Report.Failure failure = attempt(() -> takePairs(first, left));
                if (failure != null) {
                    fail(failure);
                    if (left.size() == before) {
                        return; // The first step fails alone.
                    }
                }
            }
        }

        private void takePairs(Step first, Queue<Step> seconds) throws IOException {
            walker.begin();
            Outcome outcome = walker.take(first);
            if (outcome != Outcome.CHANGED) {
                report.count(walker.setup(), "first steps without effect");
                seconds.clear();
                if (outcome == Outcome.UNCHANGED) {
                    walker.restartUnchanged(first.at());
                }
                return;
            }
            do {
                outcome = walker.take(seconds.remove());
                report.count(
                        walker.setup(),
                        switch (outcome) {
                            case SKIPPED -> "pairs that don't apply";
                            case UNCHANGED -> "pairs without effect";
                            case CHANGED -> "pairs with effect";
                        });
            } while (outcome != Outcome.CHANGED && !seconds.isEmpty());
            walker.end();
        }

        private interface Attempt {
            void run() throws IOException;
        }

        private Report.@Nullable Failure attempt(Attempt attempt) throws IOException {
            try {
                attempt.run();
                return null;
            } catch (Violation violation) {
                return failure(violation.rule(), violation.getMessage());
            } catch (RuntimeException broken) {
                StringWriter trace = new StringWriter();
                broken.printStackTrace(new PrintWriter(trace));
                Report.Failure failure = failure("the walk broke", trace.toString());
                use(walker.setup());
                return failure;
            }
        }

        private Report.Failure failure(String rule, String message) {
            return new Report.Failure(walker.setup(), walker.taken(), rule, message, walker.transcript());
        }

        /** Threads don't repeat, so the only way to a short failure is to drop steps and try again. */
        private void fail(Report.Failure failure) throws IOException {
            Report.Failure shortest = failure;
            if (report.found(failure)) {
                for (int size = shortest.steps().size() / 2; size > 0; size /= 2) {
                    shortest = withoutRuns(shortest, size);
                }
                report.shortened(failure, shortest);
            }
        }

        private Report.Failure withoutRuns(Report.Failure failure, int size) throws IOException {
            Report.Failure shortest = failure;
            int from = 0;
            while (from + size <= shortest.steps().size() && !isLate()) {
                List<Step> fewer = new ArrayList<>(shortest.steps());
                fewer.subList(from, from + size).clear();
                Report.Failure again = attempt(() -> takeAll(fewer, false));
                if (again != null && again.rule().equals(failure.rule())) {
                    shortest = again;
                } else {
                    from += size;
                }
            }
            return shortest;
        }

        private void close() {
            if (walker != null) {
                walker.close();
            }
        }
    }
}
