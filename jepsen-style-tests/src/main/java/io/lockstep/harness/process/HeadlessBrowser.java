package io.lockstep.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A headless Chromium, with which the tests of this module and of the benchmarks check their pages. */
public record HeadlessBrowser(Path program) {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");
    private static final List<String> FLAGS = List.of(
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--disable-dev-shm-usage",
            "--hide-scrollbars",
            "--enable-logging=stderr",
            "--window-size=500,1000",
            "--dump-dom");
    private static final Pattern DRAWN = Pattern.compile("<body data-drawn=\"([^\"]*)\"");
    private static final long TIMEOUT_SECONDS = 120;

    /** Looks on the PATH. */
    public static Optional<HeadlessBrowser> find() {
        return Arrays.stream(
                        Optional.ofNullable(System.getenv("PATH")).orElse("").split(":"))
                .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .map(HeadlessBrowser::new);
    }

    /**
     * Opens a page in a narrow window, and returns the labels of the charts that show data. The browser's files stay in a new folder next to the page.
     *
     * @throws IOException if a script fails, or the page tries to load something or is wider than the window
     */
    public List<String> drawnCharts(Path page) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(page.toAbsolutePath().getParent(), "browser");
        Path probed = Files.writeString(
                folder.resolve("page.html"), Files.readString(page).replace("</body>", probe() + "</body>"));
        Path dom = folder.resolve("dom.html");
        Path log = folder.resolve("log.txt");
        Process process = new ProcessBuilder(command(probed))
                .redirectOutput(dom.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("the browser did not end: " + Files.readString(log));
            }
        } finally {
            process.destroyForcibly();
        }
        Matcher drawn = DRAWN.matcher(Files.readString(dom));
        if (!drawn.find() || Files.readString(log).contains(":CONSOLE")) {
            throw new IOException("the page has errors: " + Files.readString(log));
        }
        return Arrays.stream(drawn.group(1).split(" "))
                .filter(label -> !label.isEmpty())
                .map(label -> URLDecoder.decode(label, StandardCharsets.UTF_8))
                .toList();
    }

    private List<String> command(Path page) {
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "--user-data-dir=" + page.resolveSibling("profile")));
        command.addAll(FLAGS);
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // Chromium does not start as root without it
        }
        command.add(page.toUri().toString());
        return command;
    }

    private static String probe() throws IOException {
        try (InputStream in = Objects.requireNonNull(HeadlessBrowser.class.getResourceAsStream("probe.js"))) {
            return "<script type=\"module\">" + new String(in.readAllBytes(), StandardCharsets.UTF_8) + "</script>";
        }
    }
}
