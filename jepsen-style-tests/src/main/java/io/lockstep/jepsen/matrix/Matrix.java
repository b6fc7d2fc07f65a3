package io.lockstep.jepsen.matrix;

import io.lockstep.jepsen.client.Driver;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.jepsen.workload.Workloads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The fault matrix, which pairs each workload with each group of faults, and some shorter lists of tests. The seeds are
 * fixed, so that a failed test can be repeated.
 */
public final class Matrix {
    /** The smoke test: most workloads and fault groups, in less than five minutes. */
    public static final List<Cell> SMOKE = List.of(
            Cell.of("register", "partition-ring", 9, 115).withNodes(5),
            Cell.of("append", "kill-leader", 9, 102).by(Driver.JETCD),
            Cell.of("set", "power-all,disk-sync-fails", 16, 103),
            Cell.of("bank", "partition-bridge,member-replaced", 16, 104),
            Cell.of("staleness", "stop-at-steps,clock-slow", 16, 106),
            Cell.of("session", "pause-leader", 9, 107),
            Cell.of("session", "partition-leader", 8, 108).lying(),
            Cell.of("ack", "partition-leader,kill-one", 16, 109),
            Cell.of("compaction", "restart-in-disorder", 9, 110),
            Cell.of("recipes", "kill-leader,clock-ahead", 16, 111).by(Driver.KVCLIENT),
            Cell.of("mix", "away-follower,link-flap", 15, 112),
            Cell.of("set", "damage-log,crash-after-sync", 17, 113),
            Cell.of("once", "kill-leader", 9, 118),
            Cell.of("lease", "disk-hung", 9, 116),
            Cell.of("sites", "cable-cut,site-switch", 19, 114),
            Cell.of("shared", "peers-apart", 8, 117).withNodes(1));

    /** The tests for etcd. They show that a correct server passes, and that wrong reads are detected. */
    public static final List<Cell> CONTROLS = List.of(
            Cell.of("append", "kill-leader,pause-leader", 12, 7),
            Cell.of("watch", "kill-leader,pause-one", 14, 12),
            Cell.of("register", "partition-leader", 10, 11).lying());

    /** The test for a server that runs without fsync. It must lose acknowledged writes in a power cut. */
    public static final Cell WITHOUT_FSYNC =
            Cell.of("set", "power-all", 12, 9).foundBy("set|certificate|convergence|liveness|server logs");

    private static final int SOAK_SECONDS = 20;
    /** The number of seeds that are reserved for each round of a soak. */
    private static final int SEEDS = 10_000;
    /** Every fourth test has five nodes. The choice shifts with each round. */
    private static final int FIVE_EVERY = 4;
    /** The drivers that tests use in turn, if their workload supports them. */
    private static final List<Driver> DRIVERS =
            List.of(Driver.STUBS, Driver.KVCLIENT, Driver.STUBS, Driver.JETCD, Driver.STUBS);

    private Matrix() {}

    /** Returns a test for every pair of workload and fault group. See {@link #of}. */
    public static List<Cell> everything(int round) {
        return of(EnumSet.allOf(Group.class), round);
    }

    /**
     * Returns a test for every pair of workload and one of these groups. The list begins with one test of each group,
     * and then one of each workload that those lack, so that even a short run covers them all.
     *
     * @param round counted from 0; each round has different seeds, but the same order
     */
    static List<Cell> of(Set<Group> groups, int round) {
        Set<String> labels = groups.stream().map(Group::label).collect(Collectors.toSet());
        List<Cell> rest = allPairs(round);
        rest.removeIf(cell -> !labels.contains(cell.faults()));
        List<Cell> ordered = new ArrayList<>();
        for (Group group : Group.values()) {
            moveOne(rest, ordered, cell -> cell.faults().equals(group.label()));
        }
        for (String workload : Workloads.NAMES) {
            if (count(ordered, workload) == 0) {
                moveOne(rest, ordered, cell -> cell.workload().equals(workload));
            }
        }
        ordered.addAll(rest);
        return ordered;
    }

