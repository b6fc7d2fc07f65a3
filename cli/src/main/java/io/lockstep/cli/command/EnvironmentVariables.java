package io.lockstep.cli.command;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DidYouMean;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.ITypeConverter;

/** Reads the environment variables that can replace options. */
public final class EnvironmentVariables {
    private static final List<String> PREFIXES = List.of("LOCKSTEP_", "ETCDCTL_");
    static final List<String> KNOWN = List.of(
            "ENDPOINTS",
            "USER",
            "PASSWORD",
            "CACERT",
            "CERT",
            "KEY",
            "WRITE_OUT",
            "COMMAND_TIMEOUT",
            "DIAL_TIMEOUT",
            "INSECURE_TRANSPORT");

    /** Shorter names are not checked for typos, because unrelated variables such as LOCKSTEP_PORT would match. */
    private static final int SHORTEST = 5;

    private EnvironmentVariables() {}

    /**
     * Whether {@code LOCKSTEP_NAME} or {@code ETCDCTL_NAME} is set. Callers check this before {@link #read}, so that a
     * plain command loads no converter, and thus no class of picocli.
     */
    public static boolean has(Console console, String name) {
        return console.environment("LOCKSTEP_".concat(name), "ETCDCTL_".concat(name))
                .isPresent();
    }

    static <T> T read(Console console, String name, ITypeConverter<T> converter) {
        String variable = (console.environment("LOCKSTEP_" + name).isPresent() ? "LOCKSTEP_" : "ETCDCTL_") + name;
        String value = console.environment(variable).orElseThrow();
        try {
            return converter.convert(RawArgumentBytes.ofText(value));
        } catch (Exception wrong) {
            throw CommandFailed.usage(variable + " \"" + value + "\" " + wrong.getMessage());
        }
    }

    /**
     * Warns about variables that look like misspellings of known ones. It avoids lambdas, which slow down the start.
     */
    public static void check(Console console) {
        for (String name : new TreeSet<>(console.environment().keySet())) {
            for (String prefix : PREFIXES) {
                if (name.startsWith(prefix)
                        && name.length() >= prefix.length() + SHORTEST
                        && !KNOWN.contains(name.substring(prefix.length()))) {
                    check(prefix, name, console);
                }
            }
        }
    }

    private static void check(String prefix, String name, Console console) {
        List<String> known = new ArrayList<>();
        for (String each : KNOWN) {
            known.add(prefix.concat(each));
        }
        String meant = DidYouMean.of(name, known);
        if (!meant.isEmpty()) {
            console.note("kv: " + name + " has no effect" + meant);
        }
    }
}
