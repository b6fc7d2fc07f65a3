package io.lockstep.harness.cluster;

import io.lockstep.harness.process.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Members that stop themselves between two steps of a read (SIGSTOP), and go on when this sends SIGCONT, after a time that
 * chance decides. A file for each member tells it at which steps; without the file it stops nowhere. Nemesis thread.
 */
final class StepStops {
    /** As the server knows it. */
    static final String PROPERTY = "lockstep.test.stop-at";

    /** In the order in which they take turns; more often those after which a wrong bound could be published. */
    static final List<String> STEPS = List.of(
            "view",
            "answered",
            "applied",
            "answered",
            "asked",
            "answered",
            "proof",
            "applied",
            "answered",
            "marked",
            "published");

    private static final Pattern STOPPED = Pattern.compile("test stop at (\\w+)");
    private static final int MIN_STOP_MILLIS = 30;
    private static final int MAX_STOP_MILLIS = 1_500;
    private static final long LOOK_MILLIS = 10;
    private static final long MORE_NANOS = 500_000_000;
    private static final long MAX_LONGER_NANOS = 20_000_000_000L;
    /** Longer than a member takes to see that its file is gone. */
    private static final long CALM_NANOS = 400_000_000;

    private final Path folder;
    private final List<Member> members;

    StepStops(Path folder, List<Member> members) {
        this.folder = folder;
        this.members = members;
    }

    static Path fileOf(Path folder, String member) {
        return folder.resolve(member + ".stops");
    }

    /**
     * Lets all members stop themselves for some time, and for longer if there is a step at which none ever did: chance may need
     * it. Returns what went wrong, or an empty text.
     *
     * @param seed decides how long each stops
     */
    String during(long millis, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, Integer> before = counts();
        members.forEach(this::allow);
        attend(random, System.nanoTime() + millis * 1_000_000);
        long patienceNanos = System.nanoTime() + MAX_LONGER_NANOS;
        while (counts().containsValue(0) && System.nanoTime() - patienceNanos < 0) {
            attend(random, System.nanoTime() + MORE_NANOS);
        }
        members.forEach(this::forbid);
        attend(random, System.nanoTime() + CALM_NANOS);
        Map<String, Integer> after = counts();
        return after.equals(before) ? "no member stopped itself" : "";
    }

    private void allow(Member member) {
        try {
            Files.writeString(fileOf(folder, member.address().name()), String.join(",", STEPS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forbid(Member member) {
        try {
            Files.deleteIfExists(fileOf(folder, member.address().name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Continues whoever is stopped, each after its time; ends when the time is over and nobody is stopped. */
    private void attend(SplittableRandom random, long untilNanos) {
        Map<Member, Long> goOnNanos = new HashMap<>();
        while (System.nanoTime() - untilNanos < 0 || !goOnNanos.isEmpty()) {
            for (Member member : members) {
                if (!member.isStopped()) {
                    continue;
                }
                long now = System.nanoTime();
                if (!goOnNanos.containsKey(member)) {
                    double share = random.nextDouble();
                    // Only one stops for long at a time: no bound can be wrong unless the others acknowledge writes
                    // meanwhile.
                    long moreMillis = goOnNanos.isEmpty() ? (long) (share * share * MAX_STOP_MILLIS) : 0;
                    goOnNanos.put(member, now + (MIN_STOP_MILLIS + moreMillis) * 1_000_000);
                } else if (now - goOnNanos.getOrDefault(member, now) >= 0) {
                    member.resume();
                    goOnNanos.remove(member);
                }
            }
            Pause.millis(LOOK_MILLIS);
        }
    }

    /** How often members have stopped at each step so far. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        STEPS.forEach(step -> counts.put(step, 0));
        for (Member member : members) {
            // Not as UTF-8: a killed process may leave half a character.
            try (Stream<String> lines = Files.lines(member.log(), StandardCharsets.ISO_8859_1)) {
                lines.map(STOPPED::matcher)
                        .filter(Matcher::find)
                        .forEach(found -> counts.merge(found.group(1), 1, Integer::sum));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return counts;
    }
}
