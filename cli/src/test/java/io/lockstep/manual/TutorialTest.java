package io.lockstep.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorials of docs/use with real processes. Only ports, timeouts and the size of sites differ. */
@Tag("full")
@Timeout(540)
final class TutorialTest {
    @Test
    void tutorial_typedInOrder_printsWhatThePageShows(@TempDir Path folder) throws Exception {
        List<Step> steps = Step.of("tutorial.md");
        assertThat(steps).hasSizeGreaterThan(20);
        follow(steps, 3, folder);
    }

    @Test
    void sharedPrefixes_typedInOrder_printsWhatThePageShows(@TempDir Path folder) throws Exception {
        List<Step> steps = Step.of("shared-prefixes.md");
        assertThat(steps).hasSizeGreaterThan(10);
        follow(steps, 1, folder);
    }

    private static void follow(List<Step> steps, int nodes, Path folder) throws Exception {
        installLauncher(folder.resolve("kv"));
        KvSession session = new KvSession(folder, Map.of());
        try {
            String ports = "";
            for (Step printed : steps) {
                Step step = printed.replace(":32379", ":" + ports.substring(ports.lastIndexOf(',') + 1));
                switch (step.words().get(1)) {
                    case "up" -> {
                        ports = freePorts(nodes);
                        session.check(step, "--client-ports", ports, "--wait", "180s");
                    }
                    case "start" -> session.check(step, "--wait", "180s");
                    case "site" ->
                        session.check(
                                step, step.words().contains("heal") ? new String[] {"--wait", "180s"} : new String[0]);
                    default -> session.check(step);
                }
            }
        } finally {
            session.run(List.of("down", "--wipe"), "");
        }
    }

    /** Makes {@code kv up} start its nodes from this JVM's class path, with options for a quick start. */
    private static void installLauncher(Path launcher) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Files.writeString(
                launcher,
                "#!/bin/sh\nshift\nexec '" + java + "' $LOCKSTEP_JVM_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
                        + " -Xmx256m -cp '" + classPath + "' io.lockstep.node.Main \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        System.setProperty("kv.program", launcher.toAbsolutePath().toString());
    }

    /** Returns client ports, each with a free peer port above it. */
    private static String freePorts(int count) {
        return Stream.generate(TestPortAllocator::take)
                .filter(port -> TestPortAllocator.claim(port + 1))
                .limit(count)
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }
}
