package io.lockstep.jepsen.matrix;

import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.jepsen.workload.WorkloadCatalog;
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
public final class FaultMatrix {
    /** The smoke test: most workloads and fault groups, in about five minutes. */
    public static final List<MatrixCell> SMOKE = List.of(
            MatrixCell.of("register", "partition-ring", 9, 115).withNodes(5),
            MatrixCell.of("append", "kill-leader", 9, 102).withDriver(ClientLibrary.JETCD),
            MatrixCell.of("set", "power-all,disk-sync-fails", 16, 103),
            MatrixCell.of("bank", "partition-bridge,member-replaced", 16, 104),
            MatrixCell.of("staleness", "stop-at-steps,clock-slow", 16, 106),
            MatrixCell.of("session", "pause-leader", 9, 107),
            MatrixCell.of("session", "partition-leader", 8, 108).withStaleAsLinearizable(),
            MatrixCell.of("ack", "partition-leader,kill-one", 16, 109),
            MatrixCell.of("compaction", "restart-in-disorder", 9, 110),
            MatrixCell.of("recipes", "kill-leader,clock-ahead", 16, 111).withDriver(ClientLibrary.KVCLIENT),
            MatrixCell.of("mix", "away-follower,link-flap", 15, 112),
            MatrixCell.of("set", "damage-log,crash-after-sync", 17, 113),
            MatrixCell.of("once", "kill-leader", 9, 118),
            MatrixCell.of("lease", "disk-hung", 9, 116),
            MatrixCell.of("register", "slow-sync-election", 21, 121),
            MatrixCell.of("counter", "firewall-drop-leader,names-swapped", 28, 122),
            MatrixCell.of("sites", "cable-cut,site-switch", 19, 114),
            MatrixCell.of("shared", "peers-apart", 8, 117).withNodes(1));

    /** The tests for etcd. They show that a correct server passes, and that wrong reads are detected. */
    public static final List<MatrixCell> CONTROLS = List.of(
            MatrixCell.of("append", "kill-leader,pause-leader", 12, 7),
            MatrixCell.of("watch", "kill-leader,pause-one", 14, 12),
            MatrixCell.of("register", "partition-leader", 10, 11).withStaleAsLinearizable());

    /** The test for a server that runs without fsync. It must lose acknowledged writes in a power cut. */
    public static final MatrixCell WITHOUT_FSYNC =
            MatrixCell.of("set", "power-all", 12, 9).foundBy("set|certificate|convergence|liveness|server logs");

    private static final int SOAK_SECONDS = 20;
    /** The number of seeds that are reserved for each round of a soak. */
    private static final int SEEDS = 10_000;
    /** Every fourth test has five nodes. The choice shifts with each round. */
    private static final int FIVE_EVERY = 4;
    /** The client libraries that tests use in turn, if their workload supports them. */
    private static final List<ClientLibrary> DRIVERS = List.of(
            ClientLibrary.STUBS, ClientLibrary.KVCLIENT, ClientLibrary.STUBS, ClientLibrary.JETCD, ClientLibrary.STUBS);

    private FaultMatrix() {}

    /** Returns a test for every pair of workload and fault group. See {@link #of}. */
    public static List<MatrixCell> everything(int round) {
        return of(EnumSet.allOf(Group.class), round);
    }

    /**
     * Returns a test for every pair of workload and one of these groups. The list begins with one test of each group,
     * and then one of each workload that those lack, so that even a short run covers them all.
     *
     * @param round counted from 0; each round has different seeds, but the same order
     */
    static List<MatrixCell> of(Set<Group> groups, int round) {
        Set<String> labels = groups.stream().map(Group::label).collect(Collectors.toSet());
        List<MatrixCell> rest = allPairs(round);
        rest.removeIf(cell -> !labels.contains(cell.faults()));
        List<MatrixCell> ordered = new ArrayList<>();
        for (Group group : Group.ofServers()) {
            moveOne(rest, ordered, cell -> cell.faults().equals(group.label()));
        }
        for (String workload : WorkloadCatalog.NAMES) {
            if (count(ordered, workload) == 0) {
                moveOne(rest, ordered, cell -> cell.workload().equals(workload));
            }
        }
        ordered.addAll(rest);
        return ordered;
    }

