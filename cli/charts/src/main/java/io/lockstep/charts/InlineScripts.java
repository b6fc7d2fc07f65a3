package io.lockstep.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Embeds the ES modules in a page without a bundler: an import map gives each module's name a {@code data:} URL. */
final class InlineScripts {
    private static final List<String> PAGE_MODULES = List.of("page.js", "chart-lanes.js", "chart-points.js");

    private InlineScripts() {}

    static String html() {
        Map<String, String> modules = new TreeMap<>(ChartAssets.modules());
        PAGE_MODULES.forEach(name -> modules.put(name, ChartAssets.read(name)));
        modules.replaceAll((name, source) -> dataUrl(source));
        return "<script type=\"importmap\">" + new Gson().toJson(Map.of("imports", modules)) + "</script>\n"
                + "<script type=\"module\">import 'page.js';</script>\n";
    }

    private static String dataUrl(String source) {
        // Nothing is relative to a data: URL, so the modules import each other by their bare names.
        byte[] bytes = source.replace(" from './", " from '").getBytes(UTF_8);
        return "data:text/javascript;base64," + Base64.getEncoder().encodeToString(bytes);
    }
}