    /** Moves one wanted test, if there is any. It prefers the workload that {@code to} has least often. */
    private static void moveOne(List<Cell> from, List<Cell> to, Predicate<Cell> wanted) {
        from.stream()
                .filter(wanted)
                .min(Comparator.comparingLong(cell -> count(to, cell.workload())))
                .ifPresent(cell -> {
                    from.remove(cell);
                    to.add(cell);
                });
    }

    private static long count(List<Cell> cells, String workload) {
        return cells.stream().filter(cell -> cell.workload().equals(workload)).count();
    }

    /** Returns all pairs, in an order that varies both parts. A test's position decides its nodes and its driver. */
    private static List<Cell> allPairs(int round) {
        List<Cell> cells = new ArrayList<>();
        List<Group> groups = List.of(Group.values());
        for (int shift = 0; shift < groups.size(); shift++) {
            for (int row = 0; row < Workloads.NAMES.size(); row++) {
                String workload = Workloads.NAMES.get(row);
                Group group = groups.get((row + shift) % groups.size());
                if (makesSense(workload, group)) {
                    long seed = (long) SEEDS * (round + 1) + 100L * row + group.ordinal();
                    Cell cell = Cell.of(workload, group.label(), seconds(group), seed);
                    boolean withFive = group == Group.RING || (cells.size() + round) % FIVE_EVERY == 0;
                    Driver driver = Workloads.runsOn(workload, DRIVERS.get((cells.size() + round) % DRIVERS.size()));
                    cells.add((withFive ? cell.withNodes(5) : cell).by(driver));
                }
            }
        }
        return cells;
    }

    /** Gives the operator's actions more time, because they are slow and each must come once. */
    private static int seconds(Group group) {
        return switch (group) {
            case OPERATOR, SHARED -> 5 * SOAK_SECONDS;
            case OPERATOR_SITES -> 8 * SOAK_SECONDS;
            default -> SOAK_SECONDS;
        };
    }

    /**
     * Returns whether a pair makes sense. For example, a workload that checks times can't run with clocks that are too
     * slow.
     */
    private static boolean makesSense(String workload, Group group) {
        return switch (group) {
            case SITES, PROMOTION, OPERATOR_SITES -> Workloads.hasSites(workload);
            case SHARED -> Workloads.shares(workload);
            case OPERATOR -> !workload.equals("session"); // a restored cluster refuses older sessions
            case COMPACT -> !workload.equals("compaction");
            case CLOCK_TOO_SLOW -> !Workloads.dependsOnTime(workload);
            default -> true;
        };
    }

    /**
     * Returns the next test of a soak with these results: of the pairs with one of these groups, the first one with the
     * fewest rounds. The order of the results does not matter.
     */
    public static Cell after(List<Result> results, Set<Group> groups) {
        Map<String, Integer> rounds = new HashMap<>();
        results.forEach(result -> rounds.merge(pair(result), (int) (result.seed() / SEEDS), Math::max));
        List<Cell> cells = of(groups, 0);
        ToIntFunction<Cell> next = cell -> rounds.getOrDefault(pair(cell), 0);
        Cell cell = cells.stream().min(Comparator.comparingInt(next)).orElseThrow();
        return of(groups, next.applyAsInt(cell)).get(cells.indexOf(cell));
    }

    /** Returns the tests of the matrix whose pair has no result yet. */
    static List<Cell> missingIn(List<Result> results) {
        Set<String> there = results.stream()
                .filter(result -> result.operations() > 0)
                .map(Matrix::pair)
                .collect(Collectors.toSet());
        return everything(0).stream()
                .filter(cell -> !there.contains(pair(cell)))
                .toList();
    }

    private static String pair(Result result) {
        return result.workload() + "/" + result.nemesis();
    }

    private static String pair(Cell cell) {
        return cell.workload() + "/" + cell.faults();
    }
}
