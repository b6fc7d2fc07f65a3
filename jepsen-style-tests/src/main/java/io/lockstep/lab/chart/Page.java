package io.lockstep.lab.chart;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Builds a self-contained HTML page, with inline SVG and CSS and no script. Parts appear in the order in which they are
 * added, and all text is escaped. Not thread-safe.
 */
public final class Page {
    private final StringBuilder html = new StringBuilder();
    private int figures;

    /** @param title the title of the browser window */
    public Page(String title) {
        html.append("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
                .append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>")
                .append(Svg.escape(title))
                .append("</title>\n<style>\n")
                .append(style())
                .append("</style>\n</head>\n<body>\n<main>\n");
    }

    private static String style() {
        try (InputStream in = Objects.requireNonNull(Page.class.getResourceAsStream("page.css"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Page element(String name, String words) {
        html.append('<').append(name).append('>');
        html.append(Svg.escape(words));
        html.append("</").append(name).append(">\n");
        return this;
    }

    public Page headline(String words) {
        return element("h1", words);
    }

    /** Begins a section; {@code words} may be empty. */
    public Page section(String title, String words) {
        element("h2", title);
        return words.isEmpty() ? this : paragraph(words);
    }

    public Page paragraph(String words) {
        return element("p", words);
    }

    /** Adds a highlighted paragraph. */
    public Page notice(String words) {
        html.append("<p class=\"notice\">").append(Svg.escape(words)).append("</p>\n");
        return this;
    }

    /** Adds preformatted text. */
    public Page verbatim(String words) {
        return element("pre", words);
    }

    /** A key figure and its description. */
    public record Tile(String figure, String words) {}

    public Page tiles(List<Tile> tiles) {
        html.append("<ul class=\"tiles\">\n");
        for (Tile tile : tiles) {
            html.append("<li><b>")
                    .append(Svg.escape(tile.figure()))
                    .append("</b><span>")
                    .append(Svg.escape(tile.words()))
                    .append("</span></li>\n");
        }
        html.append("</ul>\n");
        return this;
    }

    public Page figure(String title, String svg, String caption) {
        figures++;
        html.append("<figure>\n<h3>")
                .append(Svg.escape(title))
                .append("</h3>\n<div class=\"scroll\">\n")
                .append(svg)
                .append("</div>\n<figcaption><b>Figure ")
                .append(figures)
                .append(".</b> ")
                .append(Svg.escape(caption))
                .append("</figcaption>\n</figure>\n");
        return this;
    }

    /** @param rows the first one names the columns; the first cell of each names its row */
    public Page table(String caption, List<List<String>> rows) {
        return table("figures", caption, rows);
    }

    /** Adds a table whose cells hold text, which may be long. */
    public Page texts(String caption, List<List<String>> rows) {
        return table("texts", caption, rows);
    }

    private Page table(String kind, String caption, List<List<String>> rows) {
        html.append("<div class=\"scroll\"><table class=\"")
                .append(kind)
                .append("\"><caption>")
                .append(Svg.escape(caption))
                .append("</caption>\n");
        for (int row = 0; row < rows.size(); row++) {
            html.append("<tr>");
            for (int column = 0; column < rows.get(row).size(); column++) {
                String name = row == 0 || column == 0 ? "th" : "td";
                html.append('<').append(name).append('>');
                html.append(Svg.escape(rows.get(row).get(column)));
                html.append("</").append(name).append('>');
            }
            html.append("</tr>\n");
        }
        html.append("</table></div>\n");
        return this;
    }

    /** Adds a table of names and values. */
    public Page facts(String caption, Map<String, String> facts) {
        html.append("<div class=\"scroll\"><table class=\"facts\"><caption>")
                .append(Svg.escape(caption))
                .append("</caption>\n");
        facts.forEach((name, value) -> html.append("<tr><th>")
                .append(Svg.escape(name))
                .append("</th><td>")
                .append(Svg.escape(value))
                .append("</td></tr>\n"));
        html.append("</table></div>\n");
        return this;
    }

    public Page list(List<String> lines) {
        html.append("<ul class=\"method\">\n");
        lines.forEach(line -> element("li", line));
        html.append("</ul>\n");
        return this;
    }

    /** Finishes the page and returns its HTML. */
    public String end() {
        return html.append("</main>\n</body>\n</html>\n").toString();
    }
}
