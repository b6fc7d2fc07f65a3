package io.lockstep.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes what {@link StoredClustersTest} opens: data that a release has left in an awkward state. Each step runs with
 * its release first on the class path, works in a folder, and packs it into {@code FOLDER.zip.gz}:
 * {@code java -cp $(.ci/released COMMIT):... io.lockstep.node.StoredClusters STEP FOLDER}.
 *
 * <ul>
 *   <li>{@code stored-tails-by-03def75}: the step {@code tails} with 0.1.0.
 *   <li>{@code stored-standby-by-75af710}: the step {@code standby} with 0.2.0.
 *   <li>{@code stored-power-cut-by-1d1bc3a}: the step {@code power-cut} with 0.3.0.
 *   <li>{@code stored-unfinished-by-90336de}: the step {@code older} with 0.1.0, and then {@code unfinished} with
 *       0.8.0, in the same folder.
 * </ul>
 *
 * <p>Each sample has the acknowledged writes of a killed {@link StoredSample}.
 */
final class StoredClusters {
    static final List<String> MEMBERS = List.of("m1", "m2", "m3");

    /** The data contains these ports, so they are fixed. They lie below those of {@code TestPortAllocator}. */
    static final Map<String, Integer> PORTS =
            Map.of("m1", 21_590, "m2", 21_591, "m3", 21_592, "source", 21_593, "standby", 21_594);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SNAPSHOT_ENTRIES = 10;
    private static final int PAGE_BYTES = 4096;

    private StoredClusters() {}

    /** Runs the step that the first argument names, in the folder that the second one names. */
    public static void main(String... arguments) throws IOException, ReflectiveOperationException {
        Path folder = Path.of(arguments[1]);
        switch (arguments[0]) {
            case "tails" -> tails(folder);
            case "standby" -> standby(folder);
            case "power-cut" -> powerCut(folder);
            case "older" -> older(folder);
            case "unfinished" -> unfinished(folder);
            default -> throw new IllegalArgumentException("there is no step " + arguments[0]);
        }
        StoredSample.pack(
                folder,
                files(folder).stream()
                        .map(part -> part.getFileName().toString())
                        .toList(),
                Path.of(folder + ".zip.gz"));
        System.exit(0);
    }

    /** The settings of one of the {@link #MEMBERS}. */
    static EmbeddedConfig member(Path folder, String name) {
        Map<String, String> peers = MEMBERS.stream().collect(Collectors.toMap(peer -> peer, StoredClusters::url));
        return NodeConfig.embedded(folder.resolve(name))
                .memberOf(name, peers, "stored")
                .clientUrls();
    }

    /** The settings of the only member of the site {@code source} or {@code standby}. */
    static EmbeddedConfig site(Path folder, String name) {
        return NodeConfig.embedded(folder.resolve(name)).clientUrls(url(name));
    }

    private static String url(String name) {
        return "http://127.0.0.1:" + PORTS.get(name);
    }

    /**
     * Three killed members, whose logs begin after a snapshot and end differently. m1 was partitioned while it led, and
     * has appended a put of {@code overruled}, in whose place the others have committed two writes. Then m2 was
     * partitioned while it led, and has appended a put of {@code undecided}. m3 has only the committed entries.
     */
    private static void tails(Path folder) throws IOException, ReflectiveOperationException {
        List<KvNode> nodes = startMembers(folder);
        KvNode m1 = nodes.get(0);
        KvNode m2 = nodes.get(1);
        KvNode m3 = nodes.get(2);
        makeLeader(m1, nodes);
        cutLogs(m1);
        StoredSample.write(m1.channel());

        partition(m1, List.of(m2, m3));
        appendUncommitted(m1, folder.resolve("m1"), "overruled");
        makeLeader(m2, List.of(m2, m3));
        StoredSample.writeMore(m2.channel());

        partition(m2, List.of(m1, m3));
        appendUncommitted(m2, folder.resolve("m2"), "undecided");
        nodes.forEach(node -> node.faults().crash());
    }

    /** Three members that were stopped for an upgrade. */
    private static void older(Path folder) throws ReflectiveOperationException {
        List<KvNode> nodes = startMembers(folder);
        makeLeader(nodes.get(0), nodes);
        StoredSample.write(nodes.get(0).channel());
        nodes.forEach(node -> awaitKey(node, "jobs/holder"));
        nodes.forEach(KvNode::leave);
    }

    /**
     * The members of {@link #older} have all run a newer release, but nobody has finished the upgrade. m3 was stopped,
     * and is so far behind that it needs a snapshot. m1 and m2 were killed after the last writes.
     */
    private static void unfinished(Path folder) throws ReflectiveOperationException {
        List<KvNode> nodes = startMembers(folder);
        KvNode m1 = nodes.get(0);
        makeLeader(m1, nodes);
        // Each member tells the cluster in the background which feature level its software supports.
        await().pollDelay(Duration.ofSeconds(5)).until(m1::isLeader);
        nodes.get(2).close();
        cutLogs(m1);
        StoredSample.writeMore(m1.channel());
        m1.faults().crash();
        nodes.get(1).faults().crash();
    }

