package io.lockstep.charts;

import com.google.gson.Gson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds an HTML page that is one file and loads nothing. Parts appear in the order in which they are
 * added, and all text is escaped. Not thread-safe.
 */
public final class HtmlPage {
    private static final String POLICY =
            "default-src 'none'; script-src 'unsafe-inline' data:; style-src 'unsafe-inline'";
    /** Gson escapes angle brackets by default, so no text in a chart can end its script element. */
    private static final Gson JSON = new Gson();

    private final StringBuilder html = new StringBuilder();
    private int figures;

    /** @param title the title of the browser window */
    public HtmlPage(String title) {
        html.append("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
                .append("<meta http-equiv=\"Content-Security-Policy\" content=\"" + POLICY + "\">\n")
                .append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>")
                .append(escape(title))
                .append("</title>\n<style>\n")
                .append(ChartAssets.stylesheet())
                .append(ChartAssets.read("page.css"))
                .append("</style>\n</head>\n<body>\n<main>\n")
                .append("<noscript><p class=\"notice\">The charts need JavaScript.</p></noscript>\n");
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    private HtmlPage element(String name, String words) {
        html.append('<').append(name).append('>');
        html.append(escape(words));
        html.append("</").append(name).append(">\n");
        return this;
    }

    public HtmlPage headline(String words) {
        return element("h1", words);
    }

    /** Begins a section; {@code words} may be empty. */
    public HtmlPage section(String title, String words) {
        element("h2", title);
        return words.isEmpty() ? this : paragraph(words);
    }

    public HtmlPage paragraph(String words) {
        return element("p", words);
    }

    /** Adds a highlighted paragraph. */
    public HtmlPage notice(String words) {
        html.append("<p class=\"notice\">").append(escape(words)).append("</p>\n");
        return this;
    }

    /** Adds preformatted text. */
    public HtmlPage verbatim(String words) {
        return element("pre", words);
    }

    /** A line of a log. */
    public record LogLine(String text, boolean highlighted) {}

    /** Adds preformatted lines. */
    public HtmlPage log(List<LogLine> lines) {
        html.append("<pre>");
        for (LogLine line : lines) {
            String text = escape(line.text()) + "\n";
            html.append(line.highlighted() ? "<mark>" + text + "</mark>" : text);
        }
        html.append("</pre>\n");
        return this;
    }

    /** A key figure and its description. */
    public record Tile(String figure, String words) {}

    public HtmlPage tiles(List<Tile> tiles) {
        html.append("<ul class=\"tiles\">\n");
        for (Tile tile : tiles) {
            html.append("<li><b>")
                    .append(escape(tile.figure()))
                    .append("</b><span>")
                    .append(escape(tile.words()))
                    .append("</span></li>\n");
        }
        html.append("</ul>\n");
        return this;
    }

    /** Adds a figure whose title is the chart's label. */
    public HtmlPage figure(Chart chart, String caption) {
        return figure(chart.label(), List.of(chart), caption);
    }

    /** Adds a figure of charts above each other. */
    public HtmlPage figure(String title, List<? extends Chart> charts, String caption) {
        figures++;
        html.append("<figure>\n");
        element("h3", title);
        for (Chart chart : charts) {
            if (!chart.label().equals(title)) {
                element("h4", chart.label());
            }
            html.append("<div data-chart=\"")
                    .append(chart.getClass().getSimpleName())
                    .append("\"><script type=\"application/json\">")
                    .append(JSON.toJson(chart))
                    .append("</script></div>\n");
        }
        html.append("<figcaption><b>Figure ")
                .append(figures)
                .append(".</b> ")
                .append(escape(caption))
                .append("</figcaption>\n</figure>\n");
        return this;
    }

    /** @param rows the first one names the columns; the first cell of each names its row */
    public HtmlPage table(String caption, List<List<String>> rows) {
        return table("figures", caption, rows);
    }

    /** Adds tables by their captions, next to each other if the window is wide enough. */
    public HtmlPage tables(Map<String, List<List<String>>> tables) {
        html.append("<div class=\"tables\">\n");
        tables.forEach(this::table);
        html.append("</div>\n");
        return this;
    }

    /** Adds a table whose cells hold text, which may be long. */
    public HtmlPage texts(String caption, List<List<String>> rows) {
        return table("texts", caption, rows);
    }

    private HtmlPage table(String kind, String caption, List<List<String>> rows) {
        html.append("<div class=\"scroll\"><table class=\"")
                .append(kind)
                .append("\"><caption>")
                .append(escape(caption))
                .append("</caption>\n");
        for (int row = 0; row < rows.size(); row++) {
            html.append("<tr>");
            for (int column = 0; column < rows.get(row).size(); column++) {
                String name = row == 0 || column == 0 ? "th" : "td";
                html.append('<').append(name).append('>');
                html.append(escape(rows.get(row).get(column)));
                html.append("</").append(name).append('>');
            }
            html.append("</tr>\n");
        }
        html.append("</table></div>\n");
        return this;
    }

    /** Adds a table of names and values. */
    public HtmlPage facts(String caption, Map<String, String> facts) {
        html.append("<div class=\"scroll\"><table class=\"facts\"><caption>")
                .append(escape(caption))
                .append("</caption>\n");
        facts.forEach((name, value) -> html.append("<tr><th>")
                .append(escape(name))
                .append("</th><td>")
                .append(escape(value))
                .append("</td></tr>\n"));
        html.append("</table></div>\n");
        return this;
    }

    /** A word that the page uses, and its definition. */
    public record Term(String name, String meaning) {}

    public HtmlPage terms(List<Term> terms) {
        Map<String, String> meanings = new LinkedHashMap<>();
        terms.forEach(term -> meanings.put(term.name(), term.meaning()));
        return facts("Terms", meanings);
    }

    public HtmlPage list(List<String> lines) {
        html.append("<ul class=\"method\">\n");
        lines.forEach(line -> element("li", line));
        html.append("</ul>\n");
        return this;
    }

    /** Finishes the page and returns its HTML. */
    public String end() {
        return html.append("</main>\n")
                .append(InlineScripts.html())
                .append("</body>\n</html>\n")
                .toString();
    }
}
