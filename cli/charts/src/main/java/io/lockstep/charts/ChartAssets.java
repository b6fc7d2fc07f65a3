package io.lockstep.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The files that a browser needs to draw the charts. Each call reads them from the class path. */
public final class ChartAssets {
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final List<String> MODULES = List.of(
            "charts.js", "chart-axes.js", "chart-events.js", "chart-format.js", "chart-legend.js", "chart-plot.js");

    private ChartAssets() {}

    /** Returns the text of {@code charts.js} and of all that it imports, by file name. They belong in one folder. */
    public static Map<String, String> modules() {
        Map<String, String> modules = new TreeMap<>();
        modules.put("uplot.js", read(UPLOT + "uPlot.esm.js"));
        MODULES.forEach(name -> modules.put(name, read(name)));
        return modules;
    }

    /** Returns the CSS of the charts, with the colours and fonts that all pages share. */
    public static String stylesheet() {
        return read(UPLOT + "uPlot.min.css") + "\n" + read("charts.css");
    }

    static String read(String resource) {
        try (InputStream in = ChartAssets.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException(resource + " is not on the class path");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
