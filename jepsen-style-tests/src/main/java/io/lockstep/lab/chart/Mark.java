package io.lockstep.lab.chart;

import java.util.List;

/** A series in a panel. Its id names it in the page's data attributes. */
public sealed interface Mark permits Mark.Line, Mark.Bars {

    String id();

    String label();

    Style style();

    List<Point> points();

    /** A line through points. It is interrupted where two points are more than {@code gap} apart. */
    record Line(String id, String label, Style style, List<Point> points, double gap) implements Mark {
        public Line {
            points = List.copyOf(points);
        }
    }

    /**
     * Bars of the given width, each centred on a point's x.
     *
     * @param below the values on which the bars are stacked, with the same x values; or empty
     */
    record Bars(String id, String label, Style style, List<Point> points, List<Point> below, double width)
            implements Mark {
        public Bars {
            points = List.copyOf(points);
            below = List.copyOf(below);
        }
    }
}
