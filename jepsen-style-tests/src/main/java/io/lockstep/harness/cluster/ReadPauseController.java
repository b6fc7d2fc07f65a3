package io.lockstep.harness.cluster;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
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
 * Makes members stop themselves (SIGSTOP) at chosen points (steps) inside a read, and resumes them (SIGCONT) after a
 * random time. A file for each member lists the steps; without that file the member never stops. Only the thread that
 * injects faults calls this class.
 */
final class ReadPauseController {

    /**
     * The points inside a read at which a member stops, in turn. A point is listed more often if a pause there could
     * lead to a wrong staleness bound.
     */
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
    private static final long POLL_MILLIS = 10;
    private static final long MORE_NANOS = 500_000_000;
    private static final long MAX_LONGER_NANOS = 20_000_000_000L;
    /** A wait that is longer than a member needs to notice that its file of stopping points is gone. */
    private static final long CALM_NANOS = 400_000_000;

    private final Path folder;
    private final List<MemberProcess> members;

    ReadPauseController(Path folder, List<MemberProcess> members) {
        this.folder = folder;
        this.members = members;
    }

    static Path fileOf(Path folder, String member) {
        return folder.resolve(member + ".stops");
    }

    /**
     * Lets all members stop themselves for some time. The time is extended until members have stopped at every stopping
     * point. Reports a problem if no member stopped.
     *
     * @param seed decides how long each stop lasts
     */
    ProblemList during(long millis, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, Integer> before = counts();
        members.forEach(this::allow);
        resumeStoppedMembers(random, System.nanoTime() + millis * 1_000_000);
        long timeoutNanos = System.nanoTime() + MAX_LONGER_NANOS;
        while (counts().containsValue(0) && System.nanoTime() - timeoutNanos < 0) {
            resumeStoppedMembers(random, System.nanoTime() + MORE_NANOS);
        }
        members.forEach(this::forbid);
        resumeStoppedMembers(random, System.nanoTime() + CALM_NANOS);
        Map<String, Integer> after = counts();
        return ProblemList.unless(!after.equals(before), "no member stopped itself");
    }

    private void allow(MemberProcess member) {
        try {
            Files.writeString(fileOf(folder, member.address().name()), String.join(",", STEPS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forbid(MemberProcess member) {
        try {
            Files.deleteIfExists(fileOf(folder, member.address().name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Resumes each stopped member after a random time. Returns when the time is over and no member is stopped. */
    private void resumeStoppedMembers(SplittableRandom random, long untilNanos) {
        Map<MemberProcess, Long> goOnNanos = new HashMap<>();
        while (System.nanoTime() - untilNanos < 0 || !goOnNanos.isEmpty()) {
            for (MemberProcess member : members) {
                if (!member.isStopped()) {
                    continue;
                }
                long now = System.nanoTime();
                if (!goOnNanos.containsKey(member)) {
                    double share = random.nextDouble();
                    // Only one member stops for long at a time, because a staleness bound can only turn out wrong if
                    // the others acknowledge writes meanwhile.
                    long moreMillis = goOnNanos.isEmpty() ? (long) (share * share * MAX_STOP_MILLIS) : 0;
                    goOnNanos.put(member, now + (MIN_STOP_MILLIS + moreMillis) * 1_000_000);
                } else if (now - goOnNanos.getOrDefault(member, now) >= 0) {
                    member.resume();
                    goOnNanos.remove(member);
                }
            }
            Wait.millis(POLL_MILLIS);
        }
    }

    /** How often members have stopped at each stopping point so far. */
    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        STEPS.forEach(step -> counts.put(step, 0));
        for (MemberProcess member : members) {
            // Read as Latin-1, because a killed process may leave half of a UTF-8 character.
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