    /** Moves one matching test, if there is any. It prefers the workload that is rarest in {@code to}. */
    private static void moveOne(List<MatrixCell> from, List<MatrixCell> to, Predicate<MatrixCell> wanted) {
        from.stream()
                .filter(wanted)
                .min(Comparator.comparingLong(cell -> count(to, cell.workload())))
                .ifPresent(cell -> {
                    from.remove(cell);
                    to.add(cell);
                });
    }

    private static long count(List<MatrixCell> cells, String workload) {
        return cells.stream().filter(cell -> cell.workload().equals(workload)).count();
    }

    /**
     * Returns all pairs, in an order that varies both the workload and the group. A test's position decides its number
     * of nodes and its client library.
     */
    private static List<MatrixCell> allPairs(int round) {
        List<MatrixCell> cells = new ArrayList<>();
        // The workload "timelines" and its group run only with each other, so they don't take part in the rotation.
        List<Group> groups = Group.ofServers().stream()
                .filter(group -> group != Group.TIMELINES)
                .toList();
        for (int shift = 0; shift < groups.size(); shift++) {
            for (int row = 0; row < WorkloadCatalog.NAMES.size(); row++) {
                String workload = WorkloadCatalog.NAMES.get(row);
                Group group = groups.get((row + shift) % groups.size());
                if (makesSense(workload, group) && !WorkloadCatalog.losesHistory(workload)) {
                    long seed = (long) SEEDS * (round + 1) + 100L * row + group.ordinal();
                    MatrixCell cell = MatrixCell.of(workload, group.label(), seconds(group), seed);
                    boolean withFive = group == Group.RING || (cells.size() + round) % FIVE_EVERY == 0;
                    ClientLibrary library =
                            WorkloadCatalog.runsOn(workload, DRIVERS.get((cells.size() + round) % DRIVERS.size()));
                    cells.add((withFive ? cell.withNodes(5) : cell).withDriver(library));
                }
            }
        }
        String timelines = Group.TIMELINES.label();
        cells.add(MatrixCell.of(timelines, timelines, seconds(Group.TIMELINES), (long) SEEDS * (round + 1)));
        return cells;
    }

    /**
     * Returns a test's duration. The operator's actions get more time, because they are slow and each must occur once.
     * Slow faults last long, so a test has time for only two or three of them.
     */
    private static int seconds(Group group) {
        return switch (group) {
            case SLOW, CPU -> 3 * SOAK_SECONDS;
            case MTU, FIREWALL -> SOAK_SECONDS + 1;
            case OPERATOR, SHARED -> 5 * SOAK_SECONDS;
            case TIMELINES -> 3 * SOAK_SECONDS - 2;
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
            case SITES, PROMOTION, OPERATOR_SITES -> WorkloadCatalog.hasSites(workload);
            case SHARED -> WorkloadCatalog.shares(workload);
            case OPERATOR -> !workload.equals("session"); // a restored cluster refuses older sessions
            case COMPACT -> !workload.equals("compaction");
            case CLOCK_TOO_SLOW -> !WorkloadCatalog.dependsOnTime(workload);
            default -> true;
        };
    }

    /**
     * Returns the next test of a soak, given its results so far. Among the pairs with one of these groups, that is the
     * first one that has run the fewest rounds. The order of the results does not matter.
     */
    public static MatrixCell nextAfter(List<CellResult> results, Set<Group> groups) {
        Map<String, Integer> rounds = new HashMap<>();
        results.forEach(result -> rounds.merge(pair(result), (int) (result.seed() / SEEDS), Math::max));
        List<MatrixCell> cells = of(groups, 0);
        ToIntFunction<MatrixCell> next = cell -> rounds.getOrDefault(pair(cell), 0);
        MatrixCell cell = cells.stream().min(Comparator.comparingInt(next)).orElseThrow();
        return of(groups, next.applyAsInt(cell)).get(cells.indexOf(cell));
    }

    /** Returns the tests of the matrix whose pair has no result yet. */
    static List<MatrixCell> missingIn(List<CellResult> results) {
        Set<String> there = results.stream()
                .filter(result -> result.operations() > 0)
                .map(FaultMatrix::pair)
                .collect(Collectors.toSet());
        return everything(0).stream()
                .filter(cell -> !there.contains(pair(cell)))
                .toList();
    }

    private static String pair(CellResult result) {
        return result.workload() + "/" + result.nemesis();
    }

    private static String pair(MatrixCell cell) {
        return cell.workload() + "/" + cell.faults();
    }
}
