package io.lockstep.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version of this command line, from a file that the build writes. */
public final class CliVersion {
    private CliVersion() {}

    public static String text() {
        try (InputStream in = CliVersion.class.getResourceAsStream("/io/lockstep/cli/version.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
