package io.lockstep.bench.crowd;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The loads of crowds, in the order in which they run on one cluster. */
public enum CrowdLoad {
    WATCHERS,
    FLEET,
    LOCK_QUEUE,
    LIST_HERD,
    GREEDY_STALLED,
    GREEDY_LISTS,
    GREEDY_PUTS,
    /** The last, because it leaves auth on. */
    LOG_INS;

    /** More connections would use up the ephemeral ports of Linux. */
    public static final int MAX_CLIENTS = 20_000;

    CrowdResult run(CrowdRun run, int clients, int seconds) throws IOException {
        return switch (this) {
            case WATCHERS -> HerdLoads.watchers(run, clients);
            case FLEET -> HerdLoads.fleet(run, clients);
            case LOCK_QUEUE -> HerdLoads.lockQueue(run, clients);
            case LIST_HERD -> HerdLoads.lists(run, clients);
            case GREEDY_STALLED -> GreedyLoads.measure(run, seconds, GreedyLoads::stall);
            case GREEDY_LISTS -> GreedyLoads.measure(run, seconds, GreedyLoads::list);
            case GREEDY_PUTS -> GreedyLoads.measure(run, seconds, GreedyLoads::put);
            case LOG_INS -> HerdLoads.logIns(run, clients);
        };
    }

    /** Returns the numbers of clients with which this load runs. A greedy client has only the modest one next to it. */
    List<Integer> sizes(List<Integer> wanted) {
        return matches("greedy") ? List.of(2) : wanted;
    }

    /** The name on command lines and in the table. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static List<String> labels() {
        return Stream.of(values()).map(CrowdLoad::label).toList();
    }

    /** @throws IllegalArgumentException if a word is neither a label, a group nor "all" */
    public static List<CrowdLoad> named(List<String> words) {
        for (String word : words) {
            if (Stream.of(values()).noneMatch(each -> each.matches(word))) {
                throw new IllegalArgumentException(
                        "unknown crowd " + word + ": choose from all, " + String.join(", ", labels()));
            }
        }
        return Stream.of(values())
                .filter(each -> words.stream().anyMatch(each::matches))
                .toList();
    }

    private boolean matches(String word) {
        return word.equals("all") || word.equals(label()) || label().startsWith(word + "-");
    }
}
