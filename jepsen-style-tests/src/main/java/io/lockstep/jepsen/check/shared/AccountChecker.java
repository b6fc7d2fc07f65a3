package io.lockstep.jepsen.check.shared;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Findings;
import io.lockstep.jepsen.history.Rival;
import io.lockstep.proto.share.ConflictRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks S8, that no write to a shared key is lost: each write is visible in the end, or was replaced by a client that
 * could read it, or is listed as a conflict; and nothing else is listed. {@link RevivalChecker} finds the replaced
 * values that are still there.
 *
 * <p>A value may be missing for three more reasons. Each put or deletion with an unknown outcome may have replaced one
 * value of its key. The rule {@code newest} drops a version that lost against another site's. And the sites count the
 * versions that they drop because a key has too many.
 */
final class AccountChecker {
    /** How far a version's clock may be from the real time of its write: with true clocks, and with moved ones. */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(100);

    private static final Duration MOVED_CLOCK_ERROR = Duration.ofHours(3);

    private final Ending ending;
    private final long originNanos;
    private final long clockErrorNanos;
    private final Findings findings = new Findings();
    private final List<String> losses = new ArrayList<>();
    private int durable;
    private int excused;

    AccountChecker(Ending ending, long originNanos) {
        this.ending = ending;
        this.originNanos = originNanos;
        this.clockErrorNanos = (ending.clocksMoved() ? MOVED_CLOCK_ERROR : CLOCK_ERROR).toNanos();
    }

    CheckResult check(Collection<KeyStory> keys) {
        for (KeyStory story : keys) {
            findLostValues(story);
            findLostDeletion(story);
            findUnwrittenValues(story);
            checkConflict(story);
        }
        if (losses.size() > ending.droppedVersions()) {
            losses.forEach(loss -> findings.violation("%s", loss));
        }
        long resolutions = keys.stream()
                .flatMap(story -> story.writes.stream())
                .filter(write -> write.isResolution() && write.isAcknowledged())
                .count();
        return findings.result(
                "no write lost",
                String.format(
                        "%d values of %d keys, %d resolutions; unknown outcomes may have replaced %d values,"
                                + " and the limit of versions per key dropped %d",
                        durable, keys.size(), resolutions, excused, ending.droppedVersions()));
    }

    private void findLostValues(KeyStory story) {
        Set<String> replaced = story.writes.stream()
                .flatMap(write -> write.replaced().stream())
                .collect(Collectors.toSet());
        List<Write> puts = story.writes.stream()
                .filter(write -> write.value() != null && story.isDurable(write))
                .toList();
        List<Write> missing = puts.stream()
                .filter(put -> !story.remains(put.value()) && !replaced.contains(put.value()))
                .filter(put -> !mayHaveLostToNewer(story, put))
                .toList();
        long unknown = story.writes.stream()
                .filter(write -> !write.isAcknowledged() && !write.isResolution())
                .count();
        durable += puts.size();
        excused += (int) Math.min(unknown, missing.size());
        missing.stream()
                .skip(unknown)
                .forEach(put -> losses.add(String.format(
                        "%s of %s is neither visible, replaced nor listed (the key lacks %d values, and has %d writes"
                                + " with an unknown outcome): %s",
                        put.value(), story.key, missing.size(), unknown, describe(put))));
    }

    /** A restored site counts as another site here, because it does not know its own later writes. */
    private boolean mayHaveLostToNewer(KeyStory story, Write put) {
        return story.prefix.rule() == ConflictRule.NEWEST
                && story.writes.stream()
                        .filter(other -> !other.equals(put) && !isOlder(other, put, 0))
                        .anyMatch(other -> !story.siteOf(other).equals(story.siteOf(put))
                                || !other.isAcknowledged()
                                || !ending.restoresDuring(other.operation()).isEmpty()
                                || !ending.restoresDuring(put.operation()).isEmpty());
    }

    /** Returns whether a write's clock is certainly below that of another write, once a margin is added to that. */
    private boolean isOlder(Write write, Write other, long marginNanos) {
        return write.isAcknowledged()
                && write.operation().returnedNanos() + clockErrorNanos
                        < other.operation().invokedNanos() + marginNanos;
    }

    /** A deletion that lost against a put must be listed, unless that put is more than the retention newer. */
    private void findLostDeletion(KeyStory story) {
        Write winner = story.putOf(story.visible);
        if (winner == null
                || story.prefix.rule() == ConflictRule.NEWEST
                || story.listed.stream().anyMatch(rival -> rival.value() == null)) {
            return;
        }
        long lastReplacedNanos = story.writes.stream()
                .filter(Write::replacesDeletions)
                .mapToLong(write -> write.operation().latestEffectNanos())
                .max()
                .orElse(Long.MIN_VALUE);
        story.writes.stream()
                .filter(write -> write.value() == null && story.isDurable(write))
                .filter(deletion -> deletion.operation().invokedNanos() > lastReplacedNanos)
                .filter(deletion ->
                        isOlder(winner, deletion, story.prefix.retention().toNanos()))
                .findFirst()
                .ifPresent(deletion -> losses.add("a deletion of " + story.key
                        + " is neither visible, replaced nor listed: " + describe(deletion)));
    }

    private void findUnwrittenValues(KeyStory story) {
        story.sightings.forEach((value, readers) -> {
            if (story.putOf(value) == null) {
                findings.violation(
                        "nobody has written %s to %s: %s",
                        value, story.key, readers.get(0).describe(originNanos));
            }
        });
        if (story.visible != null && story.putOf(story.visible) == null) {
            findings.violation("%s ends as %s, which nobody has written", story.key, story.visible);
        }
    }

    private void checkConflict(KeyStory story) {
        if (story.listed.isEmpty()) {
            return;
        }
        if (story.listed.stream().map(Rival::value).distinct().count() < 2) {
            findings.violation("the conflict of %s has no versions that differ: %s", story.key, story.listed);
        }
        if (!Objects.equals(story.listed.get(0).value(), story.visible)) {
            findings.violation(
                    "%s ends as %s, but its conflict is %s",
                    story.key, Objects.toString(story.visible, "absent"), story.listed);
        }
        Write winner = story.putOf(story.visible);
        for (Rival rival : story.listed) {
            Write put = story.putOf(rival.value());
            boolean written = rival.value() == null
                    ? mayHaveOpenDeletion(story, rival.site())
                    : put != null && story.siteOf(put).equals(rival.site());
            if (!written) {
                findings.violation("%s lists %s, but that site has no such write left", story.key, rival);
            } else if (winner != null && put != null && isOlder(winner, put, 0)) {
                findings.violation(
                        "%s hides the newer %s behind the older %s", story.key, describe(put), describe(winner));
            }
        }
    }

    /** Returns whether a site may have made a deletion that it has not replaced itself. */
    private boolean mayHaveOpenDeletion(KeyStory story, String site) {
        List<Write> own = story.writes.stream()
                .filter(write -> story.siteOf(write).equals(site))
                .toList();
        long lastReplacedNanos = own.stream()
                .filter(write -> write.isAcknowledged() && write.replacesDeletions())
                .filter(write -> ending.restoresDuring(write.operation()).isEmpty())
                .mapToLong(write -> write.operation().invokedNanos())
                .max()
                .orElse(Long.MIN_VALUE);
        return own.stream()
                .anyMatch(write -> write.value() == null && write.operation().latestEffectNanos() >= lastReplacedNanos);
    }

    private String describe(Write write) {
        return write.operation().describe(originNanos);
    }
}
