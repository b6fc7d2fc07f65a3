package io.lockstep.lab.chart;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The parts that all charts share: the size, the title for screen readers, fill patterns and legends. */
final class Frame {
    private static final double LEGEND_ROW = 18;
    static final double WIDTH = 860;
    static final double FONT = 12;
    static final double SMALL = 11;
    static final String INK = "#111";
    static final String FAINT = "#D9D9D9";

    private Frame() {}

    /** Begins a drawing, which the caller closes. */
    static Svg begin(String id, String title, double height, Collection<Style> styles) {
        Svg svg = new Svg();
        svg.open(
                "svg",
                "xmlns",
                "http://www.w3.org/2000/svg",
                "viewBox",
                "0 0 " + Svg.number(WIDTH) + " " + Svg.number(height),
                "role",
                "img",
                "data-chart",
                id,
                "font-size",
                FONT,
                "fill",
                INK);
        svg.title(title);
        svg.open("defs");
        TreeSet<String> hatched = new TreeSet<>();
        for (Style style : styles) {
            if (style.pattern() == Style.Pattern.HATCHED) {
                hatched.add(style.colour());
            }
        }
        for (String colour : hatched) {
            svg.open(
                    "pattern",
                    "id",
                    "hatch-" + colour.substring(1),
                    "width",
                    4,
                    "height",
                    4,
                    "patternUnits",
                    "userSpaceOnUse",
                    "patternTransform",
                    "rotate(45)");
            svg.empty("rect", "width", 4, "height", 4, "fill", "#fff");
            svg.empty("rect", "width", 2.4, "height", 4, "fill", colour);
            svg.close();
        }
        return svg.close();
    }

    /** Returns the marks that get a legend entry: the first one for each label. */
    private static Collection<Mark> named(List<Mark> marks) {
        Map<String, Mark> byLabel = new LinkedHashMap<>();
        marks.forEach(mark -> byLabel.putIfAbsent(mark.label(), mark));
        return byLabel.values();
    }

    private static double legendWidth(Mark mark) {
        return 32 + Svg.width(mark.label(), FONT);
    }

    /** Returns the height of the legend's rows after the first. */
    static double legendOverflow(List<Mark> marks, double x) {
        int rows = 1;
        double at = x;
        for (Mark mark : named(marks)) {
            if (at > x && at + legendWidth(mark) > WIDTH) {
                rows++;
                at = x;
            }
            at += legendWidth(mark) + 26;
        }
        return (rows - 1) * LEGEND_ROW;
    }

    /** Draws the legend's entries from left to right, in as many rows as needed. */
    static void legend(Svg svg, List<Mark> marks, double x, double top) {
        double at = x;
        double y = top;
        for (Mark mark : named(marks)) {
            if (at > x && at + legendWidth(mark) > WIDTH) {
                at = x;
                y += LEGEND_ROW;
            }
            Style style = mark.style();
            if (mark instanceof Mark.Line) {
                svg.empty(
                        "line",
                        "x1",
                        at,
                        "x2",
                        at + 26,
                        "y1",
                        y - 4,
                        "y2",
                        y - 4,
                        "stroke",
                        style.colour(),
                        "stroke-width",
                        style.width(),
                        "stroke-dasharray",
                        style.dash());
            } else {
                svg.empty(
                        "rect",
                        "x",
                        at,
                        "y",
                        y - 10,
                        "width",
                        26,
                        "height",
                        11,
                        "fill",
                        style.fill(),
                        "stroke",
                        style.colour(),
                        "stroke-width",
                        0.6);
            }
            svg.words(mark.label(), at + 32, y);
            at += legendWidth(mark) + 26;
        }
    }
}
