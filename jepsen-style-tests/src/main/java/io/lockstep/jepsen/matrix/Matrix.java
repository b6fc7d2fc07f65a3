package io.lockstep.jepsen.matrix;

import io.lockstep.jepsen.client.Driver;
import io.lockstep.jepsen.nemesis.FaultKind.Group;
import io.lockstep.jepsen.workload.Workloads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Which tests there are. Seeds are fixed, so that a failure can be looked for again. */
public final class Matrix {
    /** Lockstep in less than five minutes: most workloads and groups of faults. */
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
            Cell.of("lease", "disk-hung", 9, 116),
            Cell.of("sites", "cable-cut,site-switch", 19, 114));

    /** What shows that the harness judges another server fairly, and finds what is wrong on purpose. */
    public static final List<Cell> CONTROLS = List.of(
            Cell.of("append", "kill-leader,pause-leader", 12, 7),
            Cell.of("watch", "kill-leader,pause-one", 14, 12),
            Cell.of("register", "partition-leader", 10, 11).lying());

    /** For a server that does not synchronise: what it acknowledged is gone after a power cut. */
    public static final Cell WITHOUT_FSYNC =
            Cell.of("set", "power-all", 12, 9).foundBy("set|certificate|convergence|liveness|server logs");

    private static final int SOAK_SECONDS = 20;
    /** So many for each round of a soak. */
    private static final int SEEDS = 10_000;
    /** One cell in so many has five nodes; another one in the next round. */
    private static final int FIVE_EVERY = 4;
    /** In turn, where the workload can be done by them. */
    private static final List<Driver> DRIVERS =
            List.of(Driver.STUBS, Driver.KVCLIENT, Driver.STUBS, Driver.JETCD, Driver.STUBS);

    private Matrix() {}

    /**
     * Every workload under every group of faults, in an order that mixes both.
     *
     * @param round the first is 0; each has other seeds
     */
    public static List<Cell> everything(int round) {
        List<Cell> cells = new ArrayList<>();
        List<Group> groups = List.of(Group.values());
        for (int shift = 0; shift < groups.size(); shift++) {
            for (int row = 0; row < Workloads.NAMES.size(); row++) {
                String workload = Workloads.NAMES.get(row);
                Group group = groups.get((row + shift) % groups.size());
                if (isOfUse(workload, group)) {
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

    /** The operator's actions take long, and each is to come once. */
    private static int seconds(Group group) {
        return switch (group) {
            case OPERATOR -> 5 * SOAK_SECONDS;
            case OPERATOR_SITES -> 8 * SOAK_SECONDS;
            default -> SOAK_SECONDS;
        };
    }

    /** Who compacts needs nobody else to, and where clocks are too wrong, nothing can be said of how long something takes. */
    private static boolean isOfUse(String workload, Group group) {
        return switch (group) {
            case SITES, PROMOTION, OPERATOR_SITES -> Workloads.hasSites(workload);
            case OPERATOR -> !workload.equals("session"); // a restored cluster refuses older sessions
            case COMPACT -> !workload.equals("compaction");
            case CLOCK_TOO_SLOW -> !Workloads.isAboutTime(workload);
            default -> true;
        };
    }

    /** The next of a soak that has these results: of the pair of workload and faults that was never run, or whose last round was the earliest. */
    public static Cell after(List<Result> results) {
        Map<String, Integer> rounds = new HashMap<>();
        results.forEach(result -> rounds.merge(pair(result), (int) (result.seed() / SEEDS), Math::max));
        List<Cell> cells = everything(0);
        ToIntFunction<Cell> next = cell -> rounds.getOrDefault(pair(cell), 0);
        Cell cell = cells.stream().min(Comparator.comparingInt(next)).orElseThrow();
        return everything(next.applyAsInt(cell)).get(cells.indexOf(cell));
    }

    /** Which pairs of workload and group of faults none of these results is of, as "workload/group". */
    public static List<String> missingIn(List<Result> results) {
        Set<String> there = results.stream()
                .filter(result -> result.operations() > 0)
                .map(Matrix::pair)
                .collect(Collectors.toSet());
        return everything(0).stream()
                .map(Matrix::pair)
                .filter(pair -> !there.contains(pair))
                .toList();
    }

    private static String pair(Result result) {
        return result.workload() + "/" + result.nemesis();
    }

    private static String pair(Cell cell) {
        return cell.workload() + "/" + cell.faults();
    }
}
