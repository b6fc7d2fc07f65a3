package io.lockstep.console;

import io.lockstep.cli.command.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Opens a link in the user's browser. Every user of the machine can see a program's arguments, so the browser gets a
 * private file that forwards to the link. The file is in the home folder, because sandboxed browsers can't read /tmp.
 */
final class BrowserLauncher {
    private static final long FILE_SECONDS = 60;
    private static final long START_SECONDS = 3;

    private BrowserLauncher() {}

    /** Returns false if there is no browser, or it did not start. */
    static boolean open(String link, Console console) throws InterruptedException {
        Optional<String> program = console.environment("BROWSER")
                .or(() -> Optional.of("open")
                        .filter(_ -> System.getProperty("os.name").startsWith("Mac")))
                .or(() -> console.environment("DISPLAY", "WAYLAND_DISPLAY").map(_ -> "xdg-open"));
        if (program.isEmpty()) {
            return false;
        }
        try {
            Process browser = new ProcessBuilder(
                            program.get(), forwardingFile(link, console).toUri().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return !browser.waitFor(START_SECONDS, TimeUnit.SECONDS) || browser.exitValue() == 0;
        } catch (IOException unavailable) {
            return false;
        }
    }

    private static Path forwardingFile(String link, Console console) throws IOException {
        Path home = Path.of(console.environment("HOME").orElse(System.getProperty("user.home")));
        Path file = Files.createTempFile(home, "lockstep-console-", ".html");
        file.toFile().deleteOnExit();
        CompletableFuture.delayedExecutor(FILE_SECONDS, TimeUnit.SECONDS).execute(file.toFile()::delete);
        return Files.writeString(file, "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
    }
}
