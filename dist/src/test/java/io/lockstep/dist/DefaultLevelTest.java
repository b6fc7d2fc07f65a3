package io.lockstep.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;

/**
 * Keeps the README's test command short: only the listed classes start a node or a process at the default level. The test
 * is in the last module, so that the tests of all others are compiled.
 */
@Tag("full")
@Tag("core")
class DefaultLevelTest {
    /** This list never grows. */
    private static final Set<String> MAY_START = Set.of(
            "AddAndTtlTest",
            "EmbeddedClusterBuilderTest",
            "EmbeddedClusterTest",
            "FolderStoreTest",
            "LeaseTest",
            "LockstepExtensionTest",
            "MemberChangeTest",
            "RealClusterTest",
            "ScriptsTest",
            "ShortFaultRunTest",
            "UpdateTest",
            "WatchOverGrpcTest",
            "WatchTest",
            "WrongArgumentsTest");

    /** The methods by which tests and their fixtures start a node or a process. */
    private static final Pattern STARTS =
            Pattern.compile(".*\\.(ProcessBuilder|Runtime|wiring\\.Node|KvNode|NodeProcess|cluster\\.Cluster"
                    + "|(Embedded|Isolated|Local|Loopback)Cluster(Builder)?|ServerProcess|Shell|TestRun|ProgramRun)"
                    + "\\.(start|exec|run|must|attempt)");

    @Test
    void defaultTests_thatStartANodeOrAProcess_areTheListedOnes() throws IOException {
        List<String> starting = testCode().stream()
                .filter(DefaultLevelTest::startsAtDefaultLevel)
                .map(type -> withEnclosing(type).toList().getLast().getSimpleName())
                .filter(name -> name.endsWith("Test"))
                .distinct()
                .toList();

        assertThat(starting.stream().filter(name -> !MAY_START.contains(name)))
                .as("these default tests start a node or a process: give them @Tag(\"full\")")
                .isEmpty();
        assertThat(starting).as("remove from MAY_START what starts nothing").containsAll(MAY_START);
    }

    private static JavaClasses testCode() throws IOException {
        List<Path> folders = Pattern.compile("<module>([\\w/-]+)</module>")
                .matcher(Files.readString(Path.of("../pom.xml")).split("</modules>")[0])
                .results()
                .map(module -> Path.of("..", module.group(1), "target", "test-classes"))
                .filter(Files::isDirectory)
                .toList();
        return new ClassFileImporter().importPaths(folders);
    }

    private static boolean startsAtDefaultLevel(JavaClass type) {
        List<JavaMethod> tests = type.getAllMethods().stream()
                .filter(method -> has(method, "Test.*|(Parameterized|Repeated)Test") && !isOfHigherLevel(method))
                .toList();
        if (tests.isEmpty()
                || withEnclosing(type)
                        .flatMap(each -> each.getClassHierarchy().stream())
                        .anyMatch(DefaultLevelTest::isOfHigherLevel)) {
            return false;
        }
        Stream<JavaCodeUnit> setUp = type.getClassHierarchy().stream()
                .flatMap(each -> each.getCodeUnits().stream())
                .filter(code -> !code.isMethod() || has(code, "Before.*"));
        return has(type, "Lockstep")
                || reachesStart(Stream.concat(tests.stream(), setUp).toList());
    }

    private static Stream<JavaClass> withEnclosing(JavaClass type) {
        return Stream.concat(
                Stream.of(type), type.getEnclosingClass().stream().flatMap(DefaultLevelTest::withEnclosing));
    }

    private static boolean isOfHigherLevel(HasAnnotations<?> element) {
        return Stream.concat(
                        element.tryGetAnnotationOfType(Tag.class).stream(),
                        element.tryGetAnnotationOfType(Tags.class).stream().flatMap(tags -> Stream.of(tags.value())))
                .anyMatch(tag -> Set.of("full", "soak").contains(tag.value()));
    }

    private static boolean has(HasAnnotations<?> element, String annotationPattern) {
        return element.getAnnotations().stream()
                .anyMatch(annotation -> annotation.getRawType().getSimpleName().matches(annotationPattern));
    }

    /** An extension of JUnit starts that cluster. */
    private static boolean asksForCluster(JavaCodeUnit code) {
        return has(code, "Lockstep")
                || code.getRawParameterTypes().stream()
                        .anyMatch(type -> type.getSimpleName().matches("(Embedded|Isolated)Cluster"));
    }

    /** Follows the calls through the code of the tests and their fixtures. */
    private static boolean reachesStart(List<? extends JavaCodeUnit> roots) {
        Set<JavaCodeUnit> seen = new HashSet<>(roots);
        Deque<JavaCodeUnit> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            JavaCodeUnit code = open.remove();
            if (asksForCluster(code)) {
                return true;
            }
            for (var access : Stream.concat(
                            code.getCallsFromSelf().stream(), code.getCodeUnitReferencesFromSelf().stream())
                    .toList()) {
                if (STARTS.matcher(access.getTargetOwner().getName() + "." + access.getName())
                        .matches()) {
                    return true;
                }
                access.getTarget().resolveMember().filter(seen::add).ifPresent(open::add);
            }
        }
        return false;
    }
}
