package io.lockstep.node.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.RequestId;
import io.lockstep.proto.write.TicketRequest;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteResult;
import io.lockstep.proto.write.WritesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** The calls of the test to one node. Each is repeated until it is served, since a busy machine causes elections. */
record Client(Channel channel) {
    private static final int BATCH_WRITES = 200;
    private static final int BATCH_BYTES = 1 << 20;
    private static final ByteString FIRST = ByteString.copyFromUtf8(Load.PREFIX);
    private static final ByteString END = ByteString.copyFromUtf8(Load.PREFIX + "~");

    static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .ignoreException(StatusRuntimeException.class);
    }

    private static <T> T served(Supplier<T> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException notYet) {
            return soon().until(call::get, response -> true);
        }
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel);
    }

    /** Executes each write once. Each batch has a writer of its own, which the cluster must forget. */
    void write(Stream<Write> writes) {
        Iterators.partition(writes.iterator(), BATCH_WRITES).forEachRemaining(part -> {
            int done = 0;
            while (done < part.size()) {
                done += writeSome(part.subList(done, part.size()));
            }
        });
    }

    private int writeSome(List<Write> writes) {
        WritesGrpc.WritesBlockingStub stub = WritesGrpc.newBlockingStub(channel);
        String ticket =
                served(() -> stub.ticket(TicketRequest.getDefaultInstance())).getTicket();
        int largest = writes.stream().mapToInt(Write::getSerializedSize).max().orElseThrow();
        BatchRequest batch = BatchRequest.newBuilder()
                .setId(RequestId.newBuilder()
                        .setTicket(ticket)
                        .setWriter(UUID.randomUUID().toString())
                        .setSequence(1))
                .addAllWrites(writes.subList(0, Math.min(writes.size(), BATCH_BYTES / largest)))
                .build();
        List<WriteResult> results = served(() -> stub.batch(batch)).getResultsList();
        assertThat(results).noneMatch(WriteResult::hasRejected);
        return results.size();
    }

    RangeResponse get(ByteString key) {
        return served(() -> kv().range(RangeRequest.newBuilder().setKey(key).build()));
    }

    List<KeyValue> list() {
        return served(() -> kv().range(RangeRequest.newBuilder()
                        .setKey(FIRST)
                        .setRangeEnd(END)
                        .build()))
                .getKvsList();
    }

    long revision() {
        return get(FIRST).getHeader().getRevision();
    }

    StatusResponse status() {
        return served(() -> MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
    }

    long keptRevisions() {
        HashKVResponse hash =
                served(() -> MaintenanceGrpc.newBlockingStub(channel).hashKV(HashKVRequest.getDefaultInstance()));
        return hash.getHeader().getRevision() - Math.max(0, hash.getCompactRevision());
    }

    boolean hasLeases() {
        return served(() -> LeaseGrpc.newBlockingStub(channel).leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
                        .getLeasesCount()
                > 0;
    }

    void compact(long revision) {
        once(
                () -> kv().compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .build()),
                "has been compacted");
    }

    void addLearner(String peerUrl) {
        once(
                () -> ClusterGrpc.newBlockingStub(channel)
                        .memberAdd(MemberAddRequest.newBuilder()
                                .addPeerURLs(peerUrl)
                                .setIsLearner(true)
                                .build()),
                "already exists");
    }

    /** @param repeated a part of the error which says that an earlier attempt has succeeded */
    private static void once(Supplier<?> call, String repeated) {
        served(() -> {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (e.getMessage().contains(repeated)) {
                    return e;
                }
                throw e;
            }
        });
    }

    void defragment() {
        served(() -> MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance()));
    }

    long backupBytes() {
        return served(() -> Streams.stream(
                        MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance()))
                .mapToLong(part -> part.getBlob().size())
                .sum());
    }

    /** Watches all keys until the node stops. */
    void watch() {
        StreamObserver<WatchResponse> ignoring = new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse events) {}

            @Override
            public void onError(Throwable stopped) {}

            @Override
            public void onCompleted() {}
        };
        WatchGrpc.newStub(channel)
                .watch(ignoring)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(FIRST)
                                .setRangeEnd(END)
                                .setPrevKv(true))
                        .build());
    }

    void follow(AgingNode source) {
        served(() -> SitesGrpc.newBlockingStub(channel)
                .follow(FollowSiteRequest.newBuilder()
                        .addEndpoints(source.clientUrl)
                        .build()));
    }

    void share(String site, AgingNode peer) {
        Join.Builder join = Join.newBuilder()
                .setSite(site)
                .setKeys(Join.Keys.MERGE)
                .addPeers(Peer.newBuilder().setSite(peer.name).addEndpoints(peer.clientUrl));
        served(() -> SharesGrpc.newBlockingStub(channel)
                .change(ChangeShareRequest.newBuilder()
                        .setPrefix(FIRST)
                        .setJoin(join)
                        .build()));
    }
}
