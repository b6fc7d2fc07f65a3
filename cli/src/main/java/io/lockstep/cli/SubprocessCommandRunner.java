package io.lockstep.cli;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command in a new process through the launcher, because its classes are not on this class path. The shell's
 * connection options are passed in environment variables.
 */
final class SubprocessCommandRunner {
    private static final @Nullable String LAUNCHER = System.getProperty("kv.launcher");
    private static final long GRACE_SECONDS = 10;

    private SubprocessCommandRunner() {}

    static boolean isPossible() {
        return LAUNCHER != null;
    }

    static int run(String[] words, Console console, ConnectionOptions options) {
        List<String> command = new ArrayList<>(List.of(String.valueOf(LAUNCHER)));
        for (String word : words) {
            command.add(RawArgumentBytes.text(word));
        }
        if (options.site != null && has(command, "--node") && !has(command, "--site")) {
            // --node ignores the variable below, and would mean a node of the first site.
            command.add("--site=" + RawArgumentBytes.text(options.site));
        }
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(console.folder().toFile()).inheritIO();
        if (System.console() == null) {
            // The rest of standard input is the shell's script, which the child must not consume.
            builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
        }
        Map<String, String> environment = builder.environment();
        put(
                environment,
                "LOCKSTEP_ENDPOINTS",
                !options.isLocal()
                        ? options.endpoints
                        : String.join(",", options.endpoints(console).keySet()));
        put(environment, "LOCKSTEP_INSECURE_TRANSPORT", options.tls(console).isPresent() ? "false" : null);
        put(environment, "LOCKSTEP_CACERT", options.ca);
        put(environment, "LOCKSTEP_CERT", options.certificate);
        put(environment, "LOCKSTEP_KEY", options.key);
        put(environment, "LOCKSTEP_USER", options.user);
        put(environment, "LOCKSTEP_PASSWORD", options.password);
        try {
            return end(builder.start());
        } catch (IOException notThere) {
            throw new CommandFailed("cannot run \"" + LAUNCHER + "\": " + notThere.getMessage());
        }
    }

    private static boolean has(List<String> words, String option) {
        return words.stream().takeWhile(word -> !word.equals("--")).anyMatch(word -> word.matches(option + "(=.*)?"));
    }

    private static void put(Map<String, String> environment, String name, @Nullable String value) {
        if (value != null) {
            environment.put(name, RawArgumentBytes.text(value));
        }
    }

    /** Waits for the process. Ctrl-C reaches the child too, so it gets some time to exit before it is stopped. */
    private static int end(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException first) {
            try {
                if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                    process.destroy();
                }
            } catch (InterruptedException second) {
                process.destroyForcibly();
            }
            throw InterruptibleWait.interrupted();
        }
    }
}
