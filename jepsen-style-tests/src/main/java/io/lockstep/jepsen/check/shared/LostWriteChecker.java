package io.lockstep.jepsen.check.shared;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.ConflictingVersion;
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
 * could read it, or is listed as a conflict; and nothing else is listed. {@link ResurrectionChecker} finds the replaced
 * values that are still there.
 *
 * <p>A value may be missing for three more reasons. Each put or deletion with an unknown outcome may have replaced one
 * value of its key. The rule {@code newest} drops a version that lost against another site's. And the sites count the
 * versions that they drop because a key has too many.
 */
final class LostWriteChecker {
    /**
     * How far a version's timestamp may be from the real time of its write: without clock faults, and (below) with
     * them.
     */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(100);

    private static final Duration MOVED_CLOCK_ERROR = Duration.ofHours(3);

    private final FinalSiteState finalState;
    private final long originNanos;
    private final long clockErrorNanos;
    private final ViolationCollector violations = new ViolationCollector();
    private final List<String> losses = new ArrayList<>();
    private int durable;
    private int excused;

    LostWriteChecker(FinalSiteState finalState, long originNanos) {
        this.finalState = finalState;
        this.originNanos = originNanos;
        this.clockErrorNanos = (finalState.clocksMoved() ? MOVED_CLOCK_ERROR : CLOCK_ERROR).toNanos();
    }

    CheckResult check(Collection<KeyHistory> keys) {
        for (KeyHistory keyHistory : keys) {
            findLostValues(keyHistory);
            findLostDeletion(keyHistory);
            findUnwrittenValues(keyHistory);
            checkConflict(keyHistory);
        }
        if (losses.size() > finalState.droppedVersions()) {
            losses.forEach(loss -> violations.violation("%s", loss));
        }
        long resolutions = keys.stream()
                .flatMap(keyHistory -> keyHistory.writes.stream())
                .filter(write -> write.isResolution() && write.isAcknowledged())
                .count();
        return violations.result(
                "no write lost",
                String.format(
                        "%d values of %d keys, %d resolutions; unknown outcomes may have replaced %d values,"
                                + " and the limit of versions per key dropped %d",
                        durable, keys.size(), resolutions, excused, finalState.droppedVersions()));
    }

    private void findLostValues(KeyHistory keyHistory) {
        Set<String> replaced = keyHistory.writes.stream()
                .flatMap(write -> write.replaced().stream())
                .collect(Collectors.toSet());
        List<KeyWrite> puts = keyHistory.writes.stream()
                .filter(write -> write.value() != null && keyHistory.isDurable(write))
                .toList();
        List<KeyWrite> missing = puts.stream()
                .filter(put -> !keyHistory.remains(put.value()) && !replaced.contains(put.value()))
                .filter(put -> !mayHaveLostToNewer(keyHistory, put))
                .toList();
        long unknown = keyHistory.writes.stream()
                .filter(write -> !write.isAcknowledged() && !write.isResolution())
                .count();
        durable += puts.size();
        excused += (int) Math.min(unknown, missing.size());
        missing.stream()
                .skip(unknown)
                .forEach(put -> losses.add(String.format(
                        "%s of %s is neither visible, replaced nor listed (the key lacks %d values, and has %d writes"
                                + " with an unknown outcome): %s",
                        put.value(), keyHistory.key, missing.size(), unknown, describe(put))));
    }

    /** A restored site counts as another site here, because it does not know its own later writes. */
    private boolean mayHaveLostToNewer(KeyHistory keyHistory, KeyWrite put) {
        return keyHistory.prefix.rule() == ConflictRule.NEWEST
                && keyHistory.writes.stream()
                        .filter(other -> !other.equals(put) && !isOlder(other, put, 0))
                        .anyMatch(other -> !keyHistory.siteOf(other).equals(keyHistory.siteOf(put))
                                || !other.isAcknowledged()
                                || !finalState.restoresDuring(other.operation()).isEmpty()
                                || !finalState.restoresDuring(put.operation()).isEmpty());
    }

