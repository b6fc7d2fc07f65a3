package io.lockstep.cli.walk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the walks and collects their failures, on standard output and in a file. All walkers' threads call it. */
final class Report {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

    /** Failures of one rule in one set-up mostly have one cause, and shortening takes minutes. */
    private static final int SHORTENED_OF_A_KIND = Integer.getInteger("walk.shorten", 2);

    record Failure(Setup setup, List<Step> steps, String rule, String message, String transcript) {
        /** The value of {@code -Dwalk.steps} that repeats this walk. */
        String walk() {
            return setup + ": " + Step.text(steps);
        }

        @Override
        public String toString() {
            return "-Dwalk.steps='" + walk() + "'\n" + transcript.indent(4) + "    " + message;
        }
    }

    private final Path file;
    private final long began = System.nanoTime();
    private final Map<String, Map<String, Integer>> counts = new TreeMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private long lastProgress = began;
    private int planned;
    private int done;

    Report(Path file) throws IOException {
        this.file = Files.writeString(file, "");
    }

    synchronized void plan(int jobs) {
        planned = jobs;
    }

    synchronized void jobDone() {
        done++;
    }

    synchronized void count(Setup setup, String what) {
        counts.computeIfAbsent(setup.toString(), any -> new TreeMap<>()).merge(what, 1, Integer::sum);
        if (System.nanoTime() - lastProgress > PROGRESS_INTERVAL.toNanos()) {
            lastProgress = System.nanoTime();
            print(progress());
        }
    }

    private String progress() {
        Map<String, Integer> sums = new TreeMap<>();
        counts.values().forEach(each -> each.forEach((what, count) -> sums.merge(what, count, Integer::sum)));
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        return "walk: " + Duration.ofNanos(System.nanoTime() - began).toSeconds() + " s (" + cpu.toSeconds()
                + " s of CPU), " + done + " of " + planned + " jobs, " + failures.size() + " violations, " + sums;
    }

    /** Notes a failure, and returns whether it is worth shortening. */
    synchronized boolean found(Failure failure) {
        failures.add(failure);
        print("VIOLATION " + failure);
        long alike = failures.stream()
                .filter(other ->
                        other.rule().equals(failure.rule()) && other.setup().equals(failure.setup()))
                .filter(other -> other.steps().size() > 2)
                .count();
        return failure.steps().size() > 2 && alike <= SHORTENED_OF_A_KIND;
    }

    synchronized void shortened(Failure failure, Failure shorter) {
        if (!shorter.equals(failure)) {
            failures.set(failures.indexOf(failure), shorter);
            print("SHORTENED " + shorter);
        }
    }

    /** Prints the summary, and returns the failures. */
    synchronized List<Failure> finish() {
        print(progress());
        counts.forEach((setup, each) -> print("  " + setup + ": " + each));
        failures.stream()
                .collect(Collectors.groupingBy(Failure::rule, TreeMap::new, Collectors.toList()))
                .forEach((rule, alike) -> {
                    print(alike.size() + " times " + rule);
                    alike.forEach(failure -> print("  " + failure.walk()));
                });
        return List.copyOf(failures);
    }

    private void print(String text) {
        System.out.println(text);
        try {
            Files.writeString(file, text + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
