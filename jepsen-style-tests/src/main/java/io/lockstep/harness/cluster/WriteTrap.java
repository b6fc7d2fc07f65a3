package io.lockstep.harness.cluster;

import io.lockstep.harness.network.ExecutedWrite;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stops one copy of a program between a write and its response.
 *
 * <p>Most programs repeat a round of several writes, and the next write at a random moment is nearly always the first
 * of a round. So the trap prefers a kind of write that it has not caught yet. It also passes over the keys of locks,
 * which a library writes. If it finds no other write for a while, any will do.
 */
public final class WriteTrap {
    private static final Duration FOR_NEW_KIND = Duration.ofSeconds(3);
    private static final Duration FOR_ANY = Duration.ofSeconds(7);
    private static final long POLL_MILLIS = 5;

    /** A long word with a letter after a digit, a hexadecimal word, or a number. */
    private static final Pattern ID =
            Pattern.compile("(?<!\\p{Alnum})(?=\\p{Alnum}*\\d\\p{Alpha})\\p{Alnum}{8,}+|\\b\\p{XDigit}{4,}+\\b|\\d+");

    private static final Pattern ENDS_WITH_LEASE = Pattern.compile("/\\p{XDigit}{14,19}$");

    // The lock of this object guards these fields, which the relays' threads share with the nemesis thread.
    /** It grows by at most one for each fault. */
    private final Set<String> caughtKinds = new HashSet<>();

    private @Nullable Hit hit;

    /** The copy's link holds back all responses, from that of this write on. */
    public record Hit(ProgramCopy copy, ExecutedWrite write, long nanos) {}

    /** Blocks until one of the copies has written. Returns empty if none does so in time. */
    public Optional<Hit> await(List<ProgramCopy> copies) {
        return await(copies, false).or(() -> await(copies, true));
    }

    private Optional<Hit> await(List<ProgramCopy> copies, boolean any) {
        copies.forEach(copy -> copy.link().holdResponsesFrom(write -> catches(copy, write, any)));
        Wait.until(
                any ? FOR_ANY : FOR_NEW_KIND,
                POLL_MILLIS,
                () -> hasHit() || copies.stream().noneMatch(ProgramCopy::isRunning));
        copies.forEach(copy -> copy.link().holdResponsesFrom(write -> false));
        return takeHit();
    }

    private synchronized boolean catches(ProgramCopy copy, ExecutedWrite write, boolean any) {
        if (hit != null || !chooses(write, any)) {
            return false;
        }
        hit = new Hit(copy, write, System.nanoTime());
        return true;
    }

    synchronized boolean chooses(ExecutedWrite write, boolean any) {
        if (any) {
            caughtKinds.clear();
        }
        return (any || !ENDS_WITH_LEASE.matcher(write.key()).find())
                && caughtKinds.add(
                        write.operation() + " " + ID.matcher(write.key()).replaceAll(""));
    }

    private synchronized boolean hasHit() {
        return hit != null;
    }

    private synchronized Optional<Hit> takeHit() {
        Optional<Hit> taken = Optional.ofNullable(hit);
        hit = null;
        return taken;
    }
}
