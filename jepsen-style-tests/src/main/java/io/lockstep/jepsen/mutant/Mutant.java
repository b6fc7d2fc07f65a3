package io.lockstep.jepsen.mutant;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A bug to plant in the server or the Java client: a patch whose header describes the test that must find it.
 *
 * @param description what the bug does
 * @param checkers a pattern for the names of checkers, one of which must report the bug
 */
public record Mutant(
        String name, String description, String workload, String faults, int seconds, Pattern checkers, Path patch) {
    private static final String ENDING = ".patch";
    private static final String OF_CLIENT = "+++ b/kvclient/";

    /** @throws IOException if the patch's header lacks a line */
    public static Mutant read(Path patch) throws IOException {
        Map<String, String> heading = new HashMap<>();
        for (String line : Files.readAllLines(patch)) {
            if (line.startsWith("diff ")) {
                break;
            }
            int colon = line.indexOf(": ");
            if (colon > 0) {
                heading.put(line.substring(0, colon), line.substring(colon + 2).strip());
            }
        }
        String name = patch.getFileName().toString().replace(ENDING, "");
        for (String needed : List.of("What", "Workload", "Faults", "Seconds", "Checkers")) {
            if (!heading.containsKey(needed)) {
                throw new IOException(patch + " has no line \"" + needed + ": ...\" before its changes");
            }
        }
        return new Mutant(
                name,
                heading.getOrDefault("What", ""),
                heading.getOrDefault("Workload", ""),
                heading.getOrDefault("Faults", ""),
                Integer.parseInt(heading.getOrDefault("Seconds", "")),
                Pattern.compile(heading.getOrDefault("Checkers", "")),
                patch);
    }

    /** Returns whether the bug is in the Java client, which runs in the test's own process. */
    boolean isOfClient() throws IOException {
        try (Stream<String> lines = Files.lines(patch)) {
            return lines.anyMatch(line -> line.startsWith(OF_CLIENT));
        }
    }

    /** Reads all patches in a folder, sorted by name. */
    public static List<Mutant> all(Path folder) throws IOException {
        List<Path> patches;
        try (var files = Files.list(folder)) {
            patches = files.filter(file -> file.toString().endsWith(ENDING))
                    .sorted()
                    .toList();
        }
        List<Mutant> mutants = new ArrayList<>();
        for (Path patch : patches) {
            mutants.add(read(patch));
        }
        return mutants;
    }
}
