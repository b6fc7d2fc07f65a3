package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemoryPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher with a fake /proc and fake cgroups, and asks a real Java which sizes it has got. */
@Tag("full")
final class LauncherMemoryTest {
    private static final Pattern SETTING = Pattern.compile("(\\w+) += (\\S+)");
    private static final String OPTIONS = "LOCKSTEP_JVM_OPTIONS";
    static final Path SIZES =
            Path.of("../kvnode/src/main/resources/io/lockstep/node/base/admission/memory-sizes.properties");

    @TempDir
    Path home;

    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, String> settings = new HashMap<>();

    @BeforeEach
    void install() throws IOException {
        for (String file : List.of("bin/kv", "bin/etcd")) {
            write(file, Files.readString(Path.of("../dist/src/main", file)));
        }
        for (String file : List.of("conf/cli.jvm", "conf/node.jvm")) {
            write(file, Files.readString(Path.of("src/main", file)));
        }
        write(
                "lib/memory-plan.sh",
                (Files.readString(SIZES) + Files.readString(Path.of("../dist/src/main/lib/memory-plan.sh")))
                        .replaceAll("(-r|<) /proc/", "$1 " + home + "/proc/"));
        // Java prints its settings before it misses the main class.
        write(
                "runtime/bin/java",
                "#!/bin/sh\necho \"arenas = ${MALLOC_ARENA_MAX-any}\"\nexec '" + System.getProperty("java.home")
                        + "/bin/java' -XX:+PrintFlagsFinal -XshowSettings:properties \"$@\"");
        machine(16_384);
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void machine(int mebibytes) throws IOException {
        write("proc/meminfo", "MemTotal:  " + mebibytes * 1024 + " kB");
    }

    private void mount(String cgroup, String mounted, String controllersOfV1) throws IOException {
        String type = cgroup.startsWith("0") ? "cgroup2 cgroup2 rw" : "cgroup cgroup rw," + controllersOfV1;
        write("proc/self/cgroup", cgroup);
        write("proc/self/mountinfo", "40 36 0:36 " + mounted + " " + home + "/cgroup rw shared:1 - " + type);
    }

    private String output(String program, String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(home + "/bin/" + program).redirectErrorStream(true);
        builder.command().addAll(List.of(words));
        builder.environment().clear();
        builder.environment().putAll(variables);
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void run(String program, String... words) throws Exception {
        String output = output(program, words);
        assertThat(output).contains("ClassNotFoundException");
        SETTING.matcher(output).results().forEach(found -> settings.put(found.group(1), found.group(2)));
    }

    private long mebibytes(String flag) {
        return Long.parseLong(settings.get(flag)) >> 20;
    }

    @ParameterizedTest
    @CsvSource({
        "256, '', 192, 48, 32, 2",
        "512, '', 192, 64, 64, 2",
        "1024, '', 384, 160, 160, 4",
        "1536, '', 448, 256, , 6",
        "16384, '', 448, 256, , any",
        "16384, -XX:MaxRAM=512m, 192, 64, 64, 2",
        "512, -XX:MaxRAM=1536m, 448, 256, , 6",
        "512, -XX:MaxRAMPercentage=50.0, 256, 48, 32, 2",
        "512, \"-Xmx300m\", 300, 48, 32, 2",
        "512, -Xms64m, 192, 64, 64, 2",
        "512, -Xms256m, 256, 48, 32, 2",
        "512, -Xmx1g -XX:MaxDirectMemorySize=100m -Dlockstep.memory.storageMiB=90, 1024, 100, 90, 2"
    })
    void node_withLimitAndOptions_hasTheseSizes(
            int limit, String options, long heap, long direct, String storage, String arenas) throws Exception {
        machine(limit);
        variables.put("JAVA_TOOL_OPTIONS", options);
        run("kv", "node");

        assertThat(mebibytes("MaxHeapSize")).isEqualTo(heap);
        assertThat(mebibytes("MaxDirectMemorySize")).isEqualTo(direct);
        assertThat(settings.get("storageMiB")).isEqualTo(storage);
        assertThat(settings).containsEntry("arenas", arenas);
    }

    @ParameterizedTest
    @CsvSource({"512m, 512", "512Mi, 512", "512MB, 512", "2GiB, 2048", "536870912, 512", "'', 16384"})
    void node_withALimitInItsVariable_plansForIt(String given, String limit) throws Exception {
        variables.put("LOCKSTEP_MEMORY_LIMIT", given);
        run("kv", "node");

        assertThat(settings).containsEntry("limitMiB", limit);
    }

    @ParameterizedTest
    @CsvSource({"1.5Gi", "512", "much"})
    void node_withALimitThatIsNoSize_doesNotStart(String given) throws Exception {
        variables.put("LOCKSTEP_MEMORY_LIMIT", given);

        assertThat(output("kv", "node"))
                .startsWith("kv: LOCKSTEP_MEMORY_LIMIT is \"" + given + "\": give")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"26.0.1," + OPTIONS + ", true", "27," + OPTIONS + ", false", "28-ea, JAVA_TOOL_OPTIONS, false"})
    void maxRam_setsThePlan_andReachesOnlyAJavaThatHasIt(String version, String variable, boolean isPassed)
            throws Exception {
        Files.delete(home.resolve("runtime/bin/java"));
        write("jdk/bin/java", "#!/bin/sh\necho \"$* ${JAVA_TOOL_OPTIONS-}\"");
        write("jdk/release", "JAVA_VERSION=\"" + version + "\"");
        variables.put("JAVA_HOME", home + "/jdk");
        variables.put(variable, "-XX:MaxRAM=512m -XX:MaxRAMPercentage=50");

        String options = output("kv", "node");

        assertThat(options).contains("limitMiB=512", "-Xmx256m", "MaxRAMPercentage=50");
        assertThat(options.contains("-XX:MaxRAM=")).isEqualTo(isPassed);
    }

    /** The file conf/node.jvm repeats these two sizes, because Java reads it without the launcher too. */
    @Test
    void node_withTheFullLimit_hasTheSizesOfTheServersFullPlan() throws Exception {
        machine((int) (MemoryPlan.FULL.limitBytes() >> 20));
        run("kv", "node");

        assertThat(mebibytes("MaxHeapSize") << 20).isEqualTo(MemoryPlan.FULL.heapBytes());
        assertThat(mebibytes("MaxDirectMemorySize") << 20).isEqualTo(MemoryPlan.FULL.directBytes());
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, /, memory.max, 536870912, 512",
        "0::/a/b, /, a/memory.max, 536870912, 512",
        "0::/a/b, /, a/b/memory.high, 536870912, 512",
        "0::/a/b, /, a/b/memory.max, max, 16384",
        "0::/a/b, /, a/c/memory.max, 536870912, 16384",
        "4:memory:/docker/1, /docker/1, memory.limit_in_bytes, 536870912, 512",
        "'4:cpu,memory:/docker/1/a', /docker/1, a/memory.limit_in_bytes, 536870912, 512",
        "4:memory:/, /, memory.stat, hierarchical_memory_limit 536870912, 512",
        "4:memory:/a, /, a/memory.limit_in_bytes, 9223372036854771712, 16384"
    })
    void node_inACgroup_findsItsLimit(String cgroup, String mounted, String file, String value, String limit)
            throws Exception {
        mount(cgroup, mounted, "memory");
        write("cgroup/" + file, value);
        run("etcd", "--name=a");

        assertThat(settings).containsEntry("limitMiB", limit);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/a/b, a/cpu.max, 25000 100000, '', 1",
        "0::/a, a/cpu.max, 100000 100000, '', 4",
        "0::/a, a/cpu.max, max 100000, '', 4",
        "0::/a, a/cpu.max, 25000 100000, -XX:TieredStopAtLevel=4, 4",
        "0::/a, a/cpu.max, 25000 100000, -XX:-TieredCompilation, 4",
        "'2:cpu,cpuacct:/a', a/cpu.cfs_quota_us, 50000, '', 1",
        "'2:cpu,cpuacct:/a', a/cpu.cfs_quota_us, -1, '', 4"
    })
    void node_withLessThanOneCore_hasOnlyTheQuickCompiler(
            String cgroup, String file, String value, String options, String level) throws Exception {
        mount(cgroup, "/", "cpu,cpuacct");
        write("cgroup/a/cpu.cfs_period_us", "100000");
        write("cgroup/" + file, value);
        variables.put("JAVA_TOOL_OPTIONS", options);
        run("kv", "node");
        assertThat(settings).containsEntry("TieredStopAtLevel", level);
    }

    @Test
    void nodes_ofALocalCluster_shareTheLimit() throws Exception {
        machine(1536);
        variables.put("KV_NODES_SHARING_MEMORY", "3");
        run("kv", "node");

        assertThat(settings).containsEntry("limitMiB", "512");
    }

    @ParameterizedTest
    @CsvSource({"512, 1", "1536, 4"})
    void backup_onlyNextToASmallMember_savesTheOptimisingCompiler(int limit, String level) throws Exception {
        machine(limit);
        run("kv", "snapshot", "save");

        assertThat(settings).containsEntry("TieredStopAtLevel", level);
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot," + OPTIONS,
        "snapshot, JAVA_TOOL_OPTIONS",
        "get, JDK_JAVA_OPTIONS",
        "status, JAVA_TOOL_OPTIONS"
    })
    void command_withTheOptionsOfALargeNode_startsSmallAndMayGrow(String command, String variable) throws Exception {
        variables.put(variable, "-Xms1g -Xmx1g -Xmn512m -XX:+AlwaysPreTouch");
        run("kv", command);

        assertThat(mebibytes("InitialHeapSize")).isEqualTo(32);
        assertThat(mebibytes("MaxHeapSize")).isEqualTo(1024);
        assertThat(settings).containsEntry("AlwaysPreTouch", "false").containsEntry("UseSerialGC", "true");
    }
}
