package io.lockstep.bench.compare;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import java.util.List;

/** The minimum, median and maximum of some values. The median of an even number is the mean of the middle two. */
public record MinMedianMax(double least, double median, double greatest) {
    /** @throws IllegalArgumentException if the list is empty */
    public static MinMedianMax of(List<Double> ratios) {
        if (ratios.isEmpty()) {
            throw new IllegalArgumentException("a spread needs at least one ratio");
        }
        List<Double> sorted = ratios.stream().sorted().toList();
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        return new MinMedianMax(sorted.get(0), median, sorted.get(sorted.size() - 1));
    }

    /** Returns the minimum and the maximum, as in "0.95 to 1.10". */
    public String range(String format) {
        return figure(format + " to " + format, least, greatest);
    }
}
