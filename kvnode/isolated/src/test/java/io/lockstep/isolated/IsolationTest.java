package io.lockstep.isolated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the server and the application see of each other, and what the server leaves on the disk. */
@Tag("full")
@Timeout(300)
class IsolationTest {
    private final List<Process> jvms = new ArrayList<>();

    @TempDir
    Path folder;

    /** Starts a node with the given flags, prints its directory, and runs until its input ends. */
    static final class OneNode {
        public static void main(String... flags) throws IOException {
            try (IsolatedCluster cluster =
                    IsolatedCluster.builder(1).flags(flags).start()) {
                System.out.println("directory " + cluster.directory());
                System.in.readAllBytes();
            }
        }
    }

    /** Leaves its cluster to a shutdown hook, which uses it and closes it if the argument is "close". */
    static final class LateUser {
        public static void main(String... arguments) {
            IsolatedCluster cluster = IsolatedCluster.start(1);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try {
                    Thread.sleep(500); // The hooks run in parallel, and this one must be the last.
                    cluster.restart(0);
                    cluster.awaitLeader();
                    System.out.println(Gateway.at(cluster.endpoint(0)).put().contains("revision"));
                } catch (IOException | InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                if (arguments[0].equals("close")) {
                    cluster.close();
                }
            }));
        }
    }

    private record Started(Process jvm, Path workspace, List<String> log) {}

    @AfterEach
    void endJvms() throws InterruptedException {
        for (Process jvm : jvms) {
            jvm.destroyForcibly().waitFor();
        }
    }

    @Test
    void jar_onAClassPath_showsOnlyItsOwnPackage() throws Exception {
        Path file = Path.of(IsolatedCluster.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ZipFile jar = new ZipFile(file.toFile())) {
            assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                    .filteredOn(name -> !name.matches("io/lockstep/isolated/.*\\.class"
                            + "|META-INF/(lockstep-server/[^/]*\\.(jar|txt)|maven/io.lockstep/.*|THIRD-PARTY.txt)"))
                    .containsExactlyInAnyOrder("META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/NOTICE");
        }
        assertThatThrownBy(() -> Class.forName("org.rocksdb.RocksDB")).isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void isolatedCluster_comparedWithEmbeddedCluster_lacksNoFault() throws Exception {
        ClassLoader server =
                BundledServer.get().server().<Class<?>>get("getClass").getClassLoader();
        assertThat(methodsOf(server.loadClass("io.lockstep.node.embedded.EmbeddedCluster")))
                .filteredOn(method -> !methodsOf(IsolatedCluster.class).contains(method))
                .containsExactlyInAnyOrder("channel[int]", "node[int]", "startupTime[]");
        assertThat(methodsOf(IsolatedLink.class))
                .containsExactlyInAnyOrderElementsOf(
                        methodsOf(server.loadClass("io.lockstep.node.embedded.ClientLink")));
    }

    private static List<String> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods())
                .map(method -> method.getName() + Arrays.toString(method.getParameterTypes()))
                .toList();
    }

    @Test
    void call_thatFails_restoresTheContextClassLoader() {
        assertThatThrownBy(() -> IsolatedCluster.start(2)).hasMessage("a cluster of 2 nodes: it must be 1, 3 or 5");
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(IsolationTest.class.getClassLoader());
    }

    @Test
    void workspace_ofAKilledJvm_isDeletedByTheNextWhileOthersStay() throws Exception {
        Started living = start(OneNode.class.getName());
        Started killed = start(OneNode.class.getName());
        killed.jvm().destroyForcibly().waitFor();
        assertThat(killed.workspace()).isNotEmptyDirectory();

        start(OneNode.class.getName());

        assertThat(killed.workspace()).doesNotExist();
        assertThat(living.workspace().resolve("lib")).isNotEmptyDirectory();
        assertThat(living.log()).noneMatch(line -> line.contains(" INFO "));
    }

    @Test
    void workspace_atExitWithARunningCluster_staysUntilItIsClosedOrTheNextJvmStarts() throws Exception {
        assertThat(outputOf(folder, LateUser.class.getName(), "leave")).containsExactly("true");
        assertThat(folder).isNotEmptyDirectory();

        assertThat(outputOf(folder, LateUser.class.getName(), "close")).containsExactly("true");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void start_withAnExclamationMarkInTheFolderAndAnotherSlf4jProvider_isQuiet() throws Exception {
        assertThat(outputOf(
                        folder.resolve("tmp!"),
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        OneNode.class.getName()))
                .singleElement()
                .asString()
                .startsWith("directory " + folder.resolve("tmp!"));
    }

    /** Runs a JVM to its end. Newer JDKs warn about native code and {@code Unsafe}, which is left out. */
    private List<String> outputOf(Path temporary, String... arguments) throws Exception {
        Process jvm = ChildJvm.of(Files.createDirectories(temporary), arguments).start();
        jvms.add(jvm);
        jvm.getOutputStream().close();
        List<String> lines = jvm.inputReader(UTF_8)
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("WARNING: "))
                .toList();
        assertThat(jvm.waitFor()).as("%s", lines).isZero();
        return lines;
    }

    @Test
    void log_withTheApplicationsLogbackFile_ignoresItAndFollowsTheFlag() throws Exception {
        Path applicationLog = folder.resolve("application.log");
        Path settings = Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>%s</file>
                    <encoder><pattern>%%msg</pattern></encoder>
                  </appender>
                  <root level="info"><appender-ref ref="file"/></root>
                </configuration>
                """.formatted(applicationLog));

        Started node = start("-Dlogback.configurationFile=" + settings, OneNode.class.getName(), "--log-level=info");

        assertThat(applicationLog).doesNotExist();
        assertThat(node.log()).anyMatch(line -> line.contains(" INFO  lockstep "));
    }

    private Started start(String... arguments) throws IOException {
        Process jvm = ChildJvm.of(folder, arguments).start();
        jvms.add(jvm);
        BufferedReader output = jvm.inputReader(UTF_8);
        List<String> log = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith("directory ")) {
                return new Started(
                        jvm, Path.of(line.substring("directory ".length())).getParent(), log);
            }
            log.add(line);
        }
        throw new AssertionError("the node did not start: " + log);
    }
}
