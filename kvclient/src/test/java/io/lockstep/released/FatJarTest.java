package io.lockstep.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KvClient;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fat jar has only the first service file of each name. gRPC's registries are static, so the program gets its own JVM. */
@Tag("full")
class FatJarTest {
    @TempDir
    Path temp;

    @ParameterizedTest(name = "{0}, jars reversed: {1}")
    @CsvSource({"http, false", "http, true", "unix, true"})
    void put_withoutMergedServiceFiles_isAnswered(String scheme, boolean reversed) throws Exception {
        boolean tcp = scheme.equals("http");
        String url = tcp ? "http://127.0.0.1:0" : "unix://" + temp.resolve("socket");
        NodeConfig config =
                NodeConfig.embedded(temp.resolve("data")).clientUrls(url).build();
        try (KvNode node = KvNode.start(config)) {
            String endpoint = tcp ? "localhost:" + node.clientAddresses().get(0).getPort() : url;

            assertThat(run(unmergedClassPath(reversed), endpoint)).contains("read hello");
        }
    }

    private String run(String classPath, String endpoint) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path output = temp.resolve("output");
        Process program = new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Program.class.getName(), endpoint)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            program.waitFor(3, TimeUnit.MINUTES);
            return Files.readString(output);
        } finally {
            program.destroyForcibly();
        }
    }

    private String unmergedClassPath(boolean reversed) throws IOException {
        List<String> entries =
                new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
        if (reversed) {
            Collections.reverse(entries);
        }
        Set<String> services = new HashSet<>();
        for (int i = 0; i < entries.size(); i++) {
            Path jar = Path.of(entries.get(i));
            if (jar.getFileName().toString().startsWith("grpc-")) {
                Path copy = Files.copy(jar, temp.resolve(jar.getFileName()));
                dropRepeatedServices(copy, services);
                entries.set(i, copy.toString());
            }
        }
        assertThat(services).contains("io.grpc.NameResolverProvider", "io.grpc.LoadBalancerProvider");
        return String.join(File.pathSeparator, entries);
    }

    private static void dropRepeatedServices(Path jar, Set<String> seen) throws IOException {
        try (FileSystem content = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(content.getPath("/META-INF"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.startsWith("/META-INF/services")
                        && !seen.add(file.getFileName().toString())) {
                    Files.delete(file);
                }
            }
        }
    }

    static final class Program {
        private Program() {}

        public static void main(String... arguments) {
            try (KvClient client = KvClient.builder()
                    .endpoints(arguments[0])
                    .timeout(Duration.ofMinutes(1))
                    .build()) {
                client.keys().put("greeting", "hello");
                System.out.println("read " + client.keys().get("greeting").orElseThrow());
            }
        }
    }
}
