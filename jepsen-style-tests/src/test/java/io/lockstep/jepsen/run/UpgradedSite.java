package io.lockstep.jepsen.run;

import io.lockstep.api.StatusResponse;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.Sites;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A cluster whose members each run a release or today's version, with a client that keeps writing new keys to it. */
final class UpgradedSite implements AutoCloseable {
    static final String PREFIX = "k/";
    private static final int PAUSE_MILLIS = 20;

    private static final String HOST = "127.0.0.1";
    private static final Duration ELECTION = Duration.ofSeconds(1);
    private static final AutoCloseable STOPPED = () -> {};

    final KvClient client;
    /** One for each member. */
    final List<NodeClient> direct = new ArrayList<>();
    /** The revision of each key. Written by the writer, read by the test. */
    final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

    private final String name;
    private final Path folder;
    private final Map<String, String> peers = new LinkedHashMap<>();
    private final List<String> urls = new ArrayList<>();
    private final AutoCloseable[] nodes;
    private final Thread writer = new Thread(this::write);
    /** Written by the test, read by the writer. */
    private volatile boolean writerStopped;

    UpgradedSite(String name, int members, Path folder) throws IOException {
        this.name = name;
        this.folder = folder;
        this.nodes = new AutoCloseable[members];
        Arrays.fill(nodes, STOPPED);
        for (int member = 0; member < members; member++) {
            int port = TestPortAllocator.take();
            peers.put(name + member, "http://" + HOST + ":" + TestPortAllocator.take());
            urls.add("http://" + HOST + ":" + port);
            direct.add(new NodeClient(HOST, port));
        }
        this.client = KvClient.builder()
                .endpoints(urls)
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    /** Starts or restarts all members with the classes of a release. */
    void runRelease(ClassLoader released) throws Exception {
        for (int member = 0; member < nodes.length; member++) {
            runRelease(released, member);
        }
        awaitMembers();
    }

    void runRelease(ClassLoader released, int member) throws Exception {
        stop(member);
        nodes[member] =
                ReleasedNode.start(released, directory(member), name + member, peers, urls.get(member), ELECTION);
    }

    void runToday() throws Exception {
        for (int member = 0; member < nodes.length; member++) {
            runToday(member);
        }
        awaitMembers();
    }

    void runToday(int member) throws Exception {
        stop(member);
        nodes[member] = KvNode.start(NodeConfig.embedded(directory(member))
                .memberOf(name + member, peers, ReleasedNode.TOKEN)
                .clientUrls(urls.get(member))
                .timing(ELECTION.dividedBy(10), ELECTION)
                .build());
    }

    /** Waits until each member has caught up with a leader, which it does in any role of the site. */
    void awaitMembers() {
        for (Endpoint member : client.endpoints()) {
            MixedVersionsTest.until(() -> sites().status(member).join().revision() > 0);
        }
    }

    /** Waits until each member answers a linearizable read, so a standby has all that its source has acknowledged. */
    void awaitReads() {
        Action read = new Action.Scan("nothing/", Consistency.LINEARIZABLE);
        direct.forEach(member ->
                MixedVersionsTest.until(() -> member.perform(read, 1_000).revision() > 0));
    }

    void stop() throws Exception {
        for (int member = 0; member < nodes.length; member++) {
            stop(member);
        }
    }

    void stop(int member) throws Exception {
        nodes[member].close();
        nodes[member] = STOPPED;
    }

    /** Saves a backup into this file, and returns the file. */
    Path backUp(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            client.maintenance().snapshot(client.endpoints().getFirst(), out, _ -> {});
        }
        return file;
    }

    /** Stops all members, and replaces their data with the backup. */
    void restore(ClassLoader classes, Path backup) throws Exception {
        stop();
        for (int member = 0; member < nodes.length; member++) {
            Files.move(
                    directory(member), Files.createTempDirectory(folder, "lost").resolve("data"));
            BackupRestore.run(classes, backup, directory(member), name + member, peers);
        }
    }

    Path directory(int member) {
        return folder.resolve(name + member);
    }

    /** The peer URL of each member, by name. */
    Map<String, String> peers() {
        return new LinkedHashMap<>(peers);
    }

    Sites sites() {
        return client.sites();
    }

    SiteStatus status() {
        return sites().status().join();
    }

    /** Returns the highest level that a member reports. */
    int featureLevel() {
        awaitMembers();
        return client.endpoints().stream()
                .map(member -> client.maintenance().status(member).join())
                .mapToInt(StatusResponse::getFeatureLevel)
                .max()
                .orElseThrow();
    }

    /** Repeats the request, because a member that has just started may not have published its level yet. */
    void finishUpgrade() {
        MixedVersionsTest.until(() -> sites().finishUpgrade().join() != null);
    }

    void startWriter() {
        writer.start();
    }

    void awaitWrites(int more) {
        int wanted = acknowledged.size() + more;
        MixedVersionsTest.until(() -> acknowledged.size() >= wanted);
    }

    private void write() {
        for (int count = 0; !writerStopped; count++) {
            String key = PREFIX + name + count;
            try {
                var response = direct.get(count % direct.size())
                        .perform(new Action.Write(key, "v"), NodeClient.DEFAULT_DEADLINE_MILLIS);
                acknowledged.put(key, response.revision());
            } catch (CallException notAcknowledged) {
                // The member is down, or the site does not lead.
            }
            Wait.millis(PAUSE_MILLIS);
        }
    }

    void stopWriter() throws InterruptedException {
        writerStopped = true;
        writer.join();
    }

    @Override
    public void close() throws Exception {
        stopWriter();
        client.close();
        direct.forEach(NodeClient::close);
        stop();
    }
}
