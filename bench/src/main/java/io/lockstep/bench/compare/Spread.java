package io.lockstep.bench.compare;

import java.util.List;

/** The minimum, median and maximum of some values. The median of an even number is the mean of the middle two. */
public record Spread(double least, double median, double greatest) {
    /** @throws IllegalArgumentException if the list is empty */
    public static Spread of(List<Double> ratios) {
        if (ratios.isEmpty()) {
            throw new IllegalArgumentException("a spread needs at least one ratio");
        }
        List<Double> sorted = ratios.stream().sorted().toList();
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        return new Spread(sorted.get(0), median, sorted.get(sorted.size() - 1));
    }
}
