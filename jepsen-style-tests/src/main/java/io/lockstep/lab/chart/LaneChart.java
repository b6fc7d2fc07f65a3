package io.lockstep.lab.chart;

import java.util.List;

/**
 * A chart of time spans in parallel lanes, which shows what overlapped.
 *
 * @param millis the end of the time axis, which starts at 0
 */
public record LaneChart(String id, String title, String axis, double millis, List<Lane> lanes) {
    private static final double LEFT = 92;
    private static final double RIGHT = 14;
    private static final double TOP = 8;
    private static final double ROW = 34;
    private static final double BOX = 13;
    private static final double BOTTOM = 42;
    private static final double THINNEST = 2.5;

    public LaneChart {
        lanes = List.copyOf(lanes);
    }

    public record Lane(String title, List<Span> spans) {
        public Lane {
            spans = List.copyOf(spans);
        }
    }

    /**
     * A time span, drawn as a box.
     *
     * @param words the label below the box
     * @param detail the tooltip
     */
    public record Span(Style style, double from, double to, String words, String detail) {}

    public String svg() {
        double bottom = TOP + lanes.size() * ROW;
        Scale scale = Scale.time(millis);
        Svg svg = Frame.begin(
                id,
                title,
                bottom + BOTTOM,
                lanes.stream()
                        .flatMap(lane -> lane.spans().stream())
                        .map(Span::style)
                        .toList());
        for (double tick : scale.ticks()) {
            double x = x(scale, tick);
            svg.empty("line", "x1", x, "x2", x, "y1", TOP, "y2", bottom, "stroke", Frame.FAINT, "stroke-width", 0.8);
            svg.words(scale.label().apply(tick), x, bottom + 16, "text-anchor", "middle", "font-size", Frame.SMALL);
        }
        double y = TOP;
        for (Lane lane : lanes) {
            svg.open(
                    "g",
                    "data-series",
                    lane.title(),
                    "data-points",
                    lane.spans().size(),
                    "data-drawn",
                    lane.spans().size());
            svg.words(lane.title(), 0, y + BOX, "font-weight", "600");
            double free = LEFT;
            for (Span span : lane.spans()) {
                free = box(svg, span, scale, y, free);
            }
            svg.close();
            y += ROW;
        }
        svg.words(axis, (LEFT + Frame.WIDTH - RIGHT) / 2, bottom + 34, "text-anchor", "middle");
        return svg.close().toString();
    }

    private static double x(Scale scale, double value) {
        return LEFT + scale.share(value) * (Frame.WIDTH - LEFT - RIGHT);
    }

    /** Draws a span, without its label if that would overlap the previous one. Returns where the labels end. */
    private static double box(Svg svg, Span span, Scale scale, double y, double free) {
        double from = x(scale, span.from());
        double width = Math.max(THINNEST, x(scale, span.to()) - from);
        svg.open("g");
        svg.title(span.detail());
        svg.empty(
                "rect",
                "x",
                from,
                "y",
                y + 2,
                "width",
                width,
                "height",
                BOX,
                "fill",
                span.style().fill(),
                "stroke",
                span.style().colour(),
                "stroke-width",
                0.9);
        double needed = Svg.width(span.words(), Frame.SMALL);
        double left = Math.min(from, Frame.WIDTH - RIGHT - needed);
        boolean fits = left >= free;
        if (fits) {
            svg.words(span.words(), left, y + BOX + 13, "font-size", Frame.SMALL);
        }
        svg.close();
        return fits ? left + needed + 8 : free;
    }
}
