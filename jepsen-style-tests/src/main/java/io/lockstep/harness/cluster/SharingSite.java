package io.lockstep.harness.cluster;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import java.util.List;

/**
 * One of two sites that share prefixes, and an operator's requests to it. Each request is tried once, and fails with a
 * {@code StatusRuntimeException}.
 */
public record SharingSite(String name, Cluster cluster) {
    public static final String FIRST = "a";
    public static final String SECOND = "b";

    /** Returns the state of each prefix, in the order of {@link SharedPrefix}. */
    public List<ShareStatus> status() {
        return cluster.siteAdmin()
                .call(SharesGrpc::newBlockingStub, shares -> shares.status(ShareStatusRequest.getDefaultInstance()))
                .getSharesList();
    }

    public void join(SharedPrefix prefix, SharingSite peer, Join.Keys keys) {
        Join.Builder join = Join.newBuilder()
                .setRule(prefix.rule())
                .setRetentionMillis(prefix.retention().toMillis())
                .setSite(name)
                .addPeers(Peer.newBuilder().setSite(peer.name).addAllEndpoints(peer.cluster.urls()))
                .setKeys(keys);
        change(prefix, ChangeShareRequest.newBuilder().setJoin(join));
    }

    public void acceptClock(SharedPrefix prefix, SharingSite peer) {
        change(prefix, ChangeShareRequest.newBuilder().setAcceptClock(peer.name));
    }

    void heal(SharedPrefix prefix) {
        change(
                prefix,
                ChangeShareRequest.newBuilder().setLinks(SetLinks.newBuilder().setCut(false)));
    }

    private void change(SharedPrefix prefix, ChangeShareRequest.Builder change) {
        change.setPrefix(ByteString.copyFromUtf8(prefix.text()));
        cluster.siteAdmin().call(SharesGrpc::newBlockingStub, shares -> shares.change(change.build()));
    }
}
