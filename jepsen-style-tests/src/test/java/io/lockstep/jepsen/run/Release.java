package io.lockstep.jepsen.run;

import io.lockstep.harness.server.LockstepServer;
import io.lockstep.node.state.apply.FeatureLevel;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A release, as members run it that have yet to be upgraded. {@code .ci/released} builds it from the git history, which takes a minute the
 * first time. If it can't be built, the test is skipped, loudly; in CI that is a failure.
 */
enum Release {
    V0_1_0("0.1.0", "03def75"),
    V0_2_0("0.2.0", "75af710"),
    V0_3_0("0.3.0", "1d1bc3a"),
    V0_4_0("0.4.0", "1024845"),
    V0_5_0("0.5.0", "99c97de"),
    V0_6_0("0.6.0", "ffa0031"),
    V0_7_0("0.7.0", "b35720a"),
    V0_8_0("0.8.0", "90336de"),
    V0_9_0("0.9.0", "b1db35f");

    /** Running members are upgraded from this release, whose feature level is today's floor. The others need a full stop. */
    static final Release LATEST = V0_9_0;

    /**
     * Whether today's version has a feature level that {@link #LATEST} lacks. Until it has, finishing an upgrade changes
     * nothing, and members can still go back.
     */
    static final boolean HAS_NEWER_LEVEL = FeatureLevel.SUPPORTED > FeatureLevel.FLOOR;

    /** What a node of {@link #LATEST} says of data at such a level. */
    static final String REFUSAL = "uses feature level " + FeatureLevel.SUPPORTED + "; this software reads up to format";

    /** See {@link NewestFeatureLevelDecorator}. */
    static final String NEWEST_KEY_PROPERTY = "lockstep.test.newest-level-key";
    /** It never exists, so that no checker wonders. */
    static final String NEWEST_KEY = "newest";

    final String version;
    final String commit;

    Release(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    static List<Release> older() {
        return Stream.of(values()).filter(release -> release != LATEST).toList();
    }

    /** For nodes that are processes. */
    LockstepServer server(List<String> jvmFlags) throws IOException {
        return LockstepServer.onClassPath(classPath(), jvmFlags, List.of());
    }

    /** For nodes in this JVM: see {@link ReleasedNode}. The caller closes them after the last node. */
    URLClassLoader classes() throws IOException {
        return new ReleaseClassLoader(this, classPath());
    }

    static URL[] urls(String classPath) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String jar : classPath.split(File.pathSeparator, -1)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        return jars.toArray(URL[]::new);
    }

    /** Of its node. */
    String classPath() throws IOException {
        Path script = Path.of("..", ".ci", "released").toAbsolutePath().normalize();
        MachineRequirements.require(Files.isExecutable(script), "no " + script);
        Process build = new ProcessBuilder(script.toString(), commit)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String classPath = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        MachineRequirements.require(
                build.onExit().join().exitValue() == 0, "release " + version + " can't be built here");
        return classPath;
    }

    @Override
    public String toString() {
        return version;
    }
}
