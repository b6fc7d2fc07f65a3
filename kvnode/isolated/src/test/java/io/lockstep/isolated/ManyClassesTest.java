package io.lockstep.isolated;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Each class has three nodes and kills the leader. The output says how long each waited for its first response. */
@Tag("full")
class ManyClassesTest {
    @TempDir
    Path folder;

    @Test
    void threeClasses_inOneJvm_leaveNothingAndLoadNativeCodeOnce() throws Exception {
        check(3);
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void hundredClasses_inOneJvm_leaveNothingAndLoadNativeCodeOnce() throws Exception {
        check(100);
    }

    private void check(int classes) throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Path output = folder.resolve("output");
        Process jvm = ChildJvm.of(temporary, ManyClasses.class.getName(), String.valueOf(classes), folder.toString())
                .redirectOutput(output.toFile())
                .start();
        jvm.waitFor(5 + classes / 4, MINUTES);
        int exitCode = jvm.destroyForcibly().waitFor();
        List<String> lines = Files.readAllLines(output);
        lines.forEach(System.out::println);

        assertThat(lines)
                .contains(
                        "threads: []",
                        "native code: " + (OS.LINUX.isCurrentOs() ? "[libnetty, librocksdb]" : "[]"),
                        "properties: [com.google.protobuf.use_unsafe_pre22_gencode, jraft.available_processors, jraft.byte_buf.size, "
                                + "jraft.internal.closure.threadpool.size.max, jraft.recyclers.maxCapacityPerThread, "
                                + "jraft.rpc.closure.threadpool.size.max]");
        assertThat(exitCode).isZero();
        assertThat(temporary).isEmptyDirectory();
    }
}
