package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.FatalHandler;
import io.lockstep.node.KvNode;
import io.lockstep.node.ShiftedClock;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The machines of a page's examples, each with the Debian package. Their files are below a folder, their nodes run in
 * this JVM, and the page's addresses stand for free ports of 127.0.0.1.
 */
public final class ManualExampleMachines implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Pattern ADDRESS = Pattern.compile("(10\\.\\d+\\.\\d+\\.\\d+|127\\.0\\.0\\.1):(2379|2380)\\b");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^(\\w+)=\"?(.*?)\"?$");

    private final Path folder;
    private final Map<String, Integer> ports = new HashMap<>();

    private final List<Machine> all = new ArrayList<>();

    public ManualExampleMachines(Path folder) {
        this.folder = folder;
    }

    /**
     * Starts a cluster, and waits until it serves. Each call makes another one, so two calls make two sites.
     *
     * @param network such as "10.0.0", for members at 10.0.0.1, 10.0.0.2 and so on; they are named n1, n2 and so on
     * @param settings more lines for each member's settings file
     */
    List<Machine> cluster(String network, int size, String... settings) throws IOException {
        List<Machine> cluster = installed(network, size, settings);
        for (Machine machine : cluster) {
            machine.start();
        }
        cluster.get(0).awaitMembers(size);
        return cluster;
    }

    /** Like {@link #cluster}, but starts nothing. */
    public List<Machine> installed(String network, int size, String... settings) throws IOException {
        String members = IntStream.rangeClosed(1, size)
                .mapToObj(i -> "n" + i + "=http://" + network + "." + i + ":2380")
                .collect(Collectors.joining(","));
        List<Machine> cluster = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            Machine machine = new Machine(network + "." + i);
            all.add(machine);
            cluster.add(machine);
            machine.install("n" + i, members, List.of(settings));
        }
        return cluster;
    }

    @Override
    public void close() {
        all.forEach(Machine::powerOff);
    }

    /** One machine. The thread of the test uses it. */
    public final class Machine {
        private final String host;
        private final Path root;
        private @Nullable KvNode node;

        private Machine(String host) {
            this.host = host;
            this.root = folder.resolve(host);
        }

        private void install(String name, String members, List<String> more) throws IOException {
            for (String made : List.of("etc/lockstep", "etc/default", "var/lib", "var/backups")) {
                Files.createDirectories(root.resolve(made));
            }
            List<String> lines = new ArrayList<>(List.of(
                    "name: " + name,
                    "data-dir: " + file("/var/lib/lockstep"),
                    "listen-client-urls: http://" + host + ":2379",
                    "listen-peer-urls: http://" + host + ":2380",
                    "initial-cluster: " + members,
                    "heartbeat-interval: 50",
                    "election-timeout: 500",
                    "bcrypt-cost: 4"));
            lines.addAll(more);
            Files.write(file("/etc/lockstep/lockstep.yaml"), lines);
            Files.createFile(file("/etc/default/lockstep"));
        }

        public Path file(String path) {
            return root.resolve(path.substring(1));
        }

        /** Moves the paths in a script to this machine's folder. */
        String withOwnFiles(String script) {
            return script.replaceAll("(?<=[ =\"])/(?=etc/|var/)", Matcher.quoteReplacement(root + "/"));
        }

        /** Replaces the page's addresses by real ones. */
        public String reachable(String text) {
            return ADDRESS.matcher(text).replaceAll(found -> {
                String address = found.group().replace("127.0.0.1", host);
                return "127.0.0.1:" + ports.computeIfAbsent(address, key -> TestPortAllocator.take());
            });
        }

        /** A copy of the settings file with real addresses. */
        public String settingsFile() {
            try {
                String text = reachable(Files.readString(file("/etc/lockstep/lockstep.yaml")));
                return Files.writeString(root.resolve("reachable.yaml"), text).toString();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Starts the node from the two files that the package's service reads. */
        void start() throws IOException {
            node = KvNode.start(config());
        }

        /** Starts a node that stays open if it can't continue. The caller then powers the machine off. */
        void start(FatalHandler fatal) throws IOException {
            start(fatal, new ShiftedClock());
        }

        public void start(FatalHandler fatal, ShiftedClock clock) throws IOException {
            node = clock.start(config(), fatal);
        }

        private NodeConfig config() throws IOException {
            Map<String, String> variables = new HashMap<>();
            VARIABLE.matcher(reachable(Files.readString(file("/etc/default/lockstep"))))
                    .results()
                    .forEach(line -> variables.put(line.group(1), line.group(2)));
            List<String> arguments = List.of("--config-file", settingsFile());
            NodeFlags flags = new NodeFlags();
            new CommandLine(flags)
                    .setDefaultValueProvider(SettingSources.of(arguments, variables, Settings.names()))
                    .parseArgs(arguments.toArray(String[]::new));
            return flags.toConfig();
        }

        public KvNode node() {
            return Objects.requireNonNull(node, "the node is stopped");
        }

        public void stop() {
            end(KvNode::close);
        }

        public void powerOff() {
            end(running -> running.faults().crash());
        }

        private void end(Consumer<KvNode> how) {
            if (node != null) {
                how.accept(node);
                node = null;
            }
        }

        KvRun.Result kv(String input, List<String> arguments) {
            String settings = file("/etc/lockstep/lockstep.yaml").toString();
            String[] words = arguments.stream()
                    .map(word -> word.equals(settings) ? settingsFile() : reachable(word))
                    .toArray(String[]::new);
            return here().runWithInput(input, words);
        }

        /** Runs a command whose addresses are real ones, such as one that a message advises. */
        KvRun.Result kvAsTyped(String... words) {
            return here().run(words);
        }

        private KvRun here() {
            return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", reachable("127.0.0.1:2379")), root);
        }

        KvRun.Result kv(String... words) {
            return kv("", List.of(words));
        }

        /** Repeats a command until it succeeds, and returns its output. */
        String done(String... words) {
            return await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> kv(words), result -> result.exitCode() == 0)
                    .out();
        }

        public String get(String url) throws IOException {
            try (InputStream page = URI.create(reachable(url)).toURL().openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8);
            }
        }

        /** Waits until so many members have started, and none joins or leaves. */
        void awaitMembers(int count) {
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
                assertThat(done("member", "list").lines())
                        .hasSize(count)
                        .allMatch(line -> line.contains(", started, "));
                assertThat(get("http://127.0.0.1:2379/metrics")).contains("lockstep_members_changing 0.0");
            });
        }
    }
}
