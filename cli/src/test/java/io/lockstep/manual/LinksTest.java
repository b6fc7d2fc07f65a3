package io.lockstep.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every reference to a page of the manual resolves, and that the index lists every page. */
@Tag("full")
@Tag("core")
final class LinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");

    /** Only these folders are searched, since a checkout may also hold build output and the data of a cluster. */
    private static final Set<String> SOURCE_FOLDERS = Set.of("src", "docs", ".ci");

    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]*`");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern NAMED_PAGE = Pattern.compile("(?<![\\w-])(docs/[\\w./-]+\\.md(?:#[\\w-]+)?)");

    @Test
    void relativeLinks_inEveryMarkdownFile_resolve() throws IOException {
        List<Path> pages = pagesBelow(ROOT);
        assertThat(pages).contains(ROOT.resolve("README.md"), DOCS.resolve("use/tutorial.md"));
        assertThat(brokenLinks(pages)).isEmpty();
    }

    @Test
    void pages_namedInCodeScriptsAndMessages_exist() throws IOException {
        List<Path> files = filesBelow(ROOT);
        List<String> broken = new ArrayList<>();
        for (Path file : files) {
            for (String page : matches(NAMED_PAGE, Files.readString(file, ISO_8859_1))) {
                if (!resolves(ROOT.resolve("README.md"), page)) {
                    broken.add(ROOT.relativize(file) + ": " + page);
                }
            }
        }
        assertThat(files).contains(ROOT.resolve(".ci/quickstart"), ROOT.resolve("kvnode/pom.xml"));
        assertThat(broken).isEmpty();
    }

    @Test
    void index_withTheListOfDecisions_linksToEveryPage() throws IOException {
        Path index = DOCS.resolve("README.md");
        List<Path> listed = new ArrayList<>(List.of(index));
        for (Path list : List.of(index, DOCS.resolve("internals/adr/README.md"))) {
            links(list).forEach(link -> listed.add(list.resolveSibling(link).normalize()));
        }
        assertThat(pagesBelow(DOCS)).filteredOn(page -> !listed.contains(page)).isEmpty();
    }

    /** The packages leave out the pages for developers, to which the other pages link. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void packagedManual_withoutTheInternals_hasNoDeadLink(@TempDir Path home) throws Exception {
        Process copy = new ProcessBuilder(
                        ROOT.resolve("dist/src/main/build/copy-manual").toString(), home.toString())
                .redirectErrorStream(true)
                .start();
        String printed = new String(copy.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(copy.waitFor()).as(printed).isZero();

        try (Stream<Path> files = Files.walk(home)) {
            assertThat(brokenLinks(files.filter(LinksTest::isPage).toList())).isEmpty();
        }
        assertThat(home.resolve("docs/internals")).doesNotExist();
        assertThat(home.resolve("docs/README.md"))
                .content(UTF_8)
                .contains("[tutorial](use/tutorial.md)", "guards (`docs/internals/guards.md` in the source)");
        assertThat(home.resolve("docs/use/test-your-program.md"))
                .content(UTF_8)
                .contains("`examples/counter.sh` in the tarball");
    }

    private static List<String> brokenLinks(List<Path> pages) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (String link : links(page)) {
                if (!resolves(page, link)) {
                    broken.add(page + ": " + link);
                }
            }
        }
        return broken;
    }

    private static boolean resolves(Path from, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    private static List<String> links(Path page) throws IOException {
        return matches(RELATIVE_LINK, CODE.matcher(Files.readString(page)).replaceAll(""));
    }

    /** Derives the anchors from the headings, as GitHub does. */
    private static List<String> anchors(Path page) throws IOException {
        return matches(HEADING, Files.readString(page).replaceAll("(?s)```.*?```", "")).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> pagesBelow(Path folder) throws IOException {
        return filesBelow(folder).stream().filter(LinksTest::isPage).toList();
    }

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }

    /** Returns the files of every module and of its source folders. */
    private static List<Path> filesBelow(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.toList()) {
                if (Files.isRegularFile(child)) {
                    files.add(child);
                } else if (Files.isDirectory(child) && holdsSources(child)) {
                    files.addAll(filesBelow(child));
                }
            }
        }
        return files;
    }

    private static boolean holdsSources(Path folder) {
        if (folder.endsWith("target")) {
            return false;
        }
        for (Path name : ROOT.relativize(folder)) {
            if (SOURCE_FOLDERS.contains(name.toString())) {
                return true;
            }
        }
        return Files.exists(folder.resolve("pom.xml"));
    }
}
