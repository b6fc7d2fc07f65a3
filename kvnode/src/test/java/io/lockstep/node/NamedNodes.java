package io.lockstep.node;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Recovery;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes in this JVM that a test starts by name, with settings of its choice, as an operator would. */
public final class NamedNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Why nodes could not continue. */
    final Queue<String> fatals = new ConcurrentLinkedQueue<>();

    private final Path folder;
    private final Map<String, String> urls = new ConcurrentHashMap<>();
    private final Map<String, KvNode> nodes = new ConcurrentHashMap<>();
    private final ExecutorService starters = Executors.newCachedThreadPool();

    public NamedNodes(Path folder) {
        this.folder = folder;
    }

    Path directory(String name) {
        return folder.resolve(name);
    }

    public String url(String name) {
        return urls.computeIfAbsent(name, key -> "http://127.0.0.1:" + TestPortAllocator.take());
    }

    Map<String, String> urls(String... names) {
        return Stream.of(names).collect(Collectors.toMap(name -> name, this::url));
    }

    /** The settings of a founder of a cluster with these members. */
    EmbeddedConfig settings(String name, String... cluster) {
        return NodeConfig.embedded(directory(name))
                .memberOf(name, urls(cluster), "token")
                .clientUrls()
                .timing(Duration.ofMillis(50), Duration.ofMillis(500));
    }

    KvNode start(EmbeddedConfig settings) {
        return start(settings.build());
    }

    public KvNode start(NodeConfig config) {
        KvNode node = KvNode.start(config, (what, cause) -> fatals.add(what));
        nodes.put(config.name(), node);
        return node;
    }

    Future<KvNode> startInBackground(EmbeddedConfig settings) {
        return starters.submit(() -> start(settings));
    }

    /** Bootstraps a cluster, and waits until all its members have published their names. */
    void found(Recovery recovery, String... cluster) {
        for (String name : cluster) {
            start(settings(name, cluster).recovery(recovery));
        }
        awaitMembers(cluster[0], cluster);
    }

    public KvNode node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    void crash(String... names) {
        Stream.of(names).forEach(name -> node(name).inner().crash());
    }

    void wipe(String name) throws IOException {
        crash(name);
        DurableFiles.delete(directory(name));
    }

    /** Copies the directory of a member that is down. */
    void copy(String name, String copy) throws IOException {
        try (Stream<Path> tree = Files.walk(directory(name))) {
            for (Path file : tree.toList()) {
                Files.copy(file, directory(copy).resolve(directory(name).relativize(file)));
            }
        }
    }

    /** Crashes a member, and puts a copy in the place of its directory. */
    void setBack(String name, String copy) throws IOException {
        wipe(name);
        Files.move(directory(copy), directory(name));
    }

    /** Gives members new addresses for their next start. */
    void renumber(String... names) {
        Stream.of(names).forEach(name -> urls.put(name, "http://127.0.0.1:" + TestPortAllocator.take()));
    }

    /** Waits until a node stops, and returns the reason. */
    String awaitFatal() {
        return await().atMost(TIMEOUT).until(fatals::poll, Objects::nonNull);
    }

    /** Repeats a call until the cluster serves it. */
    public static <T> T served(Callable<T> call) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(call, response -> true);
    }

    KVGrpc.KVBlockingStub kv(String name) {
        return KVGrpc.newBlockingStub(node(name).channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    ClusterGrpc.ClusterBlockingStub cluster(String name) {
        return ClusterGrpc.newBlockingStub(node(name).channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    public static PutRequest put(String key) {
        return putRequest(key);
    }

    ResponseHeader put(String name, String key) {
        return served(() -> kv(name).put(put(key)).getHeader());
    }

    List<String> keys(String name) {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        RangeRequest all =
                RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
        return served(() -> kv(name).range(all)).getKvsList().stream()
                .map(found -> found.getKey().toStringUtf8())
                .toList();
    }

    /** Waits until the member itself has the key. This works on a learner too. */
    void awaitStale(String name, String key) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setSerializable(true)
                .build();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> kv(name).range(request).getCount() == 1);
    }

    /** Restores the directories of a cluster with these members. */
    void restore(Path backup, String... cluster) throws IOException {
        Map<String, HostPort> peers =
                Stream.of(cluster).collect(Collectors.toMap(name -> name, name -> HostPort.parse("peers", url(name))));
        for (String name : cluster) {
            new BackupRestorer(name, directory(name), peers, "token", 0, false, false).from(backup);
        }
    }

    List<Member> members(String name) {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return served(() -> cluster(name).memberList(request)).getMembersList();
    }

    public void awaitMembers(String asked, String... names) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(members(asked)).extracting(Member::getName).containsExactlyInAnyOrder(names));
    }

    void add(String asked, String name, boolean learner) {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(url(name))
                .setIsLearner(learner)
                .build();
        served(() -> cluster(asked).memberAdd(request));
    }

    @Override
    public void close() {
        starters.shutdownNow();
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(starters::isTerminated);
        nodes.values().forEach(KvNode::leave);
    }
}
