package io.lockstep.released;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds the changes of the Java API that break a program which was written, or compiled, with the latest release. */
@Tag("full")
@Tag("core")
class ReleasedApiTest {
    private static final String VERSION = "0.9.0";
    private static final String API = "/api-of-b1db35f.jar";

    /** A new field of a message adds getters to an interface that only the generated message and its builder implement. */
    private static final String NEW_FIELD = "METHOD_ADDED_TO_INTERFACE: io\\.lockstep\\.api\\.\\w+OrBuilder\\..*";

    /** The breaks since that release that are made on purpose, as the failure prints them. A new release empties the list. */
    private static final String INTENDED_BREAKS = "";

    @TempDir
    Path temp;

    @Test
    void publicClasses_comparedWithTheLatestRelease_lackNothing() throws IOException {
        Path before = temp.resolve("before.jar");
        try (InputStream sample = ReleasedApiTest.class.getResourceAsStream(API)) {
            Files.copy(sample, before);
        }

        assertThat(breaks(before, today(before)))
                .as("Programs written for release " + VERSION + " no longer compile or run with these changes. A break"
                        + " is allowed if users gain from it, or if that release's user docs don't cover it. Add such a"
                        + " break to INTENDED_BREAKS, and put its upgrade step into the changelog. Undo any other")
                .containsExactlyInAnyOrderElementsOf(INTENDED_BREAKS.lines().toList());
    }

    /** The classes of the same names, as the class path has them. */
    private Path today(Path before) throws IOException {
        Path today = temp.resolve("today.jar");
        try (ZipInputStream names = new ZipInputStream(Files.newInputStream(before));
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(today))) {
            for (ZipEntry entry = names.getNextEntry(); entry != null; entry = names.getNextEntry()) {
                try (InputStream type = ReleasedApiTest.class.getResourceAsStream("/" + entry.getName())) {
                    if (type != null) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        // The release's private constructors are left out too: a class must not seem closed since.
                        ApiSample.copy(type, out);
                    }
                }
            }
        }
        return today;
    }

    private static List<String> breaks(Path before, Path today) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        return new JarArchiveComparator(options)
                .compare(archive(before), archive(today)).stream()
                        .flatMap(ReleasedApiTest::breaks)
                        .filter(change -> !change.matches(NEW_FIELD))
                        .toList();
    }

    private static Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
            return Stream.of("CLASS_REMOVED: " + name);
        }
        return Stream.of(
                        breaks(name, type),
                        breaks(name + " extends", type.getSuperclass()),
                        type.getInterfaces().stream()
                                .flatMap(each -> breaks(name + " implements " + each.getFullyQualifiedName(), each)),
                        type.getConstructors().stream().flatMap(each -> breaks(signature(name, each), each)),
                        type.getMethods().stream().flatMap(each -> breaks(signature(name, each), each)),
                        type.getFields().stream().flatMap(each -> breaks(name + "." + each.getName(), each)))
                .flatMap(found -> found);
    }

    private static String signature(String type, JApiBehavior method) {
        return method.getParameters().stream()
                .map(parameter -> parameter.getType().replaceAll("\\w+\\.", ""))
                .collect(joining(", ", type + "." + method.getName() + "(", ")"));
    }

    private static Stream<String> breaks(String name, JApiCompatibility part) {
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> change.getType() + ": " + name);
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), jar.getFileName().toString());
    }
}
