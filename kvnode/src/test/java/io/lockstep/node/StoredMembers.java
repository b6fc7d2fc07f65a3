package io.lockstep.node;

import io.grpc.Channel;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberUpdateRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The part of a {@link StoredSample} that needs feature level 6: a member has moved to two new addresses, and has added
 * a learner with two addresses. The learner, which never started, has begun the cluster's change to TLS. The member was
 * killed, so one directory has these changes in its log. The other one has them in its state, after a clean stop.
 */
final class StoredMembers {
    static final List<String> PARTS = List.of("moved-killed", "moved-stopped");

    static final List<String> MOVED_URLS = List.of("http://127.0.0.1:2", "http://127.0.0.1:3");
    static final List<String> LEARNER_TLS_URLS = List.of("https://127.0.0.1:4", "https://127.0.0.1:5");

    private static final List<String> LEARNER_URLS = List.of("http://127.0.0.1:4", "http://127.0.0.1:5");

    private StoredMembers() {}

    /** Writes the {@link #PARTS} into the folder. */
    static void write(Path folder) throws IOException {
        KvNode killed = StoredSites.start(folder.resolve("moving"));
        change(killed.channel());
        killed.faults().crash();
        StoredSample.copy(folder.resolve("moving"), folder.resolve("moved-killed"));
        try (KvNode stopped = StoredSites.start(folder.resolve("moved-stopped"))) {
            change(stopped.channel());
        }
    }

    /** Sends each kind of command that needs level 6 to a single-member cluster. */
    static void change(Channel channel) {
        var cluster = ClusterGrpc.newBlockingStub(channel);
        long member = cluster.memberList(MemberListRequest.getDefaultInstance())
                .getMembers(0)
                .getID();
        cluster.memberUpdate(update(member, MOVED_URLS));
        long learner = cluster.memberAdd(MemberAddRequest.newBuilder()
                        .addAllPeerURLs(LEARNER_URLS)
                        .setIsLearner(true)
                        .build())
                .getMember()
                .getID();
        cluster.memberUpdate(update(learner, LEARNER_TLS_URLS));
    }

    private static MemberUpdateRequest update(long member, List<String> urls) {
        return MemberUpdateRequest.newBuilder()
                .setID(member)
                .addAllPeerURLs(urls)
                .build();
    }
}