    /**
     * A standby has copied its source, has followed it for one more revision, and was killed. The source has then
     * accepted a put of {@code late}, and was stopped.
     */
    private static void standby(Path folder) {
        try (KvNode source = startAlone(site(folder, "source"))) {
            StoredSample.write(source.channel());
            KvNode standby = startAlone(site(folder, "standby"));
            SitesGrpc.newBlockingStub(standby.channel())
                    .follow(FollowSiteRequest.newBuilder()
                            .addEndpoints(url("source"))
                            .build());
            awaitKey(standby, "jobs/holder");
            StoredSample.put(source.channel(), "fruit", "cherry", 0);
            await().atMost(TIMEOUT).until(() -> staleValue(standby, "fruit").equals("cherry"));
            standby.faults().crash();
            StoredSample.put(source.channel(), "late", "1", 0);
        }
    }

    /**
     * A single member has lost power while it appended a put of {@code torn}. The power cut is simulated: after a
     * crash, what was not synchronised before that append is undone. The append has its full length, but one of its
     * pages never reached the disk. {@code log.mark}, which the release does not synchronise, is two writes behind.
     */
    private static void powerCut(Path folder) throws IOException {
        Path data = folder.resolve("member");
        Path mark = data.resolve("raft/log.mark");
        KvNode node = startAlone(NodeConfig.embedded(data).clientUrls());
        StoredSample.write(node.channel());
        byte[] oldMark = Files.readAllBytes(mark);
        StoredSample.writeMore(node.channel());
        StoredSample.put(node.channel(), "torn", "x".repeat(3 * PAGE_BYTES), 0);
        node.faults().crash();

        Path wal = newestWal(data);
        byte[] content = Files.readAllBytes(wal);
        int lastPage = content.length / PAGE_BYTES * PAGE_BYTES;
        Arrays.fill(content, lastPage - PAGE_BYTES, lastPage, (byte) 0);
        Files.write(wal, content);
        Files.write(mark, oldMark);
    }

    private static KvNode startAlone(EmbeddedConfig settings) {
        KvNode node = KvNode.start(settings.build());
        await().atMost(TIMEOUT).until(node::isLeader);
        return node;
    }

    private static List<KvNode> startMembers(Path folder) throws ReflectiveOperationException {
        NodeLimits limits = frequentSnapshots();
        return MEMBERS.stream()
                .map(name -> KvNode.start(member(folder, name).limits(limits).build()))
                .toList();
    }

    /** Uses reflection, because the releases' records have different components, and no method to change these two. */
    private static NodeLimits frequentSnapshots() throws ReflectiveOperationException {
        Map<String, Object> changed = Map.of("snapshotEntries", SNAPSHOT_ENTRIES, "logMarginEntries", 0);
        List<Class<?>> types = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : NodeLimits.class.getRecordComponents()) {
            types.add(component.getType());
            values.add(changed.getOrDefault(
                    component.getName(), component.getAccessor().invoke(NodeLimits.DEFAULT)));
        }
        return NodeLimits.class.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
    }

    private static void makeLeader(KvNode wanted, List<KvNode> reachable) {
        MoveLeaderRequest request =
                MoveLeaderRequest.newBuilder().setTargetID(wanted.memberId()).build();
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            for (KvNode node : reachable) {
                if (node.isLeader()) {
                    MaintenanceGrpc.newBlockingStub(node.channel()).moveLeader(request);
                }
            }
            return wanted.isLeader();
        });
    }

    /** Commits enough entries for several snapshots, which cut the log. These entries don't change the revision. */
    private static void cutLogs(KvNode leader) {
        var leases = LeaseGrpc.newBlockingStub(leader.channel());
        for (int i = 0; i < 3 * SNAPSHOT_ENTRIES; i++) {
            long id = leases.leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(60).build())
                    .getID();
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
        }
    }

    private static void partition(KvNode node, List<KvNode> others) {
        node.faults().cutOff(Set.copyOf(others.stream().map(KvNode::memberId).toList()));
    }

    /** Sends a put to a partitioned leader, and waits until its log has it. */
    private static void appendUncommitted(KvNode leader, Path data, String key) throws IOException {
        var _ = KVGrpc.newFutureStub(leader.channel())
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8("1"))
                        .build());
        Path wal = newestWal(data);
        await().atMost(TIMEOUT).until(() -> Files.readString(wal, ISO_8859_1).contains(key));
    }

    private static void awaitKey(KvNode node, String key) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !staleValue(node, key).isEmpty());
    }

    /** Throws if the node lacks the key. */
    private static String staleValue(KvNode node, String key) {
        return KVGrpc.newBlockingStub(node.channel())
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setSerializable(true)
                        .build())
                .getKvs(0)
                .getValue()
                .toStringUtf8();
    }

    /** Below feature level 4, the Raft log is a RocksDB. Returns the file to which it appends. */
    private static Path newestWal(Path data) throws IOException {
        return files(data.resolve("raft/log")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
