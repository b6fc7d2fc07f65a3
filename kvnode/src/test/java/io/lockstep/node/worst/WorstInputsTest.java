package io.lockstep.node.worst;

import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever the log accepts, the smallest supported member can apply, and its background jobs fit too. {@code
 * -Dworst.inputs=REGEX} selects among the {@link WorstInputs}.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class WorstInputsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    @TempDir
    Path temp;

    private MemberProcess child;

    @TestFactory
    Stream<DynamicTest> scaledDown_inAScaledDownHeap_fits() {
        return tests(false);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @TestFactory
    Stream<DynamicTest> fullSize_onTheSmallestMember_fits() {
        return tests(true);
    }

    private Stream<DynamicTest> tests(boolean full) {
        System.out.println(MemoryPeaks.HEADER);
        Pattern selected = Pattern.compile(System.getProperty("worst.inputs", ""));
        return WorstInputs.byName().values().stream()
                .filter(input -> full || !input.onlyFullSize())
                .filter(input -> selected.matcher(input.name()).find())
                .map(input -> DynamicTest.dynamicTest(input.name(), () -> run(input, full)));
    }

    /** Small inputs share a JVM to save its start. A full one gets its own, so that its peaks are its own too. */
    private void run(WorstInput input, boolean full) throws IOException {
        if (child == null || full || !child.canRun(input)) {
            stopChild();
            child = new MemberProcess(Files.createDirectory(temp.resolve("child")), full, input.startsNode());
        }
        try {
            Assertions.assertTimeoutPreemptively(TIMEOUT, () -> child.run(input));
        } catch (AssertionError failure) {
            stopChild();
            throw failure;
        }
    }

    @AfterEach
    void stopChild() throws IOException {
        if (child != null) {
            child.close();
            DurableFiles.delete(temp.resolve("child"));
        }
    }
}
