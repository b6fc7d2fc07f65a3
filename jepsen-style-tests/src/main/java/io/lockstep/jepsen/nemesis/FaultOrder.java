package io.lockstep.jepsen.nemesis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the kind of each step of a schedule. Faults of servers come in random order, each once before any repeats.
 *
 * <p>A user's program may end after a minute. So if faults make its calls fail, the schedule begins with an opening
 * round, in which each default fault has its turn. Those that find the most come first, and the leader's kill comes
 * last, because a restart is slow on a busy machine.
 *
 * <p>With faults of copies, that round would be too long, so two pairs overlap in which neither fault hides the other.
 * The majority is lost while a response is held back, and the other copies meet a partition while one is cut off.
 *
 * <p>After that, every second step hits a copy. The other steps alternate between faults of servers and those of calls.
 */
final class FaultOrder {
    /**
     * A kill tries only one write, so it comes twice. Another fault separates it from a pause or a cut, because
     * the restart would hide that a copy does not recover from those.
     */
    private static final List<FaultKind> OPENING = List.of(
            FaultKind.PAUSE_COPY,
            FaultKind.LOST_ANSWER,
            FaultKind.KILL_COPY,
            FaultKind.CUT_COPY,
            FaultKind.LAGGING_MEMBER,
            FaultKind.KILL_COPY,
            FaultKind.NO_MAJORITY);

    /** A fault, and those that happen while it lasts. */
    record Turn(FaultKind kind, List<FaultKind> inner) {}

    private final SplittableRandom random;
    private final List<FaultKind> ofCopies = new ArrayList<>();
    private final List<FaultKind> ofCalls = new ArrayList<>();
    private final List<FaultKind> ofServers = new ArrayList<>();
    private final List<FaultKind> left = new ArrayList<>();
    private final Deque<Turn> opening = new ArrayDeque<>();
    private final boolean compactsUnseen;
    private boolean isTurnOfCopy;
    private int otherSteps;

    FaultOrder(List<FaultKind> chosen, SplittableRandom random) {
        this.random = random;
        this.compactsUnseen = chosen.contains(FaultKind.COMPACT_UNSEEN) || chosen.contains(FaultKind.COMPACTION);
        List<FaultKind> kinds = chosen.stream()
                .map(kind -> kind == FaultKind.COMPACT_UNSEEN ? FaultKind.CUT_COPY : kind)
                .distinct()
                .toList();
        for (FaultKind kind : kinds) {
            if (kind != FaultKind.KILL_COPY) {
                (kind.hitsCopy() ? ofCopies : kind.needsProgram() ? ofCalls : ofServers).add(kind);
            }
        }
        isTurnOfCopy = !ofCopies.isEmpty() || ofCalls.isEmpty();
        if (kinds.contains(FaultKind.KILL_COPY)) {
            // A kill is short and tries only one write, so one follows each other fault of a copy.
            for (int at = ofCopies.size() - 1; at > 0; at--) {
                ofCopies.add(at, FaultKind.KILL_COPY);
            }
            ofCopies.add(FaultKind.KILL_COPY);
        }
        if (!ofCalls.isEmpty()) {
            planOpening(kinds);
        }
    }

    private void planOpening(List<FaultKind> kinds) {
        left.addAll(ofServers);
        List<FaultKind> partition = takeOne(kind -> kind.group() == FaultKind.Group.PARTITION);
        Map<FaultKind, List<FaultKind>> inner = new EnumMap<>(FaultKind.class);
        if (kinds.contains(FaultKind.CUT_COPY)) {
            inner.put(FaultKind.CUT_COPY, partition);
            if (kinds.containsAll(List.of(FaultKind.LOST_ANSWER, FaultKind.NO_MAJORITY))) {
                inner.put(FaultKind.LOST_ANSWER, List.of(FaultKind.NO_MAJORITY));
            }
        }
        Stream.of(OPENING, partition, takeOne(kind -> kind == FaultKind.KILL_LEADER))
                .flatMap(List::stream)
                .filter(kind -> kinds.contains(kind) && inner.values().stream().noneMatch(each -> each.contains(kind)))
                .forEach(kind -> opening.add(turn(kind, inner.getOrDefault(kind, List.of()))));
    }

    /** Removes a random one of the remaining faults of servers that match. The list is empty if none does. */
    private List<FaultKind> takeOne(Predicate<FaultKind> matches) {
        List<FaultKind> found = left.stream().filter(matches).toList();
        if (found.isEmpty()) {
            return found;
        }
        FaultKind taken = found.get(random.nextInt(found.size()));
        left.remove(taken);
        return List.of(taken);
    }

    private Turn turn(FaultKind kind, List<FaultKind> inner) {
        return kind == FaultKind.CUT_COPY && compactsUnseen
                ? new Turn(
                        kind,
                        Stream.concat(inner.stream(), Stream.of(FaultKind.COMPACT_UNSEEN))
                                .toList())
                : new Turn(kind, inner);
    }

    Turn next() {
        return opening.isEmpty() ? turn(nextKind(), List.of()) : opening.remove();
    }

    private FaultKind nextKind() {
        boolean hitsCopy = !ofCopies.isEmpty() && (isTurnOfCopy || (ofCalls.isEmpty() && ofServers.isEmpty()));
        isTurnOfCopy = !isTurnOfCopy;
        if (hitsCopy) {
            return rotate(ofCopies);
        }
        boolean isTurnOfCalls = otherSteps++ % 2 == 1;
        if (!ofCalls.isEmpty() && (ofServers.isEmpty() || isTurnOfCalls)) {
            return rotate(ofCalls);
        }
        if (left.isEmpty()) {
            left.addAll(ofServers);
        }
        return left.remove(random.nextInt(left.size()));
    }

    private static FaultKind rotate(List<FaultKind> kinds) {
        Collections.rotate(kinds, -1);
        return kinds.get(kinds.size() - 1);
    }
}
