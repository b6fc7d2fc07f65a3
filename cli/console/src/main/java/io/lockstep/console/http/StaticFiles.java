package io.lockstep.console.http;

import io.lockstep.charts.ChartAssets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the page's static files. They hold no data of a cluster, so they need no token. */
final class StaticFiles {
    private static final String FOLDER = "/io/lockstep/console/page/";
    private static final String PREACT = "/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js";
    private static final Pattern NAME = Pattern.compile("/([a-z-]+\\.(html|js|css|svg))");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    private final Map<String, String> charts = ChartAssets.modules();

    Optional<Response> find(String path) throws IOException {
        Matcher name = NAME.matcher(path.equals("/") ? "/index.html" : path);
        if (!name.matches()) {
            return Optional.empty();
        }
        return text(name.group(1))
                .map(text -> new Response(200, Objects.requireNonNull(TYPES.get(name.group(2))), text));
    }

    private Optional<String> text(String name) throws IOException {
        return switch (name) {
            case "preact.js" -> resource(PREACT);
            case "console.css" -> resource(FOLDER + name).map(own -> ChartAssets.stylesheet() + own);
            default -> charts.containsKey(name) ? Optional.of(charts.get(name)) : resource(FOLDER + name);
        };
    }

    private static Optional<String> resource(String path) throws IOException {
        try (InputStream in = StaticFiles.class.getResourceAsStream(path)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
