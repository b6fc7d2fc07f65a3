package io.lockstep.charts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An axis of a chart.
 *
 * @param unit {@code ms}, {@code /s} and {@code B} are scaled; any other is appended to the numbers
 * @param log whether the axis is logarithmic; values below its range are then drawn at its lower end
 * @param range the two ends, or null to fit the data
 * @param names the labels of the positions 0, 1, 2 and so on; empty for an axis of numbers
 */
public record Axis(
        String title, String unit, boolean log, @Nullable List<Double> range, List<String> names) {
    public static Axis linear(String unit) {
        return new Axis("", unit, false, null, List.of());
    }

    public static Axis logMillis() {
        return new Axis("", "ms", true, null, List.of());
    }

    public static Axis named(List<String> names) {
        return new Axis("", "", false, List.of(-0.25, names.size() - 0.75), names);
    }

    /** Sets the range. That of a logarithmic axis is widened to powers of ten. */
    public Axis within(double from, double to) {
        return new Axis(title, unit, log, List.of(from, to), names);
    }

    /** Sets the title, which only a {@link PointChart} shows. */
    public Axis titled(String text) {
        return new Axis(text, unit, log, range, names);
    }
}
