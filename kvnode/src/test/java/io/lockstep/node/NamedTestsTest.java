package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables that say which test holds something name tests that exist, row by row. */
class NamedTestsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    @ParameterizedTest
    @ValueSource(strings = {"docs/internals/etcd-corner-cases.md", "docs/use/divergence.md"})
    void everyRow_namesTestsThatExist(String page) throws IOException {
        Map<String, String> tests = testSources();
        List<String> wrong = new ArrayList<>();
        int rows = 0;
        for (String line : Files.readAllLines(ROOT.resolve(page))) {
            if (!line.startsWith("| ") || line.startsWith("| what")) {
                continue;
            }
            rows++;
            String[] cells = line.split("(?<!\\\\)\\|");
            // A page for users hides the names in a comment.
            String names = cells[cells.length - 1].replaceFirst(".*<!--", "").strip();
            wrong.addAll(problems(names, tests).stream()
                    .map(problem -> cells[1].strip() + ": " + problem)
                    .toList());
        }
        assertThat(wrong).isEmpty();
        assertThat(rows).isGreaterThan(15);
    }

    private static List<String> problems(String cell, Map<String, String> tests) {
        if (cell.equals("the same")) {
            return new ArrayList<>();
        }
        List<String> problems = new ArrayList<>();
        String source = null;
        Matcher code = CODE.matcher(cell);
        while (code.find()) {
            String name = code.group(1);
            if (name.endsWith(".txt")) {
                if (!Files.exists(ROOT.resolve("kvnode/src/test/resources/transcripts/" + name))) {
                    problems.add("no transcript " + name);
                }
                continue;
            }
            String method = name;
            if (Character.isUpperCase(name.charAt(0))) {
                String[] parts = name.split("\\.", 2);
                source = tests.get(parts[0]);
                if (source == null) {
                    problems.add("no test " + parts[0]);
                }
                method = parts.length == 1 ? "" : parts[1];
            }
            if (source != null && !method.isEmpty() && !declares(source, method)) {
                problems.add("no method " + name);
            }
        }
        if (source == null && problems.isEmpty()) {
            problems.add("no test is named");
        }
        return problems;
    }

    /** @param method may end in an ellipsis */
    private static boolean declares(String source, String method) {
        return method.endsWith("…")
                ? source.contains("void " + method.substring(0, method.length() - 1))
                : source.contains("void " + method + "(");
    }

    private static Map<String, String> testSources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        addTestSources(ROOT, sources);
        return sources;
    }

    /** Stays out of the folders of build output, in which other steps of CI delete files at any time. */
    private static void addTestSources(Path module, Map<String, String> sources) throws IOException {
        Path tests = module.resolve("src/test");
        try (Stream<Path> files = Files.isDirectory(tests) ? Files.walk(tests) : Stream.empty()) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith("Test.java")).toList()) {
                sources.put(file.getFileName().toString().replace(".java", ""), Files.readString(file));
            }
        }
        try (Stream<Path> children = Files.list(module)) {
            for (Path child : children.filter(path -> Files.exists(path.resolve("pom.xml")))
                    .toList()) {
                addTestSources(child, sources);
            }
        }
    }
}
