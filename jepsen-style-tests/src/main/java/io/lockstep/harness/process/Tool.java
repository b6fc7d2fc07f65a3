package io.lockstep.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An external program that tests need. Each is a line of {@code programs.txt}, which explains the columns. */
public record Tool(String program, Set<String> neededBy, List<String> packages) {
    /** The PATH plus the sbin folders, which Debian puts only on root's PATH. */
    static final String PATH =
            Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin") + ":/usr/local/sbin:/usr/sbin:/sbin";

    static final List<Tool> ALL = read();

    private static List<Tool> read() {
        try (InputStream list = Objects.requireNonNull(Tool.class.getResourceAsStream("programs.txt"))) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> List.of(line.split(" +")))
                    .map(words ->
                            new Tool(words.get(0), Set.of(words.get(1).split(",")), words.subList(2, words.size())))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isMissing() {
        return find(program, PATH).isEmpty();
    }

    /** Returns the command that installs the program. */
    public String advice() {
        return "apt install " + String.join(" ", packages);
    }

    /** Returns the program's path, or its name if it is not found. The JVM itself would search only its own PATH. */
    static String locate(String program) {
        return find(program, PATH).map(Path::toString).orElse(program);
    }

    static Optional<Path> find(String program, String path) {
        return program.contains("/")
                ? Optional.empty()
                : Arrays.stream(path.split(":"))
                        .filter(folder -> !folder.isEmpty())
                        .map(folder -> Path.of(folder, program))
                        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                        .findFirst();
    }

    /** Returns the programs that a cluster with these features needs. */
    public static List<Tool> of(Collection<Gear> gear) {
        Set<String> needs = Stream.concat(
                        gear.contains(Gear.RELAYS) ? Stream.empty() : Stream.of("hosts"),
                        gear.stream().map(each -> each.name().toLowerCase(Locale.ROOT)))
                .collect(Collectors.toSet());
        return ALL.stream()
                .filter(tool -> tool.neededBy.stream().anyMatch(needs::contains))
                .toList();
    }

    /** @throws IOException if programs are missing; the message names the packages to install */
    public static void require(Collection<Tool> tools) throws IOException {
        require(tools, Tool::isMissing);
    }

    static void require(Collection<Tool> tools, Predicate<Tool> isMissing) throws IOException {
        List<Tool> missing = tools.stream().filter(isMissing).toList();
        if (!missing.isEmpty()) {
            throw new IOException(missing.stream().map(Tool::program).collect(Collectors.joining(", "))
                    + (missing.size() == 1 ? " is" : " are") + " not installed; on Debian: apt install "
                    + missing.stream()
                            .flatMap(tool -> tool.packages.stream())
                            .distinct()
                            .collect(Collectors.joining(" ")));
        }
    }
}
