package io.lockstep.node;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.RequestId;
import io.lockstep.proto.write.TicketRequest;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WritesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The part of a {@link StoredSample} that needs feature level 3: the sites a and b share {@code carts/}, and have an
 * open conflict. Their link is cut, and each has a change that the other lacks. Site a was stopped. Site b was killed
 * after a numbered batch, whose log entry is large enough for a file of its own.
 */
final class StoredSites {
    static final List<String> PARTS = List.of("site-a", "site-a.db", "site-b", "batch");
    static final String LARGE = "x".repeat(70_000);
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String PREFIX = "carts/";

    private StoredSites() {}

    /** Writes the {@link #PARTS} into the folder. */
    static void write(Path folder) throws IOException {
        KvNode b = start(folder.resolve("running-b"));
        try (KvNode a = start(folder.resolve("site-a"))) {
            introduce(a, b);
            cut(true, a, b);
            StoredSample.put(a.channel(), "carts/ada", "tea", 0);
            StoredSample.put(b.channel(), "carts/ada", "pen", 0);
            StoredSample.put(a.channel(), "carts/bob", "ink", 0);
            cut(false, a, b);
            await().atMost(TIMEOUT)
                    .until(() -> !conflicts(a).isEmpty() && !conflicts(b).isEmpty());
            cut(true, a, b);
            StoredSample.put(a.channel(), "carts/eve", "cup", 0);
            StoredSample.save(a.channel(), folder.resolve("site-a.db"));
        }
        var writes = WritesGrpc.newBlockingStub(b.channel());
        BatchRequest batch =
                batch(writes.ticket(TicketRequest.getDefaultInstance()).getTicket());
        writes.batch(batch);
        Files.write(folder.resolve("batch"), batch.toByteArray());
        b.faults().crash();
        StoredSample.copy(folder.resolve("running-b"), folder.resolve("site-b"));
    }

    private static BatchRequest batch(String ticket) {
        return BatchRequest.newBuilder()
                .setId(RequestId.newBuilder()
                        .setTicket(ticket)
                        .setWriter("a-writer")
                        .setSequence(1))
                .addWrites(Write.newBuilder()
                        .setAdd(AddRequest.newBuilder()
                                .setKey(copyFromUtf8("sum"))
                                .setDelta(5)))
                .addWrites(Write.newBuilder()
                        .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("carts/bob"))))
                .addWrites(Write.newBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(copyFromUtf8("large"))
                                .setValue(copyFromUtf8(LARGE))))
                .build();
    }

    static KvNode start(Path data) {
        KvNode node = KvNode.start(
                NodeConfig.embedded(data).clientUrls("http://127.0.0.1:0").build());
        await().atMost(TIMEOUT).until(node::isLeader);
        return node;
    }

    /** Makes the sites share the prefix. If they do already, this only replaces the addresses. */
    static void introduce(KvNode a, KvNode b) {
        change(a, request -> request.setJoin(join("a", "b", b)));
        change(b, request -> request.setJoin(join("b", "a", a)));
    }

    private static Join.Builder join(String name, String peerName, KvNode peer) {
        String url = "http://127.0.0.1:" + peer.clientAddresses().get(0).getPort();
        return Join.newBuilder()
                .setSite(name)
                .setRule(ConflictRule.KEEP)
                .addPeers(Peer.newBuilder().setSite(peerName).addEndpoints(url));
    }

    static void cut(boolean cut, KvNode... sites) {
        for (KvNode site : sites) {
            change(site, request -> request.setLinks(SetLinks.newBuilder().setCut(cut)));
        }
    }

    static void change(KvNode site, Consumer<ChangeShareRequest.Builder> change) {
        ChangeShareRequest.Builder request = ChangeShareRequest.newBuilder().setPrefix(copyFromUtf8(PREFIX));
        change.accept(request);
        SharesGrpc.newBlockingStub(site.channel()).change(request.build());
    }

    /** Returns the versions of all conflicts, each as {@code key=value at site}. */
    static List<String> conflicts(KvNode site) {
        List<Conflict> conflicts = SharesGrpc.newBlockingStub(site.channel())
                .conflicts(ConflictsRequest.newBuilder()
                        .setKey(copyFromUtf8(PREFIX))
                        .setRangeEnd(copyFromUtf8("carts0"))
                        .build())
                .getConflictsList();
        return conflicts.stream()
                .flatMap(conflict -> conflict.getVersionsList().stream()
                        .map(version -> conflict.getKey().toStringUtf8() + "="
                                + version.getValue().toStringUtf8() + " at " + version.getSite()))
                .toList();
    }
}
