package io.lockstep.bench.sharing;

import com.google.protobuf.ByteString;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.SharesGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/** One cluster, with the connections for its loads and a client for all other calls. */
public final class SiteUnderLoad implements AutoCloseable {
    /** Long enough for the defragmentation of a million keys. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final LoopbackCluster cluster;
    private final GrpcConnections connections;
    private final KvClient client;
    private final Map<String, ResettingCounterTotal> received = new HashMap<>();
    private final Map<String, Long> failedPuts = new TreeMap<>();

    /** What a site has below a prefix. The checksum covers the keys, their values and all versions of conflicts. */
    record Content(long keys, long conflicts, long checksum) {}

    public SiteUnderLoad(LoopbackCluster cluster, int clients) {
        this.cluster = cluster;
        this.connections = new GrpcConnections(LoadSpec.Target.of(cluster.endpoints(), clients));
        this.client = KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .timeout(TIMEOUT)
                .build();
    }

    KvClient client() {
        return client;
    }

    void preload(LoadSpec load) throws InterruptedException {
        new LoadGenerator(connections).preload(load);
    }

    LoadResult run(LoadSpec load) throws IOException, InterruptedException {
        return runDuring(load, () -> TimeUnit.SECONDS.sleep(load.seconds()));
    }

    LoadResult runDuring(LoadSpec load, LoadGenerator.Work work) throws IOException, InterruptedException {
        LoadResult result = new LoadGenerator(connections).runDuring(load, work);
        result.errors().forEach((code, count) -> failedPuts.merge(code, count, Long::sum));
        return result;
    }

    /** Returns how many puts of all loads so far have failed, by status code. */
    public Map<String, Long> failedPuts() {
        return new TreeMap<>(failedPuts);
    }

    void settle() throws IOException, InterruptedException {
        cluster.settle();
    }

    /** Returns the mean resident memory of the members. */
    long memberMiB() {
        try {
            return cluster.usage().residentMiB() / cluster.endpoints().size();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Defragments one member, and returns the size of its state. */
    long storedBytes() {
        Endpoint member = client.endpoints().get(0);
        client.maintenance().defragment(member).join();
        return client.maintenance().status(member).join().getDbSize();
    }

    SharedPrefix status(String prefix) {
        SharedPrefix status = client.shares().status().join().stream()
                .filter(shared -> shared.prefix().toStringUtf8().equals(prefix))
                .findFirst()
                .orElseThrow(() -> new LoadFailedException("a site does not share " + prefix));
        receivedBelow(prefix).sample(status.peers().get(0).receivedBytes());
        return status;
    }

    /** Returns the bytes of the pages that this site has received. Each of its leaders counts them from zero. */
    long receivedBytes(String prefix) {
        status(prefix);
        return receivedBelow(prefix).total();
    }

    private ResettingCounterTotal receivedBelow(String prefix) {
        return received.computeIfAbsent(prefix, first -> new ResettingCounterTotal());
    }

    Content content(String prefix) {
        CRC32C checksum = new CRC32C();
        AtomicLong keys = new AtomicLong();
        client.keys().scan(prefix, stored -> {
            keys.incrementAndGet();
            checksum.update(stored.keyBytes().asReadOnlyByteBuffer());
            checksum.update(stored.valueBytes().asReadOnlyByteBuffer());
        });
        long conflicts = addConflicts(KeyRange.prefix(prefix), checksum);
        return new Content(keys.get(), conflicts, checksum.getValue());
    }

    /** Reads the conflicts page by page, because those of a long cut may not fit into memory. Returns their number. */
    private long addConflicts(KeyRange range, CRC32C checksum) {
        ConflictsRequest.Builder request =
                ConflictsRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
        long count = 0;
        ConflictsResponse page;
        do {
            page = SharesGrpc.newBlockingStub(connections.channel(0))
                    .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .conflicts(request.build());
            for (Conflict conflict : page.getConflictsList()) {
                count++;
                checksum.update(conflict.toByteArray());
                request.setKey(conflict.getKey().concat(ByteString.copyFrom(new byte[1])));
            }
        } while (page.getMore());
        return count;
    }

    @Override
    public void close() {
        client.close();
        connections.close();
    }
}