    /** Returns whether the timestamp of {@code write} is certainly below that of {@code other} plus the margin. */
    private boolean isOlder(KeyWrite write, KeyWrite other, long marginNanos) {
        return write.isAcknowledged()
                && write.operation().returnedNanos() + clockErrorNanos
                        < other.operation().invokedNanos() + marginNanos;
    }

    /**
     * Checks that a deletion that lost against a put is listed as a conflict, unless the put is newer by more than the
     * retention period.
     */
    private void findLostDeletion(KeyHistory keyHistory) {
        KeyWrite winner = keyHistory.putOf(keyHistory.visible);
        if (winner == null
                || keyHistory.prefix.rule() == ConflictRule.NEWEST
                || keyHistory.listed.stream().anyMatch(rival -> rival.value() == null)) {
            return;
        }
        long lastReplacedNanos = keyHistory.writes.stream()
                .filter(KeyWrite::replacesDeletions)
                .mapToLong(write -> write.operation().latestEffectNanos())
                .max()
                .orElse(Long.MIN_VALUE);
        keyHistory.writes.stream()
                .filter(write -> write.value() == null && keyHistory.isDurable(write))
                .filter(deletion -> deletion.operation().invokedNanos() > lastReplacedNanos)
                .filter(deletion ->
                        isOlder(winner, deletion, keyHistory.prefix.retention().toNanos()))
                .findFirst()
                .ifPresent(deletion -> losses.add("a deletion of " + keyHistory.key
                        + " is neither visible, replaced nor listed: " + describe(deletion)));
    }

    private void findUnwrittenValues(KeyHistory keyHistory) {
        keyHistory.sightings.forEach((value, readers) -> {
            if (keyHistory.putOf(value) == null) {
                violations.violation(
                        "nobody has written %s to %s: %s",
                        value, keyHistory.key, readers.get(0).describe(originNanos));
            }
        });
        if (keyHistory.visible != null && keyHistory.putOf(keyHistory.visible) == null) {
            violations.violation("%s ends as %s, which nobody has written", keyHistory.key, keyHistory.visible);
        }
    }

    private void checkConflict(KeyHistory keyHistory) {
        if (keyHistory.listed.isEmpty()) {
            return;
        }
        if (keyHistory.listed.stream().map(ConflictingVersion::value).distinct().count() < 2) {
            violations.violation(
                    "the conflict of %s has no versions that differ: %s", keyHistory.key, keyHistory.listed);
        }
        if (!Objects.equals(keyHistory.listed.get(0).value(), keyHistory.visible)) {
            violations.violation(
                    "%s ends as %s, but its conflict is %s",
                    keyHistory.key, Objects.toString(keyHistory.visible, "absent"), keyHistory.listed);
        }
        KeyWrite winner = keyHistory.putOf(keyHistory.visible);
        for (ConflictingVersion rival : keyHistory.listed) {
            KeyWrite put = keyHistory.putOf(rival.value());
            boolean written = rival.value() == null
                    ? mayHaveOpenDeletion(keyHistory, rival.site())
                    : put != null && keyHistory.siteOf(put).equals(rival.site());
            if (!written) {
                violations.violation("%s lists %s, but that site has no such write left", keyHistory.key, rival);
            } else if (winner != null && put != null && isOlder(winner, put, 0)) {
                violations.violation(
                        "%s hides the newer %s behind the older %s", keyHistory.key, describe(put), describe(winner));
            }
        }
    }

    /** Returns whether a site may have made a deletion that it has not replaced itself. */
    private boolean mayHaveOpenDeletion(KeyHistory keyHistory, String site) {
        List<KeyWrite> own = keyHistory.writes.stream()
                .filter(write -> keyHistory.siteOf(write).equals(site))
                .toList();
        long lastReplacedNanos = own.stream()
                .filter(write -> write.isAcknowledged() && write.replacesDeletions())
                .filter(write -> finalState.restoresDuring(write.operation()).isEmpty())
                .mapToLong(write -> write.operation().invokedNanos())
                .max()
                .orElse(Long.MIN_VALUE);
        return own.stream()
                .anyMatch(write -> write.value() == null && write.operation().latestEffectNanos() >= lastReplacedNanos);
    }

    private String describe(KeyWrite write) {
        return write.operation().describe(originNanos);
    }
}
