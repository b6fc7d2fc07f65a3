package io.lockstep.jepsen.recipe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * An interval, with both ends included, in which a holder certainly had a share of some capacity. The ends are either
 * both times or both revisions.
 */
record HeldInterval<H>(H holder, int share, long from, long to) {

    /**
     * Finds the moments at which the shares exceeded the capacity.
     *
     * @param excess receives the holders at each such moment, with the newest one last
     * @return the largest sum of shares at any moment
     */
    static <H> int check(List<HeldInterval<H>> spans, int capacity, Consumer<List<H>> excess) {
        List<HeldInterval<H>> there = new ArrayList<>();
        int most = 0;
        for (HeldInterval<H> next : sorted(spans)) {
            there.removeIf(interval -> interval.to() < next.from());
            there.add(next);
            int sum = there.stream().mapToInt(HeldInterval::share).sum();
            if (sum > capacity) {
                excess.accept(there.stream().map(HeldInterval::holder).toList());
            }
            most = Math.max(most, sum);
        }
        return most;
    }

    private static <H> List<HeldInterval<H>> sorted(List<HeldInterval<H>> spans) {
        return spans.stream()
                .filter(interval -> interval.from() <= interval.to())
                .sorted(Comparator.comparingLong(HeldInterval::from))
                .toList();
    }
}
