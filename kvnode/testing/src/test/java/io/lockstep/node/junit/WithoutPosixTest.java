package io.lockstep.node.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.alipay.sofa.jraft.util.Platform;
import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Runs a test of three nodes in a JVM that has neither POSIX permissions, nor /proc, nor epoll. */
@Tag("full")
final class WithoutPosixTest {
    @Test
    void threeNodes_surviveAKill_andLeaveNoFileMapped(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.nio.file.spi.DefaultFileSystemProvider=" + ForeignFiles.class.getName(),
                        "-Dforeign.windows=true",
                        "-Dio.netty.transport.noNative=true",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Inside.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(jvm.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(jvm.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            jvm.destroyForcibly();
        }
    }

    /** Maven does not run nested classes. */
    @Lockstep
    static final class Inside {
        public static void main(String[] arguments) {
            // JRaft asks once for the system's name, and synchronises no folder on Windows. RocksDB needs the true
            // name.
            String system = System.setProperty("os.name", "Windows");
            assertThat(Platform.isWindows()).isTrue();
            System.setProperty("os.name", system);
            Events tests = EngineTestKit.engine("junit-jupiter")
                    .selectors(selectClass(Inside.class))
                    .execute()
                    .allEvents();
            tests.failed().debug();
            System.exit(tests.failed().count() == 0 && tests.succeeded().count() == 3 ? 0 : 1);
        }

        @Test
        void key_isKeptThroughAKillOfAll(EmbeddedCluster cluster) throws IOException {
            assertThatThrownBy(() -> Files.getPosixFilePermissions(Path.of(".")))
                    .isInstanceOf(UnsupportedOperationException.class);
            ByteString key = ByteString.copyFromUtf8("key");
            cluster.awaitLeader();
            kv(cluster).put(PutRequest.newBuilder().setKey(key).setValue(key).build());

            for (int node = 0; node < 3; node++) {
                cluster.kill(node);
            }
            cluster.recover();

            assertThat(kv(cluster)
                            .range(RangeRequest.newBuilder().setKey(key).build())
                            .getCount())
                    .isEqualTo(1);
            File maps = new File("/proc/self/maps"); // java.io does not ask the file system provider
            if (maps.exists()) {
                assertThat(com.google.common.io.Files.readLines(maps, StandardCharsets.UTF_8))
                        .noneMatch(line -> line.contains("/raft/"));
            }
        }

        private static KVGrpc.KVBlockingStub kv(EmbeddedCluster cluster) {
            return KVGrpc.newBlockingStub(cluster.node(cluster.awaitLeader()).channel());
        }
    }
}
