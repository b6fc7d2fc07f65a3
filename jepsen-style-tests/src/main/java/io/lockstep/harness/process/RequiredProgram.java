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
public record RequiredProgram(String program, Set<String> neededBy, List<String> packages) {
    /** The PATH plus the sbin folders, which Debian puts only on root's PATH. */
    static final String PATH =
            Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin") + ":/usr/local/sbin:/usr/sbin:/sbin";

    static final List<RequiredProgram> ALL = read();

    private static List<RequiredProgram> read() {
        try (InputStream list = Objects.requireNonNull(RequiredProgram.class.getResourceAsStream("programs.txt"))) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> List.of(line.split(" +")))
                    .map(words -> new RequiredProgram(
                            words.get(0), Set.of(words.get(1).split(",")), words.subList(2, words.size())))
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
    public static List<RequiredProgram> of(Collection<ClusterFeature> features) {
        Set<String> needs = Stream.concat(
                        features.contains(ClusterFeature.RELAYS) ? Stream.empty() : Stream.of("hosts"),
                        features.stream().map(each -> each.name().toLowerCase(Locale.ROOT)))
                .collect(Collectors.toSet());
        return ALL.stream()
                .filter(tool -> tool.neededBy.stream().anyMatch(needs::contains))
                .toList();
    }

    /** @throws IOException if programs are missing; the message names the packages to install */
    public static void require(Collection<RequiredProgram> tools) throws IOException {
        require(tools, RequiredProgram::isMissing);
    }

    static void require(Collection<RequiredProgram> tools, Predicate<RequiredProgram> isMissing) throws IOException {
        List<RequiredProgram> missing = tools.stream().filter(isMissing).toList();
        if (!missing.isEmpty()) {
            throw new IOException(missing.stream().map(RequiredProgram::program).collect(Collectors.joining(", "))
                    + (missing.size() == 1 ? " is" : " are") + " not installed; on Debian: apt install "
                    + missing.stream()
                            .flatMap(tool -> tool.packages.stream())
                            .distinct()
                            .collect(Collectors.joining(" ")));
        }
    }
}
