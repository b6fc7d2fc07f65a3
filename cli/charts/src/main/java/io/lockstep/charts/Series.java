package io.lockstep.charts;

import java.util.List;

/**
 * Points that share an entry in the legend.
 *
 * @param notes a text next to each point of a {@link PointChart}, or empty
 */
public record Series(String label, List<Point> points, List<String> notes) {
    public Series(String label, List<Point> points) {
        this(label, points, List.of());
    }
}
