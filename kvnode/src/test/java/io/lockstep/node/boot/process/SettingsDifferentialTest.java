package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.node.KvNode;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Starts a real etcd with each of a thousand generated settings, and demands a running node wherever it runs. The manual
 * must give the reason for each setting that is refused nevertheless. It takes some minutes.
 */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
final class SettingsDifferentialTest {
    private static final int ETCDS_AT_ONCE = 4;
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(8);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path temp;

    /** Many settings are ignored, and so give the same configuration. A node is started once for each. */
    private final Set<NodeConfig> served = new HashSet<>();

    @Test
    void whateverStartsEtcd_startsANode_orIsRefusedForAReasonInTheManual() throws Exception {
        String binary = EtcdBinary.orSkip(EtcdBinary.Series.V3_7).toString();
        List<GeneratedSetting> all = GeneratedSetting.fromHelp(help(binary));
        List<GeneratedSetting> ofEtcd = acceptedBy(binary, all);

        List<Integer> ports = ports();
        Map<GeneratedSetting, String> refused = new LinkedHashMap<>();
        for (GeneratedSetting setting : ofEtcd) {
            whyNoNode(setting, ports).ifPresent(why -> refused.put(setting, why));
        }

        refused.forEach((setting, why) -> System.out.println(setting + " -> " + why));
        System.out.println(all.size() + " settings; etcd starts with " + ofEtcd.size() + ", and Lockstep refuses "
                + refused.size() + " of those; " + served.size() + " different nodes have served");
        assertThat(ofEtcd).hasSizeGreaterThan(300);
        String reasons =
                Files.readString(Path.of("../docs/operate/settings.md")).split("### What only etcd starts with")[1];
        assertThat(refused.keySet().stream().filter(setting -> !reasons.contains("`" + setting.nameInManual() + "`")))
                .isEmpty();
        assertThat(refused.values()).allMatch(why -> why.startsWith("refused: "));
    }

    private static String help(String binary) throws IOException {
        Process etcd =
                new ProcessBuilder(binary, "--help").redirectErrorStream(true).start();
        return new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static List<Integer> ports() {
        return Stream.generate(TestPortAllocator::take).limit(3).toList();
    }

    private List<GeneratedSetting> acceptedBy(String binary, List<GeneratedSetting> all) throws Exception {
        ThreadLocal<List<Integer>> ports = ThreadLocal.withInitial(SettingsDifferentialTest::ports);
        ExecutorService pool = Executors.newFixedThreadPool(ETCDS_AT_ONCE);
        try {
            List<Future<Boolean>> starts = pool.invokeAll(all.stream()
                    .<Callable<Boolean>>map(setting -> () -> startsEtcd(binary, setting, ports.get()))
                    .toList());
            List<GeneratedSetting> accepted = new ArrayList<>();
            for (int i = 0; i < all.size(); i++) {
                if (starts.get(i).get()) {
                    accepted.add(all.get(i));
                }
            }
            return accepted;
        } finally {
            pool.shutdownNow();
        }
    }

    private boolean startsEtcd(String binary, GeneratedSetting setting, List<Integer> ports) throws Exception {
        Path folder = Files.createTempDirectory(temp, "etcd");
        GeneratedSetting.Start start = setting.start(folder, ports);
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(binary), start.arguments().stream())
                        .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().putAll(start.environment());
        Process etcd = builder.start();
        try {
            long endNanos = System.nanoTime() + ETCD_TIMEOUT.toNanos();
            while (!etcd.waitFor(100, TimeUnit.MILLISECONDS) && System.nanoTime() - endNanos < 0) {
                if (isHealthy(ports)) {
                    return true;
                }
            }
            return false;
        } finally {
            etcd.destroyForcibly().waitFor();
            DurableFiles.delete(folder);
        }
    }

    /** The page is on the third port if a setting has moved it there. A server with a quota of one byte runs, but may be full. */
    private static boolean isHealthy(List<Integer> ports) {
        return Stream.of(ports.get(0), ports.get(2))
                .map(port -> HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health?exclude=NOSPACE"))
                        .timeout(Duration.ofSeconds(3))
                        .build())
                .anyMatch(request -> HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                        .handle((response, failure) -> response != null && response.statusCode() == 200)
                        .join());
    }

    private Optional<String> whyNoNode(GeneratedSetting setting, List<Integer> ports) throws IOException {
        Path folder = Files.createDirectory(temp.resolve("node"));
        try {
            NodeConfig config = config(setting.start(folder, ports));
            if (!served.contains(config)) {
                try (KvNode _ = KvNode.start(config)) {
                    await().pollInterval(Duration.ofMillis(20))
                            .atMost(Duration.ofSeconds(30))
                            .until(() -> isHealthy(ports));
                }
                served.add(config);
            }
            return Optional.empty();
        } catch (ConfigException | NodeStartException refusal) {
            return Optional.of("refused: " + refusal.getMessage());
        } catch (RuntimeException fault) {
            return Optional.of(fault.toString());
        } finally {
            DurableFiles.delete(folder);
        }
    }

    private static NodeConfig config(GeneratedSetting.Start start) {
        Map<String, String> environment = new HashMap<>(start.environment());
        environment.put("KV_ENTRY_POINT", "etcd");
        NodeProcess process = new NodeProcess(environment);
        CommandLine line = new CommandLine(process);
        line.parseArgs(process.prepare(line, start.arguments()));
        return process.config();
    }
}
