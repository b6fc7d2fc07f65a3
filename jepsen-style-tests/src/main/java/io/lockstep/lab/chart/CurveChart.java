package io.lockstep.lab.chart;

import java.util.List;

/** Curves through a few points each, on axes of any kind. */
public record CurveChart(String id, String title, Axis x, Axis y, List<Curve> curves) {
    private static final double LEFT = 92;
    private static final double RIGHT = 30;
    private static final double TOP = 40;
    private static final double HEIGHT = 300;
    private static final double BOTTOM = 46;
    private static final double RADIUS = 3.6;

    public CurveChart {
        curves = List.copyOf(curves);
    }

    public record Axis(String words, Scale scale) {}

    /** @param notes a label for each point, or an empty list */
    public record Curve(Mark.Line line, List<String> notes) {
        public Curve {
            notes = List.copyOf(notes);
            if (!notes.isEmpty() && notes.size() != line.points().size()) {
                throw new IllegalArgumentException(
                        notes.size() + " notes for " + line.points().size() + " points");
            }
        }
    }

    public String svg() {
        List<Mark> lines = curves.stream().<Mark>map(Curve::line).toList();
        Svg svg = Frame.begin(
                id,
                title,
                TOP + HEIGHT + BOTTOM,
                lines.stream().map(Mark::style).toList());
        Frame.legend(svg, lines, LEFT, 13);
        axes(svg);
        for (Curve curve : curves) {
            draw(svg, curve);
        }
        return svg.close().toString();
    }

    private double x(double value) {
        return LEFT + x.scale().share(value) * (Frame.WIDTH - LEFT - RIGHT);
    }

    private double y(double value) {
        return TOP + (1 - y.scale().share(value)) * HEIGHT;
    }

    private void axes(Svg svg) {
        double bottom = TOP + HEIGHT;
        double right = Frame.WIDTH - RIGHT;
        for (double tick : x.scale().ticks()) {
            double at = x(tick);
            svg.empty("line", "x1", at, "x2", at, "y1", TOP, "y2", bottom, "stroke", Frame.FAINT, "stroke-width", 0.7);
            svg.words(
                    x.scale().label().apply(tick), at, bottom + 17, "text-anchor", "middle", "font-size", Frame.SMALL);
        }
        for (double tick : y.scale().ticks()) {
            double at = y(tick);
            svg.empty("line", "x1", LEFT, "x2", right, "y1", at, "y2", at, "stroke", Frame.FAINT, "stroke-width", 0.7);
            svg.words(y.scale().label().apply(tick), LEFT - 6, at + 4, "text-anchor", "end", "font-size", Frame.SMALL);
        }
        svg.empty(
                "path",
                "d",
                "M" + Svg.number(LEFT) + "," + Svg.number(TOP) + "V" + Svg.number(bottom) + "H" + Svg.number(right),
                "fill",
                "none",
                "stroke",
                Frame.INK,
                "stroke-width",
                0.8);
        svg.words(x.words(), (LEFT + right) / 2, bottom + 38, "text-anchor", "middle");
        svg.words(
                y.words(),
                0,
                0,
                "text-anchor",
                "middle",
                "transform",
                "translate(" + Svg.number(16) + "," + Svg.number(TOP + HEIGHT / 2) + ") rotate(-90)");
    }

    private void draw(Svg svg, Curve curve) {
        Mark.Line line = curve.line();
        List<Point> points = line.points();
        svg.open("g", "data-series", line.id(), "data-points", points.size(), "data-drawn", points.size());
        svg.title(line.label());
        StringBuilder path = new StringBuilder();
        for (Point point : points) {
            path.append(path.length() == 0 ? 'M' : 'L')
                    .append(Svg.number(x(point.x())))
                    .append(',')
                    .append(Svg.number(y(point.y())));
        }
        Style style = line.style();
        svg.empty(
                "path",
                "d",
                path,
                "fill",
                "none",
                "stroke",
                style.colour(),
                "stroke-width",
                style.width(),
                "stroke-dasharray",
                style.dash());
        for (int i = 0; i < points.size(); i++) {
            double atX = x(points.get(i).x());
            double atY = y(points.get(i).y());
            svg.empty(
                    "path",
                    "d",
                    Style.path(style.marker(), RADIUS),
                    "transform",
                    "translate(" + Svg.number(atX) + "," + Svg.number(atY) + ")",
                    "fill",
                    style.colour());
            if (!curve.notes().isEmpty()) {
                svg.words(curve.notes().get(i), atX + 7, atY - 6, "font-size", Frame.SMALL, "fill", style.colour());
            }
        }
        svg.close();
    }
}
