package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.SettingSources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the commands of docs/operate/security.md, "From http to https". Only ports, names and the ID are replaced. */
@Tag("full")
final class HttpToHttpsTest {
    private static final List<Integer> MEMBERS = List.of(1, 2, 3);
    private static final int HTTP2_SETTINGS = 4;

    @TempDir
    Path folder;

    private final Map<Integer, KvNode> nodes = new HashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @Command
    private static final class Node {
        @Mixin
        NodeFlags flags = new NodeFlags();
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(KvNode::close);
    }

    @Test
    void cluster_changedMemberByMember_servesThroughoutAndEndsWithTlsOnly() throws IOException {
        List<List<String>> blocks = blocks();
        String founders = MEMBERS.stream()
                .map(member -> forMember(member, "n1=http://127.0.0.1:12380"))
                .collect(Collectors.joining(","));
        for (int member : MEMBERS) {
            String plain = blocks.get(1).get(0).replaceAll(" --peer-.*", "");
            start(member, forMember(member, plain) + " --initial-cluster " + founders);
        }
        MEMBERS.forEach(member -> run(member, "kv put before 1 --endpoints http://127.0.0.1:12379"));

        run(1, blocks.get(0).get(0));
        for (List<String> round : blocks.subList(1, 3)) {
            assertThat(MEMBERS).allMatch(this::peerPortSpeaksPlainText);
            for (int member : MEMBERS) {
                // Each restarted member gets a write through before the next one stops, so a majority is always
                // connected.
                round.forEach(line -> run(member, line));
                run(member, round.get(1).replace("endpoint health", "put during 1"));
            }
        }
        assertThat(MEMBERS).noneMatch(this::peerPortSpeaksPlainText);

        String list = blocks.get(3).get(1);
        MEMBERS.forEach(member -> run(member, blocks.get(3).get(0)));
        assertThat(run(3, list).lines()).hasSize(3).allMatch(line -> line.matches(".*, https://.*, https://.*"));
        assertThatThrownBy(() -> run(3, blocks.get(1).get(0))).hasMessageContaining("must be https://");
        blocks.get(2).forEach(line -> run(3, line));
    }

    @Test
    void newMember_withCertificatesAndAnHttpUrl_isRefused() throws IOException {
        run(1, blocks().get(0).get(0));

        assertThatThrownBy(() -> run(1, blocks().get(1).get(0)))
                .hasMessageContaining("must be https:// as peer certificates are given");
    }

    /** The commands of each code block of the section. */
    private static List<List<String>> blocks() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "operate", "security.md"));
        String section = page.split("\n## From http to https\n", -1)[1].split("\n## ", -1)[0];
        return Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
                .matcher(section.replaceAll("\\\\\n +", ""))
                .results()
                .map(block -> block.group(1).lines().toList())
                .toList();
    }

    /** Restarts the member, or repeats a client's command until it succeeds and returns its output. */
    private String run(int member, String printed) {
        String line = forMember(member, printed);
        if (line.startsWith("kv node ")) {
            start(member, line);
            return "";
        }
        String words = line.contains(" ID ")
                ? line.replace(" ID ", " " + Long.toHexString(nodes.get(member).memberId()) + " ")
                : line;
        KvRun kv = new KvRun(Map.of(), folder);
        return await(line)
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .until(() -> kv.run(words.substring("kv ".length()).split(" ")), result -> result.exitCode() == 0)
                .out();
    }

    private void start(int member, String line) {
        if (nodes.containsKey(member)) {
            nodes.remove(member).close();
        }
        List<String> flags = new ArrayList<>();
        for (String word : line.substring("kv node ".length()).split(" ", -1)) {
            boolean isPath = word.startsWith("certs/")
                    || (!flags.isEmpty() && flags.get(flags.size() - 1).equals("--data-dir"));
            flags.add(isPath ? folder.resolve(word).toString() : word);
        }
        Node node = new Node();
        new CommandLine(node)
                .setDefaultValueProvider(SettingSources.of(flags, Map.of(), Set.of()))
                .parseArgs(flags.toArray(String[]::new));
        nodes.put(member, KvNode.start(node.flags.toConfig()));
    }

    private String forMember(int member, String line) {
        return line.replace("n1", "n" + member)
                .replace(":12379", ":" + port("client" + member))
                .replace(":12380", ":" + port("peer" + member));
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, _ -> TestPortAllocator.take());
    }

    private boolean peerPortSpeaksPlainText(int member) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("peer" + member))) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            byte[] header = socket.getInputStream().readNBytes(4);
            return header.length == 4 && header[0] == 0 && header[3] == HTTP2_SETTINGS;
        } catch (IOException closed) {
            return false;
        }
    }
}
